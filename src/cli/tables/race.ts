// Prints the result of `stalewatch race`: each race with its timeline, and then what the trial covered.
//
// "No race found" is easy to overrate. If the sample failed even without a delay, for example, the controller may never
// have reached its racy code. So a passing trial lists more of its gaps, and the last line says how much it proves.
import { formatDuration, oneLine, pluralize } from "../../library/base/index.ts";
import { shellQuoted } from "../../cluster/findings/index.ts";
import {
  exactPattern,
  titlesToAccept,
  LISTEN_MS,
  type SampleState,
  describeAttempt,
  type Exercised,
  type Delay,
  type SceneName,
  type Race,
  type RaceDifference,
  type RaceResult,
} from "../../race/trial/index.ts";
import { indented } from "../output.ts";
import { styled, type Terminal } from "../terminal.ts";
import { aligned } from "./job.ts";

export const MAX_LISTED = 6;
const MAX_LISTED_AFTER_RACE = 1;
const MAX_OTHER_DIFFERENCES = 2;
const MAX_CRASH_LINES = 8;
const MAX_WHAT_LENGTH = 120;
const MAX_HARM_LENGTH = 400;
const MAX_QUOTE_LENGTH = 200;
/** No request shows that a program waits for a timer, so a result without a race names this gap until the user has chosen a time. */
const AFTER_PAUSE = `anything after a pause of over ${formatDuration(LISTEN_MS)}: if the controller resumes after RequeueAfter or another timer, set --settle higher than that interval`;

/** A race with what only the command knows. */
export interface ReportedRace extends Race {
  /** Repeats the runs that have shown the race. */
  readonly command?: string;
  /** It matches the patterns of `--accept`. */
  readonly accepted?: boolean;
}

/** Prints the races, and after them each fix once. */
export function renderRaces(
  races: readonly ReportedRace[],
  delayMs: number,
  terminal: Pick<Terminal, "color">,
): string {
  const reports = races.map((race) => `${renderRace(race, delayMs, terminal)}\n`);
  return reports.join("") + renderFixes(races);
}

export function renderFixes(races: readonly Pick<Race, "cures">[]): string {
  const fixes = new Set(races.flatMap((race) => race.cures));
  return fixes.size > 0 ? `${indented(listed("Fixes", [...fixes]), "")}\n` : "";
}

function raceTitle(delay: Delay, scene: SceneName, terminal: Pick<Terminal, "color">): string {
  return `${styled(terminal, ["bold", "red"], "Race")} with ${oneLine(describeAttempt(delay, scene))}:\n`;
}

/** The first three lines say what went wrong, and why. */
function renderRace(race: ReportedRace, delayMs: number, terminal: Pick<Terminal, "color">): string {
  const { harm, cause, command } = race;
  const others = otherDifferences(race);
  const logged = race.logged.filter((line) => !race.timeline.some(({ text }) => text.endsWith(line)));
  const moments = race.timeline.map(({ seconds, text }) => [`${seconds.toFixed(3)}s`, oneLine(text)]);
  const flags = titlesToAccept(race.differences).map((title) => `--accept ${shellQuoted(exactPattern(title))}`);
  const commands = [`Repeat it: ${command}`, `To accept it until it is fixed: ${flags.join(" ")}`];
  return [
    raceTitle({ lateness: race.lateness, resource: race.delayed, ms: delayMs }, race.scenario, terminal),
    indented([quoted(harm, MAX_HARM_LENGTH), ...(cause === "" ? [] : [`Cause: ${cause}`])], "  "),
    indented(
      firstOf(others, MAX_OTHER_DIFFERENCES).map((message) => `Also: ${message}`),
      "  ",
    ),
    moments.length > 0 ? `  Timeline:\n${aligned(moments, "    ")}` : "",
    section("Logged only in the runs with this race", logged),
    section("Log", race.log.slice(0, MAX_CRASH_LINES)),
    indented(command === undefined ? [] : commands, "  "),
  ].join("");
}

/** Leaves out the harm, and that an extra object remains. A state that lasts through several steps is named once. */
function otherDifferences({ harm, differences }: Race): readonly string[] {
  const firstOfEach = Array.from(Map.groupBy(differences, ({ title }) => title).values()).flatMap((same) =>
    same.some(({ message }) => harm.startsWith(message)) ? [] : same.slice(0, 1),
  );
  const follows = ({ kind, resource, name }: RaceDifference): boolean =>
    kind === "remains" && differences.some(({ title }) => title === `created ${resource}/${name}`);
  return firstOfEach.filter((difference) => !follows(difference)).map(({ message }) => message);
}

/** Says what the trial covers, and less of that after the report of a race. `settleMs` is the value of `--settle`. */
export function renderTrial(
  result: RaceResult & { readonly races: readonly ReportedRace[] },
  settleMs?: number,
): string {
  const { alsoTried, unconfirmed, exercised, samples, lastingErrors, notTried, pauseSeconds } = result;
  const races: readonly ReportedRace[] = result.races;
  const isPass = races.every((race) => race.accepted);
  const most = isPass ? MAX_LISTED : MAX_LISTED_AFTER_RACE;
  const gaps = notTried.map(({ what, reason }) => `${shortened(what)}: ${quoted(reason)}`);
  if (isPass && settleMs === undefined) gaps.push(AFTER_PAUSE);
  const writes = describeWrites(exercised);
  const withStatusFirst = samples.toSorted((a, b) => Math.sign(b.status.length) - Math.sign(a.status.length));
  const further = ` Also tried: ${pluralize(alsoTried.length, "delay")} of other kinds or in additional scenarios.`;
  const lines = [
    describeFound(result) + (alsoTried.length > 0 ? further : ""),
    ...(pauseSeconds === undefined
      ? []
      : [`The controller resumes work after pauses, so each step ended after ${pauseSeconds}s of inactivity.`]),
    ...(writes.length > 0
      ? [`Without a delay, the controller ${writes.slice(0, isPass ? undefined : 1).join("; ")}.`]
      : []),
    ...listed("State that the samples reached", withStatusFirst.map(describeSample), most),
    ...listed("Errors that persist in every run without a delay", lastingErrors, most),
    ...listed("Seen, but not confirmed", unconfirmed, most),
    ...listed("Not tried", gaps, most),
    describeWorth(result),
  ];
  return indented(lines, "");
}

export function describeFound(
  result: Pick<RaceResult, "delayed" | "delaySeconds" | "runs" | "unfinished"> & {
    readonly races: readonly Pick<ReportedRace, "delayed" | "accepted">[];
  },
  noun: string = "race",
): string {
  const { races, delayed, delaySeconds, runs, unfinished } = result;
  const accepted = races.filter((race) => race.accepted).length;
  const none = unfinished ? "The trial is unfinished, with no race so far" : "No race found";
  const found = races.length > 0 ? `Found ${pluralize(races.length, noun)}` : none;
  const known = accepted > 0 ? `, ${accepted} accepted,` : "";
  const delays = `Delayed by ${formatDuration(delaySeconds * 1_000)}, one at a time: ${delayed.join(", ")}.`;
  return `${found}${known} in ${pluralize(runs, "run")}. ${delayed.length > 0 ? delays : "Nothing was delayed."}`;
}

/** Says how much the trial is worth. */
function describeWorth({ samples, exercised, provesNothing, advice }: RaceResult): string {
  const stuck = samples.filter(({ failed, hasLastingError }) => failed || hasLastingError);
  const [first] = stuck;
  const help = advice === undefined ? "Read the controller's log with --artifacts DIR." : `It seems that ${advice}.`;
  if (first) {
    const others = stuck.length > 1 ? `, like ${pluralize(stuck.length - 1, "other sample")}` : "";
    const problem = `${first.resource}/${first.name} ${first.failed ? "has failed" : "has a persistent error"}${others}`;
    const worth = provesNothing ? "proves nothing" : "covers only what the controller does up to that point";
    return `Even without a delay, ${problem}, so the trial ${worth}. ${help}`;
  }
  if (provesNothing) return `Even without a delay, no sample became ready, so the trial proves nothing. ${help}`;
  if (exercised.some(({ created }) => created > 0))
    return "The trial covers only this scenario, and cannot see effects outside the cluster.";
  const hint = advice === undefined ? "If it should create objects, read its log with --artifacts DIR." : help;
  return `The controller did not create anything, so the trial proves little. ${hint}`;
}

function describeSample({ resource, name, status, message }: SampleState): string {
  const state = status.length > 0 ? quoted(status.join(", ")) : "no phase and no conditions";
  return `${resource}/${name}: ${state}${message === "" ? "" : ` (${quoted(message)})`}`;
}

export function quoted(text: string, most: number = MAX_QUOTE_LENGTH): string {
  return text.length > most ? `${text.slice(0, most)}...` : text;
}

function describeWrites(exercised: readonly Exercised[]): readonly string[] {
  return (["created", "changed", "deleted"] as const).flatMap((verb) => {
    const counts = exercised.filter((type) => type[verb] > 0).map((type) => `${type[verb]} ${type.resource}`);
    return counts.length > 0 ? `${verb} ${counts.join(", ")}` : [];
  });
}

function shortened(text: string): string {
  const end = text.length > MAX_WHAT_LENGTH ? text.lastIndexOf(", ", MAX_WHAT_LENGTH) : -1;
  return end > 0 ? `${text.slice(0, end)} and more` : text;
}

/** A list of at most one item is on the line of its title. */
export function listed(title: string, items: readonly string[], most: number = Infinity): readonly string[] {
  if (items.length === 0) return [];
  const shown = firstOf(items, most);
  return shown.length === 1 ? [`${title}: ${shown[0]}`] : [`${title}:`, ...shown.map((item) => `- ${item}`)];
}

/** Returns the first `most` items, and notes on the last one how many were left out. */
export function firstOf(items: readonly string[], most: number): readonly string[] {
  const more = items.length - most;
  return more > 0 ? [...items.slice(0, most - 1), `${items[most - 1]} (and ${more} more, which -o json has)`] : items;
}

export function section(title: string, lines: readonly string[]): string {
  return lines.length > 0 ? `  ${title}:\n${indented(lines, "    ")}` : "";
}
