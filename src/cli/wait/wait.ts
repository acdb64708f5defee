import { type Env, pause, sleep, version } from "../../runtime/base/index.ts";
import { type Cluster, isFinishedPod, resources } from "../../runtime/kube/index.ts";
import type { FeatureOptions } from "../../monitor/answers/index.ts";
import { ClusterMonitor } from "../../monitor/sidecar/index.ts";
import { pluralOf } from "../../monitor/sources/index.ts";
import { EXIT } from "../errors.ts";
import { note, type Terminal } from "../terminal.ts";
import { AwaitedJobs } from "./awaited-jobs.ts";
import { needsPerson } from "./problems.ts";
import { type Look, Progress } from "./progress.ts";
import { report } from "./report.ts";
import type { JobState } from "./steps.ts";

export interface WaitRequest extends Pick<FeatureOptions, "thresholds" | "terminationMessages"> {
  readonly namespace: string;
  /** Empty with a selector. */
  readonly names: readonly string[];
  readonly selector?: string;
  /** Defaults to no limit. */
  readonly timeoutMs?: number;
  /** For the first lists, and for each log. */
  readonly requestTimeoutMs: number;
  readonly failFast: boolean;
  readonly logs: boolean;
}

export interface WaitContext {
  readonly cluster: Pick<Cluster, "server" | "transport">;
  readonly terminal: Terminal;
  readonly signal: AbortSignal;
  readonly env: Env;
}

const SETTLE_INTERVAL_MS = 25;
/** Between two looks at the caches, which cause no requests. */
const LOOK_INTERVAL_MS = 250;
/** How long the end waits for the pods and Events that explain it. */
const EXPLAIN_MS = 10_000;

/** Follows Jobs until all have succeeded, one cannot succeed, or the time is over. Returns the exit code. Rejects after an abort. */
export async function waitForJobs(request: WaitRequest, context: WaitContext): Promise<number> {
  const { namespace, timeoutMs, requestTimeoutMs } = request;
  const { cluster, terminal, signal } = context;
  const wait = new Wait(request, context);
  const { jobs } = await wait.run();
  if (haveSucceeded(jobs)) return EXIT.success;
  const logs = request.logs ? { transport: cluster.transport, timeoutMs: requestTimeoutMs, signal } : undefined;
  return await report(
    { jobs, namespace, timeoutMs: isHopeless(jobs, request) ? undefined : timeoutMs },
    terminal,
    logs,
  );
}

function haveSucceeded(jobs: readonly JobState[]): boolean {
  return jobs.length > 0 && jobs.every(({ outcome }) => outcome === "succeeded");
}

function isHopeless(jobs: readonly JobState[], { failFast }: WaitRequest): boolean {
  return jobs.some(({ outcome, finding, isUnread }) => {
    if (outcome) return outcome !== "succeeded";
    return failFast && !isUnread && finding !== undefined && needsPerson(finding);
  });
}

/** Results come from the watch of Jobs, and findings from the answer of `stalewatch jobs`. */
class Wait {
  readonly #request: WaitRequest;
  readonly #context: WaitContext;
  readonly #monitor: ClusterMonitor;
  readonly #awaited: AwaitedJobs;
  readonly #progress: Progress;
  /** Monotonic time. */
  readonly #startedAt: number;

  constructor(request: WaitRequest, context: WaitContext) {
    const { namespace, names, selector, thresholds = [], terminationMessages = true } = request;
    const { cluster, terminal, env } = context;
    this.#request = request;
    this.#context = context;
    const options = { cluster, namespaces: [namespace], thresholds, terminationMessages, version };
    this.#monitor = new ClusterMonitor(options, env, "jobs");
    this.#awaited = new AwaitedJobs(names, selector);
    this.#monitor.source.follow(resources.jobs, this.#awaited.observe);
    this.#progress = new Progress(terminal, env.clock.now());
    this.#startedAt = env.clock.monotonic();
  }

  /** Returns the last look. */
  run(): Promise<Look> {
    const request = this.#request;
    const { namespace, selector, timeoutMs = Number.POSITIVE_INFINITY } = request;
    const { terminal, signal, env } = this.#context;
    const isOver = ({ jobs }: Look): boolean => isHopeless(jobs, request) || this.#elapsedMs() >= timeoutMs;
    return this.#monitor.runDuring(async () => {
      await this.#settle(request.requestTimeoutMs, () => true);
      if (selector !== undefined && this.#hasListed() && this.#awaited.list().length === 0) {
        note(terminal, `no Job in namespace ${namespace} matches ${selector} yet`);
      }
      for (; ; await sleep(env.clock, LOOK_INTERVAL_MS, signal)) {
        const look = this.#look();
        if (haveSucceeded(look.jobs)) return look;
        if (!isOver(look)) continue;
        // Jobs and pods have separate watches, and the checks run after both.
        await sleep(env.clock, LOOK_INTERVAL_MS, signal);
        await this.#settle(EXPLAIN_MS, () => this.#knowsFailedPods());
        const last = this.#look();
        if (haveSucceeded(last.jobs)) return last;
        if (!isOver(last)) continue;
        this.#progress.printGaps(last, this.#elapsedMs());
        return last;
      }
    });
  }

  #elapsedMs(): number {
    return this.#context.env.clock.monotonic() - this.#startedAt;
  }

  /** Waits until all changes so far are evaluated and `isReady`, but at most `limitMs`. */
  async #settle(limitMs: number, isReady: () => boolean): Promise<void> {
    const { signal, env } = this.#context;
    const late = new AbortController();
    const timer = env.clock.setTimer(() => late.abort(), limitMs);
    const limited = AbortSignal.any([signal, late.signal]);
    try {
      while (await pause(env.clock, SETTLE_INTERVAL_MS, limited)) {
        if (isReady() && (await this.#monitor.settle(limited))) break;
      }
    } catch (error) {
      if (!limited.aborted) throw error;
    } finally {
      timer.cancel();
    }
    signal.throwIfAborted();
  }

  /** A part of the first list could contain only the Jobs that have succeeded. */
  #hasListed(): boolean {
    const { caches } = this.#monitor.source;
    return caches.of(resources.jobs).some((cache) => cache.hasSynced()) && caches.haveDelivered;
  }

  /** The pods of a failed Job have ended or are being deleted. A cache that shows another one is behind. */
  #knowsFailedPods(): boolean {
    return this.#awaited.list().every(({ job, outcome }) => {
      const pods =
        job && outcome === "failed" ? this.#monitor.source.podsOf(job.metadata.uid, job.metadata.namespace) : [];
      return pods.every((pod) => isFinishedPod(pod) || pod.metadata.deletionTimestamp !== undefined);
    });
  }

  /** Prints what has changed. */
  #look(): Look {
    const { namespace, selector } = this.#request;
    const { source, features } = this.#monitor;
    const answer = features.jobs({ all: true, namespaces: [namespace] });
    const findings = new Map(answer.findings.map((finding) => [finding.object.uid, finding]));
    const gaps = source.unread();
    const lacksJobs = gaps.list().some(({ what }) => what === pluralOf(resources.jobs));
    const awaited = selector === undefined || this.#hasListed() ? this.#awaited.list() : [];
    const jobs = awaited.map((state): JobState => {
      const { job } = state;
      if (!job) return { ...state, pods: [], finding: undefined, isUnread: lacksJobs };
      const { uid } = job.metadata;
      return { ...state, pods: source.podsOf(uid, namespace), finding: findings.get(uid), isUnread: gaps.hides(job) };
    });
    // The answer adds failed lookups, but also Jobs whose lookup is merely in progress.
    const unread = [...gaps.list(), ...answer.unread.filter(({ required }) => !required)];
    const look = { jobs, unread, outage: answer.outage };
    this.#progress.print(look, this.#elapsedMs());
    return look;
  }
}
