import { Problems } from "./problems.ts";
import { fromSaved, type SavedDetail, type SavedProblem, toSaved } from "./saved.ts";

interface Kind {
  readonly problems: Problems<unknown>;
  readonly format: SavedDetail<unknown>;
}

/** All problems of one source, by their kind. Each judge adds its own kind, so the table needn't know any. */
export class ProblemTable {
  readonly #kinds: Map<string, Kind> = new Map();

  /** `name` is part of the saved state. Call it before `restore`. */
  addKind<D>(name: string, format: SavedDetail<D>): Problems<D> {
    const problems = new Problems<D>();
    this.#kinds.set(name, { problems, format });
    return problems;
  }

  save(): readonly SavedProblem[] {
    return [...this.#kinds].flatMap(([name, { problems, format }]) =>
      problems.all().flatMap((problem) => (problem.state === "expired" ? [] : toSaved(name, problem, format))),
    );
  }

  restore(saved: readonly SavedProblem[], now: number): void {
    for (const problem of saved) {
      const kind = this.#kinds.get(problem.kind);
      kind?.problems.restore(fromSaved(problem, kind.format, now));
    }
  }
}
