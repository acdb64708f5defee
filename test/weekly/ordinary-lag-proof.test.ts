import { OLDER_VERSIONS } from "../real/harness/index.ts";
import { describeOrdinaryProof } from "../long/healthy/ordinary-cluster/proof.ts";

describeOrdinaryProof();
describeOrdinaryProof(OLDER_VERSIONS[0]);
