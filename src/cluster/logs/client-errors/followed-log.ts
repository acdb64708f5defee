import type { Transport } from "../../../library/base/index.ts";
import type { NoLog } from "../../findings/index.ts";
import { keptErrors } from "./client-errors.ts";
import { type WaitingChange, LOOK_BACK_MS, type WantedLog, type ProgramLog } from "./controller-logs.ts";
import { LogScan, changedNames, newestLines, type LogPosition } from "./log-scan.ts";
import { HABIT_MS } from "./mentions.ts";
import { type LogReadOptions, requestLog } from "../read-log.ts";
import { MAX_LINES } from "../excerpt/tail.ts";
import { MAX_SCOPE_LINES } from "./scope-lines.ts";

/** The line length that we assume until we've seen one. It fits the kubelet's timestamp and a line of JSON. */
const USUAL_LINE_BYTES = 400;
/**
 * How long the last result stays valid while the log is unavailable, so that one failed request doesn't resolve a
 * finding.
 */
const OUTDATED_MS = 150_000;

/**
 * Follows the log of one run of a container for the sidecar, reading only what's new each time.
 *
 * Suppose that an operator logs "forbidden" once, among thousands of routine lines. We keep that error and our
 * position, drop the rest, and continue from there in the next round. If the log grows faster than its byte budget, we
 * skip to the newest lines and move `coveredFrom` forward, so that nobody takes the gap for silence. `FollowedLogs`
 * discards all of this when the log is no longer wanted.
 */
export class FollowedLog {
  wanted: WantedLog;
  /** The size of the last response. */
  bytes = 0;
  /** The last response suggests that the container has restarted, or that its pod is gone. */
  mayHaveEnded = false;
  #known: ProgramLog | undefined;
  #noLog: NoLog | undefined;
  /** Undefined until a line with a time was read. */
  #position: LogPosition | undefined;
  #lineBytes = USUAL_LINE_BYTES;
  /**
   * For each waiting change that we searched for, whether the log mentions it. Dropped when the change stops waiting.
   */
  #mentions: ReadonlyMap<string, boolean> = new Map();

  constructor(wanted: WantedLog) {
    this.wanted = wanted;
  }

  /** What is known of the log, or why it is missing. Undefined before the first response. */
  get result(): ProgramLog | NoLog | undefined {
    return this.#noLog ?? this.#known;
  }

  /** Sends one request for the new lines, of at most `share` bytes. Never rejects. */
  async read(share: number, options: LogReadOptions<Transport>): Promise<void> {
    const { wanted } = this;
    const now = options.clock.now();
    // An ended run is read afresh each time, because after another crash the same request returns a different run.
    const isRunning = wanted.startedAt !== undefined;
    const maxBytes = isRunning ? share : Math.min(share, Math.ceil(2 * MAX_LINES * this.#lineBytes));
    const { count, query } = newestLines(maxBytes, this.#lineBytes, this.#since(now));
    const scan = new LogScan(wanted, now, this.#position);
    const { bytes, noLog } = await requestLog({ ...wanted, query, maxBytes }, scan, options);
    if (noLog === undefined) scan.end();
    this.bytes = bytes;
    if (scan.lineCount > 0 || bytes >= maxBytes) this.#lineBytes = bytes / Math.max(1, scan.lineCount);
    const isWhole = scan.lineCount < count;
    this.mayHaveEnded = noLog === "Deleted" || noLog === "NotStarted" || (isWhole && this.#hasGapBefore(scan));
    // If the response was cut off, keep what arrived. The next request continues from there.
    const isPartial = noLog === "Unavailable" && isRunning && scan.startsAt > 0;
    if (noLog !== undefined && !isPartial) return this.#fail(noLog, now);
    this.#noLog = undefined;
    if (isRunning) this.#append(scan, wanted, isWhole && !isPartial, isPartial ? scan.position.at : now);
    else this.#known = withoutLines(scan.result(isWhole));
  }

  /**
   * Returns the time to read from. That's normally our position, but if we learn of a change after reading past it, we
   * go back for the lines around it.
   */
  #since(now: number): number | undefined {
    const from = Math.max(now - LOOK_BACK_MS, this.#known?.coveredFrom ?? 0);
    const unseen = this.wanted.changes.filter((change) => change.at >= from && !this.#mentions.has(changeKey(change)));
    return this.#position && unseen.reduce((since, { at }) => Math.min(since, at - HABIT_MS), this.#position.at);
  }

  /**
   * Whether we skipped lines. A response normally overlaps the last line we saw, unless the log outgrew its share or is
   * now a different file.
   */
  #hasGapBefore(scan: LogScan): boolean {
    return this.#position !== undefined && scan.startsAt > this.#position.at;
  }

  #fail(noLog: NoLog, now: number): void {
    const isRecent = this.#known !== undefined && now - this.#known.readAt < OUTDATED_MS;
    this.#noLog = noLog === "Unavailable" && isRecent ? undefined : noLog;
  }

  #append(scan: LogScan, { log, changes }: WantedLog, isWhole: boolean, readAt: number): void {
    const before = this.#position && this.#known;
    const laterCoverage = this.#hasGapBefore(scan) ? scan.startsAt : before?.coveredFrom;
    const mentioned = new Set(changes.filter((one) => this.#mentions.get(changeKey(one)) ?? scan.mentioned.has(one)));
    this.#mentions = new Map(changes.map((change) => [changeKey(change), mentioned.has(change)]));
    if (scan.position.at > 0 && scan.position.at >= (this.#position?.at ?? 0)) this.#position = scan.position;
    this.#known = {
      log,
      errors: keptErrors([...(before?.errors ?? []), ...scan.errors()]),
      scope: [...(before?.scope ?? []), ...scan.scope].slice(0, MAX_SCOPE_LINES),
      endsAt: this.#position?.at ?? 0,
      readAt,
      coveredFrom: before ? laterCoverage : scan.coveredFrom(isWhole),
      mentioned: changedNames(mentioned),
    };
  }
}

function changeKey({ name, at }: WaitingChange): string {
  return `${name} ${at}`;
}

/**
 * Drops all text except the line that says why a run ended. That is cloned, because a substring would keep the whole
 * response in memory.
 */
function withoutLines(read: ProgramLog): ProgramLog {
  const { lines: _, line, ...rest } = read.log;
  return { ...read, log: structuredClone(line && !rest.isUnfinished ? { ...rest, line } : rest) };
}
