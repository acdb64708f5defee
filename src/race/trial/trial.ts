// Decides which runs a trial needs. One run proves nothing: rules about a single run accuse correct programs.
import type { Race, RaceResult } from "./answer.ts";
import { Baseline, type Deviation, type Outcome } from "./compare.ts";
import { describeDelay, differenceOf, raceOf, titleOf } from "./explain.ts";
import { inconclusive, InconclusiveError } from "./limits.ts";
import type { Delay } from "./recorder.ts";
import { type RunPlan, type RunRecord, runOnce } from "./run.ts";
import type { TrialSetup } from "./setup.ts";

export interface TrialListener {
  /** A run begins. */
  readonly onRun?: (description: string) => void;
  /** Called as soon as a race is confirmed. */
  readonly onRace?: (race: Race) => void;
}

/** Some races show in only every second run. */
const REPETITIONS = 2;
const FIRST_PATIENCE_MS = 5_000;
/** Many programs try again after a minute. */
const LAST_PATIENCE_MS = 65_000;

const GET_ASSETS = "use a real API server: export KUBEBUILDER_ASSETS=$(setup-envtest use -p path)";

/** Runs the program without a delay, and with each type delayed. Rejects with `RACE_INCONCLUSIVE`, `RACE_SAMPLE` or `RACE_CLUSTER`. */
export function runTrial(setup: TrialSetup, listener: TrialListener = {}): Promise<RaceResult> {
  return new Trial(setup, listener).run();
}

class Trial {
  readonly #setup: TrialSetup;
  readonly #listener: TrialListener;
  readonly #undelayed: RunRecord[] = [];
  readonly #unconfirmed: string[] = [];
  #runs = 0;

  constructor(setup: TrialSetup, listener: TrialListener) {
    this.#setup = setup;
    this.#listener = listener;
  }

  async run(): Promise<RaceResult> {
    const { delayMs } = this.#setup;
    const first = await this.#runWithoutDelay("without a delay", []);
    const second = await this.#runWithoutDelay("without a delay, again", first.durations);
    if (!this.#baseline().provesSomething) {
      const remedy = "use a scenario whose result does not depend on chance or on time";
      throw new InconclusiveError(
        "two runs without a delay agree on nothing that the program has done",
        remedy,
        second.log,
      );
    }
    const { delayed, unchanged } = this.#typesOf(first, second);
    const races: Race[] = [];
    for (const resource of delayed) {
      const race = await this.#tryDelay({ resource, ms: delayMs });
      if (!race) continue;
      races.push(race);
      this.#listener.onRace?.(race);
    }
    const unstable = [...new Set(this.#baseline().unstable.map(titleOf))];
    const delaySeconds = delayMs / 1_000;
    return { races, delaySeconds, delayed, unchanged, unstable, unconfirmed: this.#unconfirmed, runs: this.#runs };
  }

  /** The types that the program creates come first, because most races are about them. */
  #typesOf(first: RunRecord, second: RunRecord): Pick<RaceResult, "delayed" | "unchanged"> {
    const { resource: wanted } = this.#setup;
    const watched = [...new Set([...first.watched.keys(), ...second.watched.keys()])].toSorted();
    const isWanted = (type: string): boolean =>
      wanted === undefined || `${type}.`.startsWith(`${wanted.toLowerCase()}.`);
    const hasChanged = (type: string): boolean => [first, second].some((run) => run.watched.get(type) === true);
    const isCreated = (type: string): boolean =>
      first.facts.some(({ kind, resource }) => kind === "created" && resource === type);
    const selected = watched.filter(isWanted);
    const changed = selected.filter(hasChanged);
    if (changed.length === 0) {
      const message =
        selected.length > 0
          ? `the scenario changes no ${selected.join(" or ")}`
          : `the program does not watch ${wanted}`;
      throw new InconclusiveError(`${message}, so there is nothing to delay`, `it watches ${watched.join(", ")}`, []);
    }
    return {
      delayed: [...changed.filter(isCreated), ...changed.filter((type) => !isCreated(type))],
      unchanged: selected.filter((type) => !hasChanged(type)),
    };
  }

  async #tryDelay(delay: Delay): Promise<Race | undefined> {
    const first = await this.#runWithDelay(describeDelay(delay), delay, FIRST_PATIENCE_MS);
    const suspects = this.#baseline().deviationsOf(first);
    const repeatedIn = (run: RunRecord): readonly Deviation[] => {
      const keys = new Set(
        this.#baseline()
          .deviationsOf(first)
          .map(({ key }) => key),
      );
      return this.#baseline()
        .deviationsOf(run)
        .filter(({ key }) => keys.has(key));
    };
    // A state that was only late is explained once a run has caught up.
    const lasting = suspects.filter(({ fact }) => fact.step === undefined);
    const repetitions = lasting.length > 0 ? REPETITIONS : Math.min(1, suspects.length);
    for (let repetition = 0; repetition < repetitions; repetition++) {
      const again = await this.#runWithDelay(
        `${describeDelay(delay)}, to repeat a difference`,
        delay,
        LAST_PATIENCE_MS,
      );
      if (repeatedIn(again).length === 0) continue;
      const durations = again.durations.map((ms, step) => Math.max(ms, first.durations[step] ?? 0));
      await this.#runWithoutDelay("without a delay, for as long as the last run", durations);
      const confirmed = repeatedIn(again);
      return confirmed.length > 0 ? raceOf(confirmed, again, delay) : undefined;
    }
    this.#unconfirmed.push(
      ...lasting.map((suspect) => `with ${describeDelay(delay)}, ${differenceOf(suspect, first).message}`),
    );
    return undefined;
  }

  async #runWithDelay(description: string, delay: Delay, patienceMs: number): Promise<RunRecord> {
    const baseline = this.#baseline();
    // A write too many cannot be undone by waiting.
    const isBehind = (outcome: Outcome): boolean => {
      const deviations = baseline.deviationsOf(outcome);
      return deviations.length > 0 && deviations.every(({ fact }) => fact.step !== undefined);
    };
    const run = await this.#run(description, { delay, patience: { ms: patienceMs, isBehind } });
    const { problem, userAgent, log } = run;
    // No delay has had an effect before the first watch.
    if (problem && run.watched.size === 0) throw inconclusive(problem, userAgent !== undefined, log);
    return run;
  }

  async #runWithoutDelay(description: string, leastDurations: readonly number[]): Promise<RunRecord> {
    const run = await this.#run(description, { leastDurations });
    const { lacks, log, userAgent, writes } = run;
    if (lacks !== undefined)
      throw new InconclusiveError(`the program needs ${lacks}, which the embedded API server lacks`, GET_ASSETS, log);
    const isIdle = !writes.some(({ actor }) => actor === "program");
    const problem = run.problem ?? (isIdle ? { kind: "idle" } : undefined);
    if (problem) throw inconclusive(problem, userAgent !== undefined, log);
    this.#undelayed.push(run);
    return run;
  }

  #run(description: string, plan: RunPlan): Promise<RunRecord> {
    this.#runs++;
    this.#listener.onRun?.(`run ${this.#runs}: ${description}`);
    return runOnce(this.#setup, plan);
  }

  #baseline(): Baseline {
    return new Baseline(this.#undelayed);
  }
}
