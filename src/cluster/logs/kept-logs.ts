import { BoundedMap, type Clock, pause, TokenBucket, type Transport } from "../../library/base/index.ts";
import { controllerOf, type DeepReadonly, type Pod } from "../../library/kube/index.ts";
import { type ContainerLog, type Finding, KEEP_NEXT_LOG, type NextStep, type NoLog } from "../findings/index.ts";
import { decisiveFailure, type EndedRun, failedRunIn, stoppedRunIn } from "../objects/index.ts";
import { withResult } from "./finding-logs.ts";
import { readLog } from "./read-log.ts";
import { withText } from "./excerpt/tail.ts";

/** SECURITY.md states these limits. */
const MAX_LOGS = 1_000;
const MAX_CHARACTERS = 4_096;
const READS_PER_MINUTE = 120;
const BURST = 60;
const CONCURRENT_READS = 8;
const TIMEOUT_MS = 10_000;

/** We keep up to two logs per Job: one for its last failure, and one for the last container that was stopped. */
type RunEnding = "failed" | "stopped";

interface KeptLogSlot {
  readonly namespace: string;
  run: EndedRun;
  /** The log of `run`. Until that has been read, it may be the log of an earlier run that ended the same way. */
  result: ContainerLog | NoLog | undefined;
  isDue: boolean;
  isReading: boolean;
}

/**
 * Saves the end of a container's log in memory as soon as a Job's container fails or is stopped.
 *
 * When a Job hits its deadline, Kubernetes deletes its pod, and the log is gone before anyone reads the alert. So
 * `observe` queues a read, `run` works through the queue under a rate limit, and `explain` attaches the result to the
 * finding. Deleting the Job doesn't remove its log. A log stays until a more relevant run replaces it, or until it's
 * evicted to stay within `MAX_LOGS`.
 */
export class KeptLogs {
  readonly #transport: Transport;
  readonly #clock: Clock;
  /** By the UID of the Job and the ending. */
  readonly #slots: BoundedMap<string, KeptLogSlot> = new BoundedMap(MAX_LOGS);
  readonly #budget: TokenBucket = new TokenBucket(60_000 / READS_PER_MINUTE, BURST);
  readonly #reads: Set<Promise<void>> = new Set();
  #wake: () => void = () => {};

  constructor(transport: Transport, clock: Clock) {
    this.#transport = transport;
    this.#clock = clock;
  }

  /** Queues a read if a container of the pod has ended. Call it with each state of a pod that exists. */
  observe(pod: DeepReadonly<Pod>): void {
    this.#note(pod, "failed", failedRunIn(pod));
    this.#note(pod, "stopped", stoppedRunIn(pod));
  }

  #note(pod: DeepReadonly<Pod>, ending: RunEnding, run: EndedRun | undefined): void {
    const job = run && controllerOf(pod);
    if (!job) return;
    const key = slotKey(job.uid, ending);
    const slot = this.#slots.get(key);
    if (!slot) {
      const { namespace = "" } = pod.metadata;
      this.#slots.set(key, { namespace, run, result: undefined, isDue: true, isReading: false });
    } else if (isWorthReading(run, slot)) {
      if (!endsAlike(run, slot.run)) slot.result = undefined;
      slot.run = run;
      slot.isDue = true;
    }
    this.#wake();
  }

  /** Whether no log is being read or queued. */
  get isIdle(): boolean {
    return this.#reads.size === 0 && this.#next() === undefined;
  }

  /** Reads logs until the signal aborts. */
  async run({ signal }: { signal: AbortSignal }): Promise<void> {
    signal.addEventListener("abort", () => this.#wake(), { once: true });
    while (!signal.aborted) {
      if (this.#reads.size >= CONCURRENT_READS || !this.#next()) {
        await new Promise<void>((resolve) => (this.#wake = resolve));
        continue;
      }
      const waitMs = this.#budget.reserve(this.#clock.monotonic());
      if (waitMs > 0 && !(await pause(this.#clock, waitMs, signal))) break;
      const slot = this.#next();
      if (!slot) continue;
      const read: Promise<void> = this.#read(slot, signal).finally(() => {
        this.#reads.delete(read);
        this.#wake();
      });
      this.#reads.add(read);
    }
    await Promise.all(this.#reads);
  }

  #next(): KeptLogSlot | undefined {
    let next: KeptLogSlot | undefined;
    for (const slot of this.#slots.values()) {
      if (!slot.isDue || slot.isReading) continue;
      if (!next || isMoreUrgent(slot, next)) next = slot;
    }
    return next;
  }

  async #read(slot: KeptLogSlot, signal: AbortSignal): Promise<void> {
    const { run } = slot;
    slot.isDue = false;
    slot.isReading = true;
    const options = { transport: this.#transport, clock: this.#clock, timeoutMs: TIMEOUT_MS, signal };
    const result = await readLog(slot.namespace, run.log, options);
    slot.isReading = false;
    if (!endsAlike(run, slot.run)) return;
    // Don't replace a better log. If the container has restarted meanwhile, we only got the start of its new one.
    if (rankResult(result) < rankResult(slot.result)) return;
    if (typeof result === "string") slot.result = result === "Deleted" ? "Missed" : result;
    else slot.result = trimToLimit(result);
  }

  /** Adds the kept log of the finding's Job, or why there is none. */
  explain(finding: Finding): Finding {
    const { object, log, noLog } = finding;
    if (!log && noLog !== "Deleted") return finding;
    const wasStopped = log ? log.isUnfinished === true : STOPPED.has(finding.reason);
    const endings: readonly RunEnding[] = wasStopped ? ["stopped", "failed"] : ["failed"];
    const slots = endings.flatMap((ending) => this.#slots.peek(slotKey(object.uid, ending)) ?? []);
    const own = slots.filter(({ run }) => !log || isSameKind(run.log, log));
    const slot = own.find(hasText) ?? own[0];
    if (!slot) return noLog ? finding : withResult(finding, "NotKept");
    const result = slot.result ?? "Skipped";
    const kept = { ...finding, next: finding.next.filter((step) => step !== KEEP_NEXT_LOG) };
    if (typeof result === "string") return withResult(kept, result);
    if (wasStopped) return withResult(kept, withoutCause(result));
    const lackedOnlyLog = !log && finding.reason === "Error" && result.isUnfinished !== true;
    return withResult(lackedOnlyLog ? { ...kept, next: [READ_KEPT_LOG] } : kept, result);
  }

  /** For a reader who hasn't asked for logs: says that a deleted pod's log was kept, without its text. */
  mention(finding: Finding): Finding {
    if (finding.noLog !== "Deleted" || !this.explain(finding).log?.lines) return finding;
    const { noLog: _, ...rest } = finding;
    return { ...rest, next: [READ_KEPT_LOG, ...finding.next.filter((step) => step !== KEEP_NEXT_LOG)] };
  }
}

/** Replaces the advice to run the Job again for its log. */
const READ_KEPT_LOG: NextStep = {
  text: "Read the end of the log, which was saved before its pod was deleted. It's on the status page, and in the output of --logs.",
};

/** Reasons for a Job's failure where the container didn't exit on its own. */
const STOPPED: ReadonlySet<string> = new Set(["DeadlineExceeded", "Evicted", "PodFailed", "BackoffLimitExceeded"]);

/**
 * Returns the log with no line marked as the cause. An earlier attempt's error doesn't explain a missed deadline, and
 * an error after SIGTERM doesn't explain a failed probe.
 */
function withoutCause(log: ContainerLog): ContainerLog {
  if (log.isUnfinished) return log;
  return withText({ ...log, isUnfinished: true }, log.lines ?? []);
}

function slotKey(uid: string, ending: RunEnding): string {
  return `${uid} ${ending}`;
}

/** Whether a kept log can stand in for the wanted one: same container, and also the same pod if it was unfinished. */
function isSameKind(kept: ContainerLog, wanted: ContainerLog): boolean {
  return kept.container === wanted.container && (wanted.isUnfinished !== true || kept.pod === wanted.pod);
}

function isWorthReading(run: EndedRun, slot: KeptLogSlot): boolean {
  const isSameRun = run.pod === slot.run.pod && run.atMs === slot.run.atMs;
  if (!isSameRun) return decisiveFailure(slot.run, run) === run;
  return run.log.previous !== slot.run.log.previous && rankResult(slot.result) < WITH_CAUSE;
}

function endsAlike(a: EndedRun, b: EndedRun): boolean {
  return a.log.container === b.log.container && a.container?.exitCode === b.container?.exitCode;
}

/** The highest rank that `rankResult` gives: no text is 0, any text is 1, and text that shows the cause is 2. */
const WITH_CAUSE = 2;

function rankResult(result: KeptLogSlot["result"]): number {
  if (typeof result !== "object") return 0;
  return result.line?.isCause ? WITH_CAUSE : 1;
}

/**
 * Jobs with no log yet go first, so that one Job with many pods can't use up the requests. After that, the newest run
 * goes first, because its log is the one at risk.
 */
function isMoreUrgent(slot: KeptLogSlot, other: KeptLogSlot): boolean {
  if (hasText(slot) !== hasText(other)) return !hasText(slot);
  return slot.run.atMs > other.run.atMs;
}

function hasText({ result }: KeptLogSlot): boolean {
  return rankResult(result) > 0;
}

/** Trims a log to `MAX_CHARACTERS`, and clones it because a substring would keep the whole response in memory. */
function trimToLimit(log: ContainerLog): ContainerLog {
  const lines = [...(log.lines ?? [])];
  const room = MAX_CHARACTERS - (log.excerpt ?? []).join("").length;
  while (lines.join("").length > room) lines.shift();
  return structuredClone({ ...log, lines });
}
