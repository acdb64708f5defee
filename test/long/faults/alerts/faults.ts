import { eventually, freePort, type Json } from "../../../real/harness/index.ts";
import { background, createJob, forEach, jobSpec } from "../../../real/jobs.ts";
import type { MonitoredCluster } from "./monitored-cluster.ts";

export interface Fault {
  readonly name: string;
  /** The receiver and the alert of its only notification. */
  readonly notifies: string;
  readonly text: RegExp;
  /** Part of the first rows of the dashboards. */
  readonly shows: RegExp;
  /** Resolves when the fault begins. */
  inject(monitored: MonitoredCluster): unknown;
  /** Resolves when the fault has all its effects. */
  spread?(monitored: MonitoredCluster): Promise<unknown>;
  fix(monitored: MonitoredCluster): unknown;
}

const BATCH = "/apis/batch/v1/namespaces";
const QUOTAS = "/api/v1/namespaces/data/resourcequotas";
const WEBHOOKS = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations";
const MINUTES = { timeoutMs: 120_000, everyMs: 500 };

/** The test creates these Jobs before it starts the sidecar. */
export const oldJobs: Fault = {
  name: "200 old stuck Jobs",
  notifies: "platform StalewatchOldFindings",
  text: /\b200\b.*legacy\/export-shard-/,
  shows: /Stuck: 200\n.*Stuck or failed\n {4}Warning /s,
  inject() {},
  fix: ({ cluster }) => cluster.raw.delete(`${BATCH}/legacy/jobs`, background),
};

const fullQuota: Fault = {
  name: "full quota",
  notifies: "platform StalewatchJobsBlocked",
  text: /ResourceQuota compute.*pods=0\n.*\b8\b.*stalewatch jobs -n data$/,
  shows: /Late CronJobs: 2\n.*ResourceQuota compute/s,
  async inject(monitored) {
    const { cluster } = monitored;
    await cluster.raw.post(QUOTAS, { metadata: { name: "compute" }, spec: { hard: { pods: "0" } } });
    await whenRejected(monitored, "data", "exceeded quota");
    await forEach(["backup", "report"], (name) => monitored.createCronJob("data", name, "* * * * *"));
    await eventually(
      "both CronJobs have a run",
      async () => (await cluster.raw.get(`${BATCH}/data/jobs`)).items?.length === 2,
      MINUTES,
    );
    await forEach([1, 2, 3, 4, 5, 6], (at) => createJob(cluster, "data", `load-${at}`));
  },
  spread: ({ sidecar }) =>
    eventually(
      "both CronJobs are blocked",
      async () => {
        const { findings } = await sidecar.api<{ findings: Json[] }>("jobs");
        return findings.filter((finding) => finding["causedBy"]?.check === "quota-exceeded").length === 2;
      },
      MINUTES,
    ),
  fix: ({ cluster }) => cluster.raw.delete(`${QUOTAS}/compute`),
};

const missingImage: Fault = {
  name: "missing image",
  notifies: "platform StalewatchJobStuck",
  text: /^.*Job shop\/export .*example.test\/main/,
  shows: /Stuck: 1\n.*example.test\/main/s,
  inject: ({ cluster }) => createJob(cluster, "shop", "export"),
  fix: ({ cluster }) => cluster.raw.delete(`${BATCH}/shop/jobs/export`, background),
};

const webhookDown: Fault = {
  name: "webhook down",
  notifies: "on-call StalewatchJobsBlocked",
  text: /shop.*policy.example.com.*\n.*\b5\b.*stalewatch jobs$/,
  shows: /Stuck: 5\n.*Critical \| .*policy.example.com/s,
  async inject(monitored) {
    const { cluster } = monitored;
    const webhook = {
      name: "policy.example.com",
      clientConfig: { url: `https://127.0.0.1:${await freePort()}/` },
      namespaceSelector: {
        matchExpressions: [{ key: "kubernetes.io/metadata.name", operator: "In", values: ["shop", "shop-eu"] }],
      },
      rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }],
      admissionReviewVersions: ["v1"],
      sideEffects: "None",
    };
    await cluster.raw.post(WEBHOOKS, { metadata: { name: "policy" }, webhooks: [webhook] });
    await whenRejected(monitored, "shop", webhook.name);
    await forEach([1, 2, 3, 4, 5], (at) => createJob(cluster, at % 2 ? "shop" : "shop-eu", `mail-${at}`));
  },
  fix: ({ cluster }) => cluster.raw.delete(`${WEBHOOKS}/policy`),
};

const staleCache: Fault = {
  name: "stale cache",
  notifies: "platform StalewatchCacheLagging",
  text: /^.*kube-controller-manager .*\bpods\b/,
  shows: /Cache lagging \| kube-controller-manager \| kube-system \| pods cache: /,
  inject: ({ proxy }) => (proxy.delayMs = 8_000),
  fix: ({ proxy }) => (proxy.delayMs = 0),
};

const deadWatch: Fault = {
  name: "dead watch",
  notifies: "on-call StalewatchCacheStalled",
  text: /^.*kube-controller-manager .*\bpods\b/,
  shows: /Cache stalled \| kube-controller-manager \| kube-system \| pods cache: /,
  inject: ({ proxy }) => proxy.halfOpen(),
  fix: ({ proxy }) => proxy.cut(),
};

const lostLeader: Fault = {
  name: "lost leader",
  notifies: "on-call StalewatchLeaderMissing",
  text: /^kube-system\/kube-controller-manager has no leader/,
  shows: /Lease \| kube-controller-manager [^]*\n {4}Not working \| kube-controller-manager .*Lease .* has no leader/,
  async inject(monitored) {
    const { cluster, controllerManager } = monitored;
    // With the real thresholds, the Lease is reported first, then the Jobs, and then the alert fires. The
    // sidecar still polls Leases only every 10 s here, so that order needs a head start that is longer than a poll.
    await monitored.sidecar.stop();
    await monitored.startSidecar(15_000);
    await controllerManager.kill();
    // Shortens the lease like all other durations. A running leader could not keep one that is so short.
    const lease = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager";
    await cluster.raw.patch(lease, { spec: { leaseDurationSeconds: 1 } });
    await createJob(cluster, "steady", "without-leader", { ttlSecondsAfterFinished: 5 });
  },
  fix: (monitored) => monitored.startControllerManager(),
};

const shortSyncPeriod: Fault = {
  name: "short sync period",
  notifies: "platform StalewatchQueueNotDraining",
  text: /^.*orders.*shop-operator.*\n.*stalewatch tune/,
  shows:
    /Controllers\n {4}shop-operator \| orders \| Busy: ([89]\d|1\d\d)% .* Period: 1 s \| Recommended: (\d\d s|[\d.]+ min)/,
  inject: (monitored) => monitored.startOrders("1s"),
  fix: (monitored) => monitored.startOrders("20s"),
};

const failedRun: Fault = {
  name: "failed nightly run",
  notifies: "platform StalewatchJobFailed",
  text: /^.*CronJob shop\/nightly .*main.*code 1\b/,
  shows: /Failed: 1\n.*nightly.*code 1/s,
  async inject(monitored) {
    await monitored.createCronJob("shop", "nightly", `0 ${(new Date().getHours() + 12) % 24} * * *`);
    await startNightlyRun(monitored, "nightly-failing");
  },
  fix: (monitored) => startNightlyRun(monitored, "nightly-again"),
};

const stoppedSidecar: Fault = {
  name: "stopped sidecar",
  notifies: "on-call StalewatchDown",
  text: /^.*Stalewatch/,
  shows: /Stuck: no sidecar\n.*Silent clusters: 1\n/s,
  inject: ({ sidecar }) => sidecar.stop(),
  fix: (monitored) => monitored.startSidecar(),
};

/** The faults of a round run side by side. They must raise different alerts, and show in different panels. */
export const rounds: readonly (readonly Fault[])[] = [
  [oldJobs],
  [fullQuota, shortSyncPeriod],
  [missingImage, failedRun],
  [webhookDown],
  [staleCache],
  [deadWatch],
  [lostLeader],
  [stoppedSidecar],
];

/** The API server needs a moment to apply a quota or a webhook. */
async function whenRejected({ cluster }: MonitoredCluster, namespace: string, text: string): Promise<void> {
  const pod = { metadata: { name: "probe" }, spec: { containers: [{ name: "main", image: "main" }] } };
  await eventually(`pods are rejected with ${text}`, async () => {
    const { body } = await cluster.raw.exchange("POST", `/api/v1/namespaces/${namespace}/pods?dryRun=All`, pod);
    return body.includes(text);
  });
}

/** Does what `kubectl create job --from` does. */
async function startNightlyRun({ cluster }: MonitoredCluster, name: string): Promise<void> {
  const { uid } = (await cluster.raw.get(`${BATCH}/shop/cronjobs/nightly`)).metadata;
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name: "nightly", uid, controller: true }];
  await cluster.raw.post(`${BATCH}/shop/jobs`, { metadata: { name, ownerReferences }, spec: jobSpec });
}
