import { describe, expect, it } from "vitest";
import { NO_EARLY_WARNING } from "../../../src/cli/wait/problems.ts";
import type { Finding, ThresholdRules } from "../../../src/cluster/findings/index.ts";
import type { Job, Pod } from "../../../src/library/kube/index.ts";
import { at, CREATED, evaluateJob, job } from "../../cluster/builders.ts";
import { condition, endedPod, findingAt, podOf, time } from "../scene.ts";

const ERROR = { exitCode: 1, reason: "Error" };
const OOM = { exitCode: 137, reason: "OOMKilled" };

/** Waits for its next restart after this many failures. */
function crashed(failures: number, exit = ERROR, restartPolicy = "OnFailure"): Pod {
  const state = { waiting: { reason: "CrashLoopBackOff" } };
  const lastState = { terminated: { ...exit, finishedAt: time(100) } };
  const containerStatuses = [{ name: "main", restartCount: failures - 1, state, lastState }];
  return podOf({ spec: { restartPolicy }, status: { containerStatuses } });
}

function restartedPods(count: number, exit = ERROR): Pod[] {
  return [crashed(count, exit)];
}

function failedPods(count: number, exit = ERROR): Pod[] {
  return Array.from({ length: count }, (_, index) => {
    const containerStatuses = [{ name: "main", state: { terminated: { ...exit, finishedAt: time(90 + index) } } }];
    return podOf({
      metadata: { name: `p-${index}`, uid: `u-${index}` },
      status: { phase: "Failed", containerStatuses },
    });
  });
}

function findingOf(pods: readonly Pod[], spec: Job["spec"] = {}, rules: ThresholdRules = []): Finding | undefined {
  const failed = pods.filter(({ status }) => status.phase === "Failed").length;
  return evaluateJob(job({ spec, status: { startTime: CREATED, failed } }), pods, at(120), rules).finding;
}

it("retries no longer end soon after 30 minutes", () => {
  const subject = job({ spec: { backoffLimit: 9 }, status: { startTime: CREATED } });
  const pending = evaluateJob(subject, [crashed(8)], at(1_700));
  const endMs = Date.parse(pending.finding?.since ?? "") + 30 * 60_000;
  expect(pending).toMatchObject({ finding: { endsSoon: true }, dueAt: endMs });
  expect(evaluateJob(subject, [crashed(8)], endMs).finding).not.toHaveProperty("endsSoon");
});

describe.each([
  ["OnFailure", restartedPods, "CrashLoop"],
  ["Never", failedPods, "PodsFailing"],
])("a Job with restartPolicy %s", (_, pods, reason) => {
  it.each([
    [6, 4],
    [3, 3],
    [9, 5],
  ])("and backoffLimit %i is a warning at failure %i", (backoffLimit, failures) => {
    expect(findingOf(pods(failures - 1), { backoffLimit })?.state).toBe("pending");
    expect(findingOf(pods(failures), { backoffLimit })).toMatchObject({ state: "stuck", severity: "warning", reason });
  });

  it("is a warning when it has run out of memory twice", () => {
    expect(findingOf(pods(1, OOM))?.state).toBe("pending");
    expect(findingOf(pods(2))?.state).toBe("pending");
    expect(findingOf(pods(2, OOM))).toMatchObject({
      state: "stuck",
      message: expect.stringContaining("out of memory"),
    });
  });

  it("may retry more often if many pods work in parallel", () => {
    expect(findingOf(pods(4, OOM), { parallelism: 50, completions: 500 })?.state).toBe("pending");
    expect(findingOf(pods(4, OOM), { parallelism: 50, completions: 1 })?.state).toBe("stuck");
  });

  it("follows the user's threshold", () => {
    const states = [120_000, 121_000].map(
      (warningMs) => findingOf(pods(4), {}, [{ check: "crash-loop", ages: { warningMs } }])?.state,
    );
    expect(states).toEqual(["stuck", "pending"]);
  });

  it("ends soon unless its limit is high, or the user has set a threshold", () => {
    const rules = [{ check: "crash-loop", ages: { warningMs: 1 } }];
    expect(findingOf(pods(2, OOM), { backoffLimit: 9 })).toHaveProperty("endsSoon");
    expect(findingOf(pods(2, OOM), { backoffLimit: 10 })).not.toHaveProperty("endsSoon");
    expect(findingOf(pods(2, OOM), { backoffLimit: 9 }, rules)).not.toHaveProperty("endsSoon");
  });

  it("only retries for wait, also with a short threshold", () => {
    const rules = [{ check: "crash-loop", ages: { warningMs: 1 } }, NO_EARLY_WARNING];
    expect(findingOf(pods(4), {}, rules)).toMatchObject({ state: "pending", reason: "Retrying" });
  });
});

describe("failures that do not count", () => {
  it("are those that a podFailurePolicy ignores", () => {
    const states = [0, 4].map((failed) => {
      const subject = job({ spec: { podFailurePolicy: {} }, status: { startTime: CREATED, failed } });
      return findingAt({ job: subject, pods: failedPods(4, OOM) }, 120)?.state;
    });
    expect(states).toEqual(["pending", "stuck"]);
  });

  it("are those before a success", () => {
    expect(findingOf([...failedPods(4), endedPod(92)], { completions: 9 })?.state).toBe("pending");
  });

  it("are restarts in a pod with restartPolicy Never", () => {
    expect(findingOf([crashed(4, ERROR, "Never")])?.state).toBe("pending");
  });
});

function failedJob(reason: string, pods: readonly Pod[]): Finding | undefined {
  const status = { startTime: CREATED, failed: 1, conditions: [condition("Failed", 110, { reason })] };
  return findingAt({ job: job({ status }), pods }, 120);
}

describe("a failed Job", () => {
  it("names the memory after a deadline too", () => {
    expect(failedJob("DeadlineExceeded", failedPods(1, OOM))?.message).toContain("ran out of memory");
    expect(failedJob("DeadlineExceeded", failedPods(1))?.message).toBe("The Job exceeded its deadline");
  });

  it("says how to keep the next log only if this one is gone", () => {
    expect(failedJob("BackoffLimitExceeded", [])?.next.at(-1)?.text).toContain("--keep-logs");
    expect(JSON.stringify(failedJob("BackoffLimitExceeded", failedPods(1)))).not.toContain("--keep-logs");
  });
});

describe("an exit code that no process has chosen", () => {
  it("does not blame the application after a reboot", () => {
    const lost = failedJob("BackoffLimitExceeded", failedPods(1, { exitCode: 255, reason: "Unknown" }));
    expect(lost).toMatchObject({ message: expect.stringContaining("was lost"), log: { isUnfinished: true } });
    expect(lost?.next[0]?.command).toBe("kubectl describe node worker-1");
    const own = failedJob("BackoffLimitExceeded", failedPods(1, { exitCode: 255, reason: "Error" }));
    expect(own?.message).toBe("Container main exited with code 255");
  });

  it("is not a kill, and has no log, if a rule restarts all containers", () => {
    const finding = findingOf([crashed(7, { exitCode: 137, reason: "RestartingAllContainers" }, "Never")]);
    expect(finding).toMatchObject({ message: expect.stringContaining("a rule restarts all"), noLog: "Deleted" });
    expect(JSON.stringify(finding)).not.toMatch(/SIGKILL|--previous/);
  });
});
