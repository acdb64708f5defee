import { type Arbitrary, array, constantFrom, oneof, record } from "fast-check";
import { FINISH, HealthyRun, START, type Step } from "../../bench/load/healthy-run.ts";
import { jobTemplate, type Series, timestamp } from "../../bench/load/run-states.ts";
import { sharedUpdateOf } from "../../bench/load/shared-update.ts";
import { seededRandom } from "../../src/library/base/index.ts";
import { isNotFound, resources } from "../../src/library/kube/index.ts";
import type { EmbeddedCluster } from "../../src/testing/index.ts";

const { jobs, pods, cronJobs, leases } = resources;
const LEASE = { namespace: "kube-system", name: "kube-scheduler" };

/** What the CronJobs differ in. */
const SPECS = {
  plain: {},
  forbid: { concurrencyPolicy: "Forbid" },
  deadline: { concurrencyPolicy: "Forbid", startingDeadlineSeconds: 20 },
};

/** A CronJob whose controller, Job controller, scheduler and kubelet take one step at a time. */
export class Runs {
  readonly #cluster: EmbeddedCluster;
  readonly #series: Series;
  readonly #random = seededRandom(1);
  readonly #runs: HealthyRun[] = [];
  #steps: (() => unknown)[] = [];
  #scheduledAt = 0;

  constructor(cluster: EmbeddedCluster, name: string, spec: object = {}) {
    const unsaved = { index: 0, namespace: "default", owner: { name, uid: "" }, pods: 2 };
    const { uid } = cluster.objects.create(cronJobs, {
      metadata: { name },
      spec: { schedule: "*/2 * * * *", jobTemplate: jobTemplate(unsaved), ...spec },
    }).metadata;
    this.#cluster = cluster;
    this.#series = { ...unsaved, owner: { name, uid } };
  }

  get job(): { name: string; namespace: string } {
    return this.#runs.at(-1)?.ref ?? { name: "none", namespace: "default" };
  }

  get cronJob(): string {
    return this.#series.owner.name;
  }

  get pods(): readonly string[] {
    const all = this.#cluster.objects.list(pods).map(({ metadata }) => metadata.name);
    return all.filter((name) => name.startsWith(`${this.job.name}-`));
  }

  /** Takes the next step of a healthy run. After the last one, the next run starts. */
  next(): void {
    if (this.#steps.length === 0) this.#plan();
    this.#steps.shift()?.();
  }

  /** The next step is the first of a new run. */
  abandon(): void {
    this.#steps = [];
  }

  /** The next step never happens. */
  skip(): void {
    if (this.#steps.length < START.length + FINISH.length) this.#steps.shift();
  }

  #plan(): void {
    const { objects, clock } = this.#cluster;
    const dueAt = Math.floor(clock.now() / 120_000) * 120_000;
    this.#scheduledAt = Math.max(dueAt, this.#scheduledAt + 120_000);
    const options = { objects, update: sharedUpdateOf(this.#cluster), random: this.#random, nodes: 2 };
    const run = new HealthyRun(this.#series, this.#scheduledAt / 60_000, options);
    const take = (step: Step) => () => run.take(step, clock.now());
    const writeStatus = (status: () => object) => () => objects.patch(cronJobs, this.cronJob, { status: status() });
    const active = () => [{ apiVersion: "batch/v1", kind: "Job", ...run.ref, uid: run.uid }];
    const [created, ...others] = [...START, ...FINISH].map(take);
    const previous = this.#runs.at(-1);
    this.#runs.push(run);
    this.#steps = [
      created as () => void,
      writeStatus(() => ({ active: active(), lastScheduleTime: timestamp(this.#scheduledAt) })),
      ...others,
      writeStatus(() => ({ active: null, lastSuccessfulTime: timestamp(clock.now()) })),
      () => previous && objects.delete(jobs, previous.ref),
    ];
  }
}

type Action = (runs: Runs, cluster: EmbeddedCluster) => unknown;

function patchPod(change: (now: string | undefined) => object): Action {
  return (runs, { objects, clock }) => objects.patch(pods, runs.pods[0] ?? "none", change(timestamp(clock.now())));
}

function withState(state: object, more: object = {}): object {
  return { status: { containerStatuses: [{ name: "main", state }], ...more } };
}

function renew(holderIdentity: string): Action {
  return (_, { objects, clock }) => {
    const renewTime = new Date(clock.now()).toISOString().replace("Z", "000Z");
    return objects.patch(leases, LEASE, { spec: { holderIdentity, renewTime } });
  };
}

/** Whatever else happens to a run, and to the watches. */
const ACCIDENTS: Record<string, Action> = {
  "a step is lost": (runs) => runs.skip(),
  "a pod fails": patchPod((finishedAt) => withState({ terminated: { exitCode: 1, finishedAt } }, { phase: "Failed" })),
  "an image is missing": patchPod(() => withState({ waiting: { reason: "ErrImagePull" } }, { phase: "Pending" })),
  "a pod has ended long ago": patchPod(() =>
    withState({ terminated: { exitCode: 0, finishedAt: "2025-12-31T00:00:00Z" } }, { phase: "Succeeded" }),
  ),
  "a pod gets a label": patchPod((now) => ({ metadata: { annotations: { touched: now } } })),
  "a pod loses its finalizer": patchPod(() => ({ metadata: { finalizers: null } })),
  "the pods are deleted": (runs, { objects }) => {
    for (const name of runs.pods) {
      objects.patch(pods, name, { metadata: { finalizers: null } });
      objects.delete(pods, name, { gracePeriodSeconds: 0 });
    }
  },
  "a cleaner removes a pod": (runs, { objects }) => objects.delete(pods, runs.pods[0] ?? "none"),
  "the Job is deleted": (runs, { objects }) => objects.delete(jobs, runs.job),
  "the Job gets a deadline": (runs, { objects }) =>
    objects.patch(jobs, runs.job, { spec: { activeDeadlineSeconds: 1 } }),
  "the Job gets a TTL": (runs, { objects }) => objects.patch(jobs, runs.job, { spec: { ttlSecondsAfterFinished: 0 } }),
  "the Job counts one ready pod": (runs, { objects }) => objects.patch(jobs, runs.job, { status: { ready: 1 } }),
  "the Job fails": (runs, { objects, clock }) => {
    runs.abandon();
    const conditions = [{ type: "Failed", status: "True", lastTransitionTime: timestamp(clock.now()) }];
    return objects.patch(jobs, runs.job, { status: { active: 0, ready: 0, failed: 1, conditions } });
  },
  "the CronJob must succeed soon": (runs, { objects }) =>
    objects.patch(cronJobs, runs.cronJob, { metadata: { annotations: { "stalewatch.dev/succeed-within": "1m" } } }),
  "another leader takes over": renew("b"),
  "the watches expire": (_, { faults }) => faults.expire(),
  "the watch of pods is late": (_, { faults }) => faults.delay(pods, 70_000),
  "the watch of pods is punctual": (_, { faults }) => faults.delay(pods, 0),
  "etcd is restored": (_, cluster) => {
    const earlier = cluster.commits(pods).at(-3)?.version;
    return earlier && cluster.faults.rollback(earlier);
  },
};

const ACTIONS: Record<string, Action> = {
  next: (runs) => runs.next(),
  "the leader renews": renew("a"),
  ...ACCIDENTS,
};

export interface Move {
  readonly afterMs: number;
  readonly series: string;
  readonly action: string;
}

function movesOf(series: string): Arbitrary<readonly Move[]> {
  const afterMs = oneof(
    { weight: 30, arbitrary: constantFrom(0, 30, 250, 700, 1_100) },
    { weight: 2, arbitrary: constantFrom(4_000, 9_000, 20_000) },
    { weight: 1, arbitrary: constantFrom(130_000, 400_000) },
  );
  const action = oneof(
    { weight: 24, arbitrary: constantFrom("next") },
    { weight: 2, arbitrary: constantFrom("the leader renews") },
    { weight: 1, arbitrary: constantFrom("a step is lost") },
    { weight: 2, arbitrary: constantFrom(...Object.keys(ACCIDENTS)) },
  );
  return array(record({ afterMs, series: constantFrom(series), action }), { maxLength: 50, size: "max" });
}

/** Each CronJob takes some steps, and then stands still wherever it is. */
export const histories: Arbitrary<readonly Move[]> = constantFrom(...Object.keys(SPECS)).chain(movesOf);

/** Creates a CronJob and the Lease, and returns the function that takes a move. */
export function stage(cluster: EmbeddedCluster, series: string): (move: Move) => void {
  const runs = new Runs(cluster, series, SPECS[series as keyof typeof SPECS]);
  cluster.objects.create(leases, { metadata: LEASE, spec: { leaseDurationSeconds: 15 } });
  renew("a")(runs, cluster);
  return ({ action }) => {
    try {
      ACTIONS[action]?.(runs, cluster);
    } catch (error) {
      // An accident has removed the object, or the version.
      if (!isNotFound(error) && !(error instanceof RangeError) && !/not found|exists/.test(String(error))) throw error;
    }
  };
}
