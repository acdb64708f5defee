// Watches the awaited Jobs for `stalewatch wait`, and prints their progress.
//
// Suppose that a migration Job fails. Its outcome comes straight from the Job watch, but the explanation needs its pod,
// Events and log, which can arrive a moment later. So callers poll with the cheap `look`, and call `lookAfterSettling`
// before they give a verdict. sources.ts decides how much of the cluster is read for that.
import { Deadline, sleep, whenAborted } from "../../library/base/index.ts";
import { isFinishedPod } from "../../library/kube/index.ts";
import { aged, type Finding, needsAttention } from "../../cluster/findings/index.ts";
import type { KeptLogs } from "../../cluster/logs/index.ts";
import type { AwaitedJobs } from "./awaited-jobs.ts";
import { isNotable, needsDiagnosis, needsPerson } from "./problems.ts";
import { type Look, Progress } from "./progress.ts";
import type { WaitContext, WaitRequest } from "./request.ts";
import { WaitSources } from "./sources.ts";
import type { JobState } from "./steps.ts";

/** Returns who a Job belongs to, unless it's the command's own. */
type OtherPartyOf = (state: JobState) => string | undefined;

/** How often to check for changes. That only reads the caches, so it sends no requests. */
export const LOOK_INTERVAL_MS = 250;
/** How long the final report waits for the pods, Events and logs that explain the result. */
const EXPLAIN_MS = 10_000;
/** The limit for a failure that arrives just after an outage, when the diagnosis is still waiting to retry its first lists. */
const EXPLAIN_AFTER_OUTAGE_MS = 30_000;

/** Combines each awaited Job's outcome with its pods and its finding. */
export class Observer {
  readonly #request: WaitRequest;
  readonly #context: WaitContext;
  readonly #sources: WaitSources;
  readonly #awaited: AwaitedJobs;
  readonly #otherPartyOf: OtherPartyOf | undefined;
  readonly #progress: Progress;
  /**
   * When we first saw each current finding, as elapsed time. An entry ends when its finding does. Undefined before the
   * first look.
   */
  #firstSights: ReadonlyMap<string, number> | undefined;
  #lastLook: Look | undefined;
  /** What the last look depended on. Comparing it is so cheap that waiting an hour for a Job costs almost no CPU. */
  #inputs: readonly unknown[] | undefined;

  constructor(awaited: AwaitedJobs, request: WaitRequest, context: WaitContext, otherPartyOf?: OtherPartyOf) {
    this.#request = request;
    this.#context = context;
    this.#awaited = awaited;
    this.#otherPartyOf = otherPartyOf;
    this.#sources = new WaitSources(awaited, request, context);
    this.#progress = new Progress(context.terminal, context.env.clock.now());
  }

  get keptLogs(): KeptLogs | undefined {
    return this.#sources.logs;
  }

  /** Starts `task` after the first lists, and watches until it has finished. */
  runDuring<T>(task: () => Promise<T>): Promise<T> {
    return this.#sources.runDuring(task);
  }

  isLate(): boolean {
    return this.#elapsedMs() >= (this.#request.timeoutMs ?? Number.POSITIVE_INFINITY);
  }

  #elapsedMs(): number {
    return this.#context.env.clock.monotonic() - this.#sources.startedAt;
  }

  hasListed(): boolean {
    return this.#sources.hasListed();
  }

  /** Takes a fresh look once pods, checks and logs have caught up with the Jobs, which have a separate watch. */
  async lookAfterSettling({ isQuiet = false }: { readonly isQuiet?: boolean } = {}): Promise<Look> {
    const { signal, env } = this.#context;
    const sources = this.#sources;
    await sleep(env.clock, LOOK_INTERVAL_MS, signal);
    // At the timeout, the report includes the youngest findings, and says whether the watches can be trusted.
    const widening = sources.widenIf(this.isLate() ? "always" : isNotable);
    // An API server that has stopped responding mustn't keep us far beyond the timeout.
    using deadline = new Deadline(env.clock, signal);
    if (this.isLate()) deadline.set(EXPLAIN_MS);
    await Promise.race([widening, whenAborted(deadline.signal)]);
    const { diagnosis, logs } = sources;
    const isReady = (): boolean =>
      sources.hasHandedOver && !diagnosis?.lacksJobs() && this.#knowsFailedPods() && logs?.isIdle !== false;
    const isCatchingUp = !sources.hasHandedOver && this.#awaited.list().some(({ outcome }) => outcome === "failed");
    await diagnosis?.monitor.whenSettled(isCatchingUp ? EXPLAIN_AFTER_OUTAGE_MS : EXPLAIN_MS, deadline.signal, isReady);
    signal.throwIfAborted();
    this.#lastLook = undefined;
    return isQuiet ? this.#read() : this.look();
  }

  /** Prints all current gaps, even those that are too recent for a progress line. */
  printGaps(): void {
    this.#progress.printGaps(this.#elapsedMs());
  }

  /**
   * Whether the pod cache has caught up. A failed Job's pods have all ended or are being deleted, so any other state is
   * stale.
   */
  #knowsFailedPods(): boolean {
    return this.#awaited.list().every(({ job, outcome }) => {
      const pods = job && outcome === "failed" ? this.#sources.podsOf(job) : [];
      return pods.every((pod) => isFinishedPod(pod) || pod.metadata.deletionTimestamp !== undefined);
    });
  }

  /**
   * Prints what has changed, and returns the current state. If nothing changed and no deadline passed, it returns the
   * previous look, including its old ages.
   */
  look(): Look {
    void this.#sources.widenIf(needsDiagnosis);
    const last = this.#takeChanges() ? undefined : this.#lastLook;
    if (last && !last.jobs.some((state) => this.#hasPassedDeadline(state))) {
      this.#progress.printLastingGaps(this.#elapsedMs());
      return last;
    }
    const look = (this.#lastLook = this.#read());
    this.#progress.print(look, this.#elapsedMs());
    return look;
  }

  /** Returns whether anything may have changed since the last call. */
  #takeChanges(): boolean {
    const before = this.#inputs;
    const inputs = (this.#inputs = this.#sources.inputs());
    return !before || inputs?.length !== before.length || inputs.some((input, index) => input !== before[index]);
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
    const { diagnosis, isWide } = this.#sources;
    const wide = isWide ? diagnosis : undefined;
    const report = wide?.report();
    const findings = new Map(report?.findings.map((finding) => [finding.object.uid, finding]));
    this.#noteSights(report?.findings ?? []);
    const gaps = wide?.source.unread();
    const lacksJobs = wide?.lacksJobs() === true;
    const awaited = this.#request.selector === undefined || this.hasListed() ? this.#awaited.list() : [];
    const jobs = awaited.map((state): JobState => {
      const { job } = state;
      if (!job) return { ...state, pods: [], finding: undefined, seenSeconds: 0, isUnread: lacksJobs };
      const finding = findings.get(job.metadata.uid);
      const seenSeconds = finding ? this.#seenSecondsOf(finding) : 0;
      const isUnread = gaps?.hides(job) === true;
      const known = { ...state, pods: this.#sources.podsOf(job), finding, seenSeconds, isUnread };
      const failedLog = finding && this.keptLogs?.explain(finding).log;
      return { ...known, failedLog, otherParty: this.#otherPartyOf?.(known) };
    });
    // Take only failed lookups from the report, because it also lists Jobs whose lookup is still in progress.
    const unread = [...(gaps?.list() ?? []), ...(report?.unread.filter(({ required }) => !required) ?? [])];
    return { jobs, unread, outage: diagnosis?.source.outage() };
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
