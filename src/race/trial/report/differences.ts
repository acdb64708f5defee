// Describes in one sentence how a delayed run differs from the runs without a delay, such as "created pods/a-*: 2
// instead of 1". The sentence may quote a field's value, so it leaves out any that could be a credential.
import { factTitle } from "../judge/accepted.ts";
import type { Deviation } from "../judge/baseline.ts";
import { DUPLICATE_QUOTE, type Fact } from "../play/facts/facts.ts";
import { namesCredential } from "../play/facts/field-names.ts";
import { MAX_CREATES, type RunProblem } from "../play/limits.ts";
import type { FactKind, RaceDifference } from "../result.ts";

const MAX_VALUE_LENGTH = 60;
const MAX_NAMES = 3;

const DESCRIPTIONS: Readonly<Record<FactKind, (deviation: Deviation, object: string) => string>> = {
  created: (deviation, object) => `created ${object}: ${countText(deviation)}`,
  deleted: (deviation, object) => `deleted ${object}: ${countText(deviation)}`,
  replaced: ({ fact }, object) => `replaced the generated ${fact.field} of ${object}, which it otherwise sets once`,
  "owner-first"({ fact: { resource, write, children = [] } }) {
    const which = children.length > 1 ? `${children.length} of its children were` : "one of its children was";
    const names = children.map((child) => `${child.resource}/${child.name}`);
    return `let ${resource}/${write?.name} go while ${which} still there: ${listText(names)}`;
  },
  crashed: ({ fact }) => describeEnd(fact.problem),
  key: ({ fact, expected, actual }, object) => `${object} ${actual > expected ? "has" : "lacks"} the ${fact.field}`,
  status(deviation, object) {
    const { fact, expected, actual } = deviation;
    if (fact.status === DUPLICATE_QUOTE) return `the status of ${object} still reports a rejected duplicate`;
    if (Math.max(expected, actual) > 1) return `${object} with ${fact.status}: ${countText(deviation)}`;
    return `${object} ${actual > expected ? "has" : "lacks"} ${fact.status}`;
  },
  remains: (deviation, object) => `remaining ${object}: ${countText(deviation)}`,
  endless: ({ fact }) => describeEnd(fact.problem),
  value({ fact, usual }, object) {
    if (mayBeCredential(fact) || (usual && mayBeCredential(usual)))
      return `${object} has a different value in ${fact.field}`;
    return `${object} has ${quoted(fact.value)} instead of ${quoted(usual?.value)} in ${fact.field}`;
  },
};

export function differenceOf(deviation: Deviation): RaceDifference {
  const { fact } = deviation;
  const { expected, actual } = deviation.reported ?? deviation;
  const { kind, resource = null, name = null, step } = fact;
  const description = DESCRIPTIONS[kind]({ ...deviation, expected, actual }, `${resource}/${name}`);
  const message = step ? `after ${step.name}, ${description}` : description;
  return { kind, title: factTitle(fact), message, resource, name, expected, actual };
}

function countText({ actual, expected, reported }: Deviation): string {
  const extra = reported?.extraNames ?? [];
  return `${actual} instead of ${expected}${extra.length > 0 ? ` (extra: ${listText(extra)})` : ""}`;
}

export function listText(names: readonly string[]): string {
  const distinct = [...new Set(names)];
  const more = distinct.length > MAX_NAMES ? ` and ${distinct.length - MAX_NAMES} more` : "";
  return `${distinct.slice(0, MAX_NAMES).join(", ")}${more}`;
}

/**
 * We have to decide this before building the sentence. Masking it afterward wouldn't work, because that expects a name
 * before the value, and can't know where the value came from.
 */
function mayBeCredential({ resource, field = "", isSecret }: Fact): boolean {
  return resource === "secrets" || isSecret === true || namesCredential(field);
}

/**
 * Quotes a value. A long one is omitted instead of shortened, because masking may not recognize part of a credential.
 */
function quoted(value: string | undefined): string {
  if (value === undefined) return "nothing";
  return value.length > MAX_VALUE_LENGTH ? `a text of ${value.length} characters` : JSON.stringify(value);
}

function describeEnd(problem: RunProblem | undefined): string {
  if (problem?.kind === "ended") return `the controller ${problem.text}`;
  if (problem?.kind === "scenario") return `the scenario ${problem.text}`;
  return problem?.kind === "prolific" ? `was stopped at the limit of ${MAX_CREATES} created objects` : "never settled";
}
