import type { ExpectedFinding, FieldCase } from "../field-case.ts";
import { HOUR, iso, MINUTE } from "../time.ts";
import {
  changed,
  complete,
  cronJob,
  job,
  ownerReferences,
  pod,
  running,
  warning,
  apiObject,
  type ApiObject,
} from "../objects.ts";

const STARTED = { startTime: iso(0) };

const QUOTA_TEXT =
  'Error creating: pods "export-1-k7w2p" is forbidden: exceeded quota: compute, requested: pods=1, used: pods=20, limited: pods=20';
const WEBHOOK_TEXT =
  'Error creating: Internal error occurred: failed calling webhook "mpod.operator.example.com": failed to call webhook: Post "https://operator.platform.svc:443/mutate": connect: connection rejected';
const ACCOUNT_TEXT =
  'Error creating: pods "export-1-" is forbidden: error looking up service account shop/exporter: serviceaccount "exporter" not found';
const POLICY_TEXT =
  'Error creating: admission webhook "images.policy.example.com" denied the request: image registry.example/main:v1 is not signed';

/** An owner and its Job. */
function ownedJob(index: number, kind: string): readonly [ApiObject, ApiObject] {
  const owner = apiObject("example.com/v1", kind, `owner-${index}`, index);
  const namespace = `team-${index}`;
  const metadata = { namespace, ownerReferences: ownerReferences(owner) };
  return [owner, job(`work-${index}`, index, { metadata, status: { startTime: iso(index) } })];
}

/** Jobs of an hourly CronJob with an empty status, the oldest first. */
const policyCron = cronJob("report", -60 * HOUR, "0 * * * *", {
  spec: { concurrencyPolicy: "Allow" },
  status: { lastScheduleTime: iso(0) },
});
const policyJobs = Array.from({ length: 50 }, (_, index) => {
  const created = (index - 49) * HOUR;
  return job(`report-${index}`, created, { metadata: { ownerReferences: ownerReferences(policyCron) }, status: {} });
});

export const withoutPodsCases: readonly FieldCase[] = [
  {
    id: "quota-rejects-pods",
    url: "https://github.com/kubernetes/kubernetes/issues/90124",
    problem: "A quota rejects the Job's pods, and no condition of the Job reports it.",
    healthyCase: "The pod starts after two rejections.",
    record(recording, healthy) {
      const rejected = job("export-1", 0, { status: STARTED });
      const quota = apiObject("v1", "ResourceQuota", "compute", -HOUR, {
        status: { hard: { pods: "20" }, used: { pods: "20" } },
      });
      recording.add(0, quota, rejected);
      const times = healthy ? 2 : 40;
      recording.add(1, warning(rejected, "FailedCreate", QUOTA_TEXT, { first: 1 }));
      for (let count = 2; count <= times; count += 1) {
        const last = (count - 1) * 46;
        recording.change(last, warning(rejected, "FailedCreate", QUOTA_TEXT, { first: 1, last, count }));
      }
      if (!healthy) return;
      recording.add(60, pod(rejected, 60, { status: running(61) }));
      recording.change(61, changed(rejected, { status: { active: 1, ready: 1 } }));
    },
    end: 31 * MINUTE,
    restartAt: 8 * MINUTE,
    expected: [
      { at: 4 * MINUTE, findings: [] },
      {
        at: 10 * MINUTE,
        findings: [{ check: "quota-exceeded", object: "Job/export-1", since: 1, severity: "warning" }],
      },
      {
        at: 31 * MINUTE,
        findings: [{ check: "quota-exceeded", object: "Job/export-1", since: 1, severity: "warning" }],
      },
    ],
  },
  {
    id: "webhook-blocks-jobs",
    url: "https://github.com/kubernetes-sigs/jobset/issues/361",
    problem: "The webhook of one operator does not answer, so unrelated Jobs cannot start.",
    healthyCase: "The webhook answers again after two minutes, and the pods start.",
    record(recording, healthy) {
      for (const index of [1, 2, 3, 4, 5]) {
        const [owner, work] = ownedJob(index, "JobSet");
        const first = index * 20;
        recording.add(index, owner, work);
        recording.add(first, warning(work, "FailedCreate", WEBHOOK_TEXT, { first }));
        if (healthy) {
          const recovered = first + 2 * MINUTE;
          recording.add(recovered, pod(work, recovered, { status: running(recovered) }));
          recording.change(recovered, changed(work, { status: { active: 1, ready: 1 } }));
          continue;
        }
        for (let count = 2; count <= 5; count += 1) {
          const last = first + count * 2 * MINUTE;
          recording.change(last, warning(work, "FailedCreate", WEBHOOK_TEXT, { first, last, count }));
        }
      }
    },
    end: 15 * MINUTE,
    restartAt: 6 * MINUTE,
    expected: [
      { at: 3 * MINUTE, findings: [] },
      { at: 8 * MINUTE, findings: webhookFindings() },
      { at: 15 * MINUTE, findings: webhookFindings() },
    ],
  },
  {
    id: "no-service-account",
    url: "https://github.com/kubernetes/kubernetes/issues/100726",
    problem: "The ServiceAccount does not exist, and the Job's status stays empty.",
    healthyCase: "The ServiceAccount is created 20 s later, and the pod follows.",
    record(recording, healthy) {
      const untouched = job("export-1", 0, { status: {} });
      recording.add(0, untouched);
      recording.add(1, warning(untouched, "FailedCreate", ACCOUNT_TEXT, { first: 1 }));
      if (healthy) {
        recording.add(21, pod(untouched, 21, { status: running(23) }));
        recording.change(22, changed(untouched, { status: { startTime: iso(21), active: 1, ready: 1 } }));
        return;
      }
      for (let count = 2; count <= 12; count += 1) {
        const last = count * MINUTE;
        recording.change(last, warning(untouched, "FailedCreate", ACCOUNT_TEXT, { first: 1, last, count }));
      }
    },
    end: 12 * MINUTE,
    restartAt: 5 * MINUTE,
    expected: [
      { at: 90, findings: [] },
      {
        at: 3 * MINUTE,
        findings: [{ check: "service-account-missing", object: "Job/export-1", since: 1, severity: "warning" }],
      },
      {
        at: 11 * MINUTE,
        findings: [{ check: "service-account-missing", object: "Job/export-1", since: 1, severity: "warning" }],
      },
    ],
  },
  {
    id: "image-policy-rejects-pods",
    url: "https://github.com/hjacobs/kube-job-cleaner/pull/9",
    problem:
      "An image policy rejects the pods of a CronJob. The status of 50 Jobs stays empty, so the history limits do not apply.",
    healthyCase: "A single Job starts after 30 s.",
    difference: "Events expire after an hour, so only the newest Job has one. The status of the others is empty.",
    record(recording, healthy) {
      recording.list(0, "batch/v1", "CronJob", [policyCron]);
      const newest = policyJobs.at(-1) as ApiObject;
      if (healthy) {
        recording.add(0, newest);
        recording.add(30, pod(newest, 30, { status: running(32) }));
        recording.change(31, changed(newest, { status: { startTime: iso(30), active: 1, ready: 1 } }));
        recording.change(90, changed(newest, { status: complete(30, 90) }));
        return;
      }
      recording.list(0, "batch/v1", "Job", policyJobs);
      recording.add(1, warning(newest, "FailedCreate", POLICY_TEXT, { first: 1 }));
      for (let count = 2; count <= 8; count += 1) {
        const last = count * 5 * MINUTE;
        recording.change(last, warning(newest, "FailedCreate", POLICY_TEXT, { first: 1, last, count }));
      }
    },
    end: 40 * MINUTE,
    restartAt: 20 * MINUTE,
    expected: [
      { at: 10 * MINUTE, findings: policyFindings() },
      { at: 40 * MINUTE, findings: policyFindings() },
    ],
  },
  {
    id: "slow-event-handler",
    url: "https://github.com/kubernetes/kubernetes/issues/126510",
    problem:
      "A slow event handler lets its buffer grow without limit, so each new Job waits longer than the one before.",
    healthyCase: "The Job controller starts each Job within a second.",
    difference: "Ten Jobs instead of 2,000 updates per second. Other tests cover the lag of the cache.",
    record(recording, healthy) {
      for (let index = 0; index < 10; index += 1) {
        const created = index * 30;
        const waits = healthy ? 1 : index * 40;
        const work = job(`batch-${index}`, created, { status: {} });
        const started = created + waits;
        recording.add(created, work);
        recording.add(started, pod(work, started, { status: running(started) }));
        recording.change(started, changed(work, { status: { startTime: iso(started), active: 1, ready: 1 } }));
      }
    },
    end: 11 * MINUTE,
    restartAt: 5 * MINUTE,
    expected: [
      // The first five Jobs have started. The next one was created at 150 s.
      { at: 325, findings: ignoredFindings([5, 6, 7, 8]) },
      { at: 11 * MINUTE, findings: [] },
    ],
  },
];

function webhookFindings(): readonly ExpectedFinding[] {
  return [1, 2, 3, 4, 5].map((index) => ({
    check: "admission-denied",
    reason: "WebhookFailed",
    object: `Job/work-${index}`,
    owner: `JobSet/owner-${index}`,
    since: index * 20,
    severity: "critical",
  }));
}

/** Only the newest Job has events. */
function policyFindings(): readonly ExpectedFinding[] {
  const owner = "CronJob/report";
  const untouched = policyJobs.slice(0, -1).map((_, index): ExpectedFinding => ({
    check: "job-ignored",
    object: `Job/report-${index}`,
    owner,
    since: (index - 49) * HOUR,
    severity: "critical",
  }));
  return [
    ...untouched,
    {
      check: "admission-denied",
      reason: "WebhookDenied",
      object: "Job/report-49",
      owner,
      since: 1,
      severity: "warning",
    },
    // The history limits are 3 + 1, so the thirteenth Job exceeds three times their sum.
    { check: "too-many-jobs", object: "CronJob/report", since: (12 - 49) * HOUR, severity: "warning" },
  ];
}

function ignoredFindings(indexes: readonly number[]): readonly ExpectedFinding[] {
  return indexes.map((index) => ({
    check: "job-ignored",
    object: `Job/batch-${index}`,
    since: index * 30,
    severity: "critical",
  }));
}
