// Finds the errors that keep a program from finishing even without a delay.
//
// Suppose that an operator creates a database pod, and then logs "connection refused" on every retry, because simulated
// pods run no containers. The error repeats, and every baseline run logs it after its last useful write, so it counts
// as lasting. An error that's followed by more progress doesn't.
import { parseLogLine, summarizeLine } from "../../../formats/log-lines/index.ts";
import { hasEffect } from "../play/changed-fields.ts";
import { startOfSamples, programWrites, type RunRecord } from "../play/run-record.ts";
import type { OutputLine } from "../setup.ts";

/** Healthy programs log these errors too, whenever their cache is slightly behind. */
const ORDINARY_ERROR = /the object has been modified|already exists/;
/** Generated names, and all words with a digit, such as times, UIDs and versions. */
const VARYING = /-[bcdfghjklmnpqrstvwxz2-9]{5,10}\b|\b[\da-f]{4,}\b|\b[a-z]*\d\w*/gi;

export interface LoggedError extends OutputLine {
  /** The message without its varying parts, so that repetitions compare equal. */
  readonly shape: string;
}

/** Caches each run's errors for as long as its record lives, because all runs are reassessed after every new one. */
const errorsOfRuns: WeakMap<RunRecord, readonly LoggedError[]> = new WeakMap();

/**
 * Returns the errors that every run logged after its last progress on the samples, and that at least one run repeated.
 */
export function lastingErrorsIn(runs: readonly RunRecord[]): readonly LoggedError[] {
  const lateErrors = runs.map((run) => {
    const progressAt = lastProgressOf(run);
    return errorsIn(run).filter(({ at }) => at >= progressAt);
  });
  const lateShapes = lateErrors.map((errors) => new Set(errors.map(({ shape }) => shape)));
  const repeated = new Set(runs.flatMap(repeatedShapesIn));
  return (lateErrors.at(-1) ?? []).filter(
    ({ shape }) => repeated.has(shape) && lateShapes.every((shapes) => shapes.has(shape)),
  );
}

/** Whether an error mentions exactly this name, rather than a longer one that contains it. */
export function isNamedIn(errors: readonly OutputLine[], name: string): boolean {
  return errors.some(({ text }) => text.match(/\w+(?:[.-]+\w+)*/g)?.includes(name) === true);
}

/** Returns the types of the samples that the program tries again and again, because of a lasting error. */
export function retriedTypesIn(runs: readonly RunRecord[]): ReadonlySet<string> {
  const errors = lastingErrorsIn(runs);
  const samples = (runs.at(-1)?.samples ?? []).filter(({ name }) => isNamedIn(errors, name));
  return new Set(samples.map(({ resource }) => resource));
}

/** Returns a line of a log without what differs between runs. */
export function shapeOf({ text }: Pick<OutputLine, "text">): string {
  return text.replace(VARYING, "").replace(/\s+/g, " ");
}

function repeatedShapesIn(run: RunRecord): readonly string[] {
  const byShape = Map.groupBy(errorsIn(run), ({ shape }) => shape);
  return [...byShape].filter(([, errors]) => errors.length > 1).map(([shape]) => shape);
}

/** Returns the errors from the first sample until the program has finished with the last. */
function errorsIn(run: RunRecord): readonly LoggedError[] {
  return errorsOfRuns.getOrInsertComputed(run, () => {
    const from = startOfSamples(run);
    const during = run.output.filter(({ at }) => at >= from && at <= run.samplesEndedAt);
    const errors = during.filter(({ text }) => parseLogLine(text).level === "error" && !ORDINARY_ERROR.test(text));
    return errors.map((line) => ({ ...line, shape: shapeOf({ text: summarizeLine(line.text) }) }));
  });
}

function lastProgressOf(run: RunRecord): number {
  const progress = programWrites(run).findLast((write) => write.sentAt <= run.samplesEndedAt && hasEffect(write));
  return progress?.sentAt ?? startOfSamples(run);
}
