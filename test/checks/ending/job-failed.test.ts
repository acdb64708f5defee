import { describe, expect, it } from "vitest";
import { OfflineEvaluation } from "../../../src/jobs/evaluation/offline.ts";
import { evaluatedTypes } from "../../../src/jobs/evaluation/evaluated-types.ts";
import { type Event, type Job, type ObjectMeta, type Pod, resources } from "../../../src/library/kube/index.ts";
import { at, job, meta } from "../../cluster/builders.ts";
import { clusterOf, condition, eventAbout, findingAt, podEvent, podOf, time } from "../scene.ts";

const POD = "export-1-bcdfg";

function failed(reason: string, spec: Job["spec"] = { backoffLimit: 0 }): Job {
  return job({ spec, status: { failed: 1, conditions: [condition("Failed", 600, { reason })] } });
}

function exited(exitCode: number, reason: string, status: Pod["status"] = {}): Pod {
  const containerStatuses = [{ name: "main", state: { terminated: { exitCode, reason } } }];
  return podOf({ metadata: { name: POD }, status: { phase: "Failed", containerStatuses, ...status } });
}

describe("a failed Job without pods", () => {
  const atLimit = failed("BackoffLimitExceeded");
  const late = failed("DeadlineExceeded");
  const unexplained = "The Job reached its backoff limit with 1 failed pod; no pod shows the exit code";
  const mount = podEvent(POD, "FailedMount", 60, 'secret "db" not found');
  const rejected = eventAbout("export-1", "FailedCreate", { message: "exceeded quota: cpu" });

  it.each<[string, Job, readonly Event[], string]>([
    ["an eviction", atLimit, [podEvent(POD, "ScaleDown", 590, "scale down")], "The pod was evicted: scale down"],
    ["an eviction from another Job", atLimit, [podEvent("export-2-bcdfg", "ScaleDown", 590)], unexplained],
    ["an eviction from an earlier Job with its name", atLimit, [podEvent(POD, "ScaleDown", -10)], unexplained],
    ["a cancelled eviction", atLimit, [podEvent(POD, "TaintManagerEviction", 590, "Cancelling deletion")], unexplained],
    [
      "fewer failed pods than its limit",
      failed("BackoffLimitExceeded", { backoffLimit: 6 }),
      [],
      "A container kept crashing, and the Job controller deleted its pod: restartPolicy is OnFailure",
    ],
    [
      "a volume that never mounted",
      late,
      [mount],
      'The Job exceeded its deadline while its pod could not start: secret "db" not found',
    ],
    ["a volume that mounted late", late, [mount, podEvent(POD, "Killing", 600)], "The Job exceeded its deadline"],
    [
      "a missing image",
      late,
      [podEvent(POD, "Failed", 5, "image not found"), podEvent(POD, "Failed", 9, "Error: ImagePullBackOff")],
      "The Job exceeded its deadline while its pod could not start: image not found",
    ],
    [
      "a rejected pod",
      late,
      [{ ...rejected, involvedObject: { ...rejected.involvedObject, kind: "Job" } }],
      "The Job exceeded its deadline while its pod was being rejected: exceeded quota: cpu",
    ],
  ])("and with %s", (_, object, events, message) => {
    expect(findingAt({ job: object, events }, 700)?.message).toBe(message);
  });

  it("finds the events of pods whose names are shortened", () => {
    const name = "a".repeat(63);
    const events = [podEvent(`${name.slice(0, 58)}bcdfg`, "Preempted", 590)];
    expect(findingAt({ job: { ...atLimit, metadata: meta(name) }, events }, 700)?.reason).toBe("Evicted");
  });
});

describe("a failed Job with a pod", () => {
  const object = failed("BackoffLimitExceeded");

  it.each<[string, Pod, boolean]>([
    ["exited with an error", exited(1, "Error"), true],
    ["never ran", exited(128, "StartError"), false],
    ["ran out of memory", exited(137, "OOMKilled"), false],
    ["was evicted", exited(137, "Error", { reason: "Evicted" }), false],
  ])("whose container %s points to the log only if that can help", (_, pod, hasLog) => {
    const found = findingAt({ job: object, pods: [pod] }, 700);
    expect(found?.log !== undefined && !found.log.isUnfinished).toBe(hasLog);
    expect(found?.next[0]?.command).toContain(hasLog ? ` logs ${POD}` : ` describe pod ${POD}`);
  });

  it("names the file that the image lacks", () => {
    const events = [podEvent(POD, "Failed", 1, 'Error: exec: "/bin/bash": stat /bin/bash: no such file or directory')];
    expect(findingAt({ job: object, pods: [exited(128, "StartError")], events }, 700)?.message).toBe(
      "Container main could not start: its image has no executable /bin/bash",
    );
  });
});

function run(name: string, created: number, type: string, more: Partial<ObjectMeta> = {}): Job {
  const metadata = meta(name, { creationTimestamp: time(created), ...more });
  return job({ metadata, status: { conditions: [condition(type, created + 60)] } });
}

function evaluated(jobs: readonly Job[]): { evaluation: OfflineEvaluation; cluster: ReturnType<typeof clusterOf> } {
  const cluster = clusterOf({ jobs });
  const evaluation = new OfflineEvaluation(cluster, { types: evaluatedTypes([]), thresholds: [] });
  evaluation.evaluateAll(at(1_000));
  return { evaluation, cluster };
}

const owners = (evaluation: OfflineEvaluation): string[] =>
  evaluation.findings.list(undefined).map(({ owner }) => owner.name);

const chart = (version: string): Partial<ObjectMeta> => ({
  labels: { "app.kubernetes.io/managed-by": "Helm", "helm.sh/chart": `shop-1.0.${version}` },
});
const repo = (name: string): Partial<ObjectMeta> => ({ labels: { "velero.io/repo-name": name } });

describe("Jobs without an owner", () => {
  const generated = { generateName: "hook-" };

  it.each<[string, readonly Job[], readonly string[]]>([
    ["a later success", [run("hook-b", 0, "Failed", generated), run("hook-c", 60, "Complete", generated)], []],
    ["a later failure", [run("hook-b", 0, "Failed", generated), run("hook-c", 60, "Failed", generated)], ["hook-*"]],
    ["a parallel run", [run("hook-b", 0, "Failed", generated), run("hook-c", 59, "Complete", generated)], ["hook-*"]],
    ["chosen names", [run("hook-b", 0, "Failed"), run("hook-c", 60, "Complete")], ["hook-b"]],
    ["time stamps", [run(`m-${at(0)}`, 0, "Failed", repo("a")), run(`m-${at(60)}`, 60, "Complete", repo("a"))], []],
    [
      "time stamps and other labels",
      [run(`m-${at(0)}`, 0, "Failed", repo("a")), run(`m-${at(60)}`, 60, "Complete", repo("b"))],
      ["m-*"],
    ],
    ["dates and times", [run("m-20260102-0304", 0, "Failed"), run("m-20260102-0305", 60, "Complete")], []],
    ["ids", [run("m-1000000001", 0, "Failed"), run("m-1000000002", 60, "Complete")], ["m-*"]],
    ["revisions of a chart", [run("m-7", 0, "Failed", chart("1")), run("m-8", 60, "Complete", chart("2"))], []],
    ["random names", [run("m-btf7q", 0, "Failed"), run("m-nmnxq", 60, "Failed")], ["m-*", "m-*"]],
    ["random names and a success", [run("m-btf7q", 0, "Failed"), run("m-nmnxq", 60, "Complete")], ["m-*"]],
    ["hashes", [run("m-3fa9c01", 0, "Failed"), run("m-a1z2k3x4", 60, "Failed")], ["m-*", "m-*"]],
    ["a UUID", [run("m-2cb85f3f-4a24-439a-9d99-8017f5e2fc57", 0, "Failed")], ["m-*"]],
    ["words", [run("m-redis", 0, "Failed"), run("m-postgres16", 60, "Failed")], ["m-redis", "m-postgres16"]],
    ["numbers", [run("m-7", 0, "Failed"), run("m-8", 60, "Complete")], ["m-7"]],
  ])("with %s", (_, jobs, expected) => {
    expect(owners(evaluated(jobs).evaluation)).toEqual(expected);
  });

  it("stay in a replay for 24 hours if a TTL removes them", () => {
    const { evaluation, cluster } = evaluated([]);
    const removed = { ...run("a", 940, "Failed"), spec: { ttlSecondsAfterFinished: 0 } };
    cluster.delete(resources.jobs, removed.metadata);
    evaluation.apply([[resources.jobs, removed]], at(1_000));
    evaluation.advance(at(1_000 + 86_399));
    expect(owners(evaluation)).toEqual(["a"]);
    evaluation.advance(at(1_000 + 86_400));
    expect(owners(evaluation)).toEqual([]);
  });
});

function podOfIndex(index: number, second: number, status: Pod["status"] = {}): Pod {
  const terminated = { exitCode: status.reason ? 137 : 1, reason: "Error", finishedAt: time(second) };
  const annotations = { "batch.kubernetes.io/job-completion-index": String(index) };
  return podOf({
    metadata: { name: `export-1-${index}-bcdfg`, annotations },
    status: { phase: "Failed", containerStatuses: [{ name: "main", state: { terminated } }], ...status },
  });
}

describe("an index that hits its deadline after another has crashed", () => {
  it.each([
    ["for good", "1,3", "Error"],
    ["only once", "3", "DeadlineExceeded"],
  ])("follows from that crash only if it was final: %s", (_, failedIndexes, reason) => {
    const { status, ...rest } = failed("FailedIndexes");
    const pods = [podOfIndex(1, 10), podOfIndex(3, 590, { reason: "DeadlineExceeded" })];
    expect(findingAt({ job: { ...rest, status: { ...status, failedIndexes } }, pods }, 600)?.reason).toBe(reason);
  });
});
