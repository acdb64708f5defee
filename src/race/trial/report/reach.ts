// Says how far the program has got with the samples without a delay. A trial of a program that is stuck proves little.
import { parseLogLine, summarizeLine } from "../../../formats/log-lines/index.ts";
import { hasEffect } from "../play/changed-fields.ts";
import { shapeOf } from "./log-evidence.ts";
import type { RaceResult, SampleState } from "../result.ts";
import { programWrites, type RunRecord } from "../play/run-record.ts";
import type { OutputLine } from "../setup.ts";

const MAX_ERRORS = 3;
/** A healthy program logs these when it has read from its cache. */
const ORDINARY_ERROR = /the object has been modified|already exists/;

/** `runs` are the complete runs of the samples without a delay. */
export function describeReach(
  runs: readonly RunRecord[],
): Pick<RaceResult, "samples" | "lastingErrors" | "provesNothing"> {
  const errors = lastingErrorsIn(runs);
  const samples = (runs.at(-1)?.samples ?? []).map((sample, index): SampleState => {
    const failed = runs.every((run) => run.samples[index]?.failed === true);
    return { ...sample, failed, hasLastingError: errors.some(({ text }) => mentions(text, sample.name)) };
  });
  const texts = new Set(errors.map(({ text }) => summarizeLine(text)));
  const areAllStuck = samples.length > 0 && samples.every(({ failed, hasLastingError }) => failed || hasLastingError);
  return {
    samples,
    lastingErrors: [...texts].slice(0, MAX_ERRORS),
    provesNothing: areAllStuck && runs.every(hasWrittenOnlyStatus),
  };
}

/** Returns the errors that each run has logged after its last progress with the samples, and that a run has repeated. */
function lastingErrorsIn(runs: readonly RunRecord[]): readonly OutputLine[] {
  const lateErrors = runs.map((run) => errorsSince(lastProgressOf(run), run));
  const lateShapes = lateErrors.map((lines) => new Set(lines.map(shapeOfError)));
  const repeated = new Set(runs.flatMap(repeatedShapesIn));
  const lasting = (lateErrors.at(-1) ?? []).filter((line) => {
    const shape = shapeOfError(line);
    return repeated.has(shape) && lateShapes.every((shapes) => shapes.has(shape));
  });
  // Two samples may have the same error.
  return [...new Map(lasting.map((line) => [shapeOf(line), line])).values()];
}

function repeatedShapesIn(run: RunRecord): readonly string[] {
  const byShape = Map.groupBy(errorsSince(startOfSamples(run), run), shapeOfError);
  return [...byShape].filter(([, lines]) => lines.length > 1).map(([shape]) => shape);
}

function shapeOfError({ text }: OutputLine): string {
  return shapeOf({ text: summarizeLine(text) });
}

function errorsSince(from: number, { output, samplesEndedAt }: RunRecord): readonly OutputLine[] {
  const during = output.filter(({ at }) => at >= from && at <= samplesEndedAt);
  return during.filter(({ text }) => parseLogLine(text).level === "error" && !ORDINARY_ERROR.test(text));
}

function startOfSamples({ writes }: RunRecord): number {
  return writes.find(({ actor }) => actor === "scenario")?.sentAt ?? 0;
}

function lastProgressOf(run: RunRecord): number {
  const progress = programWrites(run).findLast((write) => write.sentAt <= run.samplesEndedAt && hasEffect(write));
  return progress?.sentAt ?? startOfSamples(run);
}

function hasWrittenOnlyStatus(run: RunRecord): boolean {
  const ofScenario = new Set(run.writes.filter(({ actor }) => actor === "scenario").map(({ uid }) => uid));
  return programWrites(run).every(
    ({ uid, fields }) => ofScenario.has(uid) && fields?.every((field) => /^status\b/.test(field)) === true,
  );
}

/** Whether the text has the whole name, and not a longer one that contains it. */
function mentions(text: string, name: string): boolean {
  return text.match(/\w+(?:[.-]+\w+)*/g)?.includes(name) === true;
}
