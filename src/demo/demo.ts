import { exactDuration, isAbort, type Log, systemClock, whenAborted } from "../library/base/index.ts";
import type { CachesReport, CacheView, SyncPeriodReport } from "../library/status/index.ts";
import { shellQuoted } from "../cluster/findings/index.ts";
import { isFinishedJob, resources } from "../library/kube/index.ts";
import type { Manager } from "../library/manager/index.ts";
import { firstAlert } from "./alert.ts";
import { type CommandLine, Commands } from "./commands.ts";
import { upgradeWithFailingHook } from "./helm-stand-in.ts";
import { changeTerraformRuns, createTerraformRuns, jobsOfRuns, RUNNER } from "./job-runner.ts";
import { createJob, NAMESPACE, pushImage, updateJob } from "./jobs.ts";
import { Narrator } from "./narrator.ts";
import { createProblems, FAILED_CRONJOB, OPERATOR, WAITING_JOB } from "./problems.ts";
import { raceOfRunner } from "./race.ts";
import { keepReporting, REPORT_OPERATOR, startReportOperator } from "./report-operator.ts";
import { startRoutine } from "./routine.ts";
import { readRunnerMetrics, type RunnerMetrics, skipOutcome } from "./runner-metrics.ts";
import { EXTERNAL, openStage, REPORTED_AFTER_MS, type Stage } from "./stage.ts";

export interface DemoOptions extends CommandLine {
  /** With a limit, the scenes follow each other without pauses. Defaults to running until `signal` aborts. */
  readonly forMs?: number;
  readonly signal: AbortSignal;
  readonly write: (text: string) => void;
  readonly color: boolean;
  readonly log: Log;
}

/**
 * Shows a stale cache with its metrics and traces, a stuck Job with its alert, the sync period, and then the other tools.
 * Then keeps running for users who want to look around. Stops everything before it returns.
 * Rejects with `DEMO_TIMEOUT` if something does not happen in time.
 */
export async function runDemo(options: DemoOptions): Promise<void> {
  const { forMs, signal } = options;
  const stop = forMs === undefined ? signal : AbortSignal.any([signal, AbortSignal.timeout(forMs)]);
  await using stage = await openStage(options.log, options.invocation.map(shellQuoted).join(" "));
  const ended = AbortSignal.any([stop, stage.failed]);
  const narrator = new Narrator({ ...options, pauses: forMs === undefined, clock: systemClock, signal: ended });
  const demo = new Demo(stage, { ...options, signal: ended }, narrator);
  narrator.say(`Status page: ${stage.urls.status}/`);
  narrator.say("Eight scenes play in a simulated cluster, and then it's yours to explore. Press Ctrl-C to stop.");
  try {
    await demo.tolerateStaleCache();
    await demo.findStuckJob();
    await demo.tuneSyncPeriod();
    await demo.findStaleCache();
    await demo.findSilentController();
    await demo.explainFailedHook();
    await demo.explainRefusedOperator();
    await demo.findRace();
    await demo.leaveProblems();
    stage.failed.throwIfAborted();
  } catch (error) {
    if (stage.failed.aborted) throw stage.failed.reason;
    if (!isAbort(error, stop)) throw error;
  }
}

const STUCK_JOB = "nightly-export";
const RUNS = ["index", "invoice", "backup"] as const;

/** Each method is a scene. All results come from the sidecar's own endpoints, or from `wait`. A fault lasts until it was seen, however slow the machine is. */
class Demo {
  readonly #stage: Stage;
  readonly #options: DemoOptions;
  readonly #narrator: Narrator;
  readonly #commands: Commands;

  constructor(stage: Stage, options: DemoOptions, narrator: Narrator) {
    this.#stage = stage;
    this.#options = options;
    this.#narrator = narrator;
    this.#commands = new Commands(stage, options, narrator);
  }

  async tolerateStaleCache(): Promise<void> {
    const { cluster, runnerEvents, runnerTraces } = this.#stage;
    const scrape = (): Promise<RunnerMetrics> => readRunnerMetrics(this.#stage, this.#narrator);
    this.#narrator.title("A controller with a stale cache");
    this.#narrator.say(
      "A controller creates one Job for each TerraformRun, but its Job cache has stopped receiving events.",
    );
    await this.#narrator.until("the first list", async () => (await this.#runnerJobs())?.synced);
    // The sidecar later calls this controller critical only if it has watched its reactions.
    await this.#commands.untilStatus(RUNNER, "idle");
    runnerEvents.pause(resources.jobs);
    const runs: string[] = [...RUNS];
    createTerraformRuns(cluster, runs);
    await this.#narrator.until("skipped reconciles", async () => {
      const outcome = skipOutcome(await scrape(), { runs: runs.length, jobs: jobsOfRuns(cluster).length });
      if (outcome === "missed") {
        runs.push(`report-${runs.length}`);
        createTerraformRuns(cluster, runs.slice(-1));
      }
      return outcome === "skipped";
    });
    const created = jobsOfRuns(cluster).length;
    const cached = (await this.#runnerJobs())?.objects;
    this.#narrator.say(
      `The API server has ${created} new Jobs and the cache has ${cached}, so many controllers would create them again.`,
    );
    runnerEvents.resume();
    await this.#narrator.until("the cache", async () => (await this.#runnerJobs())?.objects === created);
    const { skips, corrected, lines } = await scrape();
    this.#narrator.say(
      `This one skips ${skips} reconciles for a moment, and then corrects ${corrected} reads. There are still ${jobsOfRuns(cluster).length} Jobs.`,
    );
    this.#narrator.say(`Four metrics at ${this.#stage.urls.runnerMetrics}/metrics show what happened:`);
    for (const line of lines) this.#narrator.say(`  ${line}`);
    const { key, traces } = await this.#narrator.until("the traces", () =>
      runs
        .map((name) => `${NAMESPACE}/${name}`)
        .map((key) => ({ key, traces: runnerTraces.draw(key) ?? [] }))
        .find(({ traces }) => traces.length > 0),
    );
    this.#narrator.say(
      `\nSo do the traces for ${key}. One reconcile creates the Job, and the next waits for the cache:`,
    );
    for (const line of traces) this.#narrator.say(`  ${line}`);
    await this.#narrator.pause();
  }

  async findStuckJob(): Promise<void> {
    const { cluster, urls } = this.#stage;
    this.#narrator.title("A stuck Job");
    this.#narrator.say(
      `The image for Job ${STUCK_JOB} doesn't exist. Kubernetes retries forever, so the Job never fails.`,
    );
    createJob(cluster, { name: STUCK_JOB }, { image: "export:v9", outcome: "image-pull-fails" });
    await this.#commands.showJobs("the stuck Job", (findings) => findings.some(({ check }) => check === "image-pull"));
    const alert = await this.#narrator.until("the alert", () => firstAlert(urls.metrics, this.#options.signal));
    this.#narrator.say(`\nThe sidecar exports this alert for Prometheus ${soonerThan("10 minutes")}:\n  ${alert}`);
    await this.#narrator.pause();
    pushImage(cluster, STUCK_JOB);
  }

  async tuneSyncPeriod(): Promise<void> {
    this.#narrator.title("A sync period that is too short");
    this.#narrator.say("The orders controller resyncs all of its 100 objects every second.");
    const seconds = await this.#recommendedSeconds();
    await using manager = this.#stage.startOrders(seconds * 1_000);
    await manager.whenListening();
    const depths: number[] = [];
    await this.#narrator.until("the queue to drain", () => noteDepth(manager, depths) === 0);
    this.#narrator.say(`\nQueue depth at ${exactDuration(seconds)}: ${chartOf(depths)}. Now it drains.`);
    await this.#narrator.pause();
  }

  async #recommendedSeconds(): Promise<number> {
    await using manager = this.#stage.startOrders(1_000);
    const { status } = await manager.whenListening();
    const depths: number[] = [];
    const report = await this.#narrator.until("the recommendation", async () => {
      noteDepth(manager, depths);
      const text = await this.#narrator.read(`${status}/api/v1/sync-period`);
      return (JSON.parse(text) as SyncPeriodReport).controllers.find(
        ({ decision, verdict }) => decision === "change" && verdict !== null,
      );
    });
    this.#narrator.say(`Queue depth at 1s: ${chartOf(depths)}. It never drains.`);
    this.#commands.print("tune orders", this.#options.renderAdvice(report), status);
    return report.recommendedSeconds ?? 0;
  }

  async findStaleCache(): Promise<void> {
    const { cluster, external } = this.#stage;
    this.#narrator.title("A stale cache in another process");
    // The true lag counts from one change, so no other may be on its way.
    const finishedJob = await this.#narrator.until("the end of the Jobs", () => {
      return cluster.objects.list(resources.jobs).every((job) => isFinishedJob(job)) && jobsOfRuns(cluster)[0];
    });
    await this.#untilCacheIs("fresh");
    this.#narrator.say(
      `The ${EXTERNAL} controller stops receiving events, but its own logs and metrics show no error.`,
    );
    external.events.pause();
    updateJob(cluster, finishedJob.metadata.name);
    const changedAt = Date.now();
    const cache = await this.#untilCacheIs("lagging", "stalled");
    const lagMs = Date.parse(cache.observedAt ?? "") - changedAt;
    this.#commands.print("lag", this.#options.renderLag({ caches: [cache], delays: [] }));
    this.#narrator.say(`\nThe true lag is ${(lagMs / 1_000).toFixed(1)} seconds.`);
    await this.#narrator.pause();
    external.events.resume();
  }

  async findSilentController(): Promise<void> {
    this.#narrator.title("A silent controller with a green health check");
    this.#narrator.say(
      `The ${RUNNER} controller's watches are dead, so it misses changes to ${RUNS.length} TerraformRuns.`,
    );
    this.#stage.runnerEvents.pause();
    changeTerraformRuns(this.#stage.cluster, RUNS);
    const report = await this.#commands.untilStatus(RUNNER, "critical");
    const health = await this.#get("runnerHealth", "/healthz");
    this.#narrator.say(`\n$ curl ${this.#stage.urls.runnerHealth}/healthz\n${health.trim()}`);
    this.#commands.showControllers(report);
    this.#narrator.say(`It's reported ${soonerThan("2 minutes")}.`);
    await this.#narrator.pause();
    this.#stage.runnerEvents.resume();
    await this.#commands.untilStatus(RUNNER, "ok");
  }

  async explainFailedHook(): Promise<void> {
    const { cluster, kubeconfig } = this.#stage;
    const { signal } = this.#options;
    this.#narrator.title("A Helm upgrade whose hook fails");
    this.#narrator.say(
      "A stand-in for Helm creates the hook's Job, and deletes it along with its log as soon as it fails.",
    );
    const helm = `helm upgrade shop ./chart -n ${NAMESPACE} --kubeconfig ${shellQuoted(kubeconfig)}`;
    this.#narrator.say(`\n$ ${this.#commands.program} wait --logs -- ${helm}`);
    await this.#options.waitAround({
      name: "helm",
      run: () => upgradeWithFailingHook(cluster, signal),
      cluster: cluster.connect(),
      namespace: NAMESPACE,
      write: (text) => this.#narrator.say(this.#commands.forThisCluster(text).replace(/\n$/, "")),
      signal,
    });
    await this.#narrator.pause();
  }

  async explainRefusedOperator(): Promise<void> {
    this.#narrator.title("An operator that lacks a permission");
    this.#narrator.say(
      `${REPORT_OPERATOR} is ready but gets nothing done. Stalewatch has never seen this operator before.`,
    );
    await using operator = startReportOperator(this.#stage.cluster, this.#options.log);
    this.#commands.showControllers(await this.#commands.untilStatus(REPORT_OPERATOR, "warning"));
    await this.#narrator.pause();
    operator.grantPermission();
    await this.#commands.untilStatus(REPORT_OPERATOR, "ok");
    this.#narrator.say("The demo grants the permission, and the operator recovers.");
  }

  async findRace(): Promise<void> {
    const { renderRaces } = this.#options;
    this.#narrator.title("A race that creates a Job twice");
    this.#narrator.say(
      "A controller that trusts a stale cache has a race, which stalewatch race finds by delaying its watches:\n",
    );
    this.#narrator.say(renderRaces(await raceOfRunner(false)).trimEnd());
    this.#narrator.say("\nThe same controller, when it waits for its cache:");
    this.#narrator.say(renderRaces(await raceOfRunner(true)).trimEnd());
    await this.#narrator.pause();
  }

  /** Resolves after an abort. */
  async leaveProblems(): Promise<void> {
    const { urls, kubeconfig, external } = this.#stage;
    const { program } = this.#commands;
    this.#narrator.title("Look around until you press Ctrl-C");
    this.#narrator.say("The cluster now gets four new problems, in a Job, a CronJob, a cache and an operator.");
    await createProblems(this.#stage, this.#narrator);
    using _routine = startRoutine(this.#stage);
    await using _reporting = keepReporting(this.#stage.cluster, this.#options.log);
    await this.#stage.restartSidecar();
    // The new sidecar can date only a change that it has seen.
    await this.#untilCacheIs("fresh");
    external.events.pause();
    updateJob(this.#stage.cluster, WAITING_JOB);
    await this.#untilCacheIs("lagging", "stalled");
    await this.#commands.untilStatus(OPERATOR, "warning");
    await this.#get("health", "/readyz");
    this.#narrator.say(`
  page       ${urls.status}/
  findings   ${urls.status}/api/v1/jobs
  caches     ${urls.status}/api/v1/caches
  metrics    ${urls.metrics}/metrics
  controller ${urls.runnerMetrics}/metrics
  health     ${urls.health}/readyz?verbose

To see them in Prometheus and Grafana, follow docs/prometheus.md. Or find them on the page, or from another terminal:

  export KUBECONFIG=${shellQuoted(kubeconfig)}
  ${program} jobs
  ${program} jobs ${WAITING_JOB}
  ${program} explain unschedulable
  ${program} wait job/${WAITING_JOB} -n ${NAMESPACE} --timeout 5s
  ${program} cronjobs ${FAILED_CRONJOB}
  ${program} controllers
  ${program} controllers ${OPERATOR}
  ${program} lag --all --sidecar ${urls.status}
  kubectl get jobs,pods -A`);
    await whenAborted(this.#options.signal);
  }

  /** Resolves with the cache of Jobs in the external controller. */
  #untilCacheIs(...states: readonly CacheView["state"][]): Promise<CacheView> {
    return this.#narrator.until(`the cache of ${EXTERNAL} to be ${states.join(" or ")}`, async () => {
      const { caches } = JSON.parse(await this.#get("status", "/api/v1/caches")) as CachesReport;
      const cache = caches.find(({ name, resource }) => name === EXTERNAL && resource === resources.jobs.resource);
      return cache && states.includes(cache.state) && cache;
    });
  }

  /** Returns the informer of Jobs in the controller of TerraformRuns. */
  async #runnerJobs(): Promise<CacheView["informer"]> {
    const { caches } = JSON.parse(await this.#get("runner", "/api/v1/caches")) as CachesReport;
    return caches.find(({ resource }) => resource === resources.jobs.resource)?.informer;
  }

  #get(listener: keyof Stage["urls"], path: string): Promise<string> {
    return this.#narrator.read(`${this.#stage.urls[listener]}${path}`);
  }
}

function soonerThan(usual: string): string {
  return `after ${REPORTED_AFTER_MS / 1_000} seconds here, and ${usual} by default`;
}

/** Adds the depth of the queue to `depths` and returns it, once the controller has started. */
function noteDepth(manager: Manager, depths: number[]): number | undefined {
  const [controller] = manager.status().controllers;
  if (!controller?.reconciles.unchanged) return undefined;
  depths.push(controller.queue.depth);
  return controller.queue.depth;
}

/** Returns up to eight values, including the last one. */
function chartOf(depths: readonly number[]): string {
  return depths.filter((_, at) => (depths.length - 1 - at) % Math.ceil(depths.length / 8) === 0).join(" ");
}
