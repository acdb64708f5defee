import { describeOrdinaryCluster } from "./ordinary-cluster/suite.ts";
import { USUAL } from "./ordinary-cluster/plans.ts";

describeOrdinaryCluster(USUAL);
