import { shellQuoted } from "../../cluster/findings/index.ts";
import {
  type OtherFailure,
  type SuiteRace,
  type SuiteResult,
  type TestFailure,
  titleOf,
} from "../../race/suite/index.ts";
import { formatDuration, oneLine, pluralize } from "../../library/base/index.ts";
import { indented } from "../output.ts";
import { styled, type Terminal } from "../terminal.ts";
import { describeFound, firstOf, listed, MAX_LISTED, quoted, renderFixes, section } from "./race.ts";

const MAX_LATER_FAILURES = 3;

type ReportedSuiteRace = SuiteRace & { readonly command: string; readonly accepted: boolean };
type ReportedSuite = Omit<SuiteResult, "races"> & { readonly races: readonly ReportedSuiteRace[] };

export function renderSuite(result: ReportedSuite, terminal: Pick<Terminal, "color">): string {
  const { passed, otherFailures, failingAnyway, notTried } = result;
  const races = result.races.filter(({ accepted }) => !accepted);
  const reports = races.map((race) => renderSuiteRace(race, terminal));
  const gaps = notTried.map(({ what, reason }) => `${what}: ${reason}`);
  const lines = [
    `${describeFound(result, "confirmed failure")} Without a delay, ${pluralize(passed, "test")} passed.`,
    ...listed("Failed only with a delay, which does not prove a race", describeOthers(otherFailures), MAX_LISTED),
    ...listed("Not compared, because they also fail without a delay", failingAnyway, MAX_LISTED),
    ...listed("Not tried", gaps),
    "The trial covers only what these tests assert.",
  ];
  return reports.join("") + renderFixes(races) + indented(lines, "");
}

function renderSuiteRace(race: ReportedSuiteRace, terminal: Pick<Terminal, "color">): string {
  const { failures, currentSeconds, lastLateEvent } = race;
  const [first, ...later] = failures;
  const flags = failures.map((failure) => `--accept ${shellQuoted(titleOf(failure))}`);
  const delay = formatDuration(race.delaySeconds * 1_000);
  const explanation = [
    `${describeTest(first)} fails, although the cache had been up to date for ${inSeconds(currentSeconds)}:`,
    ...(first?.message ?? "").split("\n").map((line) => `  ${quoted(line)}`),
    `The last late event, delivered ${inSeconds(lastLateEvent.secondsBefore)} before that: ${lastLateEvent.text}`,
    ...(race.alsoDelayed.length > 0 ? [`The same happens with late events for ${race.alsoDelayed.join(", ")}.`] : []),
    "Either a race produced the wrong result, or the test gives up before the controller retries. To find out, increase the test's timeout.",
    "If the test reads from the manager's cached client, the fault may be in the test.",
  ];
  return [
    `${styled(terminal, ["bold", "red"], "A test fails")} with ${oneLine(race.delayed)} delayed by ${delay}:\n`,
    indented(explanation, "  "),
    section("Later failures, possibly caused by this one", firstOf(later.map(describeTest), MAX_LATER_FAILURES)),
    indented([`Repeat it: ${race.command}`, `To accept it until it is fixed: ${flags.join(" ")}`], "  "),
    "\n",
  ].join("");
}

function describeTest(failure: TestFailure | undefined): string {
  const { test = "", location = "" } = failure ?? {};
  return location === "" ? test : `${location.replace(`${process.cwd()}/`, "")} (${quoted(test)})`;
}

function describeOthers(failures: readonly OtherFailure[]): readonly string[] {
  const groups = Map.groupBy(failures, (failure) => `${failure.reason}: ${describeTest(failure)}`);
  return [...groups].map(
    ([text, same]) => `with ${[...new Set(same.map(({ delayed }) => delayed))].join(" or ")} delayed, ${text}`,
  );
}

function inSeconds(seconds: number): string {
  return formatDuration(Math.round(seconds * 10) * 100);
}
