import type { ExpectedFinding, FieldCase } from "../field-case.ts";
import { HOUR, MINUTE } from "../time.ts";
import { changed, complete, ended, job, pod, waiting, type ApiObject } from "../objects.ts";

const IMAGE = "Back-off pulling image registry.example/main:v1";

/** Jobs whose image could not be pulled for half an hour, with their pods. */
function pulling(count: number): { readonly jobs: readonly ApiObject[]; readonly pods: readonly ApiObject[] } {
  const jobs = Array.from({ length: count }, (_, index) => job(`import-${index}`, -30 * MINUTE));
  return { jobs, pods: jobs.map((of) => pod(of, -30 * MINUTE, { status: waiting("ImagePullBackOff", IMAGE) })) };
}

function pullFindings(indexes: readonly number[]): readonly ExpectedFinding[] {
  return indexes.map((index) => ({
    check: "image-pull",
    object: `Job/import-${index}`,
    since: -30 * MINUTE,
    severity: "warning",
  }));
}

function upTo(count: number): readonly number[] {
  return Array.from({ length: count }, (_, index) => index);
}

export const cacheCases: readonly FieldCase[] = [
  {
    id: "exporter-stale-after-outage",
    url: "https://github.com/kubernetes/kube-state-metrics/issues/694",
    problem: "After a long outage of the API server, an exporter still serves old objects.",
    healthyCase: "The Jobs that are deleted meanwhile are healthy.",
    record(recording, healthy) {
      const { jobs, pods } = pulling(10);
      const completed = jobs.map((one) => changed(one, { status: complete(-30 * MINUTE, -20 * MINUTE) }));
      const ends = pods.map((one) => changed(one, { status: ended(-20 * MINUTE) }));
      const back = 30 * MINUTE;
      recording.list(0, "batch/v1", "Job", healthy ? completed : jobs);
      recording.list(0, "v1", "Pod", healthy ? ends : pods);
      recording.watchEnded(60, "batch/v1", "Job", "connection refused");
      recording.watchEnded(60, "v1", "Pod", "connection refused");
      recording.list(back, "batch/v1", "Job", []);
      recording.list(back + 1, "v1", "Pod", []);
    },
    end: HOUR,
    restartAt: 10 * MINUTE,
    expected: [
      // During the outage, the findings do not change. Metrics report the lag of the cache.
      { at: 20 * MINUTE, findings: pullFindings(upTo(10)) },
      { at: 30 * MINUTE + 5, findings: [] },
    ],
  },
  {
    id: "alert-for-deleted-job",
    url: "https://github.com/kubernetes/kube-state-metrics/issues/813",
    problem: "Alerts continue for a deleted Job, because its deletion was missed.",
    healthyCase: "The watch delivers the deletion.",
    record(recording, healthy) {
      const { jobs, pods } = pulling(1);
      const completed = jobs.map((one) => changed(one, { status: complete(-30 * MINUTE, -20 * MINUTE) }));
      recording.list(0, "batch/v1", "Job", healthy ? completed : jobs);
      recording.list(0, "v1", "Pod", healthy ? [] : pods);
      if (healthy) recording.remove(30, ...completed);
      recording.watchEnded(31, "batch/v1", "Job", "410 Gone");
      recording.list(90, "batch/v1", "Job", []);
    },
    end: HOUR,
    restartAt: 2 * MINUTE,
    expected: [
      { at: 60, findings: pullFindings([0]) },
      { at: 95, findings: [] },
      { at: HOUR, findings: [] },
    ],
  },
  {
    id: "deletions-missed-on-reconnect",
    url: "https://github.com/kubernetes-client/javascript/issues/494",
    problem: "Objects that are deleted during a reconnect never leave the cache, which grows.",
    healthyCase: "The Jobs that are deleted are healthy.",
    difference: "20 Jobs instead of 100, of which 5 remain.",
    record(recording, healthy) {
      const { jobs, pods } = pulling(20);
      const completed = jobs.map((one) => changed(one, { status: complete(-30 * MINUTE, -20 * MINUTE) }));
      const ends = pods.map((one) => changed(one, { status: ended(-20 * MINUTE) }));
      recording.list(0, "batch/v1", "Job", healthy ? completed : jobs);
      recording.list(0, "v1", "Pod", healthy ? ends : pods);
      recording.watchEnded(60, "batch/v1", "Job", "connection reset");
      recording.watchEnded(60, "v1", "Pod", "connection reset");
      recording.list(62, "batch/v1", "Job", (healthy ? completed : jobs).slice(0, 5));
      recording.list(62, "v1", "Pod", (healthy ? ends : pods).slice(0, 5));
    },
    end: 10 * MINUTE,
    restartAt: 61,
    expected: [
      { at: 60, findings: pullFindings(upTo(20)) },
      { at: 65, findings: pullFindings(upTo(5)) },
    ],
  },
];
