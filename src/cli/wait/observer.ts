// Watches the awaited Jobs for `stalewatch wait`, and prints their progress.
//
// Suppose that a migration Job fails. Its outcome comes straight from the Job watch, but the explanation needs its pod,
// Events and log, which can arrive a moment later. So callers poll with the cheap `look`, and call `lookAfterSettling`
// before they give a verdict. Findings come from the same checks as in `stalewatch jobs`.
import { type Env, sleep, version } from "../../library/base/index.ts";
import { type Cluster, isFinishedPod, resources } from "../../library/kube/index.ts";
import type { FeatureOptions } from "../../reports/index.ts";
import { aged, type Finding, needsAttention } from "../../cluster/findings/index.ts";
import type { KeptLogs } from "../../cluster/logs/index.ts";
import { ClusterMonitor } from "../../sidecar/index.ts";
import { pluralOf } from "../../cluster/sources/index.ts";
import type { Terminal } from "../terminal.ts";
import type { AwaitedJobs, JobSelection } from "./awaited-jobs.ts";
import { Changes } from "./changes.ts";
import { isNotable, needsPerson, NO_EARLY_WARNING } from "./problems.ts";
import { type Look, Progress } from "./progress.ts";
import type { JobState } from "./steps.ts";

export interface WaitRequest extends JobSelection, Pick<FeatureOptions, "thresholds" | "terminationMessages"> {
  readonly namespace: string;
  /** Defaults to no limit. */
  readonly timeoutMs?: number;
  /** For the first lists, and for the logs. */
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

/** Returns who a Job belongs to, unless it's the command's own. */
type OtherPartyOf = (state: JobState) => string | undefined;

/** How often to check for changes. That only reads the caches, so it sends no requests. */
export const LOOK_INTERVAL_MS = 250;
/** How long the final report waits for the pods, Events and logs that explain the result. */
const EXPLAIN_MS = 10_000;

/** Combines each awaited Job's outcome with its pods and its finding. */
export class Observer {
  readonly #request: WaitRequest;
  readonly #context: WaitContext;
  readonly #monitor: ClusterMonitor;
  readonly #awaited: AwaitedJobs;
  readonly #otherPartyOf: OtherPartyOf | undefined;
  readonly #progress: Progress;
  readonly #changes: Changes;
  /** Monotonic time. */
  readonly #startedAt: number;
  /**
   * When we first saw each current finding, as elapsed time. An entry ends when its finding does. Undefined before the
   * first look.
   */
  #firstSights: ReadonlyMap<string, number> | undefined;
  #lastLook: Look | undefined;

  constructor(awaited: AwaitedJobs, request: WaitRequest, context: WaitContext, otherPartyOf?: OtherPartyOf) {
    const { namespace, logs, thresholds = [], terminationMessages = true } = request;
    const { cluster, terminal, env } = context;
    this.#request = request;
    this.#context = context;
    this.#awaited = awaited;
    this.#otherPartyOf = otherPartyOf;
    this.#monitor = new ClusterMonitor(
      {
        cluster,
        namespaces: [namespace],
        thresholds: [...thresholds, NO_EARLY_WARNING],
        terminationMessages,
        version,
        keepsDeletedFailures: true,
        keepLogs: logs,
        keepsLogsOf: (pod) => awaited.owns(pod),
      },
      env,
      "jobs",
    );
    this.#monitor.source.follow(resources.jobs, awaited.observe);
    this.#progress = new Progress(terminal, env.clock.now());
    this.#changes = new Changes(this.#monitor, awaited, namespace);
    this.#startedAt = env.clock.monotonic();
  }

  get keptLogs(): KeptLogs | undefined {
    return this.#monitor.logs;
  }

  /** Starts `task` after the first lists, and watches until it has finished. */
  runDuring<T>(task: () => Promise<T>): Promise<T> {
    return this.#monitor.runDuring(async () => {
      await this.#settle(this.#request.requestTimeoutMs, () => true);
      return await task();
    });
  }

  isLate(): boolean {
    return this.#elapsedMs() >= (this.#request.timeoutMs ?? Number.POSITIVE_INFINITY);
  }

  #elapsedMs(): number {
    return this.#context.env.clock.monotonic() - this.#startedAt;
  }

  /** Whether the first list of Jobs is complete. A partial one might contain only the Jobs that succeeded. */
  hasListed(): boolean {
    const { caches } = this.#monitor.source;
    return caches.of(resources.jobs).some((cache) => cache.hasSynced()) && caches.haveDelivered;
  }

  /** Takes a fresh look once pods, checks and logs have caught up with the Jobs, which have a separate watch. */
  async lookAfterSettling({ isQuiet = false }: { readonly isQuiet?: boolean } = {}): Promise<Look> {
    const { signal, env } = this.#context;
    await sleep(env.clock, LOOK_INTERVAL_MS, signal);
    const isReady = (): boolean => !this.#lacksJobs() && this.#knowsFailedPods() && this.keptLogs?.isIdle !== false;
    await this.#settle(EXPLAIN_MS, isReady);
    this.#lastLook = undefined;
    return isQuiet ? this.#read() : this.look();
  }

  /** Prints all current gaps, even those that are too recent for a progress line. */
  printGaps(): void {
    this.#progress.printGaps(this.#elapsedMs());
  }

  /** Waits until all changes so far are evaluated and `isReady`, but at most `limitMs`. */
  async #settle(limitMs: number, isReady: () => boolean): Promise<void> {
    const { signal } = this.#context;
    await this.#monitor.whenSettled(limitMs, signal, isReady);
    signal.throwIfAborted();
  }

  #lacksJobs(): boolean {
    const gaps = this.#monitor.source.unread().list();
    return gaps.some(({ what }) => what === pluralOf(resources.jobs));
  }

  /**
   * Whether the pod cache has caught up. A failed Job's pods have all ended or are being deleted, so any other state is
   * stale.
   */
  #knowsFailedPods(): boolean {
    return this.#awaited.list().every(({ job, outcome }) => {
      const pods =
        job && outcome === "failed" ? this.#monitor.source.podsOf(job.metadata.uid, job.metadata.namespace) : [];
      return pods.every((pod) => isFinishedPod(pod) || pod.metadata.deletionTimestamp !== undefined);
    });
  }

  /**
   * Prints what has changed, and returns the current state. If nothing changed and no deadline passed, it returns the
   * previous look, including its old ages.
   */
  look(): Look {
    const last = this.#changes.take() ? undefined : this.#lastLook;
    if (last && !last.jobs.some((state) => this.#hasPassedDeadline(state))) {
      this.#progress.printLastingGaps(this.#elapsedMs());
      return last;
    }
    const look = (this.#lastLook = this.#read());
    this.#progress.print(look, this.#elapsedMs());
    return look;
  }

  /**
   * Whether time alone has made the Job's finding worth printing, or a reason to give up. The checks' own thresholds
   * don't need this, because they trigger an evaluation.
   */
  #hasPassedDeadline({ finding, seenSeconds }: JobState): boolean {
    if (!finding) return false;
    const older = aged(finding, this.#context.env.clock.now());
    if (isNotable(older) !== isNotable(finding)) return true;
    return needsPerson(older, this.#seenSecondsOf(finding)) !== needsPerson(finding, seenSeconds);
  }

  #read(): Look {
    const { namespace, selector } = this.#request;
    const { source, features } = this.#monitor;
    const report = features.jobs({ all: true, namespaces: [namespace] });
    const findings = new Map(report.findings.map((finding) => [finding.object.uid, finding]));
    this.#noteSights(report.findings);
    const gaps = source.unread();
    const lacksJobs = this.#lacksJobs();
    const awaited = selector === undefined || this.hasListed() ? this.#awaited.list() : [];
    const jobs = awaited.map((state): JobState => {
      const { job } = state;
      if (!job) return { ...state, pods: [], finding: undefined, seenSeconds: 0, isUnread: lacksJobs };
      const { uid } = job.metadata;
      const finding = findings.get(uid);
      const seenSeconds = finding ? this.#seenSecondsOf(finding) : 0;
      const known = { ...state, pods: source.podsOf(uid, namespace), finding, seenSeconds, isUnread: gaps.hides(job) };
      const failedLog = finding && this.keptLogs?.explain(finding).log;
      return { ...known, failedLog, otherParty: this.#otherPartyOf?.(known) };
    });
    // Take only failed lookups from the report, because it also lists Jobs whose lookup is still in progress.
    const unread = [...gaps.list(), ...report.unread.filter(({ required }) => !required)];
    return { jobs, unread, outage: report.outage };
  }

  /**
   * Records when each finding first appeared. One that was already a warning at the first look counts as seen forever.
   */
  #noteSights(findings: readonly Finding[]): void {
    const before = this.#firstSights;
    const elapsedMs = this.#elapsedMs();
    const sights = new Map<string, number>();
    for (const finding of findings) {
      const isOldWarning = !before && needsAttention(finding);
      sights.set(
        kindOf(finding),
        isOldWarning ? Number.NEGATIVE_INFINITY : (before?.get(kindOf(finding)) ?? elapsedMs),
      );
    }
    this.#firstSights = sights;
  }

  #seenSecondsOf(finding: Finding): number {
    const elapsedMs = this.#elapsedMs();
    return (elapsedMs - (this.#firstSights?.get(kindOf(finding)) ?? elapsedMs)) / 1_000;
  }
}

function kindOf({ object, check, detail }: Finding): string {
  return `${object.uid} ${check} ${detail ?? ""}`;
}
