// The main loop of a trial of a suite: one run without a delay, one for each type, and repetitions and a control for a suspect.
import { formatDuration, pluralize } from "../../runtime/base/index.ts";
import {
  curesOfFramework,
  type Delay,
  describeAttempt,
  InconclusiveError,
  INTERRUPTED,
  isTypeNamed,
  notTriedIfAny,
} from "../trial/index.ts";
import type { TimedFailure } from "./failures.ts";
import { firstGap, type Gap } from "./gaps.ts";
import { excuseFor, newFailures, objectsOfEarlierTimeouts, watchesAt } from "./oracle.ts";
import type { OtherFailure, SuiteRace, SuiteResult, TestFailure } from "./result.ts";
import type { SuitePlan, SuiteRun } from "./suite-run.ts";

export const DEFAULT_SUITE_DELAY_MS = 300;
/** A delayed run may take this many times as long as the first, plus the extra time: each failed test waits out its timeout. */
const LIMIT_FACTOR = 3;
const LIMIT_EXTRA_MS = 120_000;
const MAX_DELAYED_RUNS = 4;
const SHORTER_DIVISOR = 3;

const USE_SAMPLES =
  "try the program itself: stalewatch race --install install.yaml --apply config/samples -- ./bin/manager";

export interface SuiteSetup {
  /** Runs the command once. Rejects if the trial is interrupted. */
  readonly run: (plan: SuitePlan) => Promise<SuiteRun>;
  readonly delayMs: number;
  readonly resource: string | undefined;
  readonly signal: AbortSignal;
  readonly onProgress: (description: string) => void;
  /** Gets what the finished runs show, before an interrupted trial rejects. */
  readonly onInterrupt: (soFar: SuiteResult) => void;
}

/** The runs with one type delayed. All but the first are repetitions. */
interface TypeRuns {
  readonly type: string;
  readonly delayMs: number;
  readonly runs: SuiteRun[];
}

/** A failure with a current cache, of a test that has also had one in another run. */
interface ConfirmedFailure {
  readonly failure: TimedFailure;
  readonly run: SuiteRun;
}

interface SuiteRuns {
  readonly undelayed: [SuiteRun, ...SuiteRun[]];
  readonly delayed: TypeRuns[];
}

/** Rejects with `RACE_INCONCLUSIVE` if the run without a delay leaves nothing to try. */
export async function runSuiteTrial(setup: SuiteSetup): Promise<SuiteResult> {
  let number = 0;
  const play = (
    delay: Delay | undefined,
    limitMs: number,
    purpose = "",
    onTime?: ReadonlySet<string>,
  ): Promise<SuiteRun> => {
    const description = `${describeAttempt(delay, "samples")}${purpose}`;
    setup.onProgress(`run ${++number}: ${description}`);
    return setup.run({ number, description, delay, onTime, limitMs });
  };
  const baseline = await play(undefined, Infinity);
  const types = typesToDelay(baseline, setup.resource);
  const limitMs = LIMIT_FACTOR * baseline.durationMs + LIMIT_EXTRA_MS;
  setup.onProgress(describeOutlook(baseline, types.length, limitMs));
  const runs: SuiteRuns = { undelayed: [baseline], delayed: [] };
  const tryType = async (type: string, delayMs: number): Promise<TypeRuns> => {
    const delay: Delay = { lateness: "late", resource: type, ms: delayMs };
    const ofType: TypeRuns = { type, delayMs, runs: [await play(delay, limitMs)] };
    while (needsRepetition(ofType, runs))
      ofType.runs.push(await play(delay, limitMs, ", to repeat a failure", objectsOnTime(ofType, runs)));
    if (runs.undelayed.length === 1 && confirmedIn(ofType, runs).length > 0)
      runs.undelayed.push(await play(undefined, limitMs, ", in case the test also fails by itself"));
    runs.delayed.push(ofType);
    return ofType;
  };
  try {
    for (const type of types) {
      if (needsShorterDelay(await tryType(type, setup.delayMs), runs))
        await tryType(type, Math.ceil(setup.delayMs / SHORTER_DIVISOR));
    }
  } catch (error) {
    if (setup.signal.aborted)
      setup.onInterrupt({ ...resultOf(runs, setup), unfinished: { reason: INTERRUPTED, log: [] } });
    throw error;
  }
  return resultOf(runs, setup);
}

/** Returns the title by which a user can accept a failure. */
export function titleOf({ test }: TestFailure): string {
  return `failed ${test}`;
}

function typesWithEvents({ events }: SuiteRun): readonly string[] {
  return [...new Set(events.map(({ resource }) => resource))].toSorted();
}

function typesToDelay(run: SuiteRun, wanted: string | undefined): readonly string[] {
  const { end, passed, failures, log } = run;
  if (run.hasBuildFailure || (!end?.isSuccess && (passed === 0 || failures.length === 0)))
    throw new InconclusiveError(
      `the command ${end?.text} without a delay`,
      "make its tests compile and pass first",
      log,
    );
  if (run.servers === 0)
    throw new InconclusiveError(
      "no test has started the API server of envtest, so nothing was tried",
      USE_SAMPLES,
      log,
    );
  const types = typesWithEvents(run);
  if (types.length === 0)
    throw new InconclusiveError("no test has watched a change, so nothing can be late", USE_SAMPLES, []);
  const selected = types.filter((type) => isTypeNamed(type, wanted));
  if (selected.length > 0) return selected;
  throw new InconclusiveError(`no test has watched a change of ${wanted}`, `choose one of ${types.join(", ")}`, []);
}

function describeOutlook({ passed, failures, serverMs }: SuiteRun, types: number, limitMs: number): string {
  const tests = `${pluralize(passed, "test")} passed${failures.length > 0 ? `, and ${failures.length} failed` : ""}`;
  const time = `about ${formatDuration(wholeSeconds(types * serverMs))}, plus two to four runs for a suspect`;
  return `${tests}. Delaying ${pluralize(types, "type")} will take ${time}. A run is stopped after ${formatDuration(wholeSeconds(limitMs))}`;
}

function wholeSeconds(ms: number): number {
  return Math.ceil(ms / 1_000) * 1_000;
}

function suspectsIn(run: SuiteRun, { undelayed }: SuiteRuns, { delayMs }: TypeRuns): readonly TimedFailure[] {
  return newFailures(run, undelayed).filter((failure) => excuseFor(failure, run, delayMs) === undefined);
}

/** A race may break another test in each run, so the runs continue while each has a suspect. */
function needsRepetition(ofType: TypeRuns, runs: SuiteRuns): boolean {
  const isSuspect = ofType.runs.every((run) => suspectsIn(run, runs, ofType).length > 0);
  return isSuspect && ofType.runs.length < MAX_DELAYED_RUNS && confirmedIn(ofType, runs).length === 0;
}

/** A test that has failed just after the last delivery may be a race too. With a shorter delay, its cache is current for longer. */
function needsShorterDelay(ofType: TypeRuns, runs: SuiteRuns): boolean {
  const [run] = ofType.runs;
  if (!run || suspectsIn(run, runs, ofType).length > 0) return false;
  return newFailures(run, runs.undelayed).some((failure) => {
    const { currentMs, lastLateEvent } = watchesAt(failure, run);
    return lastLateEvent !== undefined && currentMs >= ofType.delayMs;
  });
}

function objectsOnTime(ofType: TypeRuns, runs: SuiteRuns): ReadonlySet<string> {
  const names = ofType.runs.flatMap((run) =>
    objectsOfEarlierTimeouts(newFailures(run, runs.undelayed), suspectsIn(run, runs, ofType), run),
  );
  return new Set(names);
}

/** Returns the first failure of each such test. */
function confirmedIn(ofType: TypeRuns, runs: SuiteRuns): readonly ConfirmedFailure[] {
  const suspects = ofType.runs.flatMap((run) => suspectsIn(run, runs, ofType).map((failure) => ({ failure, run })));
  const byTest = Map.groupBy(suspects, ({ failure }) => failure.test);
  return [...byTest.values()].flatMap((same) => (same.some(({ run }) => run !== same[0]?.run) ? same.slice(0, 1) : []));
}

function resultOf(runs: SuiteRuns, setup: SuiteSetup): SuiteResult {
  const [baseline] = runs.undelayed;
  const races = runs.delayed.flatMap((ofType) => raceIn(ofType, confirmedIn(ofType, runs)) ?? []);
  const played = [...new Set(runs.delayed.map(({ type }) => type))];
  const gaps = gapsIn(runs).filter(({ type }) => !races.some((race) => race.delayed === type));
  const delayed = played.filter((type) => !gaps.some((gap) => gap.type === type));
  const others = typesWithEvents(baseline).filter((type) => !played.includes(type));
  const remaining = others.filter((type) => isTypeNamed(type, setup.resource));
  const unwanted = others.filter((type) => !remaining.includes(type));
  const fatal = gaps.find(({ isBroken }) => isBroken || delayed.length === 0);
  return {
    races,
    otherFailures: runs.delayed.flatMap((ofType) => otherFailuresIn(ofType, runs)),
    delaySeconds: setup.delayMs / 1_000,
    delayed,
    runs: runs.undelayed.length + runs.delayed.flatMap((ofType) => ofType.runs).length,
    passed: baseline.passed,
    failingAnyway: [...new Set(runs.undelayed.flatMap(({ failures }) => failures.map(({ test }) => test)))],
    notTried: [
      ...gaps.flatMap(({ type, reason }) => notTriedIfAny("delaying", [type], reason)),
      ...notTriedIfAny("delaying", remaining, `the trial has ended early: ${INTERRUPTED}`),
      ...notTriedIfAny("delaying", unwanted, "another type was chosen"),
    ],
    ...(fatal && { unfinished: { reason: `with ${fatal.type} delayed, ${fatal.reason}`, log: fatal.log } }),
  };
}

/** Returns the first gap of each type. */
function gapsIn({ undelayed, delayed }: SuiteRuns): readonly (Gap & { readonly type: string })[] {
  return [...Map.groupBy(delayed, ({ type }) => type)].flatMap(([type, ofType]) => {
    const gap = firstGap(
      ofType.flatMap(({ runs }) => runs),
      undelayed,
    );
    return gap ? [{ ...gap, type }] : [];
  });
}

function raceIn({ type, delayMs }: TypeRuns, confirmed: readonly ConfirmedFailure[]): SuiteRace | undefined {
  const [first] = confirmed;
  if (!first) return undefined;
  const { failure, run } = first;
  const { currentMs, lastLateEvent: event } = watchesAt(failure, run);
  if (!event) return undefined;
  return {
    delayed: type,
    delaySeconds: delayMs / 1_000,
    failures: confirmed.map((one) => withoutTime(one.failure)),
    currentSeconds: Math.round(currentMs) / 1_000,
    lastLateEvent: {
      text: `${event.resource}/${event.name} was ${event.verb}`,
      secondsBefore: Math.round((failure.at ?? 0) - event.deliveredAt) / 1_000,
    },
    cures: curesOfFramework(undefined, { name: "controller-runtime", minorVersion: undefined }),
  };
}

function otherFailuresIn(ofType: TypeRuns, runs: SuiteRuns): readonly OtherFailure[] {
  const delayed = ofType.type;
  const confirmed = runs.delayed.filter(({ type }) => type === delayed).flatMap((same) => confirmedIn(same, runs));
  const listed = new Set(confirmed.map(({ failure }) => failure.test));
  return ofType.runs.flatMap((run) => {
    const failures = newFailures(run, runs.undelayed).filter(({ test }) => !listed.has(test));
    for (const { test } of failures) listed.add(test);
    return failures.map((failure) => {
      const reason = excuseFor(failure, run, ofType.delayMs) ?? "the cache was current at a failure in only one run";
      return { ...withoutTime(failure), delayed, reason };
    });
  });
}

function withoutTime({ test, location, message }: TimedFailure): TestFailure {
  return { test, location, message };
}
