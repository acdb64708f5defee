import { formatDuration, oneLine, pluralize } from "../../runtime/base/index.ts";
import { describeDelay, type Race, type RaceResult } from "../../race/trial/index.ts";
import { styled, type Terminal } from "../terminal.ts";
import { aligned } from "./job.ts";

const MAX_LISTED = 8;

/** `command` repeats the runs that have shown the race. */
export function renderRace(
  race: Race,
  delayMs: number,
  command: string | undefined,
  terminal: Pick<Terminal, "color">,
): string {
  const title = `${styled(terminal, ["bold", "red"], "Race")} with ${oneLine(describeDelay({ resource: race.delayed, ms: delayMs }))}:\n`;
  const moments = race.timeline.map(({ seconds, text }) => [`${seconds.toFixed(3)}s`, oneLine(text)]);
  return [
    title,
    indented(firstOf(race.differences.map(({ message }) => message)), "  "),
    moments.length > 0 ? `\n  Timeline:\n${aligned(moments, "    ")}` : "",
    section("Log", race.log),
    section("Repeat it", command === undefined ? [] : [command]),
    section(
      "Cures",
      race.cures.map((cure) => `- ${cure}`),
    ),
    "\n",
  ].join("");
}

/** Says what the trial covers. */
export function renderTrial(result: RaceResult): string {
  const { races, delayed, delaySeconds, unchanged, unstable, unconfirmed, runs } = result;
  const found = races.length > 0 ? `Found ${pluralize(races.length, "race")}` : "No race found";
  const lines = [
    `${found} in ${runs} runs. Delayed by ${formatDuration(delaySeconds * 1_000)}, one at a time: ${delayed.join(", ")}.`,
    ...listed("Seen only once, so not counted", unconfirmed),
    ...listed("Not compared, because runs without a delay differ, which can be a race too", unstable),
    ...(unchanged.length > 0 ? [`Watched, but without an event to delay: ${unchanged.join(", ")}.`] : []),
    "The trial covers only this scenario, and sees no effect outside the cluster.",
  ];
  return indented(lines, "");
}

function listed(title: string, items: readonly string[]): readonly string[] {
  return items.length > 0 ? [`${title}: ${firstOf(items).join("; ")}.`] : [];
}

function firstOf(items: readonly string[]): readonly string[] {
  const more = items.length - MAX_LISTED;
  return more > 0 ? [...items.slice(0, MAX_LISTED), `and ${more} more, which -o json has`] : items;
}

export function section(title: string, lines: readonly string[]): string {
  return lines.length > 0 ? `\n  ${title}:\n${indented(lines, "    ")}` : "";
}

function indented(lines: readonly string[], indent: string): string {
  return lines.map((line) => `${indent}${oneLine(line)}\n`).join("");
}
