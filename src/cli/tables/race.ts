import { formatDuration, oneLine, pluralize } from "../../runtime/base/index.ts";
import { shellQuoted } from "../../monitor/findings/index.ts";
import {
  causesOf,
  LISTEN_MS,
  type SampleState,
  describeAttempt,
  type Exercised,
  type Race,
  type RaceResult,
} from "../../race/trial/index.ts";
import { indented } from "../output.ts";
import { styled, type Terminal } from "../terminal.ts";
import { aligned } from "./job.ts";

const MAX_LISTED = 8;
const MAX_WHAT_LENGTH = 300;
const MAX_QUOTE_LENGTH = 200;
/** No request shows that a program waits for a timer, so a result without a race names this gap until the user has chosen a time. */
const AFTER_PAUSE = `what follows a pause of over ${formatDuration(LISTEN_MS)}: if the program proceeds by RequeueAfter or another timer, set --settle above its interval`;

/** A race with what only the command knows. */
export interface ReportedRace extends Race {
  /** Repeats the runs that have shown the race. */
  readonly command?: string;
  /** It matches the patterns of `--accept`. */
  readonly accepted?: boolean;
}

export function renderRace(race: ReportedRace, delayMs: number, terminal: Pick<Terminal, "color">): string {
  const { command } = race;
  const title = `${styled(terminal, ["bold", "red"], "Race")} with ${oneLine(describeAttempt({ lateness: race.lateness, resource: race.delayed, ms: delayMs }, race.scenario))}:\n`;
  const moments = race.timeline.map(({ seconds, text }) => [`${seconds.toFixed(3)}s`, oneLine(text)]);
  const cures = race.cures.map((cure) => `- ${cure}`);
  const flags = new Set(causesOf(race).map((difference) => `--accept ${shellQuoted(difference.title)}`));
  return [
    title,
    indented(firstOf(race.differences.map(({ message }) => message)), "  "),
    moments.length > 0 ? `\n  Timeline:\n${aligned(moments, "    ")}` : "",
    section("Logged only in the runs with this race", race.evidence),
    section("Log", race.log),
    section("Repeat it", command === undefined ? [] : [command]),
    section("Cures", cures),
    section("To let it pass until it is fixed", command === undefined ? [] : [[...flags].join(" ")]),
    "\n",
  ].join("");
}

/** Says what the trial covers. `settleMs` is the value of `--settle`. */
export function renderTrial(
  result: RaceResult & { readonly races: readonly ReportedRace[] },
  settleMs?: number,
): string {
  const { alsoTried, unconfirmed, exercised, samples, lastingErrors, notTried, pauseSeconds } = result;
  const races: readonly ReportedRace[] = result.races;
  const gaps = notTried.map(({ what, reason }) => `${shortened(what)}: ${reason}`);
  if (races.every((race) => race.accepted) && settleMs === undefined) gaps.push(AFTER_PAUSE);
  const lines = [
    headlineOf(result),
    ...(pauseSeconds === undefined
      ? []
      : [`The program continues after pauses, so a step ended after ${pauseSeconds}s without work.`]),
    ...listed("Also tried", alsoTried),
    ...listed("Seen, but not confirmed", firstOf(unconfirmed)),
    ...listed("Without a delay, the program", deedsOf(exercised)),
    ...listed("The samples got this far", firstOf(samples.map(describeSample))),
    ...listed("Errors that last in each run without a delay", lastingErrors.map(quoted)),
    ...listed("Not tried", gaps),
    lastLineOf(result),
  ];
  return indented(lines, "");
}

function headlineOf(result: RaceResult & { readonly races: readonly ReportedRace[] }): string {
  const { delayed, delaySeconds, runs, unfinished } = result;
  const races: readonly ReportedRace[] = result.races;
  const accepted = races.filter((race) => race.accepted).length;
  const none = unfinished ? "The trial is unfinished, with no race so far" : "No race found";
  const found = races.length > 0 ? `Found ${pluralize(races.length, "race")}` : none;
  const known = accepted > 0 ? `, ${accepted} accepted,` : "";
  const delays = `Delayed by ${formatDuration(delaySeconds * 1_000)}, one at a time: ${delayed.join(", ")}.`;
  return `${found}${known} in ${pluralize(runs, "run")}. ${delayed.length > 0 ? delays : "Nothing was delayed."}`;
}

/** Says how much the trial is worth. */
function lastLineOf({ samples, exercised, provesNothing, advice }: RaceResult): string {
  const stuck = samples.filter(({ failed, hasLastingError }) => failed || hasLastingError);
  const [first] = stuck;
  const help = advice === undefined ? "Read the program's log with --artifacts DIR." : `It seems that ${advice}.`;
  if (first) {
    const others = stuck.length > 1 ? `, like ${pluralize(stuck.length - 1, "other sample")}` : "";
    const problem = `${first.resource}/${first.name} ${first.failed ? "has failed" : "has a lasting error"}${others}`;
    const worth = provesNothing ? "proves nothing" : "covers only what the program does until then";
    return `Even without a delay, ${problem}, so the trial ${worth}. ${help}`;
  }
  if (exercised.some(({ created }) => created > 0))
    return "The trial covers only this scenario, and sees no effect outside the cluster.";
  const hint = advice === undefined ? "If it should create objects, read its log with --artifacts DIR." : help;
  return `The program has created nothing, so the trial says little. ${hint}`;
}

function describeSample({ resource, name, status, message }: SampleState): string {
  const state = status.length > 0 ? quoted(status.join(", ")) : "no phase and no conditions";
  return `${resource}/${name}: ${state}${message === "" ? "" : ` (${quoted(message)})`}`;
}

function quoted(text: string): string {
  return text.length > MAX_QUOTE_LENGTH ? `${text.slice(0, MAX_QUOTE_LENGTH)}...` : text;
}

function deedsOf(exercised: readonly Exercised[]): readonly string[] {
  return (["created", "changed", "deleted"] as const).flatMap((verb) => {
    const counts = exercised.filter((type) => type[verb] > 0).map((type) => `${type[verb]} ${type.resource}`);
    return counts.length > 0 ? `${verb} ${counts.join(", ")}` : [];
  });
}

function shortened(text: string): string {
  const end = text.length > MAX_WHAT_LENGTH ? text.lastIndexOf(", ", MAX_WHAT_LENGTH) : -1;
  return end > 0 ? `${text.slice(0, end)} and more, which -o json has` : text;
}

function listed(title: string, items: readonly string[]): readonly string[] {
  return items.length > 0 ? [`${title}:`, ...items.map((item) => `- ${item}`)] : [];
}

function firstOf(items: readonly string[]): readonly string[] {
  const more = items.length - MAX_LISTED;
  return more > 0 ? [...items.slice(0, MAX_LISTED), `and ${more} more, which -o json has`] : items;
}

export function section(title: string, lines: readonly string[]): string {
  return lines.length > 0 ? `\n  ${title}:\n${indented(lines, "    ")}` : "";
}
