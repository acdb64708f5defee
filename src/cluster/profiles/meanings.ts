import { wordSet, splitWords } from "../expressions/index.ts";

// Guesses what the keys, conditions and phases of an unknown operator mean from their names. Only whole words count.

const PAUSE = wordSet("pause paused suspend suspended unmanaged");
const RECONCILE = wordSet("reconcile reconciles reconciling reconciliation reconciler");
const OFF = wordSet("skip disable disabled");
const FILLERS = wordSet("is loop operator controller");

/** Whether a key stops the controller if it is true, such as `suspend` or `skip-reconcile`. */
export function isPauseKey(key: string): boolean {
  const words = splitWords(key).filter((word) => !FILLERS.has(word));
  const rest = words.filter((word) => !RECONCILE.has(word));
  const [verb = "", other] = rest;
  return other === undefined && (PAUSE.has(verb) || (OFF.has(verb) && rest.length < words.length));
}

/** Whether a key stops the controller if it is false, such as `managed` or `reconciliationLoop`. */
export function isReconcileKey(key: string): boolean {
  const [word = "", other] = splitWords(key).filter((one) => !FILLERS.has(one));
  return other === undefined && (RECONCILE.has(word) || word === "managed");
}

const NEGATIONS = wordSet("no not un");

/** Whether the type or reason of a condition means paused, such as `Paused` or `ReconcilePaused`. */
export function saysPaused(name: string): boolean {
  const words = splitWords(name);
  const last = words.at(-1);
  return (last === "paused" || last === "suspended") && !words.some((word) => NEGATIONS.has(word));
}

const ERRORS =
  wordSet(`fail failed failing fails failure failures error errored errors invalid retry retrying retryable denied
  forbidden notfound missing stalled degraded rejected refused unauthorized unreachable exception exceeded aborted
  conflicted err`);
const LEADING_ERRORS = wordSet("failed invalid missing");

function errorWordsIn(name: string): readonly string[] {
  return splitWords(name.replaceAll(/not[ _-]?found/gi, " notfound "));
}

/** Whether the reason of a condition, or a phase, has a word for an error. `NoErrors` has none. */
export function mentionsError(text: string): boolean {
  return errorWordsIn(text).some((word, index, words) => ERRORS.has(word) && !deniesError(words[index - 1], word));
}

/**
 * Matches parts of a message that sound like an error but aren't, such as `error-pages`, `shop/retry`, `0 failed` or
 * `errors: 0`.
 */
const NAME_OR_ZERO = /\b\w+(?:[-/]\w+)+|(?:^|[,;:(] ?)0 \w+|\b\w+[:=] ?0(?=[,;)]|$)/g;

/** Returns the part of a message in which a word for an error counts. */
export function proseOf(message: string): string {
  return message.replaceAll(NAME_OR_ZERO, " ");
}

/** `NoRetry` and `NotRetryable` still report an error. */
function deniesError(before: string | undefined, word: string): boolean {
  return (before === "without" || NEGATIONS.has(before ?? "")) && !word.startsWith("retry");
}

/** Whether a condition of this type is bad if it is true, such as `ReconcileError` or `FailedCreate`. */
export function isErrorType(type: string): boolean {
  const words = errorWordsIn(type);
  if (words.some((word) => NEGATIONS.has(word))) return false;
  return ERRORS.has(words.at(words.at(-1) === "occurred" ? -2 : -1) ?? "") || LEADING_ERRORS.has(words[0] ?? "");
}

/** Whether the only error that a reason names is that something is absent, as in `ServiceMonitorNotFound`. */
export function saysAbsent(reason: string): boolean {
  return errorWordsIn(reason).every((word) => !ERRORS.has(word) || word === "notfound" || word === "missing");
}

const SWITCHED_OFF =
  / (?:disabled|skipped|stopped|halted|hibernat\w+|suspended|paused|inactive|no traffic|scaled to zero|not (?:configured|requested|required|enabled|needed|applicable|supported|used)) /;

/** Whether a reason or a phase says that something is off on purpose, such as `Disabled` or `NotRequested`. */
export function saysOff(name: string): boolean {
  return SWITCHED_OFF.test(` ${splitWords(name).join(" ")} `) && !mentionsError(name);
}

/** The last words of condition types that describe health, as in `DatabaseReady` or `ResolvedRefs`. */
const HEALTH_WORDS = wordSet(`ready synced synchronized available reconciled healthy accepted admitted succeeded valid
  validated programmed established deployed applied success refs`);

/** Whether a condition of this type is bad if it is false. */
export function describesHealth(type: string): boolean {
  const words = splitWords(type.slice(type.lastIndexOf("/") + 1));
  // `UpdateAvailable=False` is good news.
  if (/(?:update|upgrade|version)s?available$/i.test(type)) return false;
  return (HEALTH_WORDS.has(words.at(-1) ?? "") || words[0] === "ready") && !isBadIfTrue(type);
}

/** Whether a condition of this type says that the object isn't ready if it is true, such as `NotReady`. */
export function isBadIfTrue(type: string): boolean {
  return /(?:Not(?:Ready|Available|Healthy)|Un(?:ready|available|healthy))$/i.test(type);
}

const DONE = wordSet("available complete completed success successful successfully succeeded ready done expected");

/** Whether a condition's reason says that the work is done. `Progressing`, for example, stays true after a rollout. */
export function saysDone(reason: string): boolean {
  const words = splitWords(reason);
  return words.some((word, index) => DONE.has(word) && words[index - 1] !== "not");
}

const WORKER_RUNS = /^(?:phase )?(?:in.?progress|(?:apply|process|reconcil|restor)ing)(?:=True)?$/i;

/** Whether work with this name occupies a worker of the controller, such as `Reconciling=True`. */
export function saysWorkerRuns(work: string): boolean {
  return WORKER_RUNS.test(work);
}

/** Whether a finalizer stays for as long as something uses the object, such as `kubernetes.io/pvc-protection`. */
export function protectsFromDeletion(finalizer: string): boolean {
  return / (?:protection|in use) /.test(` ${splitWords(finalizer).join(" ")} `);
}
