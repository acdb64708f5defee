import { describeOrdinaryCluster } from "./ordinary-cluster/suite.ts";

describeOrdinaryCluster({
  quiet: { seconds: 70, restartsAt: [] },
  busy: { seconds: 60, restartsAt: [15], jobEveryMs: 3_000 },
  faults: { seconds: 420, awaitsAlerts: false },
  sharesMachine: true,
});
