import { describe, expect, test } from "vitest";
import { eventually, stalewatch } from "../../real/harness/index.ts";
import type { Fault } from "../../real/node/faults/fault.ts";
import { withHistory } from "../../real/node/faults/history.ts";
import { slow } from "../../real/node/faults/slow.ts";
import { describeFaults } from "../../real/node/faults/suite.ts";
import { NodeNamespace, PATIENCE, WORKS } from "../../real/node/node-namespace.ts";
import { useSharedNode } from "./shared-node.ts";

const overlapping: Fault = {
  name: "ok-cron-overlap",
  script: "sleep 80",
  cronJob: { concurrencyPolicy: "Forbid", successfulJobsHistoryLimit: 10 },
  // The first run has no history.
  mayWarn: async ({ node, batch }) => !(await node.raw.get(`${batch}/cronjobs/work`))["status"].lastSuccessfulTime,
  healthyWith: /("phase":"Succeeded".*){4}/,
};

const node = useSharedNode();

describeFaults("faults of Jobs that take minutes on a real node", node, [...slow, overlapping, ...withHistory], {
  timeoutMs: 600_000,
  everyMs: 15_000,
});

async function described(namespace: NodeNamespace): Promise<string> {
  const { stdout, stderr } = await stalewatch(
    "jobs",
    "work",
    "-n",
    namespace.name,
    `--kubeconfig=${node().kubeconfig()}`,
  );
  return stdout + stderr;
}

describe("by name", () => {
  test.for([
    ["deleted-running", WORKS, "Running", /stopped.*running/],
    ["ok-deleted-complete", "true", "Succeeded", /it succeeded/],
  ] as const)("%s says what became of the pod", async ([name, script, phase, text]) => {
    const namespace = await NodeNamespace.create(node(), name);
    await namespace.createJob("work", { script });
    await namespace.podIn(phase);
    const isCounted = async (): Promise<boolean> =>
      phase === "Running" || (await namespace.events()).some((event) => event["reason"] === "Completed");
    await eventually("the Job controller has seen the pod", isCounted, PATIENCE);
    await namespace.deleteJob("work");
    await expect.poll(() => described(namespace), { timeout: PATIENCE.timeoutMs }).toMatch(text);
  });

  test.for([
    ["workers-wait", 0, true],
    ["ok-workers-work", 1, false],
  ] as const)("%s, whose index %i has ended, mentions successPolicy: %s", async ([name, ended, isMentioned]) => {
    const namespace = await NodeNamespace.create(node(), name);
    const script = `[ $JOB_COMPLETION_INDEX = ${ended} ] && exit; ${WORKS}`;
    await namespace.createJob("work", { script, spec: { completionMode: "Indexed", completions: 3, parallelism: 3 } });
    await expect
      .poll(() => described(namespace), { timeout: PATIENCE.timeoutMs })
      .toMatch(/2 active.* 1 succeeded[^]*running/);
    expect((await described(namespace)).includes("successPolicy")).toBe(isMentioned);
  });
});
