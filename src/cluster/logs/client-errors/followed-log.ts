import type { Transport } from "../../../library/base/index.ts";
import type { NoLog } from "../../findings/index.ts";
import { keptErrors } from "./client-errors.ts";
import { type WaitingChange, LOOK_BACK_MS, type WantedLog, type ProgramLog } from "./controller-logs.ts";
import { LogScan, changedNames, newestLines, type LogPosition } from "./log-scan.ts";
import { HABIT_MS } from "./mentions.ts";
import { type LogReadOptions, requestLog } from "../read-log.ts";
import { MAX_LINES } from "../excerpt/tail.ts";
import { MAX_SCOPE_LINES } from "./scope-lines.ts";

/** The assumed length of a line until one was seen. The kubelet's time and a line of JSON fit. */
const USUAL_LINE_BYTES = 400;
/** What was read stays valid for this long while the log is unavailable, so that one failed request does not end a finding. */
const OUTDATED_MS = 150_000;

/** Reads the log of one run of a container incrementally, for the sidecar. It keeps only the errors and its position. */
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
  /** For each change that the log was searched for, whether it is mentioned. */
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
    // After the next crash, the same request returns another run, so the end of an ended run is read again.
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
    // The next request continues a response that has broken off.
    const isPartial = noLog === "Unavailable" && isRunning && scan.startsAt > 0;
    if (noLog !== undefined && !isPartial) return this.#fail(noLog, now);
    this.#noLog = undefined;
    if (isRunning) this.#append(scan, wanted, isWhole && !isPartial, isPartial ? scan.position.at : now);
    else this.#known = withoutLines(scan.result(isWhole));
  }

  /** Returns the time to read from. It goes back for the lines around a change that became known only after they were read. */
  #since(now: number): number | undefined {
    const from = Math.max(now - LOOK_BACK_MS, this.#known?.coveredFrom ?? 0);
    const unseen = this.wanted.changes.filter((change) => change.at >= from && !this.#mentions.has(changeKey(change)));
    return this.#position && unseen.reduce((since, { at }) => Math.min(since, at - HABIT_MS), this.#position.at);
  }

  /** Whether lines were skipped. Each request includes the last known line, unless the log has outrun its share or is another file. */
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

/** Keeps the lines that say why a run has ended, and copies them, because a part of a string keeps the whole one in memory. */
function withoutLines(read: ProgramLog): ProgramLog {
  const { lines: _, line, ...rest } = read.log;
  return { ...read, log: structuredClone(line && !rest.isUnfinished ? { ...rest, line } : rest) };
}
