import type { ExpectedFinding, FieldCase } from "../field-case.ts";
import { HOUR, iso, MINUTE } from "../time.ts";
import { changed, condition, job, ownerReferences, pod, running, apiObject, type ApiObject } from "../objects.ts";

const QUEUE = { "kueue.x-k8s.io/queue-name": "nightly" };
const SUSPENDED = { conditions: [condition("Suspended", 1, { reason: "JobSuspended" })] };

function waiting(spec: object = {}): ApiObject {
  return job("train-1", 0, { metadata: { labels: QUEUE }, spec: { suspend: true, ...spec }, status: SUSPENDED });
}

function workload(of: ApiObject, status: object): ApiObject {
  return apiObject("kueue.x-k8s.io/v1beta1", "Workload", "job-train-1-4f1c2", 1, {
    metadata: { labels: { "kueue.x-k8s.io/job-uid": of.metadata.uid }, ownerReferences: ownerReferences(of) },
    spec: { queueName: "nightly" },
    status,
  });
}

const RESERVED = condition("QuotaReserved", 10, { reason: "QuotaReserved" });
const UNRESERVED = condition("QuotaReserved", 10, { status: "False", reason: "Pending", message: "no quota left" });
const REMOTE = { managedBy: "kueue.x-k8s.io/multikueue" };

/** The state of the MultiKueue admission check. */
function check(state: string, since: number, message: string): object {
  return { admissionChecks: [{ name: "multikueue", state, lastTransitionTime: iso(since), message }] };
}

export const queueCases: readonly FieldCase[] = [
  {
    id: "admitted-but-suspended",
    url: "https://github.com/kubernetes-sigs/kueue/issues/1726",
    problem: "Kueue has admitted the Job, but the Job stays suspended.",
    healthyCase: "The Job starts three seconds after its admission.",
    record(recording, healthy) {
      const work = waiting();
      const admitted = { conditions: [RESERVED, condition("Admitted", 10, { reason: "Admitted" })] };
      recording.add(0, work);
      recording.add(1, workload(work, { conditions: [UNRESERVED] }));
      recording.change(10, workload(work, { ...admitted, admission: { clusterQueue: "gpus" } }));
      if (!healthy) return;
      const started = changed(work, { spec: { suspend: false }, status: { startTime: iso(13), active: 1, ready: 1 } });
      recording.change(13, { ...started, status: { startTime: iso(13), active: 1, ready: 1 } });
      recording.add(14, pod(work, 14, { status: running(15) }));
    },
    end: 30 * MINUTE,
    restartAt: 12 * MINUTE,
    expected: [
      {
        at: 6 * MINUTE,
        findings: [{ check: "kueue-suspended", object: "Job/train-1", since: 10, severity: "warning" }],
      },
      {
        at: 30 * MINUTE,
        findings: [{ check: "kueue-suspended", object: "Job/train-1", since: 10, severity: "warning" }],
      },
    ],
  },
  {
    id: "admission-check-pending",
    url: "https://github.com/kubernetes-sigs/kueue/issues/1787",
    problem:
      "Jobs for other clusters stay suspended, because the admission check that dispatches them stays `Pending`.",
    healthyCase: "There is no quota yet, so the Job is not dispatched.",
    record(recording, healthy) {
      const work = waiting(REMOTE);
      const message = "The workload is not yet created in any worker cluster";
      recording.add(0, work);
      recording.add(
        1,
        workload(
          work,
          healthy ? { conditions: [UNRESERVED] } : { conditions: [RESERVED], ...check("Pending", 10, message) },
        ),
      );
    },
    end: HOUR,
    restartAt: 20 * MINUTE,
    expected: [
      { at: 6 * MINUTE, findings: [multikueueFinding(10)] },
      { at: HOUR, findings: [multikueueFinding(10)] },
    ],
  },
  {
    id: "remote-job-out-of-sync",
    url: "https://github.com/kubernetes-sigs/kueue/pull/13087",
    problem: "Kueue treats a remote Job that is out of sync as finished, and ignores the Job in the manager cluster.",
    healthyCase: "The admission check is set to `Retry`, and the Job is queued again.",
    record(recording, healthy) {
      const work = waiting(REMOTE);
      recording.add(0, work);
      recording.add(1, workload(work, { conditions: [RESERVED], ...check("Ready", 20, "Sent to a worker cluster") }));
      const finished = condition("Finished", 120, { reason: "OutOfSync", message: "The remote job is out of sync" });
      const status = healthy
        ? { conditions: [UNRESERVED], ...check("Retry", 120, "The remote job is out of sync") }
        : { conditions: [RESERVED, finished], ...check("Ready", 20, "Sent to a worker cluster") };
      recording.change(120, workload(work, status));
    },
    end: HOUR,
    restartAt: 20 * MINUTE,
    expected: [
      { at: 8 * MINUTE, findings: [multikueueFinding(120)] },
      { at: HOUR, findings: [multikueueFinding(120)] },
    ],
  },
  {
    id: "remote-name-conflict",
    url: "https://github.com/kubernetes-sigs/kueue/pull/11877",
    problem: "A Job with the same name in the worker cluster blocks the Job of the manager cluster.",
    healthyCase: "The Job in the worker cluster has the label of this cluster, so it counts as the copy.",
    difference: "It contains only the manager cluster, which shows the conflict in the message of the admission check.",
    record(recording, healthy) {
      const work = waiting(REMOTE);
      recording.add(0, work);
      const status = healthy
        ? check("Pending", 15, 'The workload got reservation on "worker-1"')
        : check("Pending", 15, 'jobs.batch "train-1" already exists and is not owned by this cluster');
      recording.add(1, workload(work, { conditions: [RESERVED], ...check("Pending", 10, "") }));
      recording.change(15, workload(work, { conditions: [RESERVED], ...status }));
    },
    end: HOUR,
    restartAt: 20 * MINUTE,
    expected: [
      { at: 7 * MINUTE, findings: [multikueueFinding(15)] },
      { at: HOUR, findings: [multikueueFinding(15)] },
    ],
  },
];

function multikueueFinding(since: number): ExpectedFinding {
  return { check: "multikueue-sync", object: "Job/train-1", since, severity: "warning" };
}
