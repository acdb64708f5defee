import type { Fault } from "../../real/node/faults/fault.ts";
import { slow } from "../../real/node/faults/slow.ts";
import { describeFaults } from "../../real/node/faults/suite.ts";
import { useSharedNode } from "./shared-node.ts";

const overlapping: Fault = {
  name: "ok-cron-overlap",
  script: "sleep 80",
  cronJob: { concurrencyPolicy: "Forbid", successfulJobsHistoryLimit: 10 },
  // The first run has no history.
  mayWarn: async ({ node, batch }) => !(await node.raw.get(`${batch}/cronjobs/work`))["status"].lastSuccessfulTime,
  healthyWith: /("phase":"Succeeded".*){4}/,
};

describeFaults("faults of Jobs that take minutes on a real node", useSharedNode(), [...slow, overlapping], {
  timeoutMs: 600_000,
  everyMs: 15_000,
});
