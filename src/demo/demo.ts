import { exactDuration, isAbort, pluralize, systemClock, whenAborted } from "../runtime/base/index.ts";
import type { CachesAnswer, CacheView, SyncPeriodAnswer } from "../runtime/status/index.ts";
import type { ControllersAnswer, ControllerView } from "../monitor/controllers/index.ts";
import { shellQuoted } from "../monitor/findings/index.ts";
import type { JobsAnswer } from "../monitor/jobs/index.ts";
import { resources } from "../runtime/kube/index.ts";
import type { Manager } from "../runtime/manager/index.ts";
import type { Recommendation } from "../runtime/tuning/index.ts";
import { Narrator } from "./narrator.ts";
import { createProblems, FAILED_CRONJOB, OPERATOR, WAITING_JOB } from "./problems.ts";
import {
  changeTerraformRuns,
  countJobs,
  createJob,
  createTerraformRuns,
  deleteJob,
  EXTERNAL,
  NAMESPACE,
  openStage,
  pushImage,
  REPORTED_AFTER_MS,
  RUNNER,
  type Stage,
  type StageOptions,
  updateJob,
} from "./stage.ts";

export interface DemoOptions extends StageOptions {
  /** With a limit, the scenes follow each other without pauses. Defaults to running until `signal` aborts. */
  readonly forMs?: number;
  readonly signal: AbortSignal;
  readonly write: (text: string) => void;
  readonly color: boolean;
  /** The words with which the reader starts Stalewatch. */
  readonly invocation: readonly string[];
  /** Renders an answer like `stalewatch jobs`. */
  readonly renderJobs: (answer: JobsAnswer) => string;
  /** Renders an answer like `stalewatch controllers`. */
  readonly renderControllers: (answer: ControllersAnswer) => string;
  /** Renders an answer like `stalewatch lag`. */
  readonly renderLag: (answer: Pick<CachesAnswer, "caches" | "delays">) => string;
  /** Renders an answer like `stalewatch tune`. */
  readonly renderAdvice: (answer: Recommendation) => string;
}

/**
 * Shows how Stalewatch finds a stuck Job, stale caches, a silent controller and a better sync period, then keeps running for users who want to look around.
 * Stops everything before it returns. Rejects with `DEMO_TIMEOUT` if something does not happen in time.
 */
export async function runDemo(options: DemoOptions): Promise<void> {
  const { forMs, signal } = options;
  const stop = forMs === undefined ? signal : AbortSignal.any([signal, AbortSignal.timeout(forMs)]);
  await using stage = await openStage(options);
  const ended = AbortSignal.any([stop, stage.failed]);
  const narrator = new Narrator({ ...options, pauses: forMs === undefined, clock: systemClock, signal: ended });
  const demo = new Demo(stage, options, narrator);
  narrator.say(`Status page: ${stage.urls.status}/`);
  narrator.say("Seven scenes play in a simulated cluster. Then it is yours to explore.");
  try {
    await demo.findStuckJob();
    await demo.tolerateStaleCache();
    await demo.findStaleCache();
    await demo.findSilentJob();
    await demo.findSilentController();
    await demo.recover();
    await demo.tuneSyncPeriod();
    await demo.leaveProblems();
    await whenAborted(ended);
    stage.failed.throwIfAborted();
  } catch (error) {
    if (stage.failed.aborted) throw stage.failed.reason;
    if (!isAbort(error, stop)) throw error;
  }
}

const STUCK_JOB = "nightly-export";
const SILENT_JOB = "train-ranker";
const RUNS = ["index", "invoice", "backup"];

/** Each method is a scene. All results come from the sidecar's own endpoints. A fault lasts until it was seen, however slow the machine is. */
class Demo {
  readonly #stage: Stage;
  readonly #options: DemoOptions;
  readonly #narrator: Narrator;
  readonly #program: string;

  constructor(stage: Stage, options: DemoOptions, narrator: Narrator) {
    this.#stage = stage;
    this.#options = options;
    this.#narrator = narrator;
    this.#program = options.invocation.map(shellQuoted).join(" ");
  }

  async findStuckJob(): Promise<void> {
    this.#narrator.title("A stuck Job");
    this.#narrator.say(
      `The image of Job ${STUCK_JOB} does not exist. Kubernetes retries forever, so the Job never fails.`,
    );
    createJob(this.#stage, { name: STUCK_JOB }, { image: "export:v9", outcome: "image-pull-fails" });
    await this.#showJobs("the stuck Job", (findings) => findings.some(({ check }) => check === "image-pull"));
    this.#narrator.say(
      `\nThe demo reports this after ${REPORTED_AFTER_MS / 1_000} seconds. The default is 10 minutes.`,
    );
    await this.#narrator.pause();
    pushImage(this.#stage, STUCK_JOB);
  }

  async tolerateStaleCache(): Promise<void> {
    const { runnerEvents } = this.#stage;
    this.#narrator.title("A controller with a stale cache");
    this.#narrator.say(
      "A controller creates one Job per TerraformRun. Its cache of Jobs receives no events for a while.",
    );
    await this.#narrator.until("the first list", async () => (await this.#cachedJobs()) > 0);
    const others = await this.#cachedJobs();
    runnerEvents.pause(resources.jobs);
    createTerraformRuns(this.#stage, RUNS);
    await this.#narrator.until("the Jobs", () => countJobs(this.#stage) >= RUNS.length);
    await this.#narrator.until("skipped reconciles", async () => (await this.#skippedReconciles()) >= RUNS.length);
    const [created, cached] = [countJobs(this.#stage), (await this.#cachedJobs()) - others];
    this.#narrator.say(
      `The API server has ${pluralize(created, "new Job")}, the cache ${cached}. Many controllers would now create them again.`,
    );
    runnerEvents.resume();
    await this.#narrator.until("the cache", async () => (await this.#cachedJobs()) >= others + created);
    const skipped = await this.#skippedReconciles();
    this.#narrator.say(
      `This one skips ${skipped} reconciles until its cache is up to date. There are still ${countJobs(this.#stage)} Jobs.`,
    );
    await this.#narrator.pause();
  }

  async findStaleCache(): Promise<void> {
    const { external } = this.#stage;
    this.#narrator.title("A stale cache in another process");
    await this.#narrator.until("the target", async () => (await this.#cache(EXTERNAL))?.state === "fresh");
    this.#narrator.say(`The controller ${EXTERNAL} stops receiving events. Its own logs and metrics show no error.`);
    external.events.pause();
    // For the next scene, which would have to wait.
    createJob(
      this.#stage,
      { name: SILENT_JOB },
      { image: "train:v2", outcome: "not-scheduled", schedulerName: "volcano" },
    );
    updateJob(this.#stage, STUCK_JOB);
    const changedAt = Date.now();
    const cache = await this.#narrator.until("the lag", async () => {
      const current = await this.#cache(EXTERNAL);
      return (current?.state === "lagging" || current?.state === "stalled") && current;
    });
    const lagMs = Date.parse(cache.observedAt ?? "") - changedAt;
    this.#command("lag", this.#options.renderLag({ caches: [cache], delays: [] }));
    this.#narrator.say(`\nThe true lag is ${(lagMs / 1_000).toFixed(1)} seconds.`);
    await this.#narrator.pause();
    external.events.resume();
  }

  async findSilentJob(): Promise<void> {
    this.#narrator.title("A Job without any error");
    this.#narrator.say(
      `The scheduler of Job ${SILENT_JOB} does not run. Kubernetes reports no event and no condition.`,
    );
    await this.#showJobs("the Job without a scheduler", (findings) =>
      findings.some(({ object }) => object.name === SILENT_JOB),
    );
    await this.#narrator.pause();
    deleteJob(this.#stage, SILENT_JOB);
  }

  async findSilentController(): Promise<void> {
    this.#narrator.title("A silent controller with a green health check");
    this.#narrator.say(
      `The watches of the controller ${RUNNER} are dead, and ${RUNS.length} TerraformRuns have changed.`,
    );
    this.#stage.runnerEvents.pause();
    changeTerraformRuns(this.#stage, RUNS);
    const answer = await this.#untilStatus(RUNNER, "critical");
    const health = await this.#get("runnerHealth", "/healthz");
    this.#narrator.say(`\n$ curl ${this.#stage.urls.runnerHealth}/healthz\n${health.trim()}`);
    this.#command("controllers", this.#options.renderControllers(answer));
    this.#narrator.say(`\nThe demo reports this after ${REPORTED_AFTER_MS / 1_000} seconds. The default is 2 minutes.`);
    await this.#narrator.pause();
    this.#stage.runnerEvents.resume();
  }

  async recover(): Promise<void> {
    this.#narrator.title("Recovery");
    this.#narrator.say(
      `The image of Job ${STUCK_JOB} exists now, Job ${SILENT_JOB} is deleted, and both controllers receive events again.`,
    );
    await this.#narrator.until("the cache of the target", async () => (await this.#cache(EXTERNAL))?.state === "fresh");
    await this.#untilStatus(RUNNER, "ok");
    await this.#showJobs("the Job", (findings) => findings.length === 0);
    await this.#narrator.pause();
  }

  async tuneSyncPeriod(): Promise<void> {
    this.#narrator.title("A sync period that is too short");
    this.#narrator.say(
      "The controller orders reconciles all of its 100 objects every second. It runs only in this scene.",
    );
    const seconds = await this.#recommendedSeconds();
    await using manager = this.#stage.startOrders(seconds * 1_000);
    await manager.whenListening();
    const depths: number[] = [];
    await this.#narrator.until("the queue to drain", () => noteDepth(manager, depths) === 0);
    this.#narrator.say(`\nWaiting objects at ${exactDuration(seconds)}: ${chartOf(depths)}. The queue drains.`);
    await this.#narrator.pause();
  }

  async #recommendedSeconds(): Promise<number> {
    await using manager = this.#stage.startOrders(1_000);
    const { status } = await manager.whenListening();
    const depths: number[] = [];
    const answer = await this.#narrator.until("the recommendation", async () => {
      noteDepth(manager, depths);
      const text = await this.#narrator.read(`${status}/api/v1/sync-period`);
      return (JSON.parse(text) as SyncPeriodAnswer).controllers.find(({ decision }) => decision === "change");
    });
    this.#narrator.say(`Waiting objects at 1s: ${chartOf(depths)}. The queue never drains.`);
    this.#command("tune orders", this.#options.renderAdvice(answer), status);
    return answer.recommendedSeconds ?? 0;
  }

  async leaveProblems(): Promise<void> {
    const { urls, kubeconfig } = this.#stage;
    const program = this.#program;
    this.#narrator.title("Look around until you press Ctrl-C");
    this.#narrator.say(
      "The cluster gets three new problems: with a Job, a CronJob, and an operator that has no profile.",
    );
    await createProblems(this.#stage, this.#narrator);
    await this.#stage.restartSidecar();
    await this.#untilStatus(OPERATOR, "warning");
    await this.#get("health", "/readyz");
    this.#narrator.say(`
  page       ${urls.status}/
  findings   ${urls.status}/api/v1/jobs
  caches     ${urls.status}/api/v1/caches
  metrics    ${urls.metrics}/metrics
  controller ${urls.runnerMetrics}/metrics
  health     ${urls.health}/readyz?verbose

Find them on the page, or in another terminal. The simulated containers have no logs.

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
  }

  #command(name: string, output: string, url: string = this.#stage.urls.status): void {
    this.#narrator.say(`\n$ ${this.#program} ${name} --sidecar ${url}\n${output.trimEnd()}`);
  }

  /** Returns an answer with only this controller. */
  #untilStatus(controller: string, status: ControllerView["status"]): Promise<ControllersAnswer> {
    return this.#narrator.until(`the status ${status} of ${controller}`, async () => {
      const answer = await this.#answer<ControllersAnswer>("/api/v1/controllers");
      const controllers = answer.controllers.filter(({ name }) => name === controller);
      return controllers[0]?.status === status && { ...answer, controllers };
    });
  }

  /** Waits for the expected findings, and prints them. */
  async #showJobs(what: string, isExpected: (findings: JobsAnswer["findings"]) => boolean): Promise<void> {
    const answer = await this.#narrator.until(what, async () => {
      const jobs = await this.#answer<JobsAnswer>("/api/v1/jobs");
      return isExpected(jobs.findings) && jobs.unread.length === 0 && jobs;
    });
    this.#command("jobs", this.#options.renderJobs(answer));
  }

  /** Adds the kubeconfig to the printed commands. Without it, they would use the cluster of the reader. */
  async #answer<T>(path: string): Promise<T> {
    const text = await this.#get("status", path);
    const kubectl = `kubectl --kubeconfig ${shellQuoted(this.#stage.kubeconfig)} `;
    return JSON.parse(text, (_, value: unknown) =>
      typeof value === "string" ? value.replace(/^kubectl /, () => kubectl) : value,
    ) as T;
  }

  /** The cache of Jobs in a target. */
  async #cache(name: string): Promise<CacheView | undefined> {
    const { caches } = JSON.parse(await this.#get("status", "/api/v1/caches")) as CachesAnswer;
    return caches.find((cache) => cache.name === name && cache.resource === resources.jobs.resource);
  }

  async #cachedJobs(): Promise<number> {
    const { caches } = JSON.parse(await this.#get("runner", "/api/v1/caches")) as CachesAnswer;
    return caches.find(({ resource }) => resource === resources.jobs.resource)?.informer?.objects ?? 0;
  }

  async #skippedReconciles(): Promise<number> {
    const text = await this.#get("runnerMetrics", "/metrics");
    const values = text.matchAll(/^stale_sync_skips_total\{.*resource="jobs".*\} (\d+)$/gm);
    return [...values].reduce((sum, [, value]) => sum + Number(value), 0);
  }

  #get(listener: keyof Stage["urls"], path: string): Promise<string> {
    return this.#narrator.read(`${this.#stage.urls[listener]}${path}`);
  }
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
