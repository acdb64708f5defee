import type { FindingsState, PageFindings, PageProblem } from "./problems.ts";

/** The JSON of a problem, split at the name of its object. The repetitions of that name would be a third of the compressed bytes. */
type PackedProblem = readonly [name: string, parts: readonly string[]];

interface PackedFindings extends PageFindings {
  readonly packedProblems: readonly PackedProblem[];
}

/** Returns the state in the form in which the browser receives it. */
export function packFindings<S extends FindingsState>(state: S): S {
  const findings: PackedFindings = {
    ...state.findings,
    problems: [],
    packedProblems: state.findings.problems.map(pack),
  };
  return { ...state, findings };
}

/** Reverses `packFindings` for the fields of one event. */
export function unpackFindings<S extends FindingsState>(fields: Partial<S>): Partial<S> {
  if (!fields.findings) return fields;
  const { packedProblems, ...others } = fields.findings as PackedFindings;
  return { ...fields, findings: { ...others, problems: packedProblems.map(unpack) } };
}

function pack(problem: PageProblem): PackedProblem {
  const { name } = problem.finding.object;
  return [name, JSON.stringify(problem).split(name)];
}

function unpack([name, parts]: PackedProblem): PageProblem {
  return JSON.parse(parts.join(name)) as PageProblem;
}
