import type { Json } from "../harness/index.ts";
import { observed, type Scenario } from "./scenario.ts";
import { LOST_WORKER, type TestNamespace, transitionOf, waitUntil } from "./test-namespace.ts";

/** The API server rejects each pod that the Job controller tries to create. */
export const refused: readonly Scenario[] = [
  {
    name: "quota",
    check: "quota-exceeded",
    reason: "QuotaDenied",
    since: firstRefusal,
    async create(namespace) {
      const path = `${namespace.core}/resourcequotas`;
      const quota = {
        apiVersion: "v1",
        kind: "ResourceQuota",
        metadata: { name: "pods" },
        spec: { hard: { pods: "0" } },
      };
      await namespace.cluster.raw.post(path, quota);
      await waitUntil("the quota is active", async () => {
        const { items = [] } = await namespace.cluster.raw.get(path);
        return items.some(({ status }) => status.hard?.pods === "0");
      });
      await namespace.createJob();
      await refusal(namespace);
    },
  },
  {
    name: "webhook-refuses",
    check: "admission-denied",
    reason: "WebhookDenied",
    since: firstRefusal,
    async create(namespace, webhooks) {
      await webhooks.denyNewPods(namespace);
      await namespace.createJob();
      await refusal(namespace);
    },
  },
  {
    name: "webhook-down",
    check: "admission-denied",
    reason: "WebhookFailed",
    since: firstRefusal,
    async create(namespace, webhooks) {
      await webhooks.breakWebhookFor(namespace);
      await namespace.createJob();
      await refusal(namespace);
    },
  },
  {
    name: "service-account-missing",
    check: "service-account-missing",
    reason: "ServiceAccountMissing",
    since: firstRefusal,
    async create(namespace) {
      await namespace.createJob({}, { template: { spec: { serviceAccountName: "exporter" } } });
      await refusal(namespace);
    },
  },
];

/** Waits for an Event about a rejected pod. Its message varies. */
async function refusal(namespace: TestNamespace): Promise<void> {
  await waitUntil(
    `a FailedCreate event in ${namespace.name}`,
    async () => (await namespace.events("FailedCreate")).length > 0,
  );
}

async function firstRefusal(namespace: TestNamespace): Promise<string> {
  const events = await namespace.events("FailedCreate");
  const [first = ""] = events.map(({ firstTimestamp }) => firstTimestamp as string).toSorted();
  return first;
}

/** Objects that no controller handles. */
export const leftAlone: readonly Scenario[] = [
  {
    name: "manager-inactive",
    needs: { feature: "spec.managedBy", minor: 32 },
    check: "manager-inactive",
    reason: "ManagerInactive",
    since: async (namespace) => (await namespace.job()).metadata.creationTimestamp,
    async create(namespace) {
      await namespace.createJob({ managedBy: "example.com/jbo-controller" });
    },
  },
  {
    name: "suspended",
    check: "suspended",
    reason: "Suspended",
    since: async (namespace) => transitionOf(await namespace.job(), "Suspended"),
    async create(namespace) {
      await namespace.createJob({ suspend: true });
      await namespace.waitForJob("it is Suspended", (job) => transitionOf(job, "Suspended"));
    },
  },
  {
    name: "failed-indexes",
    check: "indexes-blocked",
    reason: "IndexesNotStarted",
    since: async (namespace) =>
      (await namespace.waitForPod())["status"].containerStatuses[0].state.terminated.finishedAt,
    async create(namespace) {
      const indexed = { completionMode: "Indexed", completions: 3, parallelism: 1, backoffLimitPerIndex: 0 };
      await namespace.createJob(indexed);
      const pod = await namespace.waitForPod();
      await namespace.start(pod);
      await namespace.finish(pod, "Failed");
      await namespace.waitForJob("an index has failed", ({ status }) => status.failedIndexes === "0");
      await namespace.cluster.raw.patch(`${namespace.batch}/jobs/job`, { spec: { parallelism: 0 } });
      await waitUntil("only the failed pod is left", async () => (await namespace.pods()).length === 1);
      await namespace.waitForJob("the status counts no other pod", ({ status }) => {
        return !status.active && !status.terminating && !status.uncountedTerminatedPods?.failed;
      });
    },
  },
];

const DEADLINE_SECONDS = 20;

/** Work that a stopped Job controller has not done. */
export const stopped: readonly Scenario[] = [
  {
    name: "never-touched",
    check: "job-ignored",
    reason: "StatusEmpty",
    since: async (namespace) => (await namespace.job()).metadata.creationTimestamp,
    async withoutJobController(namespace) {
      await namespace.createJob();
    },
  },
  {
    name: "deadline-passed",
    check: "deadline-ignored",
    reason: "DeadlineNotEnforced",
    since: async (namespace) => secondsAfter((await namespace.job())["status"].startTime, DEADLINE_SECONDS),
    async create(namespace) {
      await namespace.createJob({ activeDeadlineSeconds: 3_600 });
      await namespace.start(await namespace.waitForPod());
    },
    async withoutJobController(namespace) {
      await namespace.cluster.raw.patch(`${namespace.batch}/jobs/job`, {
        spec: { activeDeadlineSeconds: DEADLINE_SECONDS },
      });
    },
  },
  {
    name: "pods-ended-unnoticed",
    check: "stale-status",
    reason: "PodsFinished",
    since: async (namespace) =>
      (await namespace.waitForPod())["status"].containerStatuses[0].state.terminated.finishedAt,
    async create(namespace) {
      await namespace.createJob();
      await namespace.start(await namespace.waitForPod());
    },
    async withoutJobController(namespace) {
      await namespace.finish(await namespace.waitForPod());
    },
  },
];

/** Objects that should finish or disappear but do not. */
export const endings: readonly Scenario[] = [
  {
    name: "terminating-past-grace",
    check: "pod-not-terminating",
    reason: "GracePeriodExceeded",
    since: graceEnd,
    async create(namespace) {
      await namespace.createJob();
      await startAndEvict(namespace);
    },
  },
  {
    name: "node-lost",
    check: "pod-not-terminating",
    reason: "NodeLost",
    async since({ cluster }) {
      const { conditions } = (await cluster.raw.get(`/api/v1/nodes/${LOST_WORKER}`))["status"];
      return conditions.find(({ type }: { type: string }) => type === "Ready").lastTransitionTime;
    },
    async create(namespace) {
      await namespace.createJob();
      await startAndEvict(namespace, LOST_WORKER);
    },
  },
  {
    name: "pod-replacement",
    check: "pod-replacement",
    reason: "GracePeriodExceeded",
    since: graceEnd,
    async create(namespace) {
      await namespace.createJob({ podReplacementPolicy: "Failed" });
      await startAndEvict(namespace);
      await namespace.waitForJob("the pod counts as terminating", ({ status }) => status.terminating === 1);
    },
  },
  {
    name: "failure-never-written",
    needs: { feature: "FailureTarget until the pods have ended", minor: 31 },
    check: "failure-not-recorded",
    reason: "PodsTerminating",
    since: async (namespace) => transitionOf(await namespace.job(), "FailureTarget"),
    async create(namespace) {
      await namespace.createJob();
      await namespace.start(await namespace.waitForPod());
      // A pod that has no node at the deadline would be deleted without a grace period.
      await namespace.cluster.raw.patch(`${namespace.batch}/jobs/job`, { spec: { activeDeadlineSeconds: 3 } });
      await namespace.waitForJob("the deadline has passed", (job) => transitionOf(job, "FailureTarget"));
    },
  },
  {
    name: "success-never-written",
    needs: { feature: "SuccessCriteriaMet without a success policy", minor: 31 },
    check: "success-not-recorded",
    reason: "UncountedPods",
    since: async (namespace) => transitionOf(await namespace.job(), "SuccessCriteriaMet"),
    async create(namespace, webhooks) {
      await namespace.createJob();
      const pod = await namespace.waitForPod();
      await namespace.start(pod);
      await webhooks.denyChangesOf(namespace, pod.metadata.name);
      await namespace.finish(pod);
      await namespace.waitForJob("it has succeeded", (job) => transitionOf(job, "SuccessCriteriaMet"));
    },
  },
  {
    name: "uncounted-pods",
    check: "uncounted-pods",
    reason: "UncountedPods",
    since: observed,
    async create(namespace, webhooks) {
      await namespace.createJob({ completions: 2, parallelism: 2 });
      const [first, second] = (await namespace.waitForPods(2)) as [Json, Json];
      await namespace.start(first);
      await namespace.start(second);
      await webhooks.denyChangesOf(namespace, first.metadata.name);
      await namespace.finish(first);
      await namespace.waitForJob(
        "a pod is uncounted",
        ({ status }) => status.uncountedTerminatedPods?.succeeded?.length,
      );
    },
  },
  {
    name: "tracking-finalizer",
    check: "tracking-finalizer",
    reason: "JobNotFound",
    object: "Pod/job-",
    owner: "Job/job",
    since: graceEnd,
    async create(namespace, webhooks) {
      await namespace.createJob();
      const pod = await namespace.waitForPod();
      await webhooks.denyChangesOf(namespace, pod.metadata.name);
      await namespace.deleteJob("Background");
      await podDeleted(namespace);
    },
  },
  {
    name: "foreground-deletion-hangs",
    check: "job-deletion-blocked",
    reason: "ForegroundDeletion",
    since: graceEnd,
    async create(namespace) {
      await namespace.createJob({}, { template: { metadata: { finalizers: ["example.com/keep"] } } });
      await namespace.waitForPod();
      await namespace.deleteJob("Foreground");
      await podDeleted(namespace);
    },
  },
  {
    name: "orphan-finalizer",
    check: "orphan-finalizer",
    reason: "OrphanFinalizer",
    since: async (namespace) => (await namespace.job()).metadata.deletionTimestamp ?? "",
    async create(namespace, webhooks) {
      await namespace.createJob();
      const pod = await namespace.waitForPod();
      await namespace.start(pod);
      await webhooks.denyChangesOf(namespace, pod.metadata.name);
      await namespace.deleteJob("Orphan");
    },
  },
  {
    name: "ttl-passed",
    check: "ttl-ignored",
    reason: "TTLExpired",
    since: async (namespace) => secondsAfter(transitionOf(await namespace.job(), "Complete"), 2),
    async create(namespace) {
      await namespace.createJob({ ttlSecondsAfterFinished: 2 });
      const pod = await namespace.waitForPod();
      await namespace.start(pod);
      await namespace.finish(pod);
      await namespace.waitForJob("it is Complete", (job) => transitionOf(job, "Complete"));
    },
  },
];

async function startAndEvict(namespace: TestNamespace, node?: string): Promise<void> {
  const pod = await namespace.waitForPod();
  await namespace.start(pod, node);
  await namespace.evict(pod);
}

async function podDeleted(namespace: TestNamespace): Promise<void> {
  await waitUntil(`a pod in ${namespace.name} is terminating`, async () => (await graceEnd(namespace)) !== "");
}

/** Returns the deletionTimestamp of a deleted pod. */
async function graceEnd(namespace: TestNamespace): Promise<string> {
  // Its replacement may come first: the Job controller may remove the finalizer after it has created that pod.
  const deleted = (await namespace.pods()).find(({ metadata }) => metadata.deletionTimestamp !== undefined);
  return deleted?.metadata.deletionTimestamp ?? "";
}

function secondsAfter(time: string, seconds: number): string {
  return new Date(Date.parse(time) + seconds * 1_000).toISOString();
}
