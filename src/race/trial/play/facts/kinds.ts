// The table of what is compared between runs. Each row finds one kind of fact, and describes a deviation in it for the report.
import type { FactKind } from "../../result.ts";
import type { Deviation } from "../../judge/baseline.ts";
import * as facts from "./facts.ts";
import type { Fact, RunState, RunStep } from "./facts.ts";
import { namesCredential } from "./field-names.ts";
import { MAX_CREATES, type RunProblem } from "../limits.ts";

interface Comparison {
  /** Whether the fact is a state, which is noted at the end of each step and may still be corrected. Other facts cannot be undone. */
  readonly isState: boolean;
  readonly find: (history: RunState) => readonly Omit<Fact, "kind">[];
  readonly describe: (deviation: Deviation, object: string) => string;
}

const MAX_VALUE_LENGTH = 60;
const MAX_NAMES = 3;

/** The rows are in the order of a report: causes before their consequences. */
export const COMPARISONS: Readonly<Record<FactKind, Comparison>> = {
  created: {
    isState: false,
    find: facts.findCreated,
    describe: (deviation, object) => `created ${object}: ${countText(deviation)}`,
  },
  deleted: {
    isState: false,
    find: facts.findDeleted,
    describe: (deviation, object) => `deleted ${object}: ${countText(deviation)}`,
  },
  replaced: {
    isState: false,
    find: facts.findReplaced,
    describe: ({ fact }, object) => `replaced the generated ${fact.field} of ${object}, which it otherwise sets once`,
  },
  "owner-first": {
    isState: false,
    find: facts.findOwnersThatWentFirst,
    describe({ fact: { resource, write, children = [] } }) {
      const which = children.length > 1 ? `${children.length} of its children were` : "one of its children was";
      const names = children.map((child) => `${child.resource}/${child.name}`);
      return `let ${resource}/${write?.name} go while ${which} still there: ${listText(names)}`;
    },
  },
  crashed: {
    isState: false,
    find: ({ problem, writes }) => (problem?.kind === "ended" ? [facts.endOfRun(problem, writes)] : []),
    describe: ({ fact }) => describeEnd(fact.problem),
  },
  key: {
    isState: true,
    find: facts.findKeys,
    describe: ({ fact, expected, actual }, object) =>
      `${object} ${actual > expected ? "has" : "lacks"} the ${fact.field}`,
  },
  status: {
    isState: true,
    find: facts.findStatuses,
    describe(deviation, object) {
      const { fact, expected, actual } = deviation;
      if (Math.max(expected, actual) > 1) return `${object} with ${fact.status}: ${countText(deviation)}`;
      return `${object} ${actual > expected ? "has" : "lacks"} ${fact.status}`;
    },
  },
  remains: {
    isState: true,
    find: facts.findRemaining,
    describe: (deviation, object) => `remaining ${object}: ${countText(deviation)}`,
  },
  endless: {
    isState: false,
    find: ({ problem, writes }) => (problem && problem.kind !== "ended" ? [facts.endOfRun(problem, writes)] : []),
    describe: ({ fact }) => describeEnd(fact.problem),
  },
  value: {
    isState: true,
    find: facts.findValues,
    describe({ fact, usual }, object) {
      if (mayBeCredential(fact) || (usual && mayBeCredential(usual)))
        return `${object} has another value in ${fact.field}`;
      return `${object} has ${quoted(fact.value)} instead of ${quoted(usual?.value)} in ${fact.field}`;
    },
  },
};

export const FACT_KINDS: readonly FactKind[] = Object.keys(COMPARISONS) as FactKind[];

/** With a step, returns the states at its end. Without one, returns all other facts. */
export function findFacts(history: RunState, step?: RunStep): readonly Fact[] {
  const kinds = FACT_KINDS.filter((kind) => COMPARISONS[kind].isState === (step !== undefined));
  return kinds.flatMap((kind) =>
    COMPARISONS[kind].find(history).map((fact) => ({ ...fact, kind, ...(step && { step }) })),
  );
}

function countText({ actual, expected, reported }: Deviation): string {
  const extra = reported?.extraNames ?? [];
  return `${actual} instead of ${expected}${extra.length > 0 ? ` (extra: ${listText(extra)})` : ""}`;
}

function listText(names: readonly string[]): string {
  const distinct = [...new Set(names)];
  const more = distinct.length > MAX_NAMES ? ` and ${distinct.length - MAX_NAMES} more` : "";
  return `${distinct.slice(0, MAX_NAMES).join(", ")}${more}`;
}

/** Decides before the sentence is built: masking expects a name before its value, and does not know its origin. */
function mayBeCredential({ resource, field = "", isSecret }: Fact): boolean {
  return resource === "secrets" || isSecret === true || namesCredential(field);
}

/** Quotes a value. Shows no part of a long one, because masking may not recognize a part of a credential. */
function quoted(value: string | undefined): string {
  if (value === undefined) return "nothing";
  return value.length > MAX_VALUE_LENGTH ? `a text of ${value.length} characters` : JSON.stringify(value);
}

function describeEnd(problem: RunProblem | undefined): string {
  if (problem?.kind === "ended") return `the program ${problem.text}`;
  if (problem?.kind === "scenario") return `the scenario ${problem.text}`;
  return problem?.kind === "prolific" ? `was stopped at the limit of ${MAX_CREATES} created objects` : "never settled";
}
