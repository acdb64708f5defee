// The cluster in the manual's examples. Its time is virtual, so each run gives the same objects.
import { defineResource, KubeClient, resources } from "../../src/library/kube/index.ts";
import {
  EmbeddedCluster,
  OUTCOME_ANNOTATION,
  simulateJobs,
  type StateOptions,
  VirtualClock,
} from "../../src/testing/index.ts";

const MINUTE = 60_000;
const SCALED_JOBS = { group: "keda.sh", version: "v1alpha1", kind: "ScaledJob", resource: "scaledjobs" };
const BACKUPS = { group: "example.com", version: "v1", kind: "Backup", resource: "backups" };

/** Starts a cluster without problems, at 07:00. */
export async function emptyCluster(options: Pick<StateOptions, "users"> = {}): Promise<EmbeddedCluster> {
  const clock = new VirtualClock({ startMs: Date.parse("2026-06-01T07:00:00Z") });
  const cluster = await EmbeddedCluster.start({ ...options, http: true, clock, progressNotifyMs: 10 * MINUTE });
  simulateJobs(cluster);
  return cluster;
}

/**
 * Returns the cluster at 09:48. In `shop`, a Job finds no node. In `billing`, the last run of a CronJob has failed. The operator of Backups
 * has no profile, and renews its Lease but has stopped reconciling. The user may not read the ScaledJobs of KEDA.
 */
export async function troubledCluster(): Promise<EmbeddedCluster> {
  const cluster = await emptyCluster();
  const pass = (minutes: number): Promise<void> => cluster.settle({ advance: minutes * MINUTE });
  const invoices = addCronJob(cluster, "billing", "invoices");
  const prices = addCronJob(cluster, "shop", "prices");
  const operator = await addOperator(cluster);
  for (const outcome of ["succeeds 180s", "succeeds 200s", "fails 40s"]) {
    invoices.run(outcome);
    prices.run("succeeds 45s");
    if (outcome.startsWith("succeeds")) await pass(60);
  }
  await pass(6);
  addJob(cluster, { namespace: "shop", name: "export" }, "unschedulable");
  await pass(15);
  await operator.ignoreChangeOf("orders");
  await pass(27);
  addLease(cluster, "kube-system", "kube-controller-manager");
  addLease(cluster, "backups", "backup-operator");
  cluster.register({ ...SCALED_JOBS, subresources: ["status"] });
  cluster.forbid({ resource: SCALED_JOBS.resource });
  return cluster;
}

/** Gives the operator of Backups its role. The embedded API server does not serve roles, but every real one does. */
export function addRoles(cluster: EmbeddedCluster): void {
  const group = "rbac.authorization.k8s.io";
  const typeOf = (kind: string) => {
    const namespaced = !kind.startsWith("Cluster");
    return { group, version: "v1", kind, resource: `${kind.toLowerCase()}s`, namespaced };
  };
  for (const kind of ["ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding"]) cluster.register(typeOf(kind));
  const name = "backup-operator";
  const verbs = ["get", "list", "watch", "patch"];
  cluster.objects.create(defineResource(typeOf("ClusterRole")), {
    metadata: { name },
    rules: [{ apiGroups: [BACKUPS.group], resources: ["backups", "backups/status"], verbs }],
  });
  cluster.objects.create(defineResource(typeOf("ClusterRoleBinding")), {
    metadata: { name },
    roleRef: { apiGroup: group, kind: "ClusterRole", name },
    subjects: [{ kind: "ServiceAccount", namespace: "backups", name }],
  });
}

/** `outcome` is a value of `OUTCOME_ANNOTATION`. */
export function addJob(cluster: EmbeddedCluster, metadata: { namespace: string; name: string }, outcome: string): void {
  const containers = [{ name: "main", image: "example.com/shop:v2" }];
  cluster.objects.create(resources.jobs, {
    metadata: { ...metadata, annotations: { [OUTCOME_ANNOTATION]: outcome } },
    spec: { backoffLimit: 0, template: { spec: { restartPolicy: "Never", containers } } },
  });
}

function timeIn({ clock }: EmbeddedCluster): string {
  return `${new Date(clock.now()).toISOString().slice(0, 19)}Z`;
}

/** An hourly CronJob. The embedded cluster has no controller for it. */
function addCronJob(cluster: EmbeddedCluster, namespace: string, name: string): { run(outcome: string): void } {
  const spec = { schedule: "0 * * * *", timeZone: "Etc/UTC", jobTemplate: { spec: {} } };
  const { metadata } = cluster.objects.create(resources.cronJobs, { metadata: { namespace, name }, spec });
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name, uid: metadata.uid, controller: true }];
  return {
    run(outcome) {
      const job = { namespace, name: `${name}-${cluster.clock.now() / MINUTE}`, ownerReferences };
      addJob(cluster, job, outcome);
      cluster.objects.patch(resources.cronJobs, metadata, { status: { lastScheduleTime: timeIn(cluster) } });
    },
  };
}

/** Writes with a client, because the checks read the names of the field managers. */
async function addOperator(cluster: EmbeddedCluster): Promise<{ ignoreChangeOf(name: string): Promise<unknown> }> {
  cluster.register({ ...BACKUPS, subresources: ["status"] });
  cluster.objects.create(resources.deployments, {
    metadata: { namespace: "backups", name: "backup-operator" },
    spec: { replicas: 1, template: { spec: { serviceAccountName: "backup-operator" } } },
    status: { observedGeneration: 1, replicas: 1, readyReplicas: 1 },
  });
  const backups = defineResource(BACKUPS);
  const client = new KubeClient({
    transport: cluster.transport(),
    env: { clock: cluster.clock },
    fieldManager: "kubectl",
  });
  const reaction = { type: "merge", body: { status: { observedGeneration: 1 } } } as const;
  for (const name of ["orders", "photos", "users"]) {
    const metadata = { namespace: "shop", name };
    await client.create(backups, { metadata, spec: { keep: 7 } });
    await client.patch(backups, metadata, reaction, { subresource: "status", fieldManager: "backup-operator" });
  }
  return {
    ignoreChangeOf: (name) =>
      client.patch(backups, { namespace: "shop", name }, { type: "merge", body: { spec: { keep: 30 } } }),
  };
}

/** A Lease that was just renewed. */
function addLease(cluster: EmbeddedCluster, namespace: string, name: string): void {
  const renewTime = timeIn(cluster).replace("Z", ".000000Z");
  const spec = { holderIdentity: `${name}-5d8f7b6c9-x2k4p_1`, leaseDurationSeconds: 15, renewTime };
  cluster.objects.create(resources.leases, { metadata: { namespace, name }, spec });
}
