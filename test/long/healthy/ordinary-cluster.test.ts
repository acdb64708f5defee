import { describeOrdinaryCluster } from "./ordinary-cluster/suite.ts";

/** Each API server restarts once in each half hour. */
const halfHour = { seconds: 1_800, restartsAt: [300, 900, 1_500] };

describeOrdinaryCluster({ quiet: halfHour, busy: { ...halfHour, jobEveryMs: 1_000 } });
