// Compares a run with the runs without a delay, and lists how it deviates from them.
//
// Suppose that both baseline runs create one Job, and a delayed run creates two. That's a deviation, which suspects.ts
// then tries to repeat. If the baseline runs had created one and three, the count would prove nothing, so we'd ignore
// it. Most of this file deals with such noise, because correct programs also vary from run to run.
//
// Objects are counted per type, and their names only describe a difference. A program that takes a spare object in one
// run and creates its own in another has done the same work.
import type { FactKind } from "../result.ts";
import { hasCountedUp } from "../play/facts/contents.ts";
import { type CountedRun, countsOfReport, exceedsInFull, type ReportedCounts } from "./counts.ts";
import { DUPLICATE_QUOTE, type Fact, type RunFacts } from "../play/facts/facts.ts";
import { usuallyLeft, withoutUsuallyLeft } from "./left-children.ts";

/** A fact that a run has more or less often than the runs without a delay, or a field with another value. */
export interface Deviation {
  /** Identifies the deviation across runs, regardless of names. Too many and too few of one fact have different keys. */
  readonly key: string;
  /** The first fact too many, or else the first that is missing. */
  readonly fact: Fact;
  readonly expected: number;
  readonly actual: number;
  /** Whether the baseline runs disagree on the count, in which case the deviation may be due to chance. */
  readonly isDisputed: boolean;
  /** What the runs without a delay have instead of the value of the fact. */
  readonly usual?: Fact | undefined;
  /** The counts to print. Unlike `expected` and `actual`, they include excused writes, and only cover the fact's name. */
  readonly reported?: ReportedCounts;
}

/**
 * Whether the deviation is in a state, which the program may still correct, rather than an action, which it can't undo.
 */
export function isState({ fact }: Deviation): boolean {
  return fact.step !== undefined;
}

/**
 * A busy machine delays watches too, so a racy program may create a different number of objects in each baseline run. A
 * run still deviates if it creates more than this many times the highest of those counts.
 */
const BEYOND_NOISE = 2;
/** With at least this many baseline runs, two of them may disagree with the usual count. With fewer, only one may. */
const MANY_RUNS = 8;

type FactGroups = ReadonlyMap<string, readonly Fact[]>;

/** The facts of one scene's runs without a delay. It's immutable, so each new run needs a new Baseline. */
export class Baseline {
  /** The fields on whose values the runs without a delay disagree, such as `secrets data.password`. */
  readonly randomFields: ReadonlySet<string>;
  /** The types of children that outlive their owner without a delay, such as `configmaps of kilns.example.com`. */
  readonly leftChildren: ReadonlySet<string>;
  /**
   * The sample types that the program keeps retrying because of an error, even without a delay. We don't compare their
   * status, because it only shows where the last attempt failed, and the backoff can outlast any wait.
   */
  readonly retriedTypes: ReadonlySet<string>;
  readonly #outcomes: readonly RunFacts[];
  readonly #runs: readonly FactGroups[];
  /** One fact for each key of any run. */
  readonly #examples: ReadonlyMap<string, Fact>;
  readonly #stableNames: ReadonlySet<string>;
  readonly #hasQuotedDuplicate: boolean;
  /** In this many steps, a delay may keep the program from ever seeing the first generation of a sample. */
  readonly #skippingSteps: number;

  constructor(outcomes: readonly RunFacts[], retriedTypes: ReadonlySet<string> = new Set(), skippingSteps = 0) {
    this.retriedTypes = retriedTypes;
    this.#skippingSteps = skippingSteps;
    this.#stableNames = recurringNames(outcomes);
    this.leftChildren = usuallyLeft(outcomes.map(({ facts }) => facts));
    this.#hasQuotedDuplicate = outcomes.some(({ facts }) => facts.some(({ status }) => status === DUPLICATE_QUOTE));
    this.#outcomes = outcomes;
    this.#runs = outcomes.map(({ facts }) => this.#group(facts));
    this.#examples = new Map(this.#runs.flatMap(examplesIn));
    const random = [...this.#examples].filter(
      ([key, { kind }]) => kind === "value" && new Set(this.#runs.map((run) => valuesKey(run.get(key)))).size > 1,
    );
    this.randomFields = new Set(random.map(([, fact]) => typeAndField(fact)));
  }

  /** What differs between the runs without a delay, other than their contents. */
  get unstable(): readonly Fact[] {
    const differing = [...this.#examples]
      .filter(([key, { status }]) => status !== DUPLICATE_QUOTE && !this.#isStable(key))
      .map(([, fact]) => named(fact, new Set()));
    const isConsequence = (fact: Fact): boolean =>
      differing.some((other) => other.kind === "remains" && isSameTypeAndStep(other, fact));
    return differing.filter((fact) => fact.field === undefined || (fact.kind === "key" && !isConsequence(fact)));
  }

  /** Whether the runs agree on at least one result of the program's writes, not counting field contents. */
  get provesSomething(): boolean {
    return [...this.#examples].some(([key, { write, field }]) => write && field === undefined && this.#isStable(key));
  }

  /**
   * Returns how a run deviates. A count that differs gives one deviation for each name that contributes to it. The
   * `repetitions` of the run show which of its extra objects have the same name every time.
   */
  deviationsOf({ facts, finishedSteps }: RunFacts, repetitions: readonly RunFacts[] = []): readonly Deviation[] {
    const names = this.#stableNames.union(recurringNames(repetitions));
    const groups = this.#group(facts);
    const examples = [...new Map([...this.#examples, ...examplesIn(groups)])];
    const compared = examples.filter(([, { step }]) => step === undefined || finishedSteps.includes(step.position));
    const all = compared.flatMap(([key, example]) => {
      const own = groups.get(key) ?? [];
      if (example.kind === "value") return this.#valueDeviation(key, example, own) ?? [];
      return this.#countDeviations(key, example, facts, names);
    });
    const remaining = compared.filter(([, { kind }]) => kind === "remains");
    const hasUsualCount = (key: string): boolean =>
      this.#countsOf(key).every((count) => count === (groups.get(key)?.length ?? 0));
    // If an object is missing or extra, its fields differ too. Reporting them as well would only add noise.
    const otherObjects = remaining.filter(([key]) => !hasUsualCount(key)).map(([, fact]) => fact);
    // If one object took another's place, so do the fields of any object that refers to it.
    const swaps = remaining.filter(([key]) => hasUsualCount(key) && this.#hasOtherNames(key, groups.get(key)));
    const isComparable = (fact: Fact): boolean =>
      !otherObjects.some((other) => isSameTypeAndStep(other, fact)) &&
      !swaps.some(([, swap]) => mayFollowSwap(fact, swap));
    const ahead = all.filter(isFurtherAlong).map(({ fact }) => fact);
    return all
      .filter(({ fact }) => !this.#isStatusOfRetry(fact))
      .filter(({ fact }) => fact.field === undefined || isComparable(fact))
      .filter(
        ({ fact }) => !fact.field?.startsWith("status.") || !ahead.some((other) => isSameTypeAndStep(other, fact)),
      );
  }

  shows(outcome: RunFacts, { key }: Deviation): boolean {
    return this.deviationsOf(outcome).some((deviation) => deviation.key === key);
  }

  #isStatusOfRetry({ kind, resource = "", status, field = "" }: Fact): boolean {
    const isStatus = kind === "status" ? status !== DUPLICATE_QUOTE : field.startsWith("status.");
    return isStatus && this.retriedTypes.has(resource);
  }

  #hasOtherNames(key: string, own: readonly Fact[] = []): boolean {
    const nameOf = (fact: Fact): string => objectOf(named(fact, this.#stableNames));
    return this.#runs.some((run) => without(own, run.get(key) ?? [], nameOf).length > 0);
  }

  /** Returns undefined if the count of such facts says nothing about a race. */
  #usualCount(key: string, example: Fact, actual: number): ReturnType<typeof chooseUsualCount> {
    const counts = this.#countsOf(key);
    if (example.status === DUPLICATE_QUOTE && this.#hasQuotedDuplicate) return undefined;
    const usual = chooseUsualCount(this.#isStable(key) ? [Math.max(...counts)] : counts, actual, example.kind);
    // Correct programs also rewrite their children. That's only suspicious if the value is random, like a password, and
    // the baseline never replaces it.
    const isSuspicious = usual?.expected === 0 && this.randomFields.has(typeAndField(example));
    return example.kind !== "replaced" || isSuspicious ? usual : undefined;
  }

  #countDeviations(key: string, example: Fact, all: readonly Fact[], names: ReadonlySet<string>): readonly Deviation[] {
    const run = this.#counted(key, all);
    const actual = run.counted.length;
    const usual = this.#usualCount(key, example, actual);
    if (!usual || usual.expected === actual) return [];
    const usualRuns = this.#outcomes
      .map(({ facts }) => this.#counted(key, facts))
      .filter(({ counted }) => !usual.isDisputed || counted.length === usual.expected);
    const isMore = actual > usual.expected;
    if (isMore && !exceedsInFull(run, usualRuns)) return [];
    // A program that skips an intermediate state creates and deletes fewer objects, which is harmless. If that leaves
    // something undone, it shows up as a state.
    if (!isMore && (example.step === undefined || this.#mayBeOfSkippedGeneration(example, all))) return [];

    const own = run.counted.map((fact) => named(fact, names));
    const typical = usualRuns.find(({ counted }) => counted.length === usual.expected)?.counted ?? [];
    const others = typical.map((fact) => named(fact, names));
    // An object that some other run without a delay has just as often doesn't describe the surplus.
    const nameIfTelling = (fact: Fact): Fact => {
      const counts = countsOfReport(fact, run, usualRuns);
      return counts.actual > counts.expected ? fact : named(fact, new Set());
    };
    const differing = isMore
      ? without(own, others, objectOf).map(nameIfTelling)
      : without(others, own, objectOf).map((fact) => ({ ...fact, write: undefined }));
    return Array.from(Map.groupBy(differing, (fact) => fact.field ?? fact.name).values(), ([first]) => {
      const fact = first as Fact;
      const reported = countsOfReport(fact, run, usualRuns);
      return { ...usual, key: `${isMore ? "more" : "less"} ${key}`, actual, fact, reported };
    });
  }

  /** A program that keeps one child per generation has one fewer if it only sees the second. It must still have the newest. */
  #mayBeOfSkippedGeneration(missing: Fact, all: readonly Fact[]): boolean {
    if (missing.kind !== "remains" || !missing.step || missing.step.position >= this.#skippingSteps) return false;
    const siblingsIn = (facts: readonly Fact[] = []): readonly Fact[] =>
      facts
        .filter((fact) => fact.kind === "remains" && isSameTypeAndStep(fact, missing))
        .map((fact) => named(fact, this.#stableNames));
    // Objects are listed in the order of their first write.
    const newest = siblingsIn(this.#outcomes[0]?.facts).at(-1);
    return siblingsIn(all).some(({ name }) => name === newest?.name);
  }

  #valueDeviation(key: string, example: Fact, own: readonly Fact[]): Deviation | undefined {
    const usual = this.#runs[0]?.get(key) ?? [];
    if (this.randomFields.has(typeAndField(example)) || valuesKey(own) === valuesKey(usual)) return undefined;
    // Values are compared across the whole type, so first drop the objects that didn't change, to avoid naming one.
    const changed = without(own, usual, objectWithValue);
    const original = without(usual, own, objectWithValue);
    const [extra] = without(changed, original, valueText);
    const [missing] = without(original, changed, valueText);
    // A delay causes more attempts, so a counter is allowed to end up higher.
    if (extra && hasCountedUp(extra.course ?? []) && Number(extra.value) > Number(missing?.value ?? 0))
      return undefined;
    const fact = extra ?? { ...(missing as Fact), value: undefined, write: undefined };
    const count = (facts: readonly Fact[]): number =>
      facts.filter(({ value }) => value === (extra ?? missing)?.value).length;
    return { key, fact, expected: count(usual), actual: count(own), isDisputed: false, usual: missing };
  }

  /** Whether the runs agree on a count, or differ only in which of their writes are excused. */
  #isStable(key: string): boolean {
    if (new Set(this.#countsOf(key)).size === 1) return true;
    const runs = this.#outcomes.map(({ facts }) => this.#counted(key, facts));
    return new Set(runs.map(({ counted, excused }) => counted.length + excused.length)).size === 1;
  }

  #countsOf(key: string): readonly number[] {
    return this.#runs.map((run) => run.get(key)?.length ?? 0);
  }

  #counted(key: string, facts: readonly Fact[]): CountedRun {
    const keyFacts = this.#withoutLeftChildren(facts).filter((fact) => keyOfGroup(fact) === key);
    return { counted: keyFacts.filter(isCompared), excused: keyFacts.filter((fact) => !isCompared(fact)) };
  }

  /** Groups the facts that are counted together. */
  #group(facts: readonly Fact[]): FactGroups {
    return Map.groupBy(this.#withoutLeftChildren(facts).filter(isCompared), keyOfGroup);
  }

  #withoutLeftChildren(facts: readonly Fact[]): readonly Fact[] {
    return facts.flatMap((fact) => withoutUsuallyLeft(fact, this.leftChildren) ?? []);
  }
}

/** Returns the objects that at least two of the runs have. Any other name may be random. */
function recurringNames(runs: readonly RunFacts[]): ReadonlySet<string> {
  const names = runs.flatMap(({ facts }) => [...new Set(facts.filter(isCompared).map(objectOf))]);
  return new Set(names.filter((name, index) => names.indexOf(name) < index));
}

/** Replaces the fact's name with `*`, unless its object is among the `names`. */
function named(fact: Fact, names: ReadonlySet<string>): Fact {
  return names.has(objectOf(fact)) || !fact.name ? fact : { ...fact, name: "*" };
}

function isCompared({ isExcused }: Fact): boolean {
  return !isExcused;
}

function keyOfGroup({ kind, resource, status, field, step }: Fact): string {
  return JSON.stringify([kind, resource, field, status, step?.position]);
}

function examplesIn(groups: FactGroups): readonly (readonly [key: string, fact: Fact])[] {
  return Array.from(groups, ([key, [fact]]) => [key, fact as Fact] as const);
}

function valueText({ value }: Fact): string {
  return value ?? "";
}

function objectWithValue({ name, value }: Fact): string {
  return `${name} ${value}`;
}

export function valuesKey(facts: readonly Fact[] = []): string {
  return JSON.stringify(facts.map(valueText).toSorted());
}

export function typeAndField({ resource, field }: Fact): string {
  return `${resource} ${field}`;
}

function isSameTypeAndStep(first: Fact, second: Fact): boolean {
  return first.resource === second.resource && first.step?.position === second.step?.position;
}

/** A number in the spec of another type, such as a Deployment's replicas, doesn't refer to the swapped object. */
function mayFollowSwap(fact: Fact, swap: Fact): boolean {
  const isOwnNumber =
    fact.resource !== swap.resource && fact.field?.startsWith("spec.") && /^\d+$/.test(valueText(fact));
  return swap.step?.position === fact.step?.position && !isOwnNumber;
}

/**
 * Whether a status field has merely advanced beyond its baseline value. That happens if the baseline is still waiting
 * for its next resync.
 */
function isFurtherAlong({ fact, usual }: Deviation): boolean {
  if (!usual || fact.value === undefined) return false;
  return fact.course?.includes(valueText(usual)) === true && usual.course?.includes(fact.value) === false;
}

/** Subtracts `others` from `facts` as multisets: each of the others cancels the first remaining fact with its key. */
export function without(
  facts: readonly Fact[],
  others: readonly Fact[],
  keyOf: (fact: Fact) => string,
): readonly Fact[] {
  const left = Map.groupBy(others, keyOf);
  return facts.filter((fact) => left.get(keyOf(fact))?.pop() === undefined);
}

/** Returns the count of the runs without a delay that `actual` can be compared with, if they agree well enough on one. */
function chooseUsualCount(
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
