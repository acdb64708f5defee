import {
  ClusterAccess,
  ControllerManager,
  DelayingProxy,
  eventually,
  pause,
  RealCluster,
  sampleOf,
  samplesOf,
  Sidecar,
  stalewatch,
} from "../../../real/harness/index.ts";
import type { CommandResult } from "../../../real/harness/packed-product.ts";
import { jobSpec } from "../../../real/jobs.ts";
import {
  type CheckedReading,
  contained,
  JobLoad,
  markdownTable,
  most,
  seconds,
  states,
  TARGET,
  targetFlags,
} from "./proof.ts";
import { CommitTimes, contains, EventRecord, type Reading, Readings, truthOf, watchableTypes } from "./true-lag.ts";

/** The simulated kubelet uses a node that does not exist. This controller would delete its pods. */
const CONTROLLERS = ["*", "-pod-garbage-collector-controller"];
const DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";
const COMMAND_SECONDS = 90;
const PATIENCE = { timeoutMs: 180_000, everyMs: 500 };

interface Delay {
  /** Plural name of the resource type with delayed watches. */
  readonly late: "jobs" | "pods";
  readonly delaySeconds: number;
}

export interface ProofOptions {
  /** They follow each other. */
  readonly delays: readonly Delay[];
  /** Number of scrapes that each run continues for after the lag has reached the delay. */
  readonly scrapes: number;
  readonly scrapeEveryMs: number;
  /** The true lag is about this precise. */
  readonly precisionMs: number;
}

export interface Run extends Delay {
  /** Readings of the delayed cache. */
  readonly delayed: readonly CheckedReading[];
  readonly ofOthers: readonly CheckedReading[];
  /** Number of reconciles that the Job controller skipped because of a stale cache, from its own metrics. */
  readonly skips: number;
}

export interface Proof {
  /** Of `stalewatch lag`, before any delay. */
  readonly command: CommandResult;
  /** From the creation of a Job to its completion, while the command ran. */
  readonly longestJobSeconds: number;
  readonly runs: readonly Run[];
}

/**
 * Measures the caches of a kube-controller-manager behind proxies that delay one resource type, while Jobs are created and deleted.
 * Compares each reading of the sidecar with the order of events on the API server.
 */
export async function prove({ delays, scrapes, scrapeEveryMs, precisionMs }: ProofOptions): Promise<Proof> {
  await using cluster = await RealCluster.start({ controllerManager: false });
  await using jobs = await DelayingProxy.start(cluster, { resource: "jobs", delayMs: 0 });
  const behindJobs = new ClusterAccess({ server: jobs.server, directory: cluster.directory });
  await using pods = await DelayingProxy.start(behindJobs, { resource: "pods", delayMs: 0 });
  await using events = await EventRecord.start(cluster, await watchableTypes(cluster));
  const managerOptions = { server: pods.server, controllers: CONTROLLERS, leaderElect: true, leaseSeconds: 90 };
  await using manager = await ControllerManager.start(cluster, managerOptions);
  await using commits = await CommitTimes.start(cluster, { resource: "configmaps", pauseMs: precisionMs });
  await using sidecar = await Sidecar.start({
    kubeconfig: cluster.kubeconfig(),
    args: [...targetFlags(cluster, manager), `--target-interval=${scrapeEveryMs}ms`, "--probe-interval=15s"],
  });
  await using load = new JobLoad(cluster);
  await createDeployment(cluster);
  // The lag of an idle cache is known after its next bookmark. The command runs during that minute.
  const [command, longestJobSeconds] = await Promise.all([runLagCommand(cluster, manager), longestJobOf(cluster)]);
  await using readings = new Readings(sidecar, scrapeEveryMs / 4);
  await untilFresh(readings);

  const phases: (Delay & Pick<Run, "skips"> & { from: number; to: number })[] = [];
  for (const { late, delaySeconds } of delays) {
    const proxy = { jobs, pods }[late];
    const before = await skipsOf(manager, late);
    const from = Date.now();
    proxy.delayMs = delaySeconds * 1_000;
    await pause(proxy.delayMs);
    await untilScraped(readings, late, scrapes);
    phases.push({ late, delaySeconds, from, to: Date.now(), skips: (await skipsOf(manager, late)) - before });
    proxy.delayMs = 0;
    // The next watch delivers the waiting events immediately.
    if (delaySeconds > 0) proxy.cut();
    await untilFresh(readings);
  }
  await load.stop();
  for (const resource of ["jobs", "pods"]) {
    const labels = { target: TARGET, controller: "job", resource };
    const isEqual = async (): Promise<boolean> =>
      sampleOf(await sidecar.metrics(), "stalewatch_target_stale_sync_skips_total", labels) ===
      (await skipsOf(manager, resource));
    await eventually(`the sidecar reports the same number of skips because of ${resource}`, isEqual, PATIENCE);
  }
  await readings.stop();
  await pause(1_000); // until the events and the write after the last reading have arrived
  await commits.stop();
  await events.stop();

  const judge = (reading: Reading): CheckedReading => {
    const truth = truthOf(reading, events, commits);
    return { reading, truth, contained: contains(reading, truth) };
  };
  const runs = phases.map(({ from, to, ...phase }) => {
    const all = readings.between(from, to).filter(isMeasured).map(judge);
    const isLate = ({ reading }: CheckedReading): boolean => reading.resource === phase.late;
    return { ...phase, delayed: all.filter(isLate), ofOthers: all.filter((evaluated) => !isLate(evaluated)) };
  });
  return { command, longestJobSeconds, runs };
}

/** Resolves when its controller has reconciled. */
async function createDeployment({ raw }: RealCluster): Promise<void> {
  const labels = { app: "web" };
  const template = { metadata: { labels }, spec: { containers: [{ name: "main", image: "example.test/main" }] } };
  const spec = { replicas: 0, selector: { matchLabels: labels }, template };
  await raw.post(DEPLOYMENTS, { metadata: { name: "web" }, spec });
  const isReconciled = async (): Promise<boolean> =>
    (await raw.get(`${DEPLOYMENTS}/web`))["status"].observedGeneration === 1;
  await eventually("the controllers run", isReconciled, PATIENCE);
}

/** Gives the Deployment and CronJob controllers something to reconcile while the command measures. */
async function runLagCommand(cluster: RealCluster, manager: ControllerManager): Promise<CommandResult> {
  const { raw } = cluster;
  await raw.post("/apis/batch/v1/namespaces/default/cronjobs", {
    metadata: { name: "every-minute" },
    spec: { schedule: "* * * * *", jobTemplate: { spec: jobSpec } },
  });
  const flags = [`--for=${COMMAND_SECONDS}s`, "--watch-resource=apps/v1/deployments", ...targetFlags(cluster, manager)];
  const running = stalewatch("lag", `--kubeconfig=${cluster.kubeconfig()}`, ...flags, "--exit-code", "-o", "json");
  for (let minReadySeconds = 1; ; minReadySeconds += 1) {
    const result = await Promise.race([running, pause(10_000)]);
    if (result) return result;
    await raw.patch(`${DEPLOYMENTS}/web`, { spec: { minReadySeconds } });
  }
}

async function longestJobOf({ raw }: RealCluster): Promise<number> {
  const watch = `/apis/batch/v1/jobs?watch=true&timeoutSeconds=${COMMAND_SECONDS}`;
  let longestMs = 0;
  for await (const { object } of raw.lines(watch, new AbortController().signal)) {
    const end = object["status"].completionTime as string | undefined;
    if (end) longestMs = Math.max(longestMs, Date.parse(end) - Date.parse(object.metadata.creationTimestamp));
  }
  return longestMs / 1_000;
}

async function untilFresh(readings: Readings): Promise<void> {
  const areFresh = (): boolean => {
    const caches = readings.latest.filter(isMeasured);
    const others = caches.filter(({ state }) => state !== "fresh");
    if (others.length > 0)
      throw new Error(`${others.length} are not fresh, such as ${JSON.stringify(others.slice(0, 3))}`);
    return caches.length > 0;
  };
  await eventually("every cache is fresh", areFresh, PATIENCE);
}

/** Waits until the cache has readings from this many more scrapes. */
async function untilScraped(readings: Readings, resource: string, scrapes: number): Promise<void> {
  const from = Date.now();
  const areEnough = (): boolean => {
    const ofCache = readings.between(from, Infinity).filter((it) => isMeasured(it) && it.resource === resource);
    return new Set(ofCache.map(({ observedAt }) => observedAt)).size >= scrapes;
  };
  await eventually(`the cache of ${resource} is measured ${scrapes} times`, areEnough, PATIENCE);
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
