import { describe, test } from "vitest";
import { BUSYBOX, useNode } from "../real/harness/node/index.ts";
import { failing } from "../real/node/faults/failing.ts";
import type { Fault } from "../real/node/faults/fault.ts";
import { healthy } from "../real/node/faults/healthy.ts";
import { notStarting } from "../real/node/faults/not-starting.ts";
import { slow } from "../real/node/faults/slow.ts";
import { cause } from "../real/node/faults/suite.ts";
import { NodeNamespace } from "../real/node/node-namespace.ts";
import { installRelease, startWait } from "../real/node/wait-process.ts";

const FAULTS = [...failing, ...healthy, ...notStarting, ...slow];

/** A fault, the flags, the exit code, and the report. The answers are model-labelled. */
const CASES: readonly (readonly [string, string, number, RegExp])[] = [
  ["ok-two-workers", "--fail-fast --timeout=330s", 1, /Timed out after 5m30s: .* has not finished yet\.\n$/],
  [
    "job-deadline",
    "--logs",
    10,
    /Why: +The Job exceeded its deadline of 2m\n[^]*main:\n {2}<empty>|No log: +it was deleted/,
  ],
  [
    "emptydir-limit",
    "--logs",
    10,
    /Why: +The pod was evicted: .*"5Mi"\.(?:\n +No log: +it was deleted| Only the last line of its log: 20\+0)/,
  ],
  ["exit-log-only", "--timeout=120s", 1, /Why: +4 pods have failed: Container main exited with code 1[^]*tried again/],
  ["secret-volume", "--timeout=100s", 10, /Why: .*secret "tls" not found[^]*1\. Create Secret tls/],
  ["secret-volume", "--fail-fast --timeout=100s", 10, /secret "tls" not found[^]*\nJob \S+ is blocked\.\n$/],
  ["memory-unit", "--timeout=60s", 10, /Why: .*memory limit of only 128m/],
  ["sigterm-ignored", "--fail-fast --timeout=240s", 10, /Why: .*[Dd]eadline[^]*\nJob \S+ is blocked\.\n$/],
  ["native-sidecar-crash", "--logs --timeout=60s", 1, /Why: +Container proxy .*bad credentials\n[^]*container proxy/],
  ["policy-ignores-forever", "--timeout=60s", 1, /Why: .*podFailurePolicy ignores: Container main exited with code 75/],
  [
    "sidecar-main-failed",
    "--logs --timeout=40s",
    10,
    /Why: +Container main exited .* Its log says: FATAL[^]*container main:/,
  ],
  ["oom-main", "--logs", 10, /Why: .*ran out of memory[^]*Pod (work-\w+):[^]*Log of \S+\/\1, container main/],
  ["missing-command", "--logs", 10, /Why: .*no executable python.*\n +No log: +the container has never started/],
  ["onfailure-limit", "--logs", 10, /Why: .*Its log says: FATAL|No log: +it was deleted/],
  ["ttl-zero", "--logs", 10, /Why: .*Its log says: FATAL|No log: +it was deleted/],
  ["liveness", "", 10, /Why: .*failed its liveness probe/],
  ["poststart-hangs", "--timeout=60s", 10, /Why: .*its postStart hook does not return/],
  ["registry-hangs", "--timeout=60s", 10, /Why: +The pull of image .* has not ended/],
];

describe("stalewatch wait on a real node", { timeout: 600_000 }, () => {
  const node = useNode();

  test("ends Helm within 15 seconds at a hook with a missing tag", async ({ expect }) => {
    const release = await installRelease(await NodeNamespace.create(node(), "helm"));
    release.setHook({ main: { image: `${BUSYBOX}:v9` } });
    const startedAt = performance.now();
    using wait = release.upgrade(["--fail-fast"]);
    const { exit, output } = await wait.result();
    const seconds = (performance.now() - startedAt) / 1_000;
    console.log(`${output}ended after ${seconds.toFixed(1)} s`);
    expect(exit).toBe(10);
    expect(seconds).toBeLessThan(15);
  });

  test.concurrent.for(CASES.map((row, index) => [...row, index] as const))(
    "explains %s with %j",
    async ([name, flags, exit, report, index], { expect }) => {
      const namespace = await NodeNamespace.create(node(), `${name}-${index}`);
      using wait = startWait(
        node().kubeconfig(),
        "job/work",
        "-n",
        namespace.name,
        ...flags.split(" ").filter(Boolean),
      );
      await wait.printed("not created yet");
      await cause(FAULTS.find((fault) => fault.name === name) as Fault, namespace);
      const result = await wait.result();
      console.log(result.output);
      expect(result).toEqual({ exit, output: expect.stringMatching(report) });
    },
  );
});
