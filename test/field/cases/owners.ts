import { genericOwner, type OwnerRules } from "../../../src/cluster/objects/index.ts";
import type { ExpectedFinding, FieldCase } from "../field-case.ts";
import { DAY, HOUR, iso, MINUTE } from "../time.ts";
import {
  changed,
  complete,
  condition,
  ended,
  failed,
  job,
  NAMESPACE,
  ownerReferences,
  pod,
  running,
  warning,
  apiObject,
  type ApiObject,
} from "../objects.ts";

/** The usual rules for a type of the API group example.com. */
function rules(kind: string, more: Partial<OwnerRules> = {}): readonly OwnerRules[] {
  const resource = { group: "example.com", version: "v1", kind, resource: `${kind.toLowerCase()}s`, namespaced: true };
  return [{ ...genericOwner(resource), ...more }];
}

const FINALIZED = { finalizers: ["example.com/destroy"] };

function jobOf(parent: ApiObject, name: string, created: number, status?: object): ApiObject {
  return job(name, created, { metadata: { ownerReferences: ownerReferences(parent) }, ...(status ? { status } : {}) });
}

const jobFailed = { check: "job-failed", severity: "warning" } as const;
const failedApply = { ...jobFailed, object: "Job/network-apply", owner: "Configuration/network", since: 0 };
const failedDestroy = { ...jobFailed, object: "Job/network-destroy", owner: "Terraform/network", since: 150 };

export const ownerCases: readonly FieldCase[] = [
  {
    id: "ttl-deletes-hook",
    url: "https://github.com/argoproj/argo-cd/issues/21055",
    problem:
      "A short TTL deletes the Job of a hook before the controller reads its result, and the sync waits forever.",
    healthyCase: "The controller sees the end of the Job and continues.",
    ownerRules: rules("Application", { activeJob: "status.operationState.hook" }),
    record(recording, healthy) {
      const working = { operationState: { phase: "Running", hook: "migrate-1" } };
      const app = apiObject("example.com/v1", "Application", "shop", -DAY, { status: working });
      const hook = jobOf(app, "migrate-1", 1);
      const done = changed(hook, { spec: { ttlSecondsAfterFinished: 0 }, status: complete(1, 2) });
      recording.list(0, "example.com/v1", "Application", [app]);
      recording.add(1, hook);
      recording.change(2, done);
      if (healthy) recording.change(2, { ...app, status: { operationState: { phase: "Succeeded" } } });
      recording.remove(3, done);
    },
    end: 15 * MINUTE,
    restartAt: MINUTE,
    expected: [
      { at: 110, findings: [] },
      { at: 5 * MINUTE, findings: [missingJobFinding()] },
      { at: 15 * MINUTE, findings: [missingJobFinding()] },
    ],
  },
  {
    id: "owner-ignores-failure",
    url: "https://github.com/kubevela/terraform-controller/issues/383",
    problem: "The Job has failed, but its owner reports forever that it is being provisioned.",
    healthyCase: "The owner reports the failure after 30 s.",
    failsInBoth: "Job/network-apply",
    ownerRules: rules("Configuration", { phase: "status.apply.state" }),
    record(recording, healthy) {
      const status = { apply: { state: "ProvisioningAndChecking" } };
      const parent = apiObject("example.com/v1", "Configuration", "network", -MINUTE, { status });
      const run = jobOf(parent, "network-apply", -50);
      recording.list(-30, "example.com/v1", "Configuration", [parent]);
      recording.list(-30, "batch/v1", "Job", [run]);
      recording.change(0, changed(run, { status: failed(-50, 0, "BackoffLimitExceeded", 7) }));
      if (healthy) recording.change(30, { ...parent, status: { apply: { state: "ApplyFailed" } } });
    },
    end: HOUR,
    restartAt: 20 * MINUTE,
    expected: [
      { at: 4 * MINUTE, findings: [failedApply] },
      {
        at: 6 * MINUTE,
        findings: [
          { check: "owner-status", object: "Configuration/network", since: 0, severity: "warning" },
          failedApply,
        ],
      },
      {
        at: HOUR,
        findings: [
          { check: "owner-status", object: "Configuration/network", since: 0, severity: "warning" },
          failedApply,
        ],
      },
    ],
  },
  {
    id: "deletion-waits-for-provisioning",
    url: "https://github.com/kubevela/terraform-controller/issues/169",
    problem: "A deletion waits for a provisioning Job that cannot finish, and no destroy Job is created.",
    healthyCase: "A destroy Job runs.",
    ownerRules: rules("Configuration"),
    record(recording, healthy) {
      const parent = apiObject("example.com/v1", "Configuration", "network", -HOUR, { metadata: FINALIZED });
      const apply = jobOf(parent, "network-apply", -HOUR);
      recording.list(-30, "example.com/v1", "Configuration", [parent]);
      recording.list(-30, "batch/v1", "Job", [apply]);
      recording.list(-30, "v1", "Pod", [pod(apply, -HOUR, { status: running(-HOUR) })]);
      recording.change(0, changed(parent, { metadata: { deletionTimestamp: iso(0) } }));
      if (!healthy) return;
      const destroy = jobOf(parent, "network-destroy", 5);
      recording.add(5, destroy);
      recording.add(6, pod(destroy, 6, { status: running(7) }));
    },
    end: 2 * HOUR,
    restartAt: HOUR,
    expected: [
      { at: 14 * MINUTE, findings: [] },
      { at: 16 * MINUTE, findings: [deletionFinding("Configuration/network", 0)] },
      { at: 2 * HOUR, findings: [deletionFinding("Configuration/network", 0)] },
    ],
  },
  {
    id: "destroy-job-fails",
    url: "https://github.com/GalleyBytes/terraform-operator/issues/104",
    problem: "The destroy Job fails three times, and the deletion is blocked.",
    healthyCase: "The destroy Job succeeds, and the finalizer is removed.",
    ownerRules: rules("Terraform"),
    record(recording, healthy) {
      const parent = apiObject("example.com/v1", "Terraform", "network", -HOUR, { metadata: FINALIZED });
      const deleted = changed(parent, { metadata: { deletionTimestamp: iso(0) } });
      const destroy = jobOf(parent, "network-destroy", 5);
      recording.list(-30, "example.com/v1", "Terraform", [parent]);
      recording.change(0, deleted);
      recording.add(5, destroy);
      const last = pod(destroy, healthy ? 6 : 90, { status: running(92) }, "last");
      if (healthy) {
        recording.add(6, last);
        recording.change(99, changed(last, { status: ended(99) }));
        recording.change(100, changed(destroy, { status: complete(5, 100) }));
        recording.remove(102, deleted);
        return;
      }
      for (const pods of [1, 2]) {
        recording.add(pods * 30, pod(destroy, pods * 30, { status: ended(pods * 30 + 20, 1) }, `f${pods}`));
        recording.change(pods * 30 + 21, changed(destroy, { status: { failed: pods } }));
      }
      recording.add(90, last);
      recording.change(149, changed(last, { status: ended(149, 1) }));
      recording.change(150, changed(destroy, { status: failed(5, 150, "BackoffLimitExceeded", 3) }));
    },
    end: 3 * HOUR,
    restartAt: HOUR,
    expected: [
      { at: 16 * MINUTE, findings: [failedDestroy] },
      { at: 18 * MINUTE, findings: [deletionFinding("Terraform/network", 150), failedDestroy] },
      { at: 3 * HOUR, findings: [deletionFinding("Terraform/network", 150), failedDestroy] },
    ],
  },
  {
    id: "cleanup-in-terminating-namespace",
    url: "https://github.com/ray-project/kuberay/issues/3388",
    problem: "The cleanup Job cannot be created in a terminating namespace, and the finalizer remains.",
    healthyCase: "The object is deleted before its namespace.",
    ownerRules: rules("RayCluster", { finalizers: ["example.com/destroy"] }),
    record(recording, healthy) {
      const ray = apiObject("example.com/v1", "RayCluster", "train", -HOUR, { metadata: FINALIZED });
      const deleted = changed(ray, { metadata: { deletionTimestamp: iso(5) } });
      const namespace = apiObject("v1", "Namespace", NAMESPACE, -DAY, { metadata: { namespace: undefined } });
      const going = (at: number) => changed(namespace, { metadata: { deletionTimestamp: iso(at) } });
      recording.list(-30, "v1", "Namespace", [namespace]);
      recording.list(-30, "batch/v1", "Job", []);
      recording.list(-30, "example.com/v1", "RayCluster", [ray]);
      recording.change(5, deleted);
      if (healthy) {
        const cleanup = jobOf(ray, "train-cleanup", 6);
        recording.add(6, cleanup);
        recording.change(60, changed(cleanup, { status: complete(6, 60) }));
        recording.remove(62, deleted);
        recording.remove(63, cleanup);
        recording.change(90, going(90));
        return;
      }
      const text = `jobs.batch "train-cleanup" is forbidden: unable to create new content in namespace ${NAMESPACE} because it is being terminated`;
      recording.change(0, going(0));
      recording.add(6, warning(ray, "FailedToCreateJob", text, { first: 6 }));
    },
    end: 3 * HOUR,
    restartAt: HOUR,
    expected: [
      { at: 14 * MINUTE, findings: [] },
      {
        at: 16 * MINUTE,
        findings: [{ ...deletionFinding("RayCluster/train", 5), reason: "NamespaceTerminating" }],
      },
      {
        at: 3 * HOUR,
        findings: [{ ...deletionFinding("RayCluster/train", 5), reason: "NamespaceTerminating" }],
      },
    ],
  },
  {
    id: "ready-but-not-synced",
    url: "https://github.com/devantler-tech/platform/issues/2820",
    problem: "Most resources have the conditions Ready=True and Synced=False at the same time.",
    healthyCase: "Synced is False for 20 s.",
    ownerRules: rules("Bucket"),
    record(recording, healthy) {
      const ready = condition("Ready", -HOUR);
      const buckets = Array.from({ length: 20 }, (_, index) => {
        const status = { conditions: [ready, condition("Synced", -HOUR)] };
        return apiObject("example.com/v1", "Bucket", `bucket-${index}`, -HOUR, { status });
      });
      const synced = (one: ApiObject, at: number, status: string) =>
        changed(one, {
          status: { conditions: [ready, condition("Synced", at, { status, reason: "ReconcileError" })] },
        });
      recording.list(-30, "batch/v1", "Job", []);
      recording.list(-30, "example.com/v1", "Bucket", buckets);
      recording.change(0, ...buckets.slice(0, 17).map((one) => synced(one, 0, "False")));
      if (healthy) recording.change(20, ...buckets.slice(0, 17).map((one) => synced(one, 20, "True")));
    },
    end: HOUR,
    restartAt: 20 * MINUTE,
    expected: [
      { at: 4 * MINUTE, findings: [] },
      { at: 6 * MINUTE, findings: bucketFindings() },
      { at: HOUR, findings: bucketFindings() },
    ],
  },
];

function missingJobFinding(): ExpectedFinding {
  return { check: "missing-job", object: "Application/shop", since: 3, observed: true, severity: "warning" };
}

function deletionFinding(object: string, since: number): ExpectedFinding {
  return { check: "owner-deletion-blocked", object, since, severity: "warning" };
}

function bucketFindings(): readonly ExpectedFinding[] {
  return Array.from({ length: 17 }, (_, index) => ({
    check: "owner-status",
    object: `Bucket/bucket-${index}`,
    since: 0,
    severity: "warning",
  }));
}
