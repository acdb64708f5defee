import { describe, expect, it } from "vitest";
import { evaluateObject, type ObjectResult } from "../../../src/jobs/evaluation/evaluate-object.ts";
import { leaseClassOf } from "../../../src/cluster/objects/index.ts";
import { leaseOrder } from "../../../src/checks/index.ts";
import { type Job, type Lease, type ObjectMeta, type Pod, resources } from "../../../src/library/kube/index.ts";
import { at, CREATED, job, meta } from "../../cluster/builders.ts";
import { TestCluster } from "../../cluster/test-cluster.ts";
import { condition, time } from "../scene.ts";

const MINUTE = 60;
const HOUR = 3_600;
const RUN = "captf.io/lease";
const OWNER = "captf.infrastructure.cluster.x-k8s.io";

function lease(spec: Lease["spec"], more: Partial<ObjectMeta> = {}): Lease {
  return { metadata: meta("captf-run-1", { labels: { [RUN]: "run" }, ...more }), spec };
}

/** Job export-1 holds it. */
const runLease = lease(
  { holderIdentity: "export-1", acquireTime: CREATED, leaseDurationSeconds: 4_500 },
  { labels: { [RUN]: "run", [`${OWNER}/owner-kind`]: "TerraformCluster", [`${OWNER}/owner-name`]: "network" } },
);

const stateLock = lease(
  { holderIdentity: "7b2c-uuid", acquireTime: CREATED },
  {
    name: "lock-tfstate-default-network",
    labels: { tfstate: "true" },
    annotations: {
      "app.terraform.io/lock-info": JSON.stringify({
        ID: "7b2c-uuid",
        Who: "root@network-tf-runner",
        Created: CREATED,
      }),
    },
  },
);

function election(renewed: number, more: Partial<ObjectMeta> = {}): Lease {
  return lease(
    {
      holderIdentity: "checker-0_1234",
      acquireTime: CREATED,
      renewTime: time(renewed),
      leaseDurationSeconds: 25,
    },
    { name: "checker-leader", labels: {}, ...more },
  );
}

function ended(seconds: number): Job {
  return job({ status: { startTime: CREATED, conditions: [condition("Complete", seconds)] } });
}

function pod(name: string, phase = "Running", startTime = "2026-01-02T03:00:00Z"): Pod {
  return { metadata: meta(name), spec: {}, status: { phase, startTime } };
}

function podOfJob(phase: string): Pod {
  const ownerReferences = [
    { apiVersion: "batch/v1", kind: "Job", name: "export-1", uid: "uid-of-export-1", controller: true },
  ];
  const labels = { "batch.kubernetes.io/job-name": "export-1" };
  return { metadata: meta("export-1-x", { ownerReferences, labels }), spec: {}, status: { phase } };
}

interface Around {
  readonly jobs?: readonly Job[];
  readonly pods?: readonly Pod[];
}

function evaluationAt(object: Lease, { jobs = [], pods = [] }: Around, seconds: number): ObjectResult {
  const cluster = new TestCluster();
  cluster.declare(resources.jobs);
  cluster.declare(resources.pods);
  for (const one of jobs) cluster.set(resources.jobs, one);
  for (const one of pods) cluster.set(resources.pods, one);
  return evaluateObject({ resource: resources.leases, object, order: leaseOrder }, cluster, at(seconds));
}

function findingAt(object: Lease, around: Around, seconds: number) {
  return evaluationAt(object, around, seconds).finding;
}

describe("leaseClassOf", () => {
  it.each([
    ["lock", runLease],
    ["lock", stateLock],
    ["lock", lease({ holderIdentity: "x", acquireTime: CREATED }, { labels: {} })],
    [
      "lock",
      lease(
        { holderIdentity: "x", renewTime: CREATED },
        { labels: {}, ownerReferences: [{ apiVersion: "v1", kind: "Pod", name: "x", uid: "1" }] },
      ),
    ],
    ["election", election(10)],
    ["election", election(0)],
    ["heartbeat", election(10, { namespace: "kube-node-lease", name: "worker-1" })],
    ["heartbeat", election(10, { labels: { "apiserver.kubernetes.io/identity": "kube-apiserver" } })],
  ])("returns %s", (expected, object) => {
    expect(leaseClassOf(object)).toBe(expected);
  });
});

describe("stale-lock for run leases", () => {
  it("counts from the end of the Job that holds the lease", () => {
    const around = { jobs: [ended(HOUR)] };
    expect(findingAt(runLease, around, HOUR + 10 * MINUTE - 1)).toMatchObject({
      check: "stale-lock",
      state: "pending",
    });
    expect(findingAt(runLease, around, HOUR + 10 * MINUTE)).toMatchObject({
      check: "stale-lock",
      reason: "HolderFinished",
      severity: "warning",
      since: time(HOUR),
      sinceSource: "Job condition Complete",
      owner: { kind: "TerraformCluster", name: "network" },
    });
    expect(findingAt(runLease, around, 2 * HOUR - 1)?.severity).toBe("warning");
    expect(findingAt(runLease, around, 2 * HOUR)?.severity).toBe("warning");
  });

  it("reports nothing while the Job runs, even if the lease has expired", () => {
    expect(findingAt(runLease, { jobs: [job()] }, 9 * HOUR)).toBeUndefined();
  });

  it("reports nothing while a pod of a finished Job runs", () => {
    expect(findingAt(runLease, { jobs: [ended(HOUR)], pods: [podOfJob("Running")] }, 9 * HOUR)).toBeUndefined();
    expect(findingAt(runLease, { jobs: [ended(HOUR)], pods: [podOfJob("Succeeded")] }, 9 * HOUR)?.check).toBe(
      "stale-lock",
    );
    expect(findingAt(runLease, { pods: [podOfJob("Running")] }, 9 * HOUR)).toBeUndefined();
  });

  it("waits a minute for a Job that may still be created, and counts from acquireTime", () => {
    expect(findingAt(runLease, {}, MINUTE)).toBeUndefined();
    expect(findingAt(runLease, {}, MINUTE + 1)).toMatchObject({
      reason: "HolderNotFound",
      state: "pending",
      since: CREATED,
    });
    expect(findingAt(runLease, {}, 10 * MINUTE)).toMatchObject({
      state: "stuck",
      sinceSource: "Lease spec.acquireTime",
    });
    expect(evaluationAt(runLease, {}, 5).dueAt).toBe(at(MINUTE) + 1);
  });

  it("prefers the annotation with the time of acquisition", () => {
    const noted = lease(runLease.spec, { annotations: { "captf.io/lease-acquired-at": time(HOUR) } });
    expect(findingAt(noted, {}, HOUR + 10 * MINUTE)).toMatchObject({ since: time(HOUR), state: "stuck" });
  });

  it("reports nothing if the lease has no holder", () => {
    expect(findingAt(lease({ acquireTime: CREATED }), {}, 9 * HOUR)).toBeUndefined();
    expect(findingAt(lease({ holderIdentity: "", acquireTime: CREATED }), {}, 9 * HOUR)).toBeUndefined();
  });

  it("reports nothing if the pods are not known", () => {
    const cluster = new TestCluster();
    cluster.declare(resources.jobs);
    const subject = { resource: resources.leases, object: runLease, order: leaseOrder };
    expect(evaluateObject(subject, cluster, at(9 * HOUR)).finding).toBeUndefined();
  });
});

describe("stale-lock for Terraform state locks", () => {
  it("reports a lock whose runner does not exist", () => {
    expect(findingAt(stateLock, {}, 10 * MINUTE - 1)).toMatchObject({ state: "pending" });
    const found = findingAt(stateLock, {}, 10 * MINUTE);
    expect(found).toMatchObject({ check: "stale-lock", reason: "HolderNotFound", severity: "warning", since: CREATED });
    expect(found?.message).toContain("root@network-tf-runner");
  });

  it("reports nothing while the runner exists, and checks again", () => {
    const around = { pods: [pod("network-tf-runner")] };
    expect(findingAt(stateLock, around, 9 * HOUR)).toBeUndefined();
    expect(evaluationAt(stateLock, around, HOUR).dueAt).toBe(at(HOUR + 5 * MINUTE));
  });

  it("reports a lock that is older than the pod of its holder", () => {
    const around = { pods: [pod("network-tf-runner", "Running", time(HOUR))] };
    expect(findingAt(stateLock, around, HOUR + 10 * MINUTE)).toMatchObject({
      reason: "HolderRestarted",
      since: time(HOUR),
      sinceSource: "pod status.startTime",
    });
    expect(findingAt(stateLock, { pods: [pod("network-tf-runner", "Running", time(-1))] }, 9 * HOUR)).toBeUndefined();
  });

  it("finds the runner by the name of the lock", () => {
    const unannotated = lease(stateLock.spec, { name: "lock-tfstate-default-network", labels: {} });
    expect(findingAt(unannotated, { pods: [pod("network-tf-runner")] }, 9 * HOUR)).toBeUndefined();
    expect(findingAt(unannotated, {}, HOUR)?.reason).toBe("HolderNotFound");
  });

  it("reports a lock whose owner pod has finished", () => {
    const owned = lease(
      { holderIdentity: "leader" },
      {
        labels: {},
        ownerReferences: [{ apiVersion: "v1", kind: "Pod", name: "operator-0", uid: "uid-of-operator-0" }],
      },
    );
    const finished: Pod = { ...pod("operator-0", "Succeeded") };
    finished.status.containerStatuses = [
      { name: "main", state: { terminated: { exitCode: 0, finishedAt: time(HOUR) } } },
    ];
    expect(findingAt(owned, { pods: [finished] }, 2 * HOUR)).toMatchObject({
      reason: "HolderFinished",
      since: time(HOUR),
    });
    expect(findingAt(owned, { pods: [pod("operator-0")] }, 2 * HOUR)).toBeUndefined();
  });

  it.each(["not JSON", "null", "[]", '{"Who":7,"Created":{}}', '{"Who":"a@../../x"}'])(
    "ignores the invalid lock info %j",
    (info) => {
      const odd = lease(stateLock.spec, {
        name: "lock-tfstate-default-network",
        annotations: { "app.terraform.io/lock-info": info },
      });
      expect(findingAt(odd, {}, HOUR)).toMatchObject({ check: "stale-lock", since: CREATED });
    },
  );

  it("reports nothing about a lock whose holder may run outside the cluster", () => {
    expect(
      findingAt(lease({ holderIdentity: "unknown", acquireTime: CREATED }, { labels: {} }), {}, 9 * HOUR),
    ).toBeUndefined();
  });
});

describe("stale-lock for leader election", () => {
  const around = { pods: [pod("checker-0")] };

  it("counts from the expiry of the lease if the pod of the last leader runs", () => {
    expect(findingAt(election(60), around, 60 + 25 + 29)).toBeUndefined();
    expect(findingAt(election(60), around, 60 + 25 + 30)).toMatchObject({
      check: "stale-lock",
      reason: "LeaseNotRenewed",
      severity: "critical",
      since: time(85),
      sinceSource: "Lease spec.renewTime + leaseDurationSeconds",
    });
    expect(findingAt(election(60), around, 85 + 300)?.severity).toBe("critical");
    expect(evaluationAt(election(60), around, 60).dueAt).toBe(at(85 + 30));
  });

  it("reports nothing about the lease of a removed component", () => {
    expect(findingAt(election(60), {}, 9 * HOUR)).toBeUndefined();
    expect(findingAt(election(60), { pods: [pod("checker-0", "Failed")] }, 9 * HOUR)).toBeUndefined();
  });

  it("reports nothing if there is a new leader", () => {
    const renewed = election(9 * HOUR);
    expect(findingAt(renewed, around, 9 * HOUR + 26)).toBeUndefined();
  });

  it("always reports kube-controller-manager", () => {
    const kcm = election(60, { namespace: "kube-system", name: "kube-controller-manager" });
    expect(findingAt(kcm, {}, 85 + 29)).toMatchObject({ check: "stale-lock", state: "pending" });
    expect(findingAt(kcm, {}, 85 + 30)).toMatchObject({
      check: "stale-lock",
      state: "stuck",
      reason: "LeaseNotRenewed",
    });
  });

  it("names the program and not its lease, and first looks at its pods", () => {
    const kcm = findingAt(election(60, { namespace: "kube-system", name: "kube-controller-manager" }), {}, HOUR);
    expect(kcm?.headline).toBe("kube-controller-manager has no leader");
    expect(kcm?.next[0]?.command).toBe("kubectl -n kube-system get pods -l component=kube-controller-manager -o wide");
    expect(findingAt(election(60), around, HOUR)?.next[0]?.command).toMatch(/ logs checker-0 /);
  });

  it("reports nothing about a released lease, such as that of kube-scheduler on OpenShift", () => {
    const held = election(60, { namespace: "kube-system", name: "kube-scheduler" });
    expect(findingAt(held, {}, 9 * HOUR)?.severity).toBe("critical");
    const released = { ...held, spec: { ...held.spec, holderIdentity: "" } };
    expect(evaluationAt(released, {}, 9 * HOUR)).toMatchObject({ finding: undefined, dueAt: undefined });
  });
});

it("reports nothing about a deleted lease", () => {
  expect(
    findingAt({ ...stateLock, metadata: { ...stateLock.metadata, deletionTimestamp: CREATED } }, {}, HOUR),
  ).toBeUndefined();
});
