import { type ClientError, clientErrorsIn, keptErrors, type TimedLine } from "./client-errors.ts";
import type { WaitingChange, WantedLog, ProgramLog } from "./controller-logs.ts";
import { kubeletTime, loggerTime, withoutKubeletTime } from "../reading/line-times.ts";
import { asDisplayed, Lines } from "../reading/lines.ts";
import { Mentions } from "./mentions.ts";
import { withScopeLines } from "./scope-lines.ts";
import type { LogSink } from "../read-log.ts";
import { asQuote, Tail, withText } from "../excerpt/tail.ts";

/** How far a log has been read. Several lines can share a timestamp, so it takes a count as well. */
export interface LogPosition {
  /** The time of the last line. 0 if no line had one. */
  readonly at: number;
  /** The number of lines with that time. */
  readonly count: number;
}

const START: LogPosition = { at: 0, count: 0 };
/** We assume that a process logs its first line within this time of starting. */
const FIRST_LINE_MS = 60_000;
/** Allows for lines being a little longer than those we've seen so far. */
const LENGTH_MARGIN = 1.2;

/**
 * Searches one response or file of a controller's log for errors, and for the names of changed objects.
 *
 * Responses overlap, because `sinceTime` has whole seconds: if we stopped at 09:00:00.7, the next one starts at
 * 09:00:00. So a scan takes the previous position, and only counts errors after it. Each scan is used once, and only
 * the text that it keeps is masked.
 */
export class LogScan implements LogSink {
  lineCount = 0;
  /** The time of the first line that has one, or 0. */
  startsAt = 0;
  position: LogPosition = START;
  scope: ProgramLog["scope"] = [];
  readonly mentioned: Mentions;
  readonly #wanted: WantedLog;
  readonly #now: number;
  readonly #lines: Lines = new Lines();
  readonly #tail: Tail = new Tail();
  /** How far an earlier scan got. Cleared once we've passed that point. */
  #known: LogPosition | undefined;
  #errors: readonly ClientError[] = [];

  constructor(wanted: WantedLog, now: number, known?: LogPosition) {
    this.#wanted = wanted;
    this.mentioned = new Mentions(wanted.changes);
    this.#now = now;
    this.#known = known;
  }

  add(bytes: Uint8Array): void {
    this.#search(this.#lines.add(bytes));
  }

  /**
   * Searches the unterminated last line. Only call this at the real end of the log, because a line that was cut off may
   * hold half a credential.
   */
  end(): void {
    this.#search(this.#lines.end());
  }

  /** Returns the errors, masked. They are copied, because a part of a string keeps the whole one in memory. */
  errors(): readonly ClientError[] {
    return structuredClone(this.#errors.map((error) => ({ ...error, text: asQuote(error.text) })));
  }

  /** Returns `ProgramLog.coveredFrom`. `isWhole`: the request has left out no line before the first one. */
  coveredFrom(isWhole: boolean): number | undefined {
    if (this.lineCount === 0) return 0;
    if (this.startsAt === 0) return undefined;
    const isFromStart = this.startsAt <= (this.#wanted.startedAt ?? 0) + FIRST_LINE_MS;
    // A log that starts later may have been rotated by the kubelet, or cut by the collector of a dump.
    return isWhole && isFromStart ? 0 : this.startsAt;
  }

  /** The result if this scan is all that is known of the log. */
  result(isWhole: boolean): ProgramLog {
    const whole = withText(this.#wanted.log, this.#tail.end());
    const { excerpt: _, ...withoutExcerpt } = whole;
    return {
      // Unless a controller has ended by itself, its errors say more than an excerpt.
      log: whole.isUnfinished ? withoutExcerpt : whole,
      scope: this.scope,
      errors: this.errors(),
      endsAt: this.position.at,
      readAt: this.#now,
      coveredFrom: this.coveredFrom(isWhole),
      mentioned: changedNames(this.#wanted.changes.filter((change) => this.mentioned.has(change))),
    };
  }

  #search(stamped: readonly string[]): void {
    const all: TimedLine[] = [];
    const fresh: TimedLine[] = [];
    for (const raw of stamped) {
      const line = this.#timed(raw);
      all.push(line);
      if (this.#known && isAfter(this.position, this.#known)) this.#known = undefined;
      if (!this.#known) fresh.push(line);
    }
    this.lineCount += all.length;
    this.#tail.addLines(all.map(({ text }) => text));
    this.mentioned.add(all);
    this.scope = withScopeLines(this.scope, fresh, this.#wanted.startedAt);
    const errors = clientErrorsIn(fresh);
    if (errors.length > 0) this.#errors = keptErrors([...this.#errors, ...errors]);
  }

  /** A line without a time, such as one of a stack trace, gets that of the line before. */
  #timed(raw: string): TimedLine {
    const rest = withoutKubeletTime(raw);
    const text = asDisplayed(rest);
    const { at: before, count } = this.position;
    const written =
      rest.length < raw.length ? kubeletTime(raw.slice(0, raw.length - rest.length)) : loggerTime(text, this.#now);
    const at = written || before;
    this.position = { at, count: at === before ? count + 1 : 1 };
    this.startsAt ||= at;
    return { at, text };
  }
}

function isAfter(a: LogPosition, b: LogPosition): boolean {
  return a.at > b.at || (a.at === b.at && a.count > b.count);
}

export function changedNames(changes: Iterable<WaitingChange>): readonly string[] {
  return [...new Set(Array.from(changes, ({ name }) => name))];
}

/** A query for at most `count` lines. */
export interface LineRange {
  readonly count: number;
  readonly query: Readonly<Record<string, string>>;
}

/** Returns the query for the newest lines that fit in `maxBytes`. On its own, `limitBytes` would return the oldest. */
export function newestLines(maxBytes: number, lineBytes: number, since: number | undefined): LineRange {
  const count = Math.max(1, Math.floor(maxBytes / (lineBytes * LENGTH_MARGIN)));
  const query = { tailLines: `${count}`, timestamps: "true", limitBytes: `${maxBytes}` };
  if (since === undefined) return { count, query };
  // The API has whole seconds.
  return { count, query: { ...query, sinceTime: `${new Date(since).toISOString().slice(0, 19)}Z` } };
}
