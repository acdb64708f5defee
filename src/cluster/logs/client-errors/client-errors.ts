// Finds Kubernetes client errors in a controller's log, and merges the repeats of each one.
//
// Suppose that an operator logs "Failed to watch" every 30 s for an hour. That becomes one `ClientError`, with the
// first and last time, the number of attempts, and the longest pause between them. The pauses tell us when the next
// repeat would be due, so a caller can tell whether the error has stopped (`nextRetryWithin`).
//
// This file keeps no state. `keptErrors` drops an error when a later line shows a recovery from the same activity, or
// when newer errors push it out.
import { type ApiRefusal, refusalIn } from "../../profiles/index.ts";
import { isFrame, lineShape } from "../excerpt/folding.ts";
import { type OwnWords, ownWordsOf } from "./own-words.ts";
import {
  type ClientActivity,
  EXCEPTION_LINE,
  FAILED_RECONCILES,
  FAST_FILTER,
  type ClientObstacle,
  type LineTrust,
  OBSTACLES,
  type Signature,
  SIGNATURES,
  TOKEN_REJECTED,
} from "./signatures.ts";

export interface TimedLine {
  /** Wall time in milliseconds. */
  readonly at: number;
  readonly text: string;
}

/** An error and its repeats. `at` and `text` come from the last one. */
export interface ClientError extends TimedLine {
  readonly activity: ClientActivity;
  readonly refusal: ApiRefusal | undefined;
  readonly obstacle: ClientObstacle | undefined;
  readonly trust: LineTrust;
  /** The latest objects whose reconcile has logged it, as NAMESPACE/NAME or NAME. */
  readonly subjects: readonly string[];
  readonly firstAt: number;
  /** How often the client has tried. Lines that are logged in quick succession count as one attempt. */
  readonly attempts: number;
  readonly longestPauseMs: number;
}

/**
 * controller-runtime's backoff is capped at 1,000 seconds, so a reconcile that still fails logs again within this time.
 */
export const LONGEST_RETRY_MS: number = 20 * 60_000;
/** Clients try a watch or a Lease again at least once a minute, after a request that may time out. */
const LONGEST_CLIENT_RETRY_MS = 3 * 60_000;
/** The least time that we wait for a repeat, however short the pauses have been so far. */
const MIN_PATIENCE_MS = 90_000;
/** How much longer than the longest pause so far the next one may be. A backoff doubles, and adds jitter. */
const BACKOFF_FACTOR = 2.5;
/** Repeats within one window of this length count as a single attempt. */
const SAME_ATTEMPT_MS = 2_000;
/** Only this many characters of a message are searched, which bounds the time that the patterns can take. */
const MAX_SEARCHED = 4_000;
/** A stack trace is written all at once, so an exception only belongs to an error that was logged within this time. */
const SAME_RECORD_MS = 1_000;
/** The most exception lines to keep from one stack trace. */
const MAX_EXCEPTIONS = 8;
/** Unrecognized errors are told apart by this many characters at their start. */
const SHAPE_LENGTH = 100;
/** The most objects to remember per error. The latest ones are kept. */
const MAX_SUBJECTS = 20;
/**
 * How many errors to keep in each of three groups: those about one object, unrecognized ones, and the rest. That way, a
 * flood of failing reconciles can't push out a failing watch.
 */
const MAX_KEPT = 40;

/** fabric8, Kopf and kube-rs print the Status after its message, which would push that out of a shortened line. */
const REPEATED_STATUS = / Received status: Status\(.*|, \{'kind': 'Status'.*| \((?:Status|ErrorResponse) \{ status: .*/;
const QUOTATION = /"(?:[^"\\]|\\.)*"|(?<!\w)'[^']*'/g;

/** A client reports these activities in its own words, so we ignore quoted text, which could come from a user. */
const OF_CLIENT: ReadonlySet<ClientActivity> = new Set(["watch", "lease", "panic", "throttled"]);

/** A line, with the exceptions of its stack trace. */
interface LogEntry extends OwnWords {
  readonly at: number;
  readonly line: string;
  readonly exceptions: string[];
}

/** Returns the errors in the lines, oldest first. Their text is not masked. */
export function clientErrorsIn(lines: readonly TimedLine[]): readonly ClientError[] {
  return keptErrors(logEntries(lines).flatMap((entry) => classifyEntry(entry) ?? []));
}

function logEntries(lines: readonly TimedLine[]): readonly LogEntry[] {
  const entries: LogEntry[] = [];
  let head: LogEntry | undefined;
  for (const { at, text: line } of lines) {
    if (head && at - head.at < SAME_RECORD_MS && head.exceptions.length < MAX_EXCEPTIONS && EXCEPTION_LINE.test(line)) {
      head.exceptions.push(line);
    } else if (FAST_FILTER.test(line)) {
      const words = ownWordsOf(line);
      const exceptions = words.trace.filter((one) => EXCEPTION_LINE.test(one)).slice(-MAX_EXCEPTIONS);
      entries.push({ ...words, at, line, exceptions });
      if (words.level !== "info" && !/^\s/.test(line) && !isFrame(line)) head = entries.at(-1);
    }
  }
  return entries;
}

/** Returns the signature that classifies a line, or undefined if it is not an error. */
export function signatureOf(line: string): Signature | undefined {
  const [entry] = logEntries([{ at: 0, text: line }]);
  return entry && matchSignature(entry, searchedTexts(entry));
}

function searchedTexts({ text, exceptions }: LogEntry): readonly string[] {
  return [text, ...exceptions].map((part) => part.slice(0, MAX_SEARCHED));
}

function matchSignature({ subject, level, line, values }: LogEntry, parts: readonly string[]): Signature | undefined {
  const words = parts.join(": ");
  const unquoted = parts.map((part) => part.replaceAll(QUOTATION, "")).join(": ");
  // A refusal in another field may be part of a printed object, so it counts only for the object that the line names.
  const texts = subject === undefined ? parts : [...parts, ...values];
  const row = SIGNATURES.find(({ activity, pattern, mark, needs }) => {
    if (needs === "level") return (level === "error" || level === "fatal") && pattern.test(line);
    if (needs === "refusal") return texts.some((part) => pattern.test(part) && refusalIn(part));
    if (!pattern.test(OF_CLIENT.has(activity) ? unquoted : words)) return false;
    if (mark && !mark.test(`${line} ${words}`)) return false;
    return needs !== "object" || subject !== undefined;
  });
  return row?.except?.pattern.test(`${line} ${words}`) ? undefined : row;
}

function refusalAmong(parts: readonly string[]): ApiRefusal | undefined {
  return parts.map(refusalIn).find(Boolean);
}

function classifyEntry(entry: LogEntry): ClientError | undefined {
  const { at, subject } = entry;
  const parts = searchedTexts(entry);
  const row = matchSignature(entry, parts);
  if (!row) return undefined;
  const isOfReconcile = row.activity === "other" && subject !== undefined;
  const activity = isOfReconcile ? "reconcile" : row.activity;
  const isOfCache = activity === "watch" || activity === "lease";
  const trust = isOfReconcile ? "attempt" : (row.trust ?? "attempt");
  const failure = isOfCache || activity === "request" ? classifyFailure(entry, parts, row) : NO_FAILURE;
  if (trust === "recovery" && failure.trust === "claim") return undefined;
  return {
    text: quoteOf(entry),
    trust,
    ...failure,
    activity,
    at,
    subjects: subject === undefined || isOfCache ? [] : [subject],
    firstAt: at,
    attempts: 1,
    longestPauseMs: 0,
  };
}

/** Why a request, a watch or an election has failed. */
interface ClientFailure extends Pick<ClientError, "refusal" | "obstacle"> {
  /** Set if the reason is in another field than the message. */
  readonly text?: string;
  /** Set if the words may not be the client's own. */
  readonly trust?: "claim";
}

const NO_FAILURE: ClientFailure = { refusal: undefined, obstacle: undefined };

function classifyFailure(entry: LogEntry, parts: readonly string[], { activity, needs }: Signature): ClientFailure {
  const words = parts.join(": ");
  const isRequest = activity === "request";
  // A client's own line contains no user data, so for a watch or a Lease, all of it can be searched.
  const refusal = refusalAmong(isRequest ? parts : [...parts, entry.line]);
  if (!refusal && needs === "refusal") {
    const text = quoteOf({ ...entry, exceptions: [...entry.values] });
    return { refusal: refusalAmong(entry.values), obstacle: undefined, trust: "claim", text };
  }
  const obstacle = refusal ? undefined : OBSTACLES.find(([, pattern]) => pattern.test(words))?.[0];
  const isQuotation = isRequest ? isQuoted(words) : FAILED_RECONCILES.some(({ pattern }) => pattern.test(words));
  const isClaim = isQuotation || (obstacle === "unauthorized" && mayBeOfOtherService(words, activity));
  return { refusal, obstacle, ...(isClaim && { trust: "claim" }) };
}

/** Returns the text to show: the message, plus the exception that has a refusal, or else the last exception. */
function quoteOf({ text, exceptions }: LogEntry): string {
  const exception = refusalIn(text) ? undefined : (exceptions.find(refusalIn) ?? exceptions.at(-1));
  const parts = exception === undefined || text.includes(exception) ? [text] : [text, exception];
  return parts.map((part) => part.replace(REPEATED_STATUS, "")).join(": ");
}

function mayBeOfOtherService(words: string, activity: ClientActivity): boolean {
  return activity === "request" && !TOKEN_REJECTED.some(({ pattern }) => pattern.test(words));
}

/** Whether an error is only quoted. The API server's own quotes are escaped only in a quotation, or in the JSON of its Status. */
function isQuoted(words: string): boolean {
  const isEscaped = /(?:[Uu]ser|webhook|kind) \\+"/.test(words);
  return isEscaped && !/\bStatus\b|ErrorResponse/.test(words);
}

/** Joins the repetitions of each error, and keeps the latest errors. Both lists have the oldest first. */
export function keptErrors(errors: readonly ClientError[]): readonly ClientError[] {
  const kept = new Map<string, ClientError>();
  for (const error of errors) {
    if (error.trust === "recovery")
      for (const [key, { activity }] of kept) if (activity === error.activity) kept.delete(key);
    const key = errorKey(error);
    const earlier = kept.get(key);
    kept.delete(key);
    kept.set(key, earlier && isRepetition(error, earlier) ? mergeRepetition(earlier, error) : error);
  }
  const all = [...kept.values()];
  const byKind = Map.groupBy(all, (error) => (error.activity === "other" ? "other" : isOfOneObject(error)));
  const latest = new Set([...byKind.values()].flatMap((some) => some.slice(-MAX_KEPT)));
  // Copy the errors, because their substrings would otherwise keep the whole log response in memory.
  return structuredClone(all.filter((error) => latest.has(error)));
}

/** Whether the error concerns a single object, so that a user's mistake may be the cause. */
export function isOfOneObject({ activity, obstacle }: ClientError): boolean {
  return activity === "reconcile" || obstacle === "invalid";
}

function errorKey(error: ClientError): string {
  const { activity, refusal, obstacle, trust, subjects, text } = error;
  const subject = isOfOneObject(error) ? subjects[0] : undefined;
  // Only its start, because the text of a kept error is shortened.
  const shape = activity === "other" ? lineShape(text.slice(0, SHAPE_LENGTH)).split(" ").slice(0, -1) : undefined;
  return JSON.stringify([activity, refusal, obstacle, trust, subject, shape]);
}

/**
 * Whether the error continues an earlier one. Webhooks and connections also fail briefly in a healthy cluster, so those
 * failures only count as one if they follow the client's retry rhythm.
 */
function isRepetition(error: ClientError, earlier: ClientError): boolean {
  const mayPass = error.activity !== "panic" && !isOfOneObject(error) && !isAboutPermission(error);
  return error.firstAt - earlier.at <= (mayPass ? nextRetryWithin(earlier) : longestRetryOf(error));
}

function isAboutPermission({ refusal, obstacle }: ClientError): boolean {
  return refusal?.cause === "forbidden" || refusal?.cause === "denied" || obstacle === "unauthorized";
}

function mergeRepetition(earlier: ClientError, error: ClientError): ClientError {
  const pauseMs = error.firstAt - earlier.at;
  // Compare fixed windows instead of the gap between lines, or a continuous flood would count as one attempt forever.
  const isNewAttempt = Math.floor(error.firstAt / SAME_ATTEMPT_MS) > Math.floor(earlier.at / SAME_ATTEMPT_MS);
  return {
    ...error,
    subjects: [...new Set([...earlier.subjects, ...error.subjects])].slice(-MAX_SUBJECTS),
    firstAt: earlier.firstAt,
    attempts: earlier.attempts + error.attempts - Number(!isNewAttempt),
    longestPauseMs: Math.max(earlier.longestPauseMs, error.longestPauseMs, pauseMs),
  };
}

/** The longest time after which any client repeats this error. */
export function longestRetryOf({ activity }: ClientError): number {
  return activity === "watch" || activity === "lease" ? LONGEST_CLIENT_RETRY_MS : LONGEST_RETRY_MS;
}

/** Returns the time within which the client would repeat the error if it still failed, given its pauses so far. */
export function nextRetryWithin(error: ClientError): number {
  return Math.min(longestRetryOf(error), Math.max(MIN_PATIENCE_MS, BACKOFF_FACTOR * error.longestPauseMs));
}
