// Finds the lines in which a controller says that it cannot work, and counts how they repeat.
import { type Refusal, refusalIn } from "../../profiles/index.ts";
import { ownWordsOf } from "./own-words.ts";
import {
  type Activity,
  FAILED_RECONCILE,
  MAY_MATTER,
  type Obstacle,
  OBSTACLES,
  OTHER_WATCH,
  ROUTINE,
  SIGNATURES,
  REJECTED_REQUEST,
  TOKEN_REJECTED,
} from "./signatures.ts";

export interface TimedLine {
  /** Wall time in milliseconds. */
  readonly at: number;
  readonly text: string;
}

/** An error with its repetitions. `at` and `text` are those of the last one. */
export interface ClientError extends TimedLine {
  readonly activity: Activity;
  readonly refusal: Refusal | undefined;
  readonly obstacle: Obstacle | undefined;
  /** The client writes this once, and does not try again. */
  readonly isLasting: boolean;
  /** No error: the earlier ones of this activity are over. */
  readonly isRecovery: boolean;
  /** The line may only repeat the text of an object, or the answer of another service. */
  readonly isClaim: boolean;
  /** The latest objects whose reconcile has logged it, as NAMESPACE/NAME or NAME. */
  readonly subjects: readonly string[];
  readonly firstAt: number;
  /** Lines that follow each other at once count as one attempt. */
  readonly attempts: number;
  readonly longestPauseMs: number;
}

/** controller-runtime tries again after at most 1,000 seconds. */
export const LONGEST_RETRY_MS: number = 20 * 60_000;
/** Clients try a watch or a Lease again at least once a minute, after a request that may time out. */
const LONGEST_CLIENT_RETRY_MS = 3 * 60_000;
const MIN_PATIENCE_MS = 90_000;
/** A backoff doubles, and has jitter. */
const BACKOFF_FACTOR = 2.5;
const SAME_ATTEMPT_MS = 2_000;
const MAX_SEARCHED = 4_000;
const MAX_SUBJECTS = 20;
/** Of the failed reconciles, and of all other errors. */
const MAX_KEPT = 40;

/** It repeats the message, and would push it out of a shortened line. */
const STATUS_OF_FABRIC8 = / Received status: Status\(.*/;
const QUOTATION = /"(?:[^"\\]|\\.)*"|(?<!\w)'[^']*'/g;

/** The text of the result is not masked. */
export function clientErrorsIn(lines: readonly TimedLine[]): readonly ClientError[] {
  return keptErrors(lines.flatMap((line) => errorIn(line) ?? []));
}

function errorIn({ at, text: whole }: TimedLine): ClientError | undefined {
  const line = whole.slice(0, MAX_SEARCHED);
  if (!MAY_MATTER.test(line) || ROUTINE.test(line)) return undefined;
  const { text, subject } = ownWordsOf(whole);
  const words = text.slice(0, MAX_SEARCHED);
  const meaning = bySignature(words, line) ?? withoutSignature(words, subject);
  if (!meaning) return undefined;
  const { activity, refusal } = meaning;
  const hasObstacle = !refusal && activity !== "reconcile";
  const obstacle = hasObstacle ? OBSTACLES.find(([, pattern]) => pattern.test(words))?.[0] : undefined;
  return {
    ...meaning,
    isClaim: meaning.isClaim || (obstacle === "unauthorized" && mayBeOfOtherService(words, activity)),
    at,
    text: text.replace(STATUS_OF_FABRIC8, ""),
    obstacle,
    subjects: subject === undefined || activity === "watch" || activity === "lease" ? [] : [subject],
    firstAt: at,
    attempts: 1,
    longestPauseMs: 0,
  };
}

function mayBeOfOtherService(words: string, activity: Activity): boolean {
  const isOfClient = activity !== "request" && !OTHER_WATCH.test(words);
  return !isOfClient && !TOKEN_REJECTED.some((pattern) => pattern.test(words));
}

type Meaning = Pick<ClientError, "activity" | "refusal" | "isLasting" | "isRecovery" | "isClaim">;

function bySignature(words: string, line: string): Meaning | undefined {
  const unquoted = words.replaceAll(QUOTATION, "");
  const signature = SIGNATURES.find(({ pattern }) => pattern.test(unquoted));
  if (!signature) return undefined;
  const { activity, isLasting = false, isRecovery = false } = signature;
  if (activity === "panic" || activity === "throttled")
    return { activity, refusal: undefined, isLasting, isRecovery, isClaim: false };
  // The error of a reconcile can repeat a spec, and that can imitate the words of a client.
  const isClaim = /reconcil/i.test(unquoted);
  if (isClaim && isRecovery) return undefined;
  // The line of a client has no values but its own.
  return { activity, refusal: refusalIn(line), isLasting: isLasting && !isClaim, isRecovery, isClaim };
}

function withoutSignature(words: string, subject: string | undefined): Meaning | undefined {
  const refusal = refusalIn(words);
  const meaning = { refusal, isLasting: false, isRecovery: false, isClaim: isQuoted(words) };
  if (refusal || REJECTED_REQUEST.some((pattern) => pattern.test(words))) return { ...meaning, activity: "request" };
  return subject !== undefined && FAILED_RECONCILE.test(words) ? { ...meaning, activity: "reconcile" } : undefined;
}

/** The API server's own quotes are escaped only in a quotation, or in the JSON of its Status. */
function isQuoted(words: string): boolean {
  const isEscaped = /(?:[Uu]ser|webhook|kind) \\+"/.test(words);
  return isEscaped && !/\bStatus\b|ErrorResponse/.test(words);
}

/** Joins the repetitions of each error, and keeps the latest errors. Both lists have the oldest first. */
export function keptErrors(errors: readonly ClientError[]): readonly ClientError[] {
  const kept = new Map<string, ClientError>();
  for (const error of errors) {
    if (error.isRecovery) for (const [key, { activity }] of kept) if (activity === error.activity) kept.delete(key);
    const key = keyOf(error);
    const earlier = kept.get(key);
    kept.delete(key);
    kept.set(key, earlier && isRepetition(error, earlier) ? joined(earlier, error) : error);
  }
  const all = [...kept.values()];
  const byKind = Map.groupBy(all, ({ activity }) => activity === "reconcile");
  const latest = new Set([...byKind.values()].flatMap((some) => some.slice(-MAX_KEPT)));
  // The copy does not keep the text of a whole response in memory.
  return structuredClone(all.filter((error) => latest.has(error)));
}

function keyOf({ activity, refusal, obstacle, isLasting, isRecovery, isClaim, subjects }: ClientError): string {
  const subject = activity === "reconcile" ? subjects[0] : undefined;
  return JSON.stringify([activity, refusal, obstacle, isLasting, isRecovery, isClaim, subject]);
}

/** A webhook or a connection also fails for a moment in a healthy cluster, so two such failures may have nothing in common. */
function isRepetition(error: ClientError, earlier: ClientError): boolean {
  const mayPass = error.activity !== "panic" && error.activity !== "reconcile" && !isAboutPermission(error);
  return error.firstAt - earlier.at <= (mayPass ? patienceWith(earlier) : longestRetryOf(error));
}

function isAboutPermission({ refusal, obstacle }: ClientError): boolean {
  return refusal?.cause === "forbidden" || refusal?.cause === "denied" || obstacle === "unauthorized";
}

function joined(earlier: ClientError, error: ClientError): ClientError {
  const pauseMs = error.firstAt - earlier.at;
  // A flood of lines has no pauses.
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

/** The time after which this client would have repeated the error, given its pauses so far. */
export function patienceWith(error: ClientError): number {
  return Math.min(longestRetryOf(error), Math.max(MIN_PATIENCE_MS, BACKOFF_FACTOR * error.longestPauseMs));
}
