import { genericOwner } from "../../../src/cluster/objects/index.ts";
import type { ExpectedFinding, FieldCase } from "../field-case.ts";
import type { RecordingBuilder } from "../recording-builder.ts";
import { DAY, HOUR, iso, MINUTE } from "../time.ts";
import { changed, condition, ended, lease, micro, pod, running, apiObject, type ApiObject } from "../objects.ts";

/** A pod of a Deployment. */
function podNamed(
  name: string,
  created: number,
  status: object,
  metadata: Readonly<Record<string, unknown>> = {},
): ApiObject {
  const replicas = apiObject("apps/v1", "ReplicaSet", name, -DAY);
  const made = pod(replicas, created, { status, metadata: { name, labels: { app: "operator" }, ...metadata } });
  return { ...made, metadata: { ...made.metadata, uid: `pod-${name}-${created}` } };
}

interface Term {
  readonly holder: string;
  readonly acquired: number;
  readonly renewed: number;
}

function election(duration: number, { holder, acquired, renewed }: Term): ApiObject {
  return lease("operator-leader", -DAY, {
    spec: {
      holderIdentity: `${holder}_5c0f7a1e`,
      leaseDurationSeconds: duration,
      acquireTime: micro(acquired),
      renewTime: micro(renewed),
      leaseTransitions: 3,
    },
  });
}

/** The state lock of a Terraform workspace (backend "kubernetes"). */
function stateLock(name: string, acquired: number, who: string): ApiObject {
  const info = { ID: "6f2b0c1d", Operation: "OperationTypeApply", Who: who, Created: iso(acquired) };
  return lease(name, acquired, {
    metadata: {
      labels: { tfstate: "true", tfstateWorkspace: "default" },
      annotations: { "app.terraform.io/lock-info": JSON.stringify(info) },
    },
    spec: { holderIdentity: "6f2b0c1d" },
  });
}

/** A lock that exists as long as the pod that holds it. */
function podLock(of: ApiObject): ApiObject {
  const { apiVersion, kind, metadata } = of;
  const owner = { apiVersion, kind, name: metadata.name, uid: metadata.uid };
  return lease("operator-lock", 1, {
    metadata: { ownerReferences: [owner] },
    spec: { holderIdentity: metadata.name, acquireTime: micro(1) },
  });
}

const LOCK = "lock-tfstate-default-network";
const RUNNER = "network-tf-runner";

/** After an hour, the pod that holds the lock gets this status, but is not deleted. */
function lockForLife(recording: RecordingBuilder, healthy: boolean, status: object): void {
  const leader = podNamed("operator-0", 0, running(1));
  const standby = podNamed("operator-1", 0, running(1));
  recording.list(0, "batch/v1", "Job", []);
  recording.add(0, leader, standby);
  recording.add(1, podLock(leader));
  if (!healthy) recording.change(HOUR, changed(leader, { status: status }));
}

export const leaseCases: readonly FieldCase[] = [
  {
    id: "no-election-after-failed-renewal",
    url: "https://github.com/kuberhealthy/kuberhealthy/issues/1533",
    problem:
      "One lease renewal fails, and no replica runs for election again. All pods are ready, but nothing is reconciled for 19 hours.",
    healthyCase: "Another pod acquires the lease 15 s after the last renewal.",
    record(recording, healthy) {
      recording.add(0, podNamed("operator-0", -HOUR, running(-HOUR)), podNamed("operator-1", -HOUR, running(-HOUR)));
      recording.add(0, election(15, { holder: "operator-0", acquired: -HOUR, renewed: 0 }));
      for (let at = 10; at <= 60; at += 10) {
        recording.change(at, election(15, { holder: "operator-0", acquired: -HOUR, renewed: at }));
      }
      if (!healthy) return;
      for (let at = 75; at < 10 * MINUTE; at += 10) {
        recording.change(at, election(15, { holder: "operator-1", acquired: 75, renewed: at }));
      }
    },
    end: 19 * HOUR,
    healthyEnd: 10 * MINUTE,
    restartAt: 5 * MINUTE,
    expected: [
      { at: 100, findings: [] },
      { at: 3 * MINUTE, findings: [leaderFinding(75)] },
      { at: 19 * HOUR, findings: [leaderFinding(75)] },
    ],
  },
  {
    id: "leader-pod-succeeded",
    url: "https://github.com/operator-framework/operator-lib/issues/158",
    problem: "The pod that is leader for life has succeeded but still exists. All other pods wait forever.",
    healthyCase: "The leader's pod runs.",
    difference: "The lock is a Lease that the pod owns, instead of a ConfigMap.",
    record: (recording, healthy) => lockForLife(recording, healthy, ended(HOUR)),
    end: 3 * HOUR,
    restartAt: 2 * HOUR,
    expected: [
      { at: HOUR - 1, findings: [] },
      { at: HOUR + 15 * MINUTE, findings: [lockFinding(HOUR)] },
      { at: 3 * HOUR, findings: [lockFinding(HOUR)] },
    ],
  },
  {
    id: "leader-pod-preempted",
    url: "https://github.com/operator-framework/operator-lib/issues/156",
    problem: "The pod that is leader for life was preempted but still exists. All other pods wait forever.",
    healthyCase: "The leader's pod runs.",
    difference: "The lock is a Lease that the pod owns, instead of a ConfigMap.",
    record: (recording, healthy) => lockForLife(recording, healthy, { ...ended(HOUR, 143), reason: "Preempting" }),
    end: 3 * HOUR,
    restartAt: 2 * HOUR,
    expected: [{ at: HOUR + 15 * MINUTE, findings: [lockFinding(HOUR)] }],
  },
  {
    id: "leader-pod-evicted",
    url: "https://github.com/grafana/grafana-operator/issues/158",
    problem: "After an eviction, every pod logs forever that it is not the leader.",
    healthyCase: "The leader's pod runs.",
    difference: "The lock is a Lease that the pod owns, instead of a ConfigMap.",
    record(recording, healthy) {
      const at = condition("DisruptionTarget", HOUR, { reason: "TerminationByKubelet" });
      lockForLife(recording, healthy, { phase: "Failed", reason: "Evicted", containerStatuses: [], conditions: [at] });
    },
    end: 3 * HOUR,
    restartAt: 2 * HOUR,
    expected: [{ at: HOUR + 15 * MINUTE, findings: [lockFinding(HOUR)] }],
  },
  {
    id: "failover-delayed",
    url: "https://github.com/kubernetes/kubernetes/issues/125530",
    problem: "A half-open connection delays a failover to 60 s, although the lease duration is 25 s.",
    healthyCase: "The failover takes 26 s.",
    record(recording, healthy) {
      const gap = healthy ? 26 : 60;
      recording.add(0, podNamed("operator-0", -HOUR, running(-HOUR)), podNamed("operator-1", -HOUR, running(-HOUR)));
      recording.add(0, election(25, { holder: "operator-0", acquired: -HOUR, renewed: 0 }));
      for (let at = gap; at < 3 * MINUTE; at += 15) {
        recording.change(at, election(25, { holder: "operator-1", acquired: gap, renewed: at }));
      }
    },
    end: 3 * MINUTE,
    restartAt: 40,
    expected: [
      { at: 50, findings: [] },
      { at: 59, findings: [leaderFinding(25)] },
      { at: 61, findings: [] },
    ],
  },
  {
    id: "leases-of-removed-components",
    url: "https://github.com/Azure/AKS/issues/5862",
    problem: "Leases of removed components look like leaders that no longer renew.",
    healthyCase: "The lease has no pod, because its component was removed.",
    difference: "The report is about the healthy case. In the faulty case, a pod of the component still runs.",
    record(recording, healthy) {
      recording.list(0, "v1", "Pod", healthy ? [] : [podNamed("operator-0", -DAY, running(-DAY))]);
      recording.add(0, election(15, { holder: "operator-0", acquired: -DAY, renewed: -HOUR }));
    },
    end: DAY,
    restartAt: HOUR,
    expected: [{ at: DAY, findings: [leaderFinding(15 - HOUR)] }],
  },
  {
    id: "state-lock-after-node-refresh",
    url: "https://github.com/flux-iac/tofu-controller/issues/250",
    problem: "A node refresh kills a runner, and its state lock is held for days.",
    healthyCase: "The runner still runs.",
    record(recording, healthy) {
      const runner = podNamed(RUNNER, 0, running(1));
      recording.list(0, "batch/v1", "Job", []);
      recording.list(0, "v1", "Pod", [runner]);
      recording.add(30, stateLock(LOCK, 30, `runner@${RUNNER}`));
      if (!healthy) recording.remove(300, runner);
    },
    end: 3 * DAY,
    restartAt: DAY,
    expected: [
      { at: 290, findings: [] },
      { at: 30 * MINUTE, findings: [stateFinding("HolderNotFound", 30)] },
      { at: 3 * DAY, findings: [stateFinding("HolderNotFound", 30)] },
    ],
  },
  {
    id: "state-lock-older-than-runner",
    url: "https://github.com/flux-iac/tofu-controller/issues/1876",
    problem: "The state lock is older than the runner that needs it, so every plan fails.",
    healthyCase: "The runner acquired the lock after it had started.",
    ownerRules: [
      genericOwner({
        group: "example.com",
        version: "v1",
        kind: "Terraform",
        resource: "terraforms",
        namespaced: true,
      }),
    ],
    record(recording, healthy) {
      const created = healthy ? 310 : 30;
      const message = `error acquiring the state lock: Lock Info: ID: 6f2b0c1d Operation: OperationTypePlan Who: runner@${RUNNER} Version: 1.8.2 Created: ${iso(created).replace("T", " ").replace("Z", ".123456 +0000 UTC")}`;
      const locked = condition("Ready", 330, { status: "False", reason: "StateLocked", message });
      const parent = apiObject("example.com/v1", "Terraform", "network", -DAY, { status: { conditions: [] } });
      const before = podNamed(RUNNER, 0, running(1));
      recording.list(0, "batch/v1", "Job", []);
      recording.list(0, "example.com/v1", "Terraform", [parent]);
      recording.list(0, "v1", "Pod", [before]);
      recording.remove(290, before);
      recording.add(300, podNamed(RUNNER, 300, running(301)));
      recording.change(330, changed(parent, { status: { conditions: [locked] } }));
    },
    end: DAY,
    restartAt: 2 * HOUR,
    expected: [
      { at: 10 * MINUTE, findings: [] },
      { at: 20 * MINUTE, findings: [lockedFinding()] },
      { at: DAY, findings: [lockedFinding()] },
    ],
  },
  {
    id: "state-lock-after-crash",
    url: "https://github.com/opentofu/opentofu/issues/2997",
    problem: "A crash leaves the lease of the Terraform state held forever.",
    healthyCase: "The pod that holds the lease runs.",
    record(recording, healthy) {
      const runner = podNamed("apply-5d", 0, running(1));
      recording.list(0, "batch/v1", "Job", []);
      recording.list(0, "v1", "Pod", [runner]);
      recording.add(30, stateLock(LOCK, 30, "root@apply-5d"));
      if (!healthy) recording.change(300, changed(runner, { status: ended(300, 137) }));
    },
    end: DAY,
    restartAt: 2 * HOUR,
    expected: [
      { at: 14 * MINUTE, findings: [] },
      { at: 16 * MINUTE, findings: [stateFinding("HolderFinished", 300)] },
      { at: DAY, findings: [stateFinding("HolderFinished", 300)] },
    ],
  },
  {
    id: "state-lock-after-restart",
    url: "https://github.com/crossplane-contrib/provider-terraform/issues/291",
    problem: "Each restart of a provider leaves the locks of its workspaces held. Users delete them with a CronJob.",
    healthyCase: "The provider has not restarted.",
    record(recording, healthy) {
      const before = podNamed("provider-a1", -HOUR, running(-HOUR));
      recording.list(0, "batch/v1", "Job", []);
      recording.list(0, "v1", "Pod", [before]);
      for (let index = 0; index < 40; index += 1) {
        recording.add(index + 1, stateLock(`lock-tfstate-default-w${index}`, index + 1, "root@provider-a1"));
      }
      if (healthy) return;
      recording.remove(60, before);
      recording.add(70, podNamed("provider-b2", 70, running(71)));
    },
    end: 2 * HOUR,
    restartAt: 20 * MINUTE,
    expected: [
      { at: 59, findings: [] },
      { at: 30 * MINUTE, findings: workspaceFindings() },
      { at: 2 * HOUR, findings: workspaceFindings() },
    ],
  },
];

function leaderFinding(since: number): ExpectedFinding {
  return {
    check: "stale-lock",
    reason: "LeaseNotRenewed",
    object: "Lease/operator-leader",
    since,
    severity: "critical",
  };
}

function lockFinding(since: number): ExpectedFinding {
  return { check: "stale-lock", reason: "HolderFinished", object: "Lease/operator-lock", since, severity: "warning" };
}

function stateFinding(reason: string, since: number): ExpectedFinding {
  return { check: "stale-lock", reason, object: `Lease/${LOCK}`, since, severity: "warning" };
}

function lockedFinding(): ExpectedFinding {
  return {
    check: "stale-lock",
    reason: "HolderRestarted",
    object: "Terraform/network",
    since: 300,
    severity: "warning",
  };
}

function workspaceFindings(): readonly ExpectedFinding[] {
  return Array.from({ length: 40 }, (_, index) => ({
    check: "stale-lock",
    reason: "HolderNotFound",
    object: `Lease/lock-tfstate-default-w${index}`,
    since: index + 1,
    severity: "warning",
  }));
}
