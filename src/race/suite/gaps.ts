// Checks whether the delayed runs of a type really tested it, so that we don't report "no race" without evidence.
//
// Suppose that a delay makes one Ginkgo spec time out, and fail-fast then skips the other 30. Nothing looks like a
// race, but those specs never ran. So every test that passes without a delay must either pass again, or fail in a way
// that oracle.ts can judge. Anything else is a gap, which we report with a remedy.
import { formatDuration, pluralize } from "../../library/base/index.ts";
import { failuresIn, type FailureVerdict, isLateEvent, type JudgedFailure } from "./oracle.ts";
import type { SuiteRun } from "./suite-run.ts";
import { isSubtest, type NamedTest, testKey } from "./test-results.ts";

/** Why runs leave open whether a type has a race. */
export interface Gap {
  readonly reason: string;
  /** What would settle it. */
  readonly remedy: string;
  /** False if the run was fine, and simply no object of the type changed. */
  readonly isBroken: boolean;
  readonly log: readonly string[];
}

export interface TypeEvidence {
  readonly runs: readonly SuiteRun[];
  /** The new failures from all runs. `confirmed` has those that repeated while the cache was up to date. */
  readonly failures: readonly JudgedFailure[];
  readonly confirmed: readonly JudgedFailure[];
}

const SHORTEN = "pass a shorter --delay";
const READ_LOG = "look for the cause in the test output, which --artifacts saves, and run the trial again";
const RUN_ALL = `keep a failure from ending or skipping other tests (fail-fast, a panic, an Ordered container), or ${SHORTEN}`;

/** Why a failure that is not confirmed does not count, and what would settle it. */
const EXCUSES: Readonly<Record<FailureVerdict, Pick<Gap, "reason" | "remedy">>> = {
  current: {
    reason: "the cache was up to date at the time of the failure in only one run",
    remedy: "run the trial with only that test",
  },
  busy: {
    reason: "the cache was up to date except for objects that kept changing",
    remedy: "pause those changes during the test, or make the test wait until they stop",
  },
  late: { reason: "events were still delayed when the test failed, so a timeout may be too short", remedy: SHORTEN },
  undelayed: { reason: "no event was delayed before the failure", remedy: READ_LOG },
  untimed: {
    reason: "the time of the failure is unknown",
    remedy:
      "make the test fail with a message, and use go test -json, a test binary with -test.v, or Ginkgo without -vv",
  },
  "several-messages": {
    reason: "several messages could be the failure, and the cache was only up to date for some of them",
    remedy: `assert with testify or Gomega, whose failures can be told apart from t.Log output, or ${SHORTEN}`,
  },
  "several-servers": {
    reason: "events were still delayed on only some of the API servers that the test may have used",
    remedy: "run the tests one at a time, with ginkgo --procs=1 or go test -p=1 -parallel=1",
  },
};

export function excuseOf({ verdict, watches }: JudgedFailure): Pick<Gap, "reason" | "remedy"> {
  const { reason, remedy } = EXCUSES[verdict];
  const example = verdict === "busy" ? watches?.busy[0] : undefined;
  return { reason: example ? `${reason}, such as ${example.resource}/${example.name}` : reason, remedy };
}

/**
 * Returns the first gap, or undefined if every run finished, at least one event was delayed, and every test is
 * accounted for.
 */
export function firstGap(evidence: TypeEvidence, undelayed: readonly SuiteRun[]): Gap | undefined {
  const { runs, failures } = evidence;
  const log = runs[0]?.log ?? [];
  const earlyEnd = runs.map(detectEarlyEnd).find(Boolean);
  if (earlyEnd) return earlyEnd;
  const missing = missingTests(runs, undelayed) ?? missingSpecs(runs, undelayed);
  if (!runs.some(({ events }) => events.some(isLateEvent))) {
    const isBroken = failures.length > 0 || missing !== undefined;
    return { reason: "no event was delayed", remedy: READ_LOG, isBroken, log };
  }
  if (missing === undefined) return findUnjudgedFailure(evidence);
  return { reason: missing, remedy: RUN_ALL, isBroken: true, log };
}

function detectEarlyEnd(run: SuiteRun): Gap | undefined {
  const { end, durationMs, log } = run;
  if (!end) {
    const duration = formatDuration(Math.ceil(durationMs / 1_000) * 1_000);
    const reason = `the run was stopped after ${duration}, so some tests may not have run`;
    return { reason, remedy: SHORTEN, isBroken: true, log };
  }
  if (end.isSuccess || failuresIn(run).length > 0) return undefined;
  return { reason: `the run ${end.text}, but did not report a failed test`, remedy: READ_LOG, isBroken: true, log };
}

function missingTests(runs: readonly SuiteRun[], undelayed: readonly SuiteRun[]): string | undefined {
  const passed = keysWith("passed", runs);
  const skipped = keysWith("skipped", runs);
  const failed = keysWith("failed", [...runs, ...undelayed]);
  const [baseline] = undelayed;
  if (!baseline) return undefined;
  const missing = baseline.results.filter((result) => {
    const key = testKey(result);
    if (result.outcome !== "passed" || passed.has(key) || failed.has(key)) return false;
    const top = topLevelOf(result);
    if (skipped.has(key) || top.test === result.test) return true;
    // A subtest's name may differ in each run, so compare how many of them ran.
    return !passed.has(testKey(top)) && runs.every((run) => subtestsRun(run, top) < subtestsRun(baseline, top));
  });
  const [first] = missing;
  const others = missing.length > 1 ? ` and ${pluralize(missing.length - 1, "other test")}` : "";
  return first && `${fullName(first)}${others} did not run to completion`;
}

function missingSpecs(runs: readonly SuiteRun[], [baseline]: readonly SuiteRun[]): string | undefined {
  if (!baseline) return undefined;
  for (const { package: name } of baseline.specs) {
    const missing = specsRun(baseline, name) - Math.max(...runs.map((run) => specsRun(run, name)));
    if (missing > 0)
      return `${fullName({ test: pluralize(missing, "spec"), package: name })} did not run to completion`;
  }
  return undefined;
}

function findUnjudgedFailure({ runs, failures, confirmed }: TypeEvidence): Gap | undefined {
  const judged = new Set([...confirmed, ...failures.filter(({ verdict }) => verdict === "late")].map(testKey));
  const open = failures.find((one) => !judged.has(testKey(one)) && !runs.some((run) => hasPassed(one, run, runs)));
  if (!open) return undefined;
  const { reason, remedy } = excuseOf(open);
  return { reason: `${fullName(open)} has failed, but ${reason}`, remedy, isBroken: true, log: [] };
}

/**
 * Whether the test passed in `run`. Without a result under its name, a spec counts as passed if its whole suite ran,
 * and a subtest if its parent passed with all of its subtests.
 */
function hasPassed(test: NamedTest, run: SuiteRun, runs: readonly SuiteRun[]): boolean {
  const own = run.results.filter((result) => testKey(result) === testKey(test));
  if (own.length > 0) return own.every(({ outcome }) => outcome === "passed");
  const top = topLevelOf(test);
  if (keysWith("passed", [run]).has(testKey(top)))
    return runs.every((other) => subtestsRun(other, top) <= subtestsRun(run, top));
  const count = specsRun(run, test.package);
  return count > 0 && runs.every((other) => specsRun(other, test.package) <= count);
}

function topLevelOf(named: NamedTest): NamedTest {
  return { package: named.package, test: named.test.replace(/\/.*/, "") };
}

function subtestsRun({ results }: SuiteRun, top: NamedTest): number {
  return results.filter((result) => result.outcome !== "skipped" && isSubtest(result, top)).length;
}

function specsRun({ specs }: SuiteRun, name: string): number {
  return specs.filter((suite) => suite.package === name).reduce((sum, { passed, failed }) => sum + passed + failed, 0);
}

function keysWith(wanted: JudgedFailure["outcome"], runs: readonly SuiteRun[]): ReadonlySet<string> {
  return new Set(runs.flatMap(({ results }) => results.filter(({ outcome }) => outcome === wanted).map(testKey)));
}

function fullName(named: NamedTest): string {
  return named.package === "" ? named.test : `${named.test} of ${named.package}`;
}
