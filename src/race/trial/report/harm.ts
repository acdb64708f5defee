// Picks the difference that a user would notice first, so that the report can lead with it.
//
// One race often causes several. If a delay makes the controller create a second pod and also changes a counter in the
// status, the duplicate pod is the one to report.
import type { Deviation } from "../judge/baseline.ts";
import type { Fact } from "../play/facts/facts.ts";
import type { RunRecord } from "../play/run-record.ts";
import type { FactKind } from "../result.ts";
import { differenceOf } from "./differences.ts";

/** What a user sees, the worst first. Any other difference comes after these. */
const HARMS: readonly (FactKind | "failed sample" | "status of a sample" | "value of a sample")[] = [
  "crashed",
  "failed sample",
  "created",
  "deleted",
  "owner-first",
  "replaced",
  "endless",
  "status of a sample",
  "remains",
  "status",
  "value of a sample",
];

/** Sorts the deviations, most harmful first. Ties go to the earlier step, and then to a surplus over a shortfall. */
export function byHarm(deviations: readonly Deviation[], run: RunRecord): readonly Deviation[] {
  const rank = (deviation: Deviation): number => {
    const index = HARMS.indexOf(classifyHarm(deviation, run));
    return index < 0 ? HARMS.length : index;
  };
  return deviations.toSorted((a, b) => rank(a) - rank(b) || stepOf(a) - stepOf(b) || surplusOf(b) - surplusOf(a));
}

/** Describes a deviation. For a status, adds what the object reports instead, and its message. */
export function describeHarm(deviation: Deviation, run: RunRecord): string {
  const { message } = differenceOf(deviation);
  if (deviation.fact.isShortLived) return `${message}. The trial deleted the owner just after it got its first child`;
  const state = deviation.fact.kind === "status" ? subjectOf(deviation, run)?.state : undefined;
  if (!state) return message;
  const instead = state.status.length > 0 ? `, and has ${state.status.join(", ")}` : ", and has no phase or condition";
  const quote = state.message === "" ? "" : `: ${JSON.stringify(state.message)}`;
  return `${message}${surplusOf(deviation) > 0 ? "" : instead}${quote}`;
}

/** Returns the fact that represents the object with a deviating state in the `run`, if it exists there. */
function subjectOf(deviation: Deviation, run: RunRecord): Fact | undefined {
  const { resource, name, step, status, write } = deviation.fact;
  const objects = run.facts.filter(
    (fact) => fact.kind === "remains" && fact.resource === resource && fact.step?.position === step?.position,
  );
  if (write) return objects.find((fact) => fact.write?.uid === write.uid);
  const named = objects.filter((fact) => name === "*" || fact.name === name);
  return named.find(({ state }) => status === undefined || !state?.status.includes(status));
}

function classifyHarm(deviation: Deviation, run: RunRecord): (typeof HARMS)[number] {
  const { kind } = deviation.fact;
  const subject = kind === "status" || kind === "value" ? subjectOf(deviation, run) : undefined;
  if (!subject?.isSample) return kind;
  if (kind === "value") return "value of a sample";
  return subject.state?.failed ? "failed sample" : "status of a sample";
}

function stepOf({ fact }: Deviation): number {
  return fact.step?.position ?? 0;
}

function surplusOf({ actual, expected }: Deviation): number {
  return Math.sign(actual - expected);
}
