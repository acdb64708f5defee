// The main loop of a trial of a suite: one run without a delay, one for each type, and a repetition and a control for a suspect.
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
import { excuseFor, newFailures, objectsOfEarlierTimeouts, watchesAt } from "./oracle.ts";
import type { OtherFailure, SuiteRace, SuiteResult, TestFailure } from "./result.ts";
import type { SuitePlan, SuiteRun } from "./suite-run.ts";

export const DEFAULT_SUITE_DELAY_MS = 300;
/** A delayed run may take this many times as long as the first, plus the extra time: each failed test waits out its timeout. */
const LIMIT_FACTOR = 3;
const LIMIT_EXTRA_MS = 120_000;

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

/** The runs with one type delayed. The second exists only if the first has a suspect. */
interface TypeRuns {
  readonly type: string;
  readonly first: SuiteRun;
  readonly second: SuiteRun | undefined;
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
  try {
    for (const type of types) {
      const delay: Delay = { lateness: "late", resource: type, ms: setup.delayMs };
      const first = await play(delay, limitMs);
      const suspects = suspectsIn(first, runs, setup);
      const onTime = objectsOfEarlierTimeouts(newFailures(first, runs.undelayed), suspects, first);
      const second = suspects.length > 0 ? await play(delay, limitMs, ", to repeat a failure", onTime) : undefined;
      const ofType = { type, first, second };
      if (runs.undelayed.length === 1 && confirmedIn(ofType, runs, setup).length > 0)
        runs.undelayed.push(await play(undefined, limitMs, ", in case the test also fails by itself"));
      runs.delayed.push(ofType);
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
  const time = `about ${formatDuration(wholeSeconds(types * serverMs))}, plus two runs for a suspect`;
  return `${tests}. Delaying ${pluralize(types, "type")} will take ${time}. A run is stopped after ${formatDuration(wholeSeconds(limitMs))}`;
}

function wholeSeconds(ms: number): number {
  return Math.ceil(ms / 1_000) * 1_000;
}

function suspectsIn(run: SuiteRun, { undelayed }: SuiteRuns, { delayMs }: SuiteSetup): readonly TimedFailure[] {
  return newFailures(run, undelayed).filter((failure) => excuseFor(failure, run, delayMs) === undefined);
}

function confirmedIn({ first, second }: TypeRuns, runs: SuiteRuns, setup: SuiteSetup): readonly TimedFailure[] {
  const repeated = new Set(second ? suspectsIn(second, runs, setup).map(({ test }) => test) : []);
  return suspectsIn(first, runs, setup).filter(({ test }) => repeated.has(test));
}

function resultOf(runs: SuiteRuns, setup: SuiteSetup): SuiteResult {
  const [baseline] = runs.undelayed;
  const delayed = runs.delayed.map(({ type }) => type);
  const others = typesWithEvents(baseline).filter((type) => !delayed.includes(type));
  const remaining = others.filter((type) => isTypeNamed(type, setup.resource));
  const unwanted = others.filter((type) => !remaining.includes(type));
  return {
    races: runs.delayed.flatMap((ofType) => raceIn(ofType, confirmedIn(ofType, runs, setup)) ?? []),
    otherFailures: runs.delayed.flatMap((ofType) => otherFailuresIn(ofType, runs, setup)),
    delaySeconds: setup.delayMs / 1_000,
    delayed,
    runs: runs.undelayed.length + runs.delayed.length + runs.delayed.filter(({ second }) => second).length,
    passed: baseline.passed,
    failingAnyway: [...new Set(runs.undelayed.flatMap(({ failures }) => failures.map(({ test }) => test)))],
    notTried: [
      ...notTriedIfAny("delaying", remaining, `the trial has ended early: ${INTERRUPTED}`),
      ...notTriedIfAny("delaying", unwanted, "another type was chosen"),
    ],
  };
}

function raceIn({ type, first }: TypeRuns, failures: readonly TimedFailure[]): SuiteRace | undefined {
  const [failure] = failures;
  const { currentMs = 0, lastLateEvent: event } = failure ? watchesAt(failure, first) : {};
  if (!failure || !event) return undefined;
  return {
    delayed: type,
    failures: failures.map(withoutTime),
    currentSeconds: Math.round(currentMs) / 1_000,
    lastLateEvent: {
      text: `${event.resource}/${event.name} was ${event.verb}`,
      secondsBefore: Math.round((failure.at ?? 0) - event.deliveredAt) / 1_000,
    },
    cures: curesOfFramework(undefined, { name: "controller-runtime", minorVersion: undefined }),
  };
}

function otherFailuresIn(ofType: TypeRuns, runs: SuiteRuns, setup: SuiteSetup): readonly OtherFailure[] {
  const { type: delayed, first, second } = ofType;
  const listed = new Set(confirmedIn(ofType, runs, setup).map(({ test }) => test));
  return (second ? [first, second] : [first]).flatMap((run) => {
    const failures = newFailures(run, runs.undelayed).filter(({ test }) => !listed.has(test));
    for (const { test } of failures) listed.add(test);
    const ofTests = failures.map((failure) => {
      const reason =
        excuseFor(failure, run, setup.delayMs) ?? "the cache was current at a failure in only one of two runs";
      return { ...withoutTime(failure), delayed, reason };
    });
    const ofCommand = problemOfCommand(run);
    return ofCommand === undefined ? ofTests : [...ofTests, { ...COMMAND, delayed, reason: ofCommand }];
  });
}

const COMMAND: TestFailure = { test: "the command", location: "", message: "" };

function problemOfCommand({ end, failures, durationMs }: SuiteRun): string | undefined {
  if (!end) return `a test hangs, so the run was stopped after ${formatDuration(wholeSeconds(durationMs))}`;
  return end.isSuccess || failures.length > 0 ? undefined : `the run ${end.text}, but has named no failed test`;
}

function withoutTime({ test, location, message }: TimedFailure): TestFailure {
  return { test, location, message };
}
