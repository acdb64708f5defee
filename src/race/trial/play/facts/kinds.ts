// The table of what is compared between runs. Each row finds one kind of fact.
import type { FactKind } from "../../result.ts";
import * as facts from "./facts.ts";
import type { Fact, RunState, RunStep } from "./facts.ts";

interface KindOfFact {
  /** Whether the fact is a state, which is noted at the end of each step and may still be corrected. Other facts cannot be undone. */
  readonly isState: boolean;
  readonly find: (history: RunState) => readonly Omit<Fact, "kind">[];
}

/** Causes come before their consequences. */
export const KINDS: Readonly<Record<FactKind, KindOfFact>> = {
  created: { isState: false, find: facts.findCreated },
  deleted: { isState: false, find: facts.findDeleted },
  replaced: { isState: false, find: facts.findReplaced },
  "owner-first": { isState: false, find: facts.findOwnersThatWentFirst },
  crashed: {
    isState: false,
    find: ({ problem, writes }) => (problem?.kind === "ended" ? [facts.endOfRun(problem, writes)] : []),
  },
  key: { isState: true, find: facts.findKeys },
  status: { isState: true, find: facts.findStatuses },
  remains: { isState: true, find: facts.findRemaining },
  endless: {
    isState: false,
    find: ({ problem, writes }) => (problem && problem.kind !== "ended" ? [facts.endOfRun(problem, writes)] : []),
  },
  value: { isState: true, find: facts.findValues },
};

export const FACT_KINDS: readonly FactKind[] = Object.keys(KINDS) as FactKind[];

/** With a step, returns the states at its end. Without one, returns all other facts. */
export function findFacts(history: RunState, step?: RunStep): readonly Fact[] {
  const kinds = FACT_KINDS.filter((kind) => KINDS[kind].isState === (step !== undefined));
  return kinds.flatMap((kind) => KINDS[kind].find(history).map((fact) => ({ ...fact, kind, ...(step && { step }) })));
}
