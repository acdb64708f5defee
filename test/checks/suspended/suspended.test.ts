import { describe, expect, it } from "vitest";
import type { KueueWorkload } from "../../../src/cluster/objects/index.ts";
import type { Pod } from "../../../src/library/kube/index.ts";
import { job, meta } from "../../cluster/builders.ts";
import { condition, findingAt, podOf, type Scene, time, evaluationAt, workloadOf } from "../scene.ts";

const DAY = 86_400;
const suspended = { spec: { suspend: true }, status: { conditions: [condition("Suspended", 0)] } };
const labels = { "kueue.x-k8s.io/queue-name": "nightly" };
const inQueue = job({ ...suspended, metadata: { labels } });
const reserved = condition("QuotaReserved", 60);

describe("suspended", () => {
  it("counts from the creation if the condition is missing", () => {
    const scene = { job: job({ spec: { suspend: true }, status: {} }) };
    expect(findingAt(scene, DAY)).toMatchObject({ since: time(0), sinceSource: "Job metadata.creationTimestamp" });
  });

  it("looks up a Workload of Kueue after a day", () => {
    const scene = { job: job(suspended), workloads: [workloadOf({ conditions: [] })] };
    expect(findingAt(scene, DAY - 1)).toMatchObject({ check: "suspended", state: "pending" });
    expect(findingAt(scene, DAY)).toMatchObject({ check: "queued", state: "queued" });
    expect(findingAt({ job: job(suspended) }, DAY)).toMatchObject({
      check: "suspended",
      state: "stuck",
      severity: "info",
    });
  });
});

describe("kueue-suspended", () => {
  it("reports nothing while admission checks are pending", () => {
    const scene = { job: inQueue, workloads: [workloadOf({ conditions: [reserved] })] };
    expect(findingAt(scene, DAY)).toMatchObject({ check: "queued", state: "queued" });
    expect(findingAt(scene, DAY)?.message).toContain("for its admission checks");
  });

  it("looks up the Workload five minutes after the suspension", () => {
    const scene = { job: inQueue, workloads: [workloadOf({ conditions: [condition("Admitted", 1)] })] };
    expect(findingAt(scene, 299)?.check).toBe("queued");
    expect(evaluationAt(scene, 120).dueAt).toBe(Date.parse(time(300)));
    expect(findingAt(scene, 301)).toMatchObject({ check: "kueue-suspended", state: "stuck", since: time(1) });
  });

  it("uses the newest Workload of the Job", () => {
    const old = workloadOf({ conditions: [condition("Admitted", 1)] });
    const metadata = { ...meta("job-export-1-b", { creationTimestamp: time(50) }), labels: old.metadata.labels ?? {} };
    const workloads = [old, workloadOf({ conditions: [] }, metadata)];
    expect(findingAt({ job: inQueue, workloads }, DAY)?.check).toBe("queued");
    expect(findingAt({ job: inQueue, workloads: workloads.toReversed() }, DAY)?.check).toBe("queued");
  });

  it("reports nothing if the Workload is finished", () => {
    const workloads = [workloadOf({ conditions: [condition("Admitted", 1), condition("Finished", 5)] })];
    expect(findingAt({ job: inQueue, workloads }, DAY)?.check).toBe("queued");
  });
});

describe("queued", () => {
  it("contains the message of Kueue", () => {
    const message = "insufficient unused quota for cpu in flavor default, 4 more needed";
    const waiting = { ...reserved, status: "False", reason: "Pending", message };
    const found = findingAt({ job: inQueue, workloads: [workloadOf({ conditions: [waiting] })] }, 3_600);
    expect(found).toMatchObject({ check: "queued", state: "queued", severity: "info" });
    expect(found?.message).toBe(`The Job is waiting in LocalQueue nightly for quota: ${message}`);
  });
});

function pending(message: string, reason = "Pending", uid = "uid-of-export-1"): KueueWorkload {
  const conditions = [{ ...reserved, status: "False", reason, message }];
  return workloadOf({ conditions }, { labels: { "kueue.x-k8s.io/job-uid": uid } });
}

const MAIN = "couldn't assign flavors to pod set main:";
const inUse = (flavor: string): string => `insufficient unused quota for cpu in flavor ${flavor}, 4 more needed`;
const tooLarge = (flavor: string): string =>
  `insufficient quota for memory in flavor ${flavor}, previously considered podsets requests (0) + current podset request (9Gi) > maximum capacity (8Gi)`;

describe("kueue-inadmissible", () => {
  it.each([
    ["LocalQueue nightly doesn't exist", "QueueNotFound", "kubectl -n shop get localqueues"],
    ["ClusterQueue batch doesn't exist", "QueueNotFound", "kubectl get clusterqueues"],
    ["LocalQueue nightly is inactive", "QueueInactive", "kubectl -n shop describe localqueue nightly"],
    ["ClusterQueue batch is stopped", "QueueInactive", "kubectl describe clusterqueue batch"],
    ...[
      [`${MAIN} ${tooLarge("a")}`, "ExceedsMaxQuota"],
      [`${MAIN} insufficient quota for cpu in flavor a, request > maximum capacity (9 > 8)`, "ExceedsMaxQuota"],
      [`${MAIN} ${tooLarge("a")}, ${inUse("a")}`, "ExceedsMaxQuota"],
      [`${MAIN} ${inUse("a")}; ${MAIN} ${tooLarge("b")}`, "ExceedsMaxQuota"],
      [`${MAIN} resource example.com/gpu unavailable in ClusterQueue`, "NoMatchingFlavor"],
      [
        `${MAIN} flavor a doesn't match node affinity, untolerated taint {spot true NoSchedule <nil>} in flavor b`,
        "NoMatchingFlavor",
      ],
      ["workload namespace doesn't match ClusterQueue selector", "Misconfigured"],
    ].map((row) => [...row, "kubectl describe clusterqueues"]),
  ])("reports %s as %s", (message = "", reason, command) => {
    const found = findingAt({ job: inQueue, workloads: [pending(message)] }, 360);
    expect(found).toMatchObject({ check: "kueue-inadmissible", reason, state: "stuck", since: time(60) });
    expect([found?.message, found?.next[0]?.command]).toEqual([`Kueue cannot admit the Job: ${message}`, command]);
  });

  it.each([
    `${MAIN} ${tooLarge("a")}, ${inUse("b")}`,
    `${MAIN} flavor a doesn't match node affinity, ${inUse("b")}`,
    `${MAIN} flavor a doesn't match node affinity, topology "racks" allows to fit only 1 out of 2 pod(s)`,
    "words of a later version",
  ])("leaves a Job queued that waits with %s", (message) => {
    expect(findingAt({ job: inQueue, workloads: [pending(message)] }, DAY)?.state).toBe("queued");
  });

  it("trusts the reason of a Workload that Kueue did not evaluate itself", () => {
    const checks = ["ExceedsMaxQuota", "WaitingForQuota"].map(
      (reason) =>
        findingAt({ job: inQueue, workloads: [pending("Bypassed scheduling evaluation", reason)] }, DAY)?.check,
    );
    expect(checks).toEqual(["kueue-inadmissible", "queued"]);
  });

  it("reports a deactivated Workload with the cause", () => {
    const message = "The workload is deactivated due to exceeding the maximum execution time";
    const evicted = workloadOf({ conditions: [condition("Evicted", 900, { message })] });
    const withActive = (active: boolean): ReturnType<typeof findingAt> =>
      findingAt({ job: inQueue, workloads: [{ ...evicted, spec: { active } }] }, DAY);
    expect(withActive(false)).toMatchObject({
      reason: "Deactivated",
      since: time(900),
      message: "The Workload is deactivated due to exceeding the maximum execution time",
    });
    expect(withActive(true)?.state).toBe("queued");
  });

  it("reports a Job without a Workload after two minutes, unless Workloads are not known", () => {
    const scene = { job: inQueue, workloads: [] };
    expect(evaluationAt(scene, 119)).toMatchObject({ finding: { state: "queued" }, dueAt: Date.parse(time(120)) });
    expect(findingAt(scene, 120)).toMatchObject({ reason: "WorkloadMissing", state: "stuck", cause: "manager Kueue" });
    expect(findingAt({ job: inQueue }, 1_800)?.state).toBe("queued");
  });
});

describe("a Workload without a status", () => {
  const untouched = workloadOf({}, { creationTimestamp: time(60) });
  const scene = (local: number | null, shared: number | null, workload = untouched): Scene => ({
    job: inQueue,
    workloads: [workload],
    pendingWorkloads: { local, shared },
  });

  it("is stuck two minutes after its creation, and queued until then", () => {
    expect(evaluationAt(scene(0, 0), 179)).toMatchObject({
      finding: { state: "queued" },
      dueAt: Date.parse(time(180)),
    });
    expect(findingAt(scene(0, 0), 180)).toMatchObject({
      reason: "WorkloadIgnored",
      state: "stuck",
      severity: "warning",
      since: time(60),
      cause: "manager Kueue",
    });
  });

  it.each([
    ["Kueue has not counted it", 0, 0, "stuck"],
    ["Kueue has counted only this one", 1, 1, "stuck"],
    ["its LocalQueue is missing", null, 0, "stuck"],
    ["its ClusterQueue is missing", 0, null, "stuck"],
    ["another one waits in its LocalQueue", 2, 2, "queued"],
    ["another one waits in its ClusterQueue", 1, 2, "queued"],
    ["only another one is counted", 0, 1, "queued"],
  ])("if %s", (_, local, shared, state) => {
    expect(findingAt(scene(local, shared), DAY)?.state).toBe(state);
  });

  it("does not wait for quota, even if its queues are not known", () => {
    expect(findingAt({ job: inQueue, workloads: [untouched] }, DAY)).toMatchObject({
      state: "queued",
      message: "The Job is waiting in LocalQueue nightly for its turn: Kueue has not tried to admit it yet",
    });
  });

  it("does not blame Kueue once it has a status, or is deactivated", () => {
    expect(findingAt(scene(1, 1, pending(inUse("a"))), DAY)?.state).toBe("queued");
    const inactive = { ...untouched, spec: { ...untouched.spec, active: false } };
    expect(findingAt(scene(0, 0, inactive), DAY)?.reason).toBe("Deactivated");
  });
});

describe("the child of a JobSet", () => {
  const owner = { apiVersion: "jobset.x-k8s.io/v1alpha2", kind: "JobSet", name: "set", uid: "set", controller: true };
  const child = job({ ...suspended, metadata: { ownerReferences: [owner] } });

  it("is queued while its owner is", () => {
    expect(findingAt({ job: child, workloads: [pending(inUse("a"), "Pending", "set")] }, 300)).toMatchObject({
      state: "queued",
      message: `The Job is waiting with its owner in LocalQueue nightly for quota: ${inUse("a")}`,
    });
    expect(findingAt({ job: child, workloads: [pending(inUse("a"), "Pending", "other")] }, 300)?.check).toBe(
      "suspended",
    );
  });

  it("is stuck if its owner can never be admitted", () => {
    const workloads = [pending(tooLarge("a"), "Pending", "set")];
    expect(findingAt({ job: child, workloads }, DAY)).toMatchObject({ reason: "ExceedsMaxQuota", state: "stuck" });
  });

  it("may stay suspended after the admission of its owner", () => {
    const workloads = [{ ...pending("", "", "set"), status: { conditions: [condition("Admitted", 1)] } }];
    expect(findingAt({ job: child, workloads }, DAY)).toMatchObject({ check: "suspended", severity: "info" });
  });
});

function gated(name: string): Pod {
  return { ...podOf(), spec: { schedulingGates: [{ name }] }, status: { phase: "Pending" } };
}

describe("a pod behind Kueue's admission gate", () => {
  const started = job({ status: { startTime: time(0), active: 1, ready: 0 } });
  const pods = [gated("kueue.x-k8s.io/admission")];
  const uid = "uid-of-export-1-x";

  it("is queued, unlike one behind another gate", () => {
    expect(findingAt({ job: started, pods }, DAY)).toMatchObject({ check: "queued", state: "queued", since: time(0) });
    expect(findingAt({ job: started, pods: [gated("example.com/approval")] }, DAY)?.reason).toBe("SchedulingGated");
  });

  it("is stuck if its Workload can never be admitted, or is admitted", () => {
    const never = pending("LocalQueue nightly doesn't exist", "Inadmissible", uid);
    expect(findingAt({ job: started, pods, workloads: [never] }, DAY)?.reason).toBe("QueueNotFound");
    const admitted = { ...never, status: { conditions: [condition("Admitted", 1)] } };
    expect(findingAt({ job: started, pods, workloads: [admitted] }, DAY)?.message).toBe(
      "Kueue admitted the Job, but has not removed its pod's scheduling gate",
    );
  });

  it("does not hide another pod that is stuck", () => {
    const other = { ...podOf({ metadata: meta("export-1-y") }), spec: {}, status: { phase: "Pending" } };
    expect(findingAt({ job: started, pods: [...pods, other] }, DAY)?.reason).toBe("PodNotScheduled");
  });
});

describe("kueue-quota-leak", () => {
  it("counts from the first evaluation if the API has no time", () => {
    const scene = { subject: "workload", workloads: [workloadOf({ conditions: [reserved] })] } as const;
    expect(findingAt(scene, 500, 500 + 899)).toMatchObject({
      state: "pending",
      since: time(500),
      sinceSource: "observed",
    });
    expect(findingAt(scene, 500, 500 + 900)).toMatchObject({
      check: "kueue-quota-leak",
      reason: "JobNotFound",
      state: "stuck",
    });
  });

  it("ignores another Job with the same name", () => {
    const other = job({ metadata: { uid: "another" } });
    const scene = { subject: "workload", job: other, workloads: [workloadOf({ conditions: [reserved] })] } as const;
    expect(findingAt(scene, 500, DAY)).toMatchObject({ check: "kueue-quota-leak", reason: "JobNotFound" });
  });

  it("ignores Workloads of other owners", () => {
    const ownerReferences = [{ apiVersion: "v1", kind: "Pod", name: "a", uid: "u", controller: true }];
    const workloads = [workloadOf({ conditions: [reserved] }, { ownerReferences })];
    expect(findingAt({ subject: "workload", workloads }, 500, DAY)).toBeUndefined();
  });
});

describe("Kueue's names", () => {
  it("reads a prebuilt Workload from an annotation as from a label", () => {
    const name = { "kueue.x-k8s.io/prebuilt-workload-name": "reserved" };
    const reasons = [{ labels }, { labels: { ...labels, ...name } }, { labels, annotations: name }].map(
      (metadata) => findingAt({ job: job({ ...suspended, metadata }), workloads: [] }, DAY)?.reason,
    );
    expect(reasons).toEqual(["WorkloadMissing", "Queued", "Queued"]);
  });

  it("gives the group of a Workload in commands, because Kubernetes has a type of that name too", () => {
    const workload = { ...workloadOf({}), spec: { queueName: "nightly", active: false } };
    const { next = [] } = findingAt({ job: inQueue, workloads: [workload] }, DAY) ?? {};
    expect(next.map(({ command }) => command?.split(" ")[4])).toEqual(Array(2).fill("workloads.kueue.x-k8s.io"));
  });
});
