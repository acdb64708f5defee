// The objects of the scene, and what changes them. caused-values.ts expects the numbers of this file.
import {
  type ClusterAccess,
  eventually,
  type Json,
  Kubelet,
  pause,
  type PodStep,
} from "../../../real/harness/index.ts";
import { createJob, endOf, jobSpec } from "../../../real/jobs.ts";

const NAMESPACES = ["machines", "fleet", "reports", "gold", "beats", "shop"];
const MACHINES = Array.from({ length: 8 }, (_, index) => `machine-${index}`);
const FLEET = MACHINES.slice(0, 4);
const BEATS = 12;
const GOLD = { tier: "gold" };
const DAY_SECONDS = 86_400;
const CRONJOBS = "/apis/batch/v1/namespaces/shop/cronjobs";
const PATIENCE = { timeoutMs: 180_000, everyMs: 1_000 };

const MACHINE_CRD = {
  metadata: { name: "machines.example.com" },
  spec: {
    group: "example.com",
    scope: "Namespaced",
    names: { kind: "Machine", plural: "machines" },
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        subresources: { status: {} },
        schema: { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } },
      },
    ],
  },
};

function machinesIn(namespace: string): string {
  return `/apis/example.com/v1/namespaces/${namespace}/machines`;
}

const LICENSES = "/apis/example.org/v1/namespaces/shop/licenses";

/** Creates what the programs need at their start. */
export async function createObjects({ raw }: ClusterAccess): Promise<void> {
  await raw.post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", MACHINE_CRD);
  const ofLicenses = { ...MACHINE_CRD.spec, group: "example.org", names: { kind: "License", plural: "licenses" } };
  const crd = { metadata: { name: "licenses.example.org" }, spec: ofLicenses };
  await raw.post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", crd);
  for (const name of NAMESPACES) await raw.post("/api/v1/namespaces", { metadata: { name } });
  for (let index = 0; index < BEATS; index += 1)
    await raw.post("/api/v1/namespaces/beats/configmaps", { metadata: { name: `beat-${index}` } });
  await eventually("the API server has Machines", () => raw.get(machinesIn("machines")), PATIENCE);
  const license = { apiVersion: "example.org/v1", kind: "License", metadata: { name: "trial" } };
  await eventually("the API server has a License", () => raw.post(LICENSES, license), PATIENCE);
  const lastTransitionTime = new Date(Date.now() - 600_000).toISOString();
  const conditions = [{ type: "Ready", status: "False", reason: "Expired", lastTransitionTime }];
  await raw.patch(`${LICENSES}/trial/status`, { status: { conditions } });
}

/** Creates a License, and makes it ready after this time. */
export async function issueLicense({ raw }: ClusterAccess, name: string, afterMs: number): Promise<void> {
  await raw.post(LICENSES, { apiVersion: "example.org/v1", kind: "License", metadata: { name } });
  await pause(afterMs);
  await raw.patch(`${LICENSES}/${name}/status`, { status: { conditions: [{ type: "Ready", status: "True" }] } });
}

export function createMachine(
  { raw }: ClusterAccess,
  namespace: string,
  metadata: object,
  driftSeconds: number,
): Promise<Json> {
  const machine = { apiVersion: "example.com/v1", kind: "Machine", metadata, spec: { driftSeconds } };
  return raw.post(machinesIn(namespace), machine);
}

function generationOf({ metadata }: Json): number {
  return (metadata as Json["metadata"] & { generation: number }).generation;
}

/** The name of a Job decides what its pods do. */
function planOf({ metadata: { name } }: Json): readonly PodStep[] {
  if (name.startsWith("backup")) return [{ waiting: "ImagePullBackOff" }];
  if (name.startsWith("migrate") || /^poll-\d+0-/.test(name)) return ["running", "failed"];
  return ["running", { seconds: name.startsWith("invoice") ? 12 : 2 }, "succeeded"];
}

/**
 * Eight Machines run a Job 30 s after their last one, and so do four of fleet. Every 30 s, each of the two gets a new Machine that runs one
 * Job, and reports gets a ConfigMap. Each twin runs one Job, and then only objects outside its selector change. In the namespace shop,
 * one Job fails, the first of three polls does too, one CronJob is blocked, and one always starts 25 s late.
 */
export class Workload implements AsyncDisposable {
  readonly #cluster: ClusterAccess;
  readonly #kubelets: readonly Kubelet[];
  readonly #stop: AbortController = new AbortController();
  #changing: Promise<void> | undefined;

  constructor(cluster: ClusterAccess) {
    this.#cluster = cluster;
    this.#kubelets = NAMESPACES.map((namespace) => new Kubelet(cluster, { namespace, plan: planOf }));
  }

  async start(): Promise<void> {
    const { raw } = this.#cluster;
    for (const name of MACHINES) await createMachine(this.#cluster, "machines", { name }, 30);
    for (const name of FLEET) await createMachine(this.#cluster, "fleet", { name }, 30);
    await createMachine(this.#cluster, "gold", { name: "gold", labels: GOLD }, DAY_SECONDS);
    await raw.post("/api/v1/namespaces/gold/configmaps", {
      metadata: { name: "gold", labels: { ...GOLD, operator: "gold-reports" } },
    });
    for (const run of [0, 1, 2]) {
      await createJob(this.#cluster, "shop", `poll-${Math.floor(Date.now() / 1_000) * 1_000 + run}`);
      await pause(8_000);
    }
    await createJob(this.#cluster, "shop", "migrate");
    const everyMinute = { schedule: "* * * * *", jobTemplate: { spec: jobSpec } };
    await raw.post(CRONJOBS, { metadata: { name: "backup" }, spec: { ...everyMinute, concurrencyPolicy: "Forbid" } });
    await raw.post(CRONJOBS, {
      metadata: { name: "invoice" },
      spec: { ...everyMinute, suspend: true, successfulJobsHistoryLimit: 100 },
    });
    this.#changing = this.#change();
  }

  /** Resolves when the last Job has ended, apart from the one that is stuck, or after three minutes. */
  async stopChanges(): Promise<void> {
    const { raw } = this.#cluster;
    this.#stop.abort();
    await this.#changing;
    // A change between the creation of a Job and the update of the status would keep the Job out of the status.
    await pause(5_000);
    await this.#suspendInvoices(true);
    for (const name of FLEET)
      await raw.patch(`${machinesIn("fleet")}/${name}`, { spec: { driftSeconds: DAY_SECONDS } });
    for (const name of MACHINES)
      await raw.patch(`${machinesIn("machines")}/${name}`, { spec: { driftSeconds: DAY_SECONDS } });
    const isOver = async (): Promise<boolean> => {
      const { items: machines = [] } = await raw.get(machinesIn("machines"));
      const { items: jobs = [] } = await raw.get("/apis/batch/v1/jobs");
      return (
        machines.every((it) => it["status"]?.applied === generationOf(it) && !it["status"].activeJob) &&
        jobs.every((job) => endOf(job) !== undefined || job.metadata.name.startsWith("backup"))
      );
    };
    const deadline = Date.now() + PATIENCE.timeoutMs;
    while (Date.now() < deadline && !(await isOver())) await pause(PATIENCE.everyMs);
  }

  /** Leaves the Lease of a scheduler that has stopped. */
  async abandonLease(): Promise<void> {
    const now = new Date().toISOString().replace("Z", "000Z");
    await this.#cluster.raw.post("/apis/coordination.k8s.io/v1/namespaces/kube-system/leases", {
      metadata: { name: "kube-scheduler" },
      spec: {
        holderIdentity: `control-plane_${crypto.randomUUID()}`,
        leaseDurationSeconds: 15,
        acquireTime: now,
        renewTime: now,
      },
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await Promise.all([this.#changing, ...this.#kubelets.map((kubelet) => kubelet.stop())]);
  }

  async #change(): Promise<void> {
    const STEP_MS = 5_000;
    for (let step = Math.ceil(Date.now() / STEP_MS); !this.#stop.signal.aborted; step += 1) {
      await pause(Math.max(0, step * STEP_MS - Date.now()));
      const second = new Date(step * STEP_MS).getUTCSeconds();
      if (second === 25 || second === 40) await this.#suspendInvoices(second === 40);
      if (second % 30 === 15) await createMachine(this.#cluster, "machines", { generateName: "new-" }, DAY_SECONDS);
      if (second % 30 === 20) await createMachine(this.#cluster, "fleet", { generateName: "new-" }, DAY_SECONDS);
      if (second % 30 === 0) {
        const metadata = { generateName: "report-", labels: { operator: "reports" } };
        await this.#cluster.raw.post("/api/v1/namespaces/reports/configmaps", { metadata });
      }
    }
  }

  #suspendInvoices(suspend: boolean): Promise<Json> {
    return this.#cluster.raw.patch(`${CRONJOBS}/invoice`, { spec: { suspend } });
  }
}
