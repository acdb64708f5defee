import { job } from "../../cluster/builders.ts";
import type { CheckCase } from "../check-case.ts";
import { eventAbout, podOf, type Scene } from "../scene.ts";

const waiting = job({ status: { startTime: "2026-01-02T03:04:05Z", ready: 0 } });
const running = job({ status: { startTime: "2026-01-02T03:04:05Z", active: 1, ready: 1 } });
/** Indexes 0 and 1 are complete, 2 and 3 have failed, 4 remains. */
const indexed = job({
  spec: {
    completionMode: "Indexed",
    completions: 5,
    parallelism: 2,
    backoffLimitPerIndex: 1,
    successPolicy: { rules: [{ succeededCount: 3 }] },
  },
  status: { startTime: "2026-01-02T03:04:05Z", succeeded: 2, failed: 4, completedIndexes: "0,1", failedIndexes: "2-3" },
});
const HOURS = 6 * 3_600;

/** Rejected since the first second. */
function rejected(why: string): Scene {
  return {
    job: waiting,
    events: [
      eventAbout("export-1", "FailedCreate", { message: `Error creating: ${why}`, first: 1, last: HOURS, count: 40 }),
    ],
  };
}

function admittedLater(scene: Scene): CheckCase["healthy"] {
  return { because: "a pod was admitted", scene: { ...scene, job: running, pods: [podOf()] } };
}

const quota = rejected(
  'pods "export-1-abcde" is forbidden: exceeded quota: compute, requested: cpu=2, used: cpu=8, limited: cpu=8',
);
const webhookDown = rejected(
  'Internal error occurred: failed calling webhook "vpods.example.com": failed to call webhook: Post "https://hook.ops.svc:443/": connection refused',
);
const denied = rejected('admission webhook "images.example.com" denied the request: exceeded quota: none of yours');
const noAccount = rejected(
  'pods "export-1-abcde" is forbidden: error looking up service account shop/exporter: serviceaccount "exporter" not found',
);

export const casesWithoutPods: readonly CheckCase[] = [
  {
    id: "job-ignored",
    scene: { job: job({ status: {} }) },
    reason: "StatusEmpty",
    since: 0,
    cause: "Job controller",
    healthy: { because: "it is suspended", scene: { job: job({ status: {}, spec: { suspend: true } }) } },
  },
  {
    id: "manager-inactive",
    scene: { job: job({ status: {}, spec: { managedBy: "kueue.x-k8s.io/multiqueue" } }) },
    reason: "ManagerInactive",
    since: 0,
    cause: "manager kueue.x-k8s.io/multiqueue",
    healthy: {
      because: "its status shows a ready pod",
      scene: { job: job({ spec: { managedBy: "kueue.x-k8s.io/multiqueue" }, status: { active: 1, ready: 1 } }) },
    },
  },
  {
    id: "quota-exceeded",
    scene: quota,
    reason: "QuotaDenied",
    since: 1,
    cause: "quota shop/compute",
    healthy: admittedLater(quota),
  },
  {
    id: "admission-denied",
    case: "webhook that does not respond",
    scene: webhookDown,
    reason: "WebhookFailed",
    since: 1,
    cause: "webhook vpods.example.com",
    healthy: admittedLater(webhookDown),
  },
  {
    id: "admission-denied",
    case: "webhook that rejects",
    scene: denied,
    reason: "WebhookDenied",
    since: 1,
    cause: "webhook images.example.com",
    thresholds: { warningMs: 300_000, criticalMs: Number.POSITIVE_INFINITY },
    healthy: admittedLater(denied),
  },
  {
    id: "no-pods",
    scene: { job: waiting, events: [] },
    reason: "NoCreateAttempt",
    since: 0,
    cause: "Job controller",
    healthy: {
      because: "its parallelism is 0",
      scene: { job: { ...waiting, spec: { ...waiting.spec, parallelism: 0 } }, events: [] },
    },
  },
  {
    id: "service-account-missing",
    scene: noAccount,
    reason: "ServiceAccountMissing",
    since: 1,
    cause: "serviceaccount shop/exporter",
    healthy: admittedLater(noAccount),
  },
  {
    id: "indexes-blocked",
    case: "remaining indexes",
    scene: { job: indexed },
    reason: "IndexesNotStarted",
    since: 0,
    healthy: {
      because: "a pod of another index runs",
      scene: { job: { ...indexed, status: { ...indexed.status, active: 1, ready: 1 } }, pods: [podOf()] },
    },
  },
  {
    id: "indexes-blocked",
    case: "too many failed indexes",
    scene: { job: { ...indexed, spec: { ...indexed.spec, maxFailedIndexes: 1 } } },
    reason: "MaxFailedIndexesExceeded",
    since: 0,
    healthy: {
      because: "a pod of another index still runs",
      scene: {
        job: {
          ...indexed,
          spec: { ...indexed.spec, maxFailedIndexes: 1 },
          status: { ...indexed.status, active: 1, ready: 1 },
        },
        pods: [podOf()],
      },
    },
  },
];
