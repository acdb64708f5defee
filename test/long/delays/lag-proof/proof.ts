import {
  type ClusterAccess,
  ControllerManager,
  DelayingProxy,
  eventually,
  Kubelet,
  pause,
  persistently,
  RealCluster,
  sampleOf,
  samplesOf,
  Sidecar,
} from "../../../real/harness/index.ts";
import { createJob } from "../../../real/jobs.ts";
import {
  CommitTimes,
  contains,
  EventRecord,
  type Reading,
  Readings,
  type Truth,
  truthOf,
  watchableTypes,
} from "./true-lag.ts";

/** The simulated kubelet uses a node that does not exist. This controller would delete its pods. */
const CONTROLLERS = ["*", "-pod-garbage-collector-controller"];

/** kube-controller-manager starts its informers in several steps, and the lag of a new one is unknown at first. */
const STARTED_AFTER_MS = 20_000;

interface Delay {
  readonly delaySeconds: number;
  readonly forSeconds: number;
}

export interface ProofOptions {
  /** Plural name of the resource type with delayed watches. */
  readonly late: "jobs" | "pods";
  /** Delays, one after the other. */
  readonly runs: readonly Delay[];
}

/** A reported lag and the true one. */
export interface CheckedReading {
  readonly reading: Reading;
  readonly truth: Truth;
  readonly contained: boolean;
}

export interface Run extends Delay {
  readonly late: string;
  /** Readings of the delayed cache. */
  readonly delayed: readonly CheckedReading[];
  readonly ofOthers: readonly CheckedReading[];
  /** Number of reconciles that the Job controller skipped because of a stale cache, from its own metrics. */
  readonly skips: number;
}

/**
 * Measures the caches of a kube-controller-manager behind a proxy that delays one resource type, while Jobs are created and deleted.
 * Compares each reading of the sidecar with the order of events on the API server.
 */
export async function prove({ late, runs }: ProofOptions): Promise<Run[]> {
  await using cluster = await RealCluster.start({ controllerManager: false });
  await using proxy = await DelayingProxy.start(cluster, { resource: late, delayMs: 0 });
  await using events = await EventRecord.start(cluster, await watchableTypes(cluster));
  await using commits = await CommitTimes.start(cluster);
  const managerOptions = { server: proxy.server, controllers: CONTROLLERS, leaderElect: true, leaseSeconds: 90 };
  await using manager = await ControllerManager.start(cluster, managerOptions);
  await using sidecar = await Sidecar.start({
    kubeconfig: cluster.kubeconfig(),
    args: [...targetFlags(cluster, manager), "--target-interval=1s", "--probe-interval=15s"],
  });
  await using readings = new Readings(sidecar, 200);
  await using load = new JobLoad(cluster);
  let started = { caches: 0, at: 0 };
  // The lag of an idle cache is known after its next bookmark, within about a minute.
  await eventually(
    "every cache is fresh",
    () => {
      const caches = readings.latest.filter(isMeasured);
      if (caches.length !== started.caches) started = { caches: caches.length, at: Date.now() };
      const others = caches.filter(({ state }) => state !== "fresh");
      if (others.length > 0)
        throw new Error(`${others.length} are not fresh, such as ${JSON.stringify(others.slice(0, 3))}`);
      return caches.length > 0 && Date.now() - started.at > STARTED_AFTER_MS;
    },
    { timeoutMs: 180_000 },
  );

  const phases: (Delay & Pick<Run, "skips"> & { from: number; to: number })[] = [];
  for (const delay of runs) {
    proxy.delayMs = delay.delaySeconds * 1_000;
    const from = Date.now();
    const before = await skipsOf(manager, late);
    await pause(delay.forSeconds * 1_000);
    phases.push({ ...delay, from, to: Date.now(), skips: (await skipsOf(manager, late)) - before });
  }
  await load.stop();
  // The Job controller keeps skipping until the last delayed events have arrived.
  await eventually(
    "the sidecar reports the same number of skipped reconciles",
    async () => {
      const labels = { target: TARGET, controller: "job", resource: late };
      const skips = sampleOf(await sidecar.metrics(), "stalewatch_target_stale_sync_skips_total", labels);
      return skips === (await skipsOf(manager, late));
    },
    { timeoutMs: 90_000 },
  );
  await readings.stop();
  await pause(1_000); // until the events and the write after the last reading have arrived
  await commits.stop();
  await events.stop();

  const judge = (reading: Reading): CheckedReading => {
    const truth = truthOf(reading, events, commits);
    return { reading, truth, contained: contains(reading, truth) };
  };
  return phases.map(({ from, to, ...phase }) => {
    const all = readings.between(from, to).filter(isMeasured).map(judge);
    const isLate = ({ reading }: CheckedReading): boolean => reading.resource === late;
    return { ...phase, late, delayed: all.filter(isLate), ofOthers: all.filter((evaluated) => !isLate(evaluated)) };
  });
}

/** The sidecar does not watch Secrets. */
function isMeasured({ target, resource }: Reading): boolean {
  return target === TARGET && resource !== "secrets";
}

/**
 * Reconciles that the Job controller skipped because its cache of this resource type was stale. The counter does not exist before the first
 * one.
 */
async function skipsOf(manager: ControllerManager, resource: string): Promise<number> {
  const [skips = 0] = samplesOf(await manager.metrics(), "job_controller_stale_sync_skips_total", { resource });
  return skips;
}

const HEAD = [
  "delayed",
  "by (s)",
  "measurements",
  "true lag within range",
  "true lag (s)",
  "max. width of range (s)",
  "max. error of lower bound (s)",
  "states",
  "other caches",
  "skips",
];

/** Returns the runs as a Markdown table. */
export function proofTable(runs: readonly Run[]): string {
  const rows = runs.map(({ late, delaySeconds, delayed, ofOthers, skips }) => [
    late,
    String(delaySeconds),
    `${delayed.length} and ${ofOthers.length}`,
    contained([...delayed, ...ofOthers]),
    `${seconds(Math.min(...delayed.map(({ truth }) => truth.least)))} to ${most(delayed, ({ truth }) => truth.most)}`,
    most(delayed, ({ reading }) => (reading.lagUpperBoundSeconds ?? Infinity) - (reading.lagLowerBoundSeconds ?? 0)),
    most(delayed, ({ reading, truth }) => truth.most - (reading.lagLowerBoundSeconds ?? 0)),
    states(delayed),
    states(ofOthers),
    String(skips),
  ]);
  return markdownTable(HEAD, rows);
}

export function markdownTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => "---"), ...rows].map((row) => `| ${row.join(" | ")} |`).join("\n");
}

export function contained(evaluated: readonly CheckedReading[]): string {
  const { length } = evaluated.filter((it) => it.contained);
  return length === evaluated.length ? "all" : `${length} of ${evaluated.length}`;
}

export function states(evaluated: readonly CheckedReading[]): string {
  const counts = Map.groupBy(evaluated, ({ reading }) => reading.state);
  return [...counts].map(([state, { length }]) => (counts.size === 1 ? state : `${length} ${state}`)).join(", ");
}

export function most(evaluated: readonly CheckedReading[], of: (evaluated: CheckedReading) => number): string {
  return seconds(Math.max(...evaluated.map(of)));
}

function seconds(value: number): string {
  return value.toFixed(1);
}

const NAMESPACE = "default";

const template = { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "example.test/main" }] } };
const neverDue = { suspend: true, schedule: "0 0 1 1 *", jobTemplate: { spec: { template } } };

/**
 * Creates Jobs with two pods one after the other, and deletes them after they have succeeded. Also updates a CronJob equally often: the
 * sidecar watches this type from the start, and learns the lag of an idle cache only after a minute.
 */
export class JobLoad implements AsyncDisposable {
  readonly #kubelet: Kubelet;
  readonly #stopping = new AbortController();
  readonly #running: Promise<void>;

  constructor(access: ClusterAccess, everyMs = 750) {
    this.#kubelet = new Kubelet(access, { namespace: NAMESPACE, plan: () => ["running", "succeeded"] });
    this.#running = this.#run(access, everyMs);
    this.#running.catch(() => undefined); // `stop` reports the error
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
    await this.#kubelet.stop();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  async #run(access: ClusterAccess, everyMs: number): Promise<void> {
    const cronJobs = `/apis/batch/v1/namespaces/${NAMESPACE}/cronjobs`;
    await persistently(() => access.raw.post(cronJobs, { metadata: { name: "load" }, spec: neverDue }));
    const spec = { parallelism: 2, completions: 2, ttlSecondsAfterFinished: 5 };
    for (let made = 0; !this.#stopping.signal.aborted; made += 1) {
      await persistently(() => createJob(access, NAMESPACE, `load-${made}`, spec));
      await persistently(() => access.raw.patch(`${cronJobs}/load`, { metadata: { labels: { made: String(made) } } }));
      await pause(everyMs);
    }
  }
}

/** Name of the target in reports of the sidecar. */
export const TARGET = "kcm";

/** Returns the flags that add the kube-controller-manager as a target. */
export function targetFlags({ authority, admin }: ClusterAccess, manager: ControllerManager): string[] {
  return [
    `--target=${TARGET}=${manager.url}`,
    `--target-ca-file=${authority.ca.certFile}`,
    `--target-cert-file=${admin.certFile}`,
    `--target-key-file=${admin.keyFile}`,
  ];
}
