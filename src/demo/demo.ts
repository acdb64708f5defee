import { styleText } from "node:util";
import {
  exactDuration,
  isAbort,
  pluralize,
  sleep,
  StalewatchError,
  systemClock,
  whenAborted,
} from "../runtime/base/index.ts";
import type { CachesAnswer, CacheView, SyncPeriodAnswer } from "../runtime/status/index.ts";
import type { ControllersAnswer, ControllerView } from "../monitor/controllers/index.ts";
import type { JobsAnswer } from "../monitor/jobs/index.ts";
import { resources } from "../runtime/kube/index.ts";
import type { Manager } from "../runtime/manager/index.ts";
import type { Recommendation } from "../runtime/tuning/index.ts";
import {
  changeTerraformRuns,
  countJobs,
  createStuckJob,
  createTerraformRuns,
  createUnscheduledJob,
  deleteJob,
  EXTERNAL,
  openStage,
  pushImage,
  REPORTED_AFTER_MS,
  RUNNER,
  type Stage,
  type StageOptions,
  updateJob,
} from "./stage.ts";

export interface DemoOptions extends StageOptions {
  /** Defaults to running until `signal` aborts. */
  readonly forMs?: number;
  readonly signal: AbortSignal;
  readonly write: (text: string) => void;
  readonly color: boolean;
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
  const demo = new Demo(stage, options, AbortSignal.any([stop, stage.failed]));
  options.write(`Status page: ${stage.urls.status}/\n`);
  try {
    await demo.findStuckJob();
    await demo.tolerateStaleCache();
    await demo.findStaleCache();
    await demo.findSilentJob();
    await demo.findSilentController();
    await demo.recover();
    await demo.tuneSyncPeriod();
    demo.printAddresses();
    await whenAborted(stop);
  } catch (error) {
    if (stage.failed.aborted) throw stage.failed.reason;
    if (!isAbort(error, stop)) throw error;
  }
}

const STUCK_JOB = "nightly-export";
const SILENT_JOB = "train-ranker";
const RUNS = ["index", "invoice", "backup"];
const EVENT_DELAY_MS = 3_000;
const POLL_MS = 100;
const TIMEOUT_MS = 20_000;

/** Each method is a scene. All results come from the sidecar's own endpoints. */
class Demo {
  readonly #stage: Stage;
  readonly #options: DemoOptions;
  readonly #signal: AbortSignal;

  constructor(stage: Stage, options: DemoOptions, signal: AbortSignal) {
    this.#stage = stage;
    this.#options = options;
    this.#signal = signal;
  }

  async findStuckJob(): Promise<void> {
    this.#title("A stuck Job");
    this.#say(`The image of Job ${STUCK_JOB} does not exist. Kubernetes retries forever, so the Job never fails.`);
    createStuckJob(this.#stage, STUCK_JOB);
    await this.#showJobs("the stuck Job", (findings) => findings.length > 0);
    this.#say(`\nThe demo reports this after ${REPORTED_AFTER_MS / 1_000} seconds. The default is 10 minutes.`);
    pushImage(this.#stage, STUCK_JOB);
  }

  async tolerateStaleCache(): Promise<void> {
    const { cluster } = this.#stage;
    this.#title("A controller with a stale cache");
    this.#say(`A controller creates one Job per TerraformRun. Its cache is ${EVENT_DELAY_MS / 1_000} seconds behind.`);
    cluster.faults.delay(resources.jobs, EVENT_DELAY_MS);
    createTerraformRuns(this.#stage, RUNS);
    await this.#until("skipped reconciles", async () => (await this.#skippedReconciles()) >= RUNS.length);
    const [created, cached] = [countJobs(this.#stage), await this.#cachedJobs()];
    this.#say(
      `The API server has ${pluralize(created, "Job")}, the cache ${cached}. Many controllers would now create them again.`,
    );
    await this.#until("the cache", async () => (await this.#cachedJobs()) >= created);
    cluster.faults.delay(resources.jobs, 0);
    const skipped = await this.#skippedReconciles();
    this.#say(
      `This one skips ${skipped} reconciles until its cache is up to date. There are still ${countJobs(this.#stage)} Jobs.`,
    );
  }

  async findStaleCache(): Promise<void> {
    const { external } = this.#stage;
    this.#title("A stale cache in another process");
    await this.#until("the target", async () => (await this.#cache(EXTERNAL))?.state === "fresh");
    this.#say(`The controller ${EXTERNAL} stops receiving events. Its own logs and metrics show no error.`);
    external.events.pause();
    // For the next two scenes, which would have to wait.
    createUnscheduledJob(this.#stage, SILENT_JOB);
    this.#stage.runnerEvents.pause();
    changeTerraformRuns(this.#stage, RUNS);
    updateJob(this.#stage, STUCK_JOB);
    const changedAt = Date.now();
    const cache = await this.#until("the lag", async () => {
      const current = await this.#cache(EXTERNAL);
      return current?.state === "lagging" && current;
    });
    const lagMs = Date.parse(cache.observedAt ?? "") - changedAt;
    this.#command("lag", this.#options.renderLag({ caches: [cache], delays: [] }));
    this.#say(`\nThe true lag is ${(lagMs / 1_000).toFixed(1)} seconds.`);
    external.events.resume();
  }

  async findSilentJob(): Promise<void> {
    this.#title("A Job without any error");
    this.#say(`The scheduler of Job ${SILENT_JOB} does not run. Kubernetes reports no event and no condition.`);
    await this.#showJobs("the Job without a scheduler", (findings) =>
      findings.some(({ object }) => object.name === SILENT_JOB),
    );
    deleteJob(this.#stage, SILENT_JOB);
  }

  async findSilentController(): Promise<void> {
    this.#title("A silent controller with a green health check");
    this.#say(`The watches of the controller ${RUNNER} are dead, and ${RUNS.length} TerraformRuns have changed.`);
    const answer = await this.#untilRunnerIs("critical");
    const health = await (await this.#get("runnerHealth", "/healthz")).text();
    this.#say(`\n$ curl ${this.#stage.urls.runnerHealth}/healthz\n${health.trim()}`);
    this.#command("controllers", this.#options.renderControllers(answer));
    this.#say(`\nThe demo reports this after ${REPORTED_AFTER_MS / 1_000} seconds. The default is 2 minutes.`);
    this.#stage.runnerEvents.resume();
  }

  async recover(): Promise<void> {
    this.#title("Recovery");
    this.#say(
      `The image of Job ${STUCK_JOB} exists now, Job ${SILENT_JOB} is deleted, and both controllers receive events again.`,
    );
    await this.#until("the cache of the target", async () => (await this.#cache(EXTERNAL))?.state === "fresh");
    await this.#untilRunnerIs("ok");
    await this.#showJobs("the Job", (findings) => findings.length === 0);
  }

  async tuneSyncPeriod(): Promise<void> {
    this.#title("A sync period that is too short");
    this.#say("The controller orders reconciles all of its 100 objects every second.");
    const seconds = await this.#recommendedSeconds();
    await using manager = this.#stage.startOrders(seconds * 1_000);
    await manager.whenListening();
    const depths: number[] = [];
    await this.#until("the queue to drain", () => Promise.resolve(noteDepth(manager, depths) === 0));
    this.#say(`\nWaiting objects at ${exactDuration(seconds)}: ${chartOf(depths)}. The queue drains.`);
  }

  async #recommendedSeconds(): Promise<number> {
    await using manager = this.#stage.startOrders(1_000);
    const { status } = await manager.whenListening();
    const depths: number[] = [];
    const answer = await this.#until("the recommendation", async () => {
      noteDepth(manager, depths);
      const response = await fetch(`${status}/api/v1/sync-period`, { signal: this.#signal });
      return ((await response.json()) as SyncPeriodAnswer).controllers.find(({ decision }) => decision === "change");
    });
    this.#say(`Waiting objects at 1s: ${chartOf(depths)}. The queue never drains.`);
    this.#command("tune orders", this.#options.renderAdvice(answer), status);
    return answer.recommendedSeconds ?? 0;
  }

  printAddresses(): void {
    const { urls, kubeconfig } = this.#stage;
    this.#title("Look around until you press Ctrl-C");
    this.#options.write(`  page       ${urls.status}/
  findings   ${urls.status}/api/v1/jobs
  caches     ${urls.status}/api/v1/caches
  metrics    ${urls.metrics}/metrics
  controller ${urls.runnerMetrics}/metrics
  health     ${urls.health}/readyz?verbose
  cluster    kubectl --kubeconfig ${kubeconfig} get jobs,pods -A
`);
  }

  #title(text: string): void {
    this.#options.write(`\n${this.#options.color ? styleText("bold", text, { validateStream: false }) : text}\n`);
  }

  #say(text: string): void {
    this.#options.write(`${text}\n`);
  }

  #command(name: string, output: string, url: string = this.#stage.urls.status): void {
    this.#options.write(`\n$ npx stalewatch ${name} --sidecar ${url}\n${output}`);
  }

  /** Polls until the result is neither undefined nor false. */
  async #until<T>(what: string, poll: () => Promise<T | undefined | false>): Promise<T> {
    const deadline = Date.now() + TIMEOUT_MS;
    for (;;) {
      const result = await poll();
      if (result !== undefined && result !== false) return result;
      if (Date.now() > deadline) {
        const remedy = "run it again when the machine is less busy";
        throw new StalewatchError("DEMO_TIMEOUT", `demo timed out waiting for ${what}`, remedy);
      }
      await sleep(systemClock, POLL_MS, this.#signal);
    }
  }

  /** Returns an answer with only this controller. */
  #untilRunnerIs(status: ControllerView["status"]): Promise<ControllersAnswer> {
    return this.#until(`the status ${status} of ${RUNNER}`, async () => {
      const answer = await this.#answer<ControllersAnswer>("/api/v1/controllers");
      const controllers = answer.controllers.filter(({ name }) => name === RUNNER);
      return controllers[0]?.status === status && { ...answer, controllers };
    });
  }

  /** Waits for the expected findings, and prints them. */
  async #showJobs(what: string, isExpected: (findings: JobsAnswer["findings"]) => boolean): Promise<void> {
    const answer = await this.#until(what, async () => {
      const jobs = await this.#answer<JobsAnswer>("/api/v1/jobs");
      return isExpected(jobs.findings) && jobs;
    });
    this.#command("jobs", this.#options.renderJobs(answer));
  }

  /** Adds the kubeconfig to the printed commands. Without it, they would use the cluster of the reader. */
  async #answer<T>(path: string): Promise<T> {
    const text = await (await this.#get("status", path)).text();
    return JSON.parse(text.replaceAll('"kubectl ', `"kubectl --kubeconfig ${this.#stage.kubeconfig} `)) as T;
  }

  /** The cache of Jobs in a target. */
  async #cache(name: string): Promise<CacheView | undefined> {
    const { caches } = (await (await this.#get("status", "/api/v1/caches")).json()) as CachesAnswer;
    return caches.find((cache) => cache.name === name && cache.resource === resources.jobs.resource);
  }

  async #cachedJobs(): Promise<number> {
    const { caches } = (await (await this.#get("runner", "/api/v1/caches")).json()) as CachesAnswer;
    return caches.find(({ resource }) => resource === resources.jobs.resource)?.informer?.objects ?? 0;
  }

  async #skippedReconciles(): Promise<number> {
    const text = await (await this.#get("runnerMetrics", "/metrics")).text();
    const values = text.matchAll(/^stale_sync_skips_total\{.*resource="jobs".*\} (\d+)$/gm);
    return [...values].reduce((sum, [, value]) => sum + Number(value), 0);
  }

  #get(listener: keyof Stage["urls"], path: string): Promise<Response> {
    return fetch(`${this.#stage.urls[listener]}${path}`, { signal: this.#signal });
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
