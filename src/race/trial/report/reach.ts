// Reports how far the program got with the samples when nothing was delayed.
//
// If every sample fails or waits for cloud credentials, and the operator only ever writes their status, it never reaches
// the code that could race. Finding no race then proves nothing, and the report must say so.
import { summarizeLine } from "../../../formats/log-lines/index.ts";
import { isNamedIn, lastingErrorsIn } from "../judge/lasting-errors.ts";
import { programWrites, type RunRecord } from "../play/run-record.ts";
import type { RaceResult, SampleState } from "../result.ts";

const MAX_ERRORS = 3;

/** `runs` are the complete runs of the samples without a delay. */
export function describeReach(
  runs: readonly RunRecord[],
): Pick<RaceResult, "samples" | "lastingErrors" | "provesNothing"> {
  const errors = lastingErrorsIn(runs);
  const samples = (runs.at(-1)?.samples ?? []).map((sample, index): SampleState => {
    const failed = runs.every((run) => run.samples[index]?.failed === true);
    const unfinished = runs.every((run) => run.samples[index]?.unfinished === true);
    return { ...sample, failed, unfinished, hasLastingError: isNamedIn(errors, sample.name) };
  });
  const oneOfEach = new Map(errors.map(({ shape, text }) => [shape, summarizeLine(text).replace(/^error: /, "")]));
  const areAllStuck = samples.length > 0 && samples.every((one) => one.failed || one.unfinished || one.hasLastingError);
  return {
    samples,
    lastingErrors: [...oneOfEach.values()].slice(0, MAX_ERRORS),
    provesNothing: areAllStuck && runs.every(hasWrittenOnlyStatus),
  };
}

/** Most operators add their finalizer before they do anything else, so that is no work either. */
function hasWrittenOnlyStatus(run: RunRecord): boolean {
  const scenarioUids = new Set(run.writes.filter(({ actor }) => actor === "scenario").map(({ uid }) => uid));
  return programWrites(run).every(
    ({ uid, fields }) =>
      scenarioUids.has(uid) && fields?.every((field) => /^(?:status|metadata\.finalizers)\b/.test(field)) === true,
  );
}
