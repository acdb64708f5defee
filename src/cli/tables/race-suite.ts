import { shellQuoted } from "../../monitor/findings/index.ts";
import {
  type OtherFailure,
  type SuiteRace,
  type SuiteResult,
  type TestFailure,
  titleOf,
} from "../../race/suite/index.ts";
import { formatDuration, pluralize } from "../../runtime/base/index.ts";
import { indented } from "../output.ts";
import type { Terminal } from "../terminal.ts";
import { describeFound, firstOf, listed, MAX_LISTED, quoted, raceTitle, renderCures, section } from "./race.ts";

const MAX_LATER_FAILURES = 3;

type ReportedSuiteRace = SuiteRace & { readonly command: string; readonly accepted: boolean };
type ReportedSuite = Omit<SuiteResult, "races"> & { readonly races: readonly ReportedSuiteRace[] };

export function renderSuite(result: ReportedSuite, terminal: Pick<Terminal, "color">): string {
  const { passed, otherFailures, failingAnyway, notTried } = result;
  const races = result.races.filter(({ accepted }) => !accepted);
  const reports = races.map((race) => renderSuiteRace(race, terminal));
  const gaps = notTried.map(({ what, reason }) => `${what}: ${reason}`);
  const lines = [
    `${describeFound(result)} Without a delay, ${pluralize(passed, "test")} passed.`,
    ...listed("Failed only with a delay, which proves no race", otherFailures.map(describeOther), MAX_LISTED),
    ...listed("Not compared, because they also fail without a delay", failingAnyway, MAX_LISTED),
    ...listed("Not tried", gaps),
    "The trial covers only what these tests assert.",
  ];
  return reports.join("") + renderCures(races) + indented(lines, "");
}

function renderSuiteRace(race: ReportedSuiteRace, terminal: Pick<Terminal, "color">): string {
  const { failures, currentSeconds, lastLateEvent } = race;
  const [first, ...later] = failures;
  const flags = failures.map((failure) => `--accept ${shellQuoted(titleOf(failure))}`);
  const explanation = [
    `${describeTest(first)} fails, although the cache had been current for ${inSeconds(currentSeconds)}:`,
    ...(first?.message ?? "").split("\n").map((line) => `  ${quoted(line)}`),
    `The last late event, delivered ${inSeconds(lastLateEvent.secondsBefore)} before that: ${lastLateEvent.text}`,
    "If the test reads from the manager's cached client, the fault may be in the test.",
  ];
  return [
    raceTitle({ lateness: "late", resource: race.delayed, ms: race.delaySeconds * 1_000 }, "samples", terminal),
    indented(explanation, "  "),
    section("Later failures, which may follow from it", firstOf(later.map(describeTest), MAX_LATER_FAILURES)),
    indented([`Repeat it: ${race.command}`, `To let it pass until it is fixed: ${flags.join(" ")}`], "  "),
    "\n",
  ].join("");
}

function describeTest(failure: TestFailure | undefined): string {
  const { test = "", location = "" } = failure ?? {};
  return location === "" ? test : `${location.replace(`${process.cwd()}/`, "")} (${quoted(test)})`;
}

function describeOther(failure: OtherFailure): string {
  return `with ${failure.delayed} delayed, ${failure.reason}: ${describeTest(failure)}`;
}

function inSeconds(seconds: number): string {
  return formatDuration(Math.round(seconds * 10) * 100);
}
