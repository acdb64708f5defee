import {
  ActiveJobRequeue,
  Controller,
  type ReconcileContext,
  type Requeue,
} from "../../../src/library/controller/index.ts";
import {
  defineResource,
  isFinishedJob,
  isFinishedPod,
  type Job,
  type ObjectMeta,
  type Patch,
  type Resource,
  resources,
} from "../../../src/library/kube/index.ts";
import { type GuardedCleanup, type LagConventions, LagGuard } from "../../../src/library/patterns/index.ts";
import type { Rig } from "../controller/rig.ts";

/** A machine managed by Jobs, with the marks and leases of the Cluster API provider for Terraform. */
export interface Machine {
  metadata: ObjectMeta;
  spec?: { paused?: boolean };
  status?: { activeJob?: { name: string } | null };
}

export const machines: Resource<Machine> = defineResource<Machine>({
  group: "infrastructure.cluster.x-k8s.io",
  version: "v1alpha1",
  kind: "TerraformMachine",
  resource: "terraformmachines",
});

export const BLOCK_MOVE = "clusterctl.cluster.x-k8s.io/block-move";
export const RESTORE = "captf.io/restore-state";
export const FINALIZER = "terraformmachine.infrastructure.cluster.x-k8s.io";
const OWNER = "captf.infrastructure.cluster.x-k8s.io";

export const conventions: LagConventions<Machine> = {
  activeJob: ({ status }) => status?.activeJob?.name,
  isMarked: ({ metadata }) => metadata.annotations?.[BLOCK_MOVE] !== undefined,
  runLease: ({ metadata }) => `captf-run-${metadata.name}`,
  ownerLabels: ({ metadata }) => labelsOf(metadata.name),
  leaseRules: { acquiredAtAnnotation: "captf.io/lease-acquired-at" },
};

function belongsTo(machine: string, metadata: ObjectMeta | ReconcileContext["object"]["metadata"]): boolean {
  return Object.entries(labelsOf(machine)).every(([label, value]) => metadata.labels?.[label] === value);
}

function labelsOf(machine: string): Record<string, string> {
  return { [`${OWNER}/owner-kind`]: "TerraformMachine", [`${OWNER}/owner-name`]: machine };
}

/** Changes objects on the API server, as other controllers do. The machine is `m`, unless a call names another. */
export class MachineCluster {
  readonly rig: Rig;

  constructor(rig: Rig) {
    this.rig = rig;
    rig.cluster.register({ ...machines, subresources: ["status"] });
  }

  machine(name = "m", more: { spec?: Machine["spec"]; metadata?: Partial<ObjectMeta> } = {}): Machine {
    return this.rig.cluster.objects.create(machines, {
      spec: more.spec ?? {},
      metadata: { name, namespace: "shop", finalizers: [FINALIZER], ...more.metadata },
    });
  }

  mark(annotation: string = BLOCK_MOVE, value = ""): void {
    this.rig.cluster.objects.patch(machines, "shop/m", { metadata: { annotations: { [annotation]: value } } });
  }

  nameActiveJob(job: string): void {
    this.rig.cluster.objects.patch(machines, "shop/m", { status: { activeJob: { name: job } } });
  }

  delete(): void {
    this.rig.cluster.objects.delete(machines, "shop/m");
  }

  job(job: string, machine = "m"): void {
    this.rig.cluster.objects.create(resources.jobs, {
      metadata: { name: job, namespace: "shop", labels: labelsOf(machine) },
      spec: { parallelism: 1 },
      status: { active: 1 },
    });
  }

  finish(job: string): void {
    const status = { conditions: [{ type: "Complete", status: "True" }] };
    this.rig.cluster.objects.patch(resources.jobs, `shop/${job}`, { status });
  }

  pod(job: string): void {
    this.rig.cluster.objects.create(resources.pods, {
      metadata: { name: `${job}-x`, namespace: "shop", labels: { "batch.kubernetes.io/job-name": job } },
      spec: {},
      status: { phase: "Running" },
    });
  }

  /** Creates the run lease of the machine. */
  lease(holder: string, { secondsAgo = 1 }: { secondsAgo?: number } = {}): void {
    const acquireTime = new Date(this.rig.clock.now() - secondsAgo * 1_000).toISOString();
    this.rig.cluster.objects.create(resources.leases, {
      metadata: { name: "captf-run-m", namespace: "shop", labels: labelsOf("m") },
      spec: { holderIdentity: holder, leaseDurationSeconds: 4_500, acquireTime },
    });
  }

  /** The marks of a running Job that the machine still has. */
  marks(): string[] {
    const machine = this.rig.cluster.objects.get(machines, "shop/m");
    return [
      ...(machine?.metadata.annotations?.[BLOCK_MOVE] === undefined ? [] : ["block-move"]),
      ...(machine?.status?.activeJob ? ["active job"] : []),
      ...(machine?.metadata.finalizers?.includes(FINALIZER) ? ["finalizer"] : []),
    ];
  }

  /** Whether a Job or pod of the machine is running. */
  isBusy(): boolean {
    const own = this.rig.jobs().filter((job) => belongsTo("m", job.metadata));
    const pods = this.rig.cluster.objects.list(resources.pods).filter((pod) => !isFinishedPod(pod));
    const podOf = (job: Job): boolean => pods.some(({ metadata }) => metadata.name === `${job.metadata.name}-x`);
    return own.some((job) => !isFinishedJob(job) || podOf(job));
  }

  /** Finishes all Jobs and pods. */
  finishAll(): void {
    for (const job of this.rig.jobs()) if (!isFinishedJob(job)) this.finish(job.metadata.name);
    for (const pod of this.rig.cluster.objects.list(resources.pods)) {
      this.rig.cluster.objects.patch(resources.pods, `shop/${pod.metadata.name}`, { status: { phase: "Succeeded" } });
    }
  }
}

export interface MachineControllerOptions {
  rig: Rig;
  /** Set this to false to trust the cache, and to remove marks without preconditions. */
  guarded?: false;
  /** Defaults to true. */
  noStateLeft?: () => Promise<boolean>;
}

/** Removes the marks of a running Job when none is running, and the finalizer of a deleted machine. Does nothing before `start`. */
export class MachineController {
  readonly controller: Controller<Machine>;
  /** Result of each reconcile: the interval of its requeue, or "done". */
  readonly results: string[] = [];
  /** The reconciled objects. */
  readonly objects: ReconcileContext<Machine>["object"][] = [];
  readonly guard: LagGuard<Machine>;
  readonly #options: MachineControllerOptions;
  #started = false;

  constructor(options: MachineControllerOptions) {
    this.#options = options;
    this.guard = new LagGuard({ controller: "machines", resource: machines, conventions });
    this.controller = new Controller("machines", {
      for: machines,
      owns: [resources.jobs],
      reconcile: async (context) => {
        if (!this.#started) return undefined;
        const requeue = await (options.guarded === false ? this.#trustCache(context) : this.#askGuard(context));
        this.objects.push(context.object);
        this.results.push(requeue?.interval.name ?? "done");
        return requeue;
      },
    });
  }

  /** Enables the controller, and reconciles once. */
  async start(name = "m"): Promise<void> {
    this.#started = true;
    this.controller.enqueue({ namespace: "shop", name });
    await this.idle();
  }

  /** Resolves when the queue is empty. Many reconciles take longer than one `settle`. */
  async idle(): Promise<void> {
    const { rig } = this.#options;
    do await rig.settle();
    while (rig.status.queue.depth > 0);
  }

  /** For a paused machine, removes only marks, not finalizers. */
  async #askGuard(context: ReconcileContext<Machine>): Promise<Requeue | undefined> {
    const { metadata, spec } = context.object;
    const consumed = await this.guard.removeAnnotations(context, RESTORE);
    if (consumed) return consumed;
    const lag = await this.guard.check(context);
    if (lag.requeue) return lag.requeue;
    if (spec?.paused || metadata.deletionTimestamp === undefined) {
      return (await lag.cleanup.patchStatus({ activeJob: null })) ?? lag.cleanup.removeAnnotations(BLOCK_MOVE);
    }
    return metadata.ownerReferences ? lag.cleanup.removeFinalizer(FINALIZER) : this.#releaseWithoutOwner(lag.cleanup);
  }

  #releaseWithoutOwner(cleanup: GuardedCleanup<Machine>): Promise<Requeue | undefined> {
    return cleanup.removeFinalizerWithoutOwner(FINALIZER, this.#options.noStateLeft ?? (() => Promise.resolve(true)));
  }

  async #trustCache({ object, cached, write, requeue }: ReconcileContext<Machine>): Promise<Requeue | undefined> {
    const listed = cached(resources.jobs).list(object.metadata.namespace);
    const own = listed.filter(({ metadata }) => belongsTo(object.metadata.name, metadata));
    if (own.some((job) => !isFinishedJob(job))) return requeue.after(ActiveJobRequeue);
    if (object.metadata.deletionTimestamp !== undefined) {
      if (object.metadata.finalizers) await write.patch(machines, object.metadata, mergeMeta({ finalizers: null }));
      return undefined;
    }
    if (object.status?.activeJob) await write.patchStatus(object, { activeJob: null });
    if (object.metadata.annotations) await write.patch(machines, object.metadata, mergeMeta({ annotations: null }));
    return undefined;
  }
}

function mergeMeta(metadata: object): Patch {
  return { type: "merge", body: { metadata } };
}
