import type { FindingsState, PageFindings, PageProblem } from "./problems.ts";

/** The first problems stay as they are, so that a page with the script of another release still shows the worst ones. */
const PLAIN_PROBLEMS = 50;

/** The JSON of a problem, split at the name of its object. The repetitions of that name would be a third of the compressed bytes. */
type PackedProblem = readonly [name: string, parts: readonly string[]];

interface PackedFindings extends PageFindings {
  readonly packedProblems?: readonly PackedProblem[];
}

/** Returns the state in the form in which the browser receives it. */
export function packFindings<S extends FindingsState>(state: S): S {
  const { problems } = state.findings;
  const findings: PackedFindings = {
    ...state.findings,
    problems: problems.slice(0, PLAIN_PROBLEMS),
    packedProblems: problems.slice(PLAIN_PROBLEMS).map(pack),
  };
  return { ...state, findings };
}

/** Reverses `packFindings` for the fields of one event. */
export function unpackFindings<S extends FindingsState>(fields: Partial<S>): Partial<S> {
  if (!fields.findings) return fields;
  const { problems, packedProblems = [], ...others }: PackedFindings = fields.findings;
  return { ...fields, findings: { ...others, problems: [...problems, ...packedProblems.map(unpack)] } };
}

function pack(problem: PageProblem): PackedProblem {
  const { name } = problem.finding.object;
  return [name, JSON.stringify(problem).split(name)];
}

function unpack([name, parts]: PackedProblem): PageProblem {
  return JSON.parse(parts.join(name)) as PageProblem;
}
