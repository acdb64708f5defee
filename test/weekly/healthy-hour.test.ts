import { HOUR } from "../long/healthy/ordinary-cluster/plans.ts";
import { describeOrdinaryCluster } from "../long/healthy/ordinary-cluster/suite.ts";

describeOrdinaryCluster(HOUR);
