import type { ExpectedFinding, FieldCase } from "../field-case.ts";
import { DAY, HOUR, iso, MINUTE } from "../time.ts";
import { changed, complete, condition, ended, failed, job, pod, running } from "../objects.ts";

const TRACKED = { finalizers: ["batch.kubernetes.io/job-tracking"] };
const FOREGROUND = { finalizers: ["foregroundDeletion"] };

const orphaned = Array.from({ length: 20 }, (_, index) =>
  job(`old-${index}`, -HOUR, { status: complete(-HOUR, -50 * MINUTE) }),
);

function uncounted(uid: string): object {
  return { uncountedTerminatedPods: { succeeded: [uid] } };
}

export const endingCases: readonly FieldCase[] = [
  {
    id: "deadline-enforced-late",
    url: "https://github.com/kubernetes/kubernetes/issues/32149",
    problem: "The Job controller enforces a deadline only at the next resync, about ten minutes late.",
    healthyCase: "The Job fails one second after its deadline.",
    failsInBoth: "Job/import-1",
    record(recording, healthy) {
      const work = job("import-1", 0, { spec: { activeDeadlineSeconds: 30 } });
      const runs = pod(work, 1, { status: running(2) });
      const at = healthy ? 31 : 600;
      recording.add(0, work);
      recording.add(1, runs);
      recording.remove(at, runs);
      recording.change(at, changed(work, { status: failed(0, at, "DeadlineExceeded") }));
    },
    end: 15 * MINUTE,
    restartAt: 5 * MINUTE,
    expected: [
      { at: 140, findings: [] },
      {
        at: 9 * MINUTE,
        findings: [{ check: "deadline-ignored", object: "Job/import-1", since: 30, severity: "critical" }],
      },
      {
        at: 10 * MINUTE + 5,
        findings: [
          { check: "job-failed", object: "Job/import-1", since: 600, severity: "warning", reason: "DeadlineExceeded" },
        ],
      },
    ],
  },
  {
    id: "deadline-never-enforced",
    url: "https://github.com/kubernetes/kubernetes/issues/110239",
    problem: "A version of Kubernetes does not enforce deadlines.",
    healthyCase: "The Job is suspended, so its deadline does not run.",
    record(recording, healthy) {
      const deadline = { activeDeadlineSeconds: 30 };
      if (healthy) {
        const suspended = { conditions: [condition("Suspended", 1)] };
        recording.add(0, job("import-1", 0, { spec: { ...deadline, suspend: true }, status: suspended }));
        return;
      }
      const work = job("import-1", 0, { spec: deadline });
      recording.add(0, work);
      recording.add(1, pod(work, 1, { status: running(2) }));
    },
    end: HOUR,
    restartAt: 30 * MINUTE,
    expected: [
      { at: 140, findings: [] },
      {
        at: 5 * MINUTE,
        findings: [{ check: "deadline-ignored", object: "Job/import-1", since: 30, severity: "critical" }],
      },
      { at: HOUR, findings: [{ check: "deadline-ignored", object: "Job/import-1", since: 30, severity: "critical" }] },
    ],
  },
  {
    id: "pod-keeps-finalizer",
    url: "https://github.com/kubernetes/kubernetes/issues/109429",
    problem: "About one pod in a thousand keeps the tracking finalizer after its Job was deleted.",
    healthyCase: "The finalizer is removed three seconds after the Job.",
    difference: "One pod in twenty.",
    record(recording, healthy) {
      const work = job("import-1", 0, { spec: { parallelism: 20, completions: 20 }, status: complete(0, 60) });
      const pods = Array.from({ length: 20 }, (_, index) => {
        const metadata = index === 13 ? TRACKED : {};
        return pod(work, 1, { metadata, status: ended(50) }, `p${index}`);
      });
      recording.list(90, "batch/v1", "Job", [work]);
      recording.list(90, "v1", "Pod", pods);
      recording.remove(100, work);
      recording.remove(101, ...pods.filter((_, index) => index !== 13));
      const left = pods.slice(13, 14).map((one) => changed(one, { metadata: { deletionTimestamp: iso(101) } }));
      recording.change(101, ...left);
      if (healthy) recording.remove(103, ...left);
    },
    end: HOUR,
    restartAt: 10 * MINUTE,
    expected: [
      { at: 6 * MINUTE, findings: [] },
      { at: 8 * MINUTE, findings: [orphanFinding()] },
      { at: HOUR, findings: [orphanFinding()] },
    ],
  },
  {
    id: "foreground-deletion-hangs",
    url: "https://github.com/k8up-io/k8up/issues/689",
    problem: "A Job with the finalizer `foregroundDeletion` is terminating for days, and its pods keep a finalizer.",
    healthyCase: "The pod uses its grace period of ten minutes.",
    record(recording, healthy) {
      const work = job("backup-1", 0);
      recording.add(0, work);
      const deleted = changed(work, { metadata: { ...FOREGROUND, deletionTimestamp: iso(60) } });
      if (healthy) {
        const runs = pod(work, 1, { spec: { terminationGracePeriodSeconds: 600 }, status: running(2) });
        const ending = changed(runs, { metadata: { deletionTimestamp: iso(660), deletionGracePeriodSeconds: 600 } });
        recording.add(1, runs);
        recording.change(60, deleted, ending);
        recording.remove(655, ending);
        recording.remove(656, deleted);
        return;
      }
      const done = pod(work, 1, { metadata: TRACKED, status: ended(50) });
      recording.add(1, done);
      recording.change(60, deleted);
      recording.change(61, changed(done, { metadata: { deletionTimestamp: iso(61) } }));
    },
    end: 3 * DAY,
    restartAt: DAY,
    expected: [
      { at: 10 * MINUTE, findings: [] },
      {
        at: 12 * MINUTE,
        findings: [{ check: "job-deletion-blocked", object: "Job/backup-1", since: 60, severity: "warning" }],
      },
      {
        at: 3 * DAY,
        findings: [{ check: "job-deletion-blocked", object: "Job/backup-1", since: 60, severity: "warning" }],
      },
    ],
  },
  {
    id: "garbage-collector-rejected",
    url: "https://github.com/dc-tec/openbao-operator/pull/53",
    problem: "An admission policy rejects requests of the garbage collector, so Jobs remain after their TTL.",
    healthyCase: "The Job is deleted two seconds later.",
    record(recording, healthy) {
      const done = job("backup-1", 0, { spec: { ttlSecondsAfterFinished: 240 }, status: complete(0, 60) });
      const left = pod(done, 1, { status: ended(58) });
      const deleted = changed(done, { metadata: { ...FOREGROUND, deletionTimestamp: iso(300) } });
      recording.list(90, "batch/v1", "Job", [done]);
      recording.list(90, "v1", "Pod", [left]);
      recording.change(300, deleted);
      recording.remove(301, left);
      if (healthy) recording.remove(302, deleted);
    },
    end: 2 * HOUR,
    restartAt: 30 * MINUTE,
    expected: [
      { at: 14 * MINUTE, findings: [] },
      {
        at: 16 * MINUTE,
        findings: [{ check: "job-deletion-blocked", object: "Job/backup-1", since: 300, severity: "warning" }],
      },
      {
        at: 2 * HOUR,
        findings: [{ check: "job-deletion-blocked", object: "Job/backup-1", since: 300, severity: "warning" }],
      },
    ],
  },
  {
    id: "pod-never-counted",
    url: "https://github.com/kubernetes/kubernetes/issues/109164",
    problem: "The pod has succeeded, but its UID stays in `uncountedTerminatedPods` and the Job does not complete.",
    healthyCase: "In a large Job, the list is never empty, but it changes every few seconds.",
    difference: "The list changes every 5 s instead of every second.",
    record(recording, healthy) {
      const work = job("import-1", 0, healthy ? { spec: { parallelism: 100, completions: 1_000 } } : {});
      const runs = pod(work, 1, { metadata: TRACKED, status: running(2) });
      recording.add(0, work);
      recording.add(1, runs);
      if (healthy) {
        recording.change(1, changed(work, { status: { active: 100, ready: 100 } }));
        for (let count = 0; count < 60; count += 1) {
          const status = { active: 100, ready: 100, succeeded: count, ...uncounted(`pod-import-1-p${count}`) };
          recording.change(5 + count * 5, changed(work, { status }));
        }
        return;
      }
      recording.change(60, changed(runs, { status: ended(60) }));
      recording.change(61, changed(work, { status: { active: 0, ...uncounted(runs.metadata.uid) } }));
    },
    end: 5 * MINUTE,
    restartAt: 2 * MINUTE,
    expected: [
      { at: 150, findings: [] },
      {
        at: 5 * MINUTE,
        findings: [
          { check: "uncounted-pods", object: "Job/import-1", since: 61, observed: true, severity: "critical" },
        ],
      },
    ],
  },
  {
    id: "orphaned-jobs-accumulate",
    url: "https://github.com/kubernetes/kubernetes/issues/59676",
    problem: "Deleted Jobs with the finalizer `orphan` accumulate.",
    healthyCase: "The finalizer is removed after five seconds.",
    difference: "20 Jobs instead of 500.",
    record(recording, healthy) {
      recording.list(0, "batch/v1", "Job", orphaned);
      const metadata = { finalizers: ["orphan"], deletionTimestamp: iso(10) };
      const deleted = orphaned.map((one) => changed(one, { metadata }));
      recording.change(10, ...deleted);
      if (healthy) recording.remove(15, ...deleted);
    },
    end: 2 * HOUR,
    restartAt: 30 * MINUTE,
    expected: [
      { at: 9 * MINUTE, findings: [] },
      { at: 15 * MINUTE, findings: orphanFinalizerFindings() },
      { at: 2 * HOUR, findings: orphanFinalizerFindings() },
    ],
  },
  {
    id: "status-counts-deleted-pod",
    url: "https://github.com/kubernetes/kubernetes/issues/125089",
    problem: "The status counts a terminating pod for almost a minute after the pod was deleted.",
    healthyCase: "The status is updated after a second.",
    difference: "A minute is less than the default threshold, so the threshold is 30 s.",
    thresholds: [{ check: "stale-status", ages: { warningMs: 30_000 } }],
    record(recording, healthy) {
      const work = job("import-1", 0, { status: { startTime: iso(0), active: 1, ready: 1 } });
      const first = pod(work, 1, { status: running(2) }, "first");
      const second = pod(work, 301, { status: running(303) }, "second");
      recording.add(0, work);
      recording.add(1, first);
      recording.change(
        300,
        changed(first, { metadata: { deletionTimestamp: iso(330), deletionGracePeriodSeconds: 30 } }),
      );
      recording.add(301, second);
      recording.change(302, changed(work, { status: { active: 1, ready: 1, terminating: 1 } }));
      recording.remove(305, first);
      const at = healthy ? 306 : 360;
      recording.change(at, changed(work, { status: { active: 1, ready: 1, terminating: 0 } }));
    },
    end: 10 * MINUTE,
    restartAt: 310,
    expected: [
      { at: 330, findings: [] },
      {
        at: 355,
        findings: [{ check: "stale-status", object: "Job/import-1", since: 305, observed: true, severity: "critical" }],
      },
      { at: 365, findings: [] },
    ],
  },
];

function orphanFinding(): ExpectedFinding {
  return {
    check: "tracking-finalizer",
    object: "Pod/import-1-p13",
    owner: "Job/import-1",
    since: 101,
    severity: "warning",
  };
}

function orphanFinalizerFindings(): readonly ExpectedFinding[] {
  return orphaned.map(({ metadata: { name } }) => ({
    check: "orphan-finalizer",
    object: `Job/${name}`,
    since: 10,
    severity: "warning",
  }));
}
