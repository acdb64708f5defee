import { type Fact, type FactKind, STATE_KINDS } from "./facts.ts";

/** The facts of a run. One that has crashed or was stopped lacks its later steps. */
export interface Outcome {
  readonly facts: readonly Fact[];
  /** Their positions. */
  readonly finishedSteps: readonly number[];
}

/** A fact that a run has more or less often than the runs without a delay. */
export interface Deviation {
  /** The same in all runs, and different for more and for less. */
  readonly key: string;
  /** The first one too many, if there is one. */
  readonly fact: Fact;
  readonly expected: number;
  readonly actual: number;
  /** A run without a delay has it too. */
  readonly isDisputed: boolean;
}

/** A state may still be corrected, and a write cannot be undone. */
export function isState({ fact }: Deviation): boolean {
  return fact.step !== undefined;
}

/** A busy machine delays watches too, so a bad race also makes the runs without a delay differ a little. */
const BEYOND_NOISE = 2;
/** Among this many runs without a delay, two exceptions are as rare as one among fewer. */
const MANY_RUNS = 8;

/** Compares runs with those without a delay. */
export class Baseline {
  readonly #runs: readonly ReadonlyMap<string, readonly Fact[]>[];
  readonly #stableNames: ReadonlySet<string>;

  constructor(outcomes: readonly Outcome[]) {
    // The first two decide, so that a later run changes no key.
    const [first = [], second = []] = outcomes.map(({ facts }) => facts.map(objectOf));
    this.#stableNames = new Set(first.filter((name) => second.includes(name)));
    this.#runs = outcomes.map(({ facts }) => this.#group(facts));
  }

  /** What differs between the runs without a delay. */
  get unstable(): readonly Fact[] {
    return this.#all().flatMap(([key, fact]) => (new Set(this.#countsOf(key)).size > 1 ? fact : []));
  }

  /** Whether the runs agree on something that the program has done or said. */
  get provesSomething(): boolean {
    return this.#all().some(([key, { write }]) => write !== undefined && new Set(this.#countsOf(key)).size === 1);
  }

  deviationsOf({ facts, finishedSteps }: Outcome): readonly Deviation[] {
    const groups = this.#group(facts);
    const all = new Map([...this.#all(), ...Array.from(groups, ([key, [fact]]) => [key, fact as Fact] as const)]);
    return [...all].flatMap(([key, example]): Deviation | [] => {
      if (example.step !== undefined && !finishedSteps.includes(example.step.position)) return [];
      const own = groups.get(key) ?? [];
      const actual = own.length;
      const usual = usualCount(this.#countsOf(key), actual, example.kind);
      if (!usual) return [];
      const { expected, isDisputed } = usual;
      if (actual > expected) return { key: `more ${key}`, fact: own[expected] as Fact, expected, actual, isDisputed };
      // A program that skips a state creates and deletes less, which is harmless. If that leaves something undone, a state shows it.
      const isLess = actual < expected && STATE_KINDS.has(example.kind);
      return isLess ? { key: `less ${key}`, fact: { ...example, write: undefined }, expected, actual, isDisputed } : [];
    });
  }

  shows(outcome: Outcome, { key }: Deviation): boolean {
    return this.deviationsOf(outcome).some((deviation) => deviation.key === key);
  }

  #all(): readonly (readonly [key: string, fact: Fact])[] {
    return [...new Map(this.#runs.flatMap((run) => Array.from(run, ([key, [fact]]) => [key, fact as Fact] as const)))];
  }

  #countsOf(key: string): readonly number[] {
    return this.#runs.map((run) => run.get(key)?.length ?? 0);
  }

  /** Objects whose names the program makes up are counted together. */
  #group(facts: readonly Fact[]): ReadonlyMap<string, readonly Fact[]> {
    const named = facts.map((fact) =>
      this.#stableNames.has(objectOf(fact)) || !fact.name ? fact : { ...fact, name: "*" },
    );
    return Map.groupBy(named, ({ kind, resource, name, status, step }) =>
      JSON.stringify([kind, resource, name, status, step?.position]),
    );
  }
}

/** Returns the count of the runs without a delay that `actual` can be compared with, if they agree well enough on one. */
function usualCount(
  counts: readonly number[],
  actual: number,
  kind: FactKind,
): Pick<Deviation, "expected" | "isDisputed"> | undefined {
  const least = Math.min(...counts);
  const most = Math.max(...counts);
  const isFarMore = kind === "created" && least > 0 && actual > BEYOND_NOISE * most;
  if (least === most || isFarMore) return { expected: most, isDisputed: false };
  // A race can also happen without a delay, but only rarely.
  const median = counts.toSorted((a, b) => a - b)[counts.length >> 1] ?? most;
  const exceptions = counts.filter((count) => count !== median).length;
  const isRare = counts.length > 2 && exceptions <= (counts.length < MANY_RUNS ? 1 : 2);
  return isRare ? { expected: median, isDisputed: true } : undefined;
}

function objectOf({ resource, name }: Fact): string {
  return `${resource}/${name}`;
}
