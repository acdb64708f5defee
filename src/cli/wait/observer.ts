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

/** Returns whose Job it is, if it is not that of the command. */
type OtherPartyOf = (state: JobState) => string | undefined;

/** Between two checks for a change, which cause no requests. */
export const LOOK_INTERVAL_MS = 250;
/** How long the end waits for the pods, Events and logs that explain it. */
const EXPLAIN_MS = 10_000;

/** Says where the awaited Jobs are, and prints each change. Results come from the watch of Jobs, and findings from `stalewatch jobs`. */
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
  /** The elapsed time at which each current kind of finding was first seen. Undefined before the first look. */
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

  /** A part of the first list could contain only the Jobs that have succeeded. */
  hasListed(): boolean {
    const { caches } = this.#monitor.source;
    return caches.of(resources.jobs).some((cache) => cache.hasSynced()) && caches.haveDelivered;
  }

  /** Jobs and pods have separate watches, and the checks run after both. */
  async lookAfterSettling({ isQuiet = false }: { readonly isQuiet?: boolean } = {}): Promise<Look> {
    const { signal, env } = this.#context;
    await sleep(env.clock, LOOK_INTERVAL_MS, signal);
    const isReady = (): boolean => !this.#lacksJobs() && this.#knowsFailedPods() && this.keptLogs?.isIdle !== false;
    await this.#settle(EXPLAIN_MS, isReady);
    this.#lastLook = undefined;
    return isQuiet ? this.#read() : this.look();
  }

  /** Also prints the gaps that are too recent for a line of progress. */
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

  /** The pods of a failed Job have ended or are being deleted. A cache that shows another one is behind. */
  #knowsFailedPods(): boolean {
    return this.#awaited.list().every(({ job, outcome }) => {
      const pods =
        job && outcome === "failed" ? this.#monitor.source.podsOf(job.metadata.uid, job.metadata.namespace) : [];
      return pods.every((pod) => isFinishedPod(pod) || pod.metadata.deletionTimestamp !== undefined);
    });
  }

  /** Prints what has changed. Returns the last look, with its ages, unless something has changed or a deadline has passed. */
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

  /** Whether time alone has made its finding worth a line, or a reason to give up. The thresholds of checks cause an evaluation instead. */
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
    // The report adds failed lookups, but also Jobs whose lookup is merely in progress.
    const unread = [...gaps.list(), ...report.unread.filter(({ required }) => !required)];
    return { jobs, unread, outage: report.outage };
  }

  /** A warning that is older than the command counts as always seen. */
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
