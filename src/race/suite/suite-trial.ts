// The main loop for trying a Go test suite: one run without a delay, and then one for each watched type.
//
// Suppose that a test fails while Job events are delayed, although the cache had long caught up (see oracle.ts). We
// repeat that run. If the same test fails that way again, a second run without a delay checks that it isn't simply
// flaky, and then we report a race. All verdicts are derived from the runs each time, so that control can still clear
// one.
import { formatDuration, pluralize } from "../../library/base/index.ts";
import {
  frameworkFixes,
  type Delay,
  describeAttempt,
  InconclusiveError,
  INTERRUPTED,
  isTypeNamed,
  notTriedIfAny,
} from "../trial/index.ts";
import { excuseOf, firstGap, type Gap } from "./gaps.ts";
import { failuresIn, isSuspect, type JudgedFailure, newFailures, objectsForRepetition } from "./oracle.ts";
import type { OtherFailure, SuiteRace, SuiteResult, TestFailure } from "./result.ts";
import type { SuitePlan, SuiteRun } from "./suite-run.ts";
import { testKey } from "./test-results.ts";

export const DEFAULT_SUITE_DELAY_MS = 300;
/**
 * A delayed run may take this many times as long as the first, plus the extra time below, because each failing test
 * waits out its timeout.
 */
const LIMIT_FACTOR = 3;
const LIMIT_EXTRA_MS = 120_000;
/** The most runs for one type and delay, including repetitions. */
const MAX_DELAYED_RUNS = 4;
/** If a verdict is borderline (see `needsShorterDelay`), we try once more with the delay divided by this. */
const SHORTER_DIVISOR = 3;

const USE_SAMPLES =
  "try the controller itself: stalewatch race --install install.yaml --apply config/samples -- ./bin/manager";
const LIVE_READ =
  "Before the controller gives up on an object, or acts in a way that cannot be undone, read the object from the API server instead of the cache.";
/** The tests and the controller are one process and one user, so the proxy cannot tell their writes apart. */
const IF_OWN_WRITE = "If the late object was written by the controller rather than the test:";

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
    const typeRuns: TypeRuns = { type, delayMs, runs: [await play(delay, limitMs)] };
    while (needsRepetition(typeRuns, runs))
      typeRuns.runs.push(await play(delay, limitMs, ", to reproduce a failure", objectsOnTime(typeRuns, runs)));
    if (runs.undelayed.length === 1 && repeatedIn(typeRuns, runs).length > 0)
      runs.undelayed.push(await play(undefined, limitMs, ", in case the test also fails without a delay"));
    runs.delayed.push(typeRuns);
    return typeRuns;
  };
  try {
    for (const type of types) {
      if (needsShorterDelay(await tryType(type, setup.delayMs), runs))
        await tryType(type, Math.ceil(setup.delayMs / SHORTER_DIVISOR));
    }
  } catch (error) {
    if (setup.signal.aborted)
      setup.onInterrupt({
        ...buildResult(runs, setup),
        unfinished: { reason: INTERRUPTED, remedy: "run the trial again", log: [] },
      });
    throw error;
  }
  return buildResult(runs, setup);
}

/** Returns the title by which a user can accept a failure. */
export function titleOf({ test }: TestFailure): string {
  return `failed ${test}`;
}

function typesWithEvents({ events }: SuiteRun): readonly string[] {
  return [...new Set(events.map(({ resource }) => resource))].toSorted();
}

function typesToDelay(run: SuiteRun, wanted: string | undefined): readonly string[] {
  const { end, log } = run;
  if (run.hasBuildFailure || (!end?.isSuccess && (passedIn(run) === 0 || failuresIn(run).length === 0)))
    throw new InconclusiveError(
      `the command ${end?.text} without a delay`,
      "make its tests compile and pass first",
      log,
    );
  if (run.servers === 0)
    throw new InconclusiveError("no test started envtest's API server, so nothing was tried", USE_SAMPLES, log);
  const types = typesWithEvents(run);
  if (types.length === 0)
    throw new InconclusiveError("no test watched any changes, so there is nothing to delay", USE_SAMPLES, []);
  const selected = types.filter((type) => isTypeNamed(type, wanted));
  if (selected.length > 0) return selected;
  throw new InconclusiveError(`no test watched a change to ${wanted}`, `choose one of ${types.join(", ")}`, []);
}

function passedIn({ results, specs }: SuiteRun): number {
  return (
    results.filter(({ outcome }) => outcome === "passed").length + specs.reduce((sum, { passed }) => sum + passed, 0)
  );
}

function describeOutlook(run: SuiteRun, types: number, limitMs: number): string {
  const failed = failuresIn(run).length;
  const tests = `${pluralize(passedIn(run), "test")} passed${failed > 0 ? `, and ${failed} failed` : ""}`;
  const time = `about ${formatDuration(wholeSeconds(types * run.serverMs))}, plus two to four runs per suspected race`;
  return `${tests}. Delaying ${pluralize(types, "type")} will take ${time}. A run is stopped after ${formatDuration(wholeSeconds(limitMs))}`;
}

function wholeSeconds(ms: number): number {
  return Math.ceil(ms / 1_000) * 1_000;
}

function isCurrent({ verdict }: JudgedFailure): boolean {
  return verdict === "current";
}

/** A race may break a different test each time, so keep going while every run has a suspect and none has repeated. */
function needsRepetition(typeRuns: TypeRuns, runs: SuiteRuns): boolean {
  const hasSuspects = typeRuns.runs.every((run) => newFailures(run, runs.undelayed, typeRuns.delayMs).some(isSuspect));
  return hasSuspects && typeRuns.runs.length < MAX_DELAYED_RUNS && repeatedIn(typeRuns, runs).length === 0;
}

/**
 * A test that failed shortly after the last delivery may have hit a race too. A shorter delay leaves its cache up to
 * date for longer, which can settle that.
 */
function needsShorterDelay(typeRuns: TypeRuns, runs: SuiteRuns): boolean {
  const [run] = typeRuns.runs;
  if (!run || repeatedIn(typeRuns, runs).length > 0) return false;
  const failures = newFailures(run, runs.undelayed, typeRuns.delayMs);
  return !failures.some(isCurrent) && failures.some(({ watches }) => watches && watches.currentMs >= typeRuns.delayMs);
}

function objectsOnTime(typeRuns: TypeRuns, runs: SuiteRuns): ReadonlySet<string> {
  const names = typeRuns.runs.flatMap((run) =>
    objectsForRepetition(newFailures(run, runs.undelayed, typeRuns.delayMs), run),
  );
  return new Set(names);
}

/** Returns the first failure of each test that has failed with a current cache in two runs. */
function confirmedIn(typeRuns: TypeRuns, runs: SuiteRuns): readonly JudgedFailure[] {
  return repeatedIn(typeRuns, runs, isCurrent);
}

/** Returns the first failure of each test whose failures satisfy `counts` in at least two runs. */
function repeatedIn(
  typeRuns: TypeRuns,
  { undelayed }: SuiteRuns,
  counts: (failure: JudgedFailure) => boolean = isSuspect,
): readonly JudgedFailure[] {
  const suspects = typeRuns.runs.flatMap((run) =>
    firstOfEachTest(newFailures(run, undelayed, typeRuns.delayMs).filter(counts)),
  );
  return [...Map.groupBy(suspects, testKey).values()].flatMap((same) => (same.length > 1 ? same.slice(0, 1) : []));
}

function firstOfEachTest(failures: readonly JudgedFailure[]): readonly JudgedFailure[] {
  return [...Map.groupBy(failures, testKey).values()].flatMap((same) => same.slice(0, 1));
}

function failuresOfType(typeRuns: TypeRuns, { undelayed }: SuiteRuns): readonly JudgedFailure[] {
  return typeRuns.runs.flatMap((run) => newFailures(run, undelayed, typeRuns.delayMs));
}

function buildResult(runs: SuiteRuns, setup: SuiteSetup): SuiteResult {
  const [baseline] = runs.undelayed;
  const races = racesIn(runs);
  const racy = new Set(races.flatMap((race) => [race.delayed, ...race.alsoDelayed]));
  const played = [...new Set(runs.delayed.map(({ type }) => type))];
  const gaps = gapsIn(runs);
  const untried = gaps.filter(({ type }) => !racy.has(type));
  const delayed = played.filter((type) => !untried.some((gap) => gap.type === type));
  const others = typesWithEvents(baseline).filter((type) => !played.includes(type));
  const remaining = others.filter((type) => isTypeNamed(type, setup.resource));
  const unwanted = others.filter((type) => !remaining.includes(type));
  const fatal = gaps.find(({ isBroken }) => isBroken || delayed.length === 0);
  return {
    races,
    otherFailures: otherFailuresIn(runs, races),
    delaySeconds: setup.delayMs / 1_000,
    delayed,
    runs: runs.undelayed.length + runs.delayed.flatMap((typeRuns) => typeRuns.runs).length,
    passed: passedIn(baseline),
    failingAnyway: [...new Set(runs.undelayed.flatMap(failuresIn).map(({ test }) => test))],
    notTried: [
      ...untried.flatMap(({ type, reason }) => notTriedIfAny("delaying", [type], reason)),
      ...notTriedIfAny("delaying", remaining, `the trial ended early: ${INTERRUPTED}`),
      ...notTriedIfAny("delaying", unwanted, "another type was chosen"),
    ],
    ...(fatal && {
      unfinished: { reason: `with ${fatal.type} delayed, ${fatal.reason}`, remedy: fatal.remedy, log: fatal.log },
    }),
  };
}

/** Returns the first gap of each type. */
function gapsIn(runs: SuiteRuns): readonly (Gap & { readonly type: string })[] {
  return [...Map.groupBy(runs.delayed, ({ type }) => type)].flatMap(([type, same]) => {
    const evidence = {
      runs: same.flatMap((typeRuns) => typeRuns.runs),
      failures: same.flatMap((typeRuns) => failuresOfType(typeRuns, runs)),
      confirmed: same.flatMap((typeRuns) => confirmedIn(typeRuns, runs)),
    };
    const gap = firstGap(evidence, runs.undelayed);
    return gap ? [{ ...gap, type }] : [];
  });
}

/** Returns the confirmed races. If several types cause the same failure, it's reported under the first. */
function racesIn(runs: SuiteRuns): readonly SuiteRace[] {
  const all = runs.delayed.flatMap((typeRuns) => confirmedIn(typeRuns, runs).map((failure) => ({ failure, typeRuns })));
  const byFailure = [...Map.groupBy(all, ({ failure }) => `${testKey(failure)} ${failure.message?.location}`).values()];
  const ownWrites = frameworkFixes(undefined, runs.undelayed[0].goLibrary).map((fix) => `${IF_OWN_WRITE} ${fix}`);
  return runs.delayed.flatMap((typeRuns) => {
    const own = byFailure.filter(([first]) => first?.typeRuns === typeRuns).flat();
    const watches = own[0]?.failure.watches;
    if (!watches) return [];
    const event = watches.lastLateEvent;
    return {
      delayed: typeRuns.type,
      alsoDelayed: [...new Set(own.map((one) => one.typeRuns.type))].filter((type) => type !== typeRuns.type),
      delaySeconds: typeRuns.delayMs / 1_000,
      failures: own.filter((one) => one.typeRuns === typeRuns).map(({ failure }) => asReported(failure)),
      currentSeconds: Math.round(watches.currentMs) / 1_000,
      lastLateEvent: {
        text: `${event.resource}/${event.name} was ${event.verb}`,
        secondsBefore: Math.round(watches.at - event.deliveredAt) / 1_000,
      },
      cures: [LIVE_READ, ...ownWrites],
    };
  });
}

function otherFailuresIn(runs: SuiteRuns, races: readonly SuiteRace[]): readonly OtherFailure[] {
  const confirmed = new Set(races.flatMap(({ failures }) => failures.map(testKey)));
  return [...Map.groupBy(runs.delayed, ({ type }) => type)].flatMap(([delayed, same]) =>
    firstOfEachTest(same.flatMap((typeRuns) => failuresOfType(typeRuns, runs)))
      .filter((failure) => !confirmed.has(testKey(failure)))
      .map((failure) => ({ ...asReported(failure), delayed, reason: excuseOf(failure).reason })),
  );
}

function asReported({ test, package: name, message }: JudgedFailure): TestFailure {
  return { test, package: name, location: message?.location ?? "", message: message?.text ?? "" };
}
