import { eventually } from "../../real/harness/index.ts";
import type { Fault } from "../../real/node/faults/fault.ts";
import { slow } from "../../real/node/faults/slow.ts";
import { describeFaults } from "../../real/node/faults/suite.ts";

const overlapping: Fault = {
  name: "ok-cron-overlap",
  script: "sleep 80",
  cronJob: { concurrencyPolicy: "Forbid", successfulJobsHistoryLimit: 10 },
  // The first run has no history, and may warn.
  async after({ node, batch }) {
    const hasSucceeded = async (): Promise<unknown> =>
      (await node.raw.get(`${batch}/cronjobs/work`))["status"].lastSuccessfulTime;
    await eventually("the first run has succeeded", hasSucceeded, { timeoutMs: 300_000, everyMs: 1_000 });
  },
  healthyWith: /("phase":"Succeeded".*){4}/,
};

describeFaults("faults of Jobs that take minutes on a real node", slow, 420_000);
describeFaults("a CronJob whose runs overlap on a real node", [overlapping], 420_000);
