// Picks the lines from the program's log that help to explain a race.
//
// Suppose that every run with the race logs "job not found, creating it" and no other run does. That line leads
// straight to the faulty branch, so the report quotes it. We also quote the line that was logged closest to the blamed
// write.
import { parseLogLine, summarizeLine } from "../../../formats/log-lines/index.ts";
import { shapeOf } from "../judge/lasting-errors.ts";
import type { RunWrite } from "../play/recorder.ts";
import type { Race } from "../result.ts";
import type { OutputLine } from "../setup.ts";

const MAX_LINES = 5;
const MAX_SUMMARIES = 3;
const MAX_LINE_LENGTH = 500;
/** Lines logged more than this long before the blamed write are assumed to be from another reconcile. */
const EARLIER_MS = 5_000;
/** A line must be this close to a write to be about it. */
const NEAR_MS = 100;

type RunLog = readonly OutputLine[];

/**
 * Returns the lines that appear in every `racy` log and in no `usual` one, ignoring IDs and numbers. They're taken from
 * the last racy log, preferring warnings and errors, and then those closest to `at`.
 */
export function linesOnlyIn(
  racy: readonly RunLog[],
  usual: readonly RunLog[],
  at: number,
): Pick<Race, "evidence" | "logged"> {
  const racyShapes = racy.map((log) => new Set(log.map(shapeOf)));
  const usualShapes = new Set(usual.flat().map(shapeOf));
  const isTelling = (shape: string): boolean => !usualShapes.has(shape) && racyShapes.every((all) => all.has(shape));
  const log = racy.at(-1) ?? [];
  const lines = log.filter((line) => line.at >= at - EARLIER_MS && !isStackFrame(line) && isTelling(shapeOf(line)));
  const nearestFirst = lines.toSorted((a, b) => Math.abs(a.at - at) - Math.abs(b.at - at));
  const distinct = firstOfEach(nearestFirst, shapeOf);
  const bestFirst = [...distinct.filter(isComplaint), ...distinct.filter((line) => !isComplaint(line))];
  const best = new Set(bestFirst.slice(0, MAX_LINES));
  // Lines that only differ in their extra fields have the same summary.
  const summarized = new Set(firstOfEach([...best], (line) => summaryOf(line, log)).slice(0, MAX_SUMMARIES));
  return {
    evidence: lines.filter((line) => best.has(line)).map(({ text }) => text.slice(0, MAX_LINE_LENGTH)),
    logged: lines.filter((line) => summarized.has(line)).map((line) => summaryOf(line, log)),
  };
}

/**
 * Returns a summary of the last line before a write, or else the first one after it, which helps to find the code that
 * sent it.
 */
export function lineAt({ sentAt, respondedAt }: RunWrite, log: RunLog): OutputLine | undefined {
  const near = log.filter(
    (line) => line.at >= sentAt - NEAR_MS && line.at <= respondedAt + NEAR_MS && !isStackFrame(line),
  );
  // The line and the request reach us by different routes, so a line that was logged first may arrive a little later.
  const before = near.findLast(({ at }) => at <= respondedAt);
  if (before) return { at: Math.min(before.at, sentAt), text: summaryOf(before, log) };
  return near[0] && { at: near[0].at, text: summaryOf(near[0], log) };
}

function firstOfEach(lines: RunLog, keyOf: (line: OutputLine) => string): RunLog {
  return Array.from(Map.groupBy(lines, keyOf).values(), ([first]) => first as OutputLine);
}

function summaryOf(line: OutputLine, log: RunLog): string {
  const following = log.slice(log.indexOf(line) + 1);
  const end = following.findIndex((other) => !isStackFrame(other));
  const stack = following.slice(0, end < 0 ? undefined : end).map(({ text }) => text);
  return summarizeLine(line.text, stack);
}

function isComplaint({ text }: OutputLine): boolean {
  const { level = "info" } = parseLogLine(text);
  return level !== "info";
}

/** Go prints each function on a line without a space, and the other languages indent theirs. */
function isStackFrame({ text }: OutputLine): boolean {
  return /^\s/.test(text) || /^[\w.-]+\/\S+$|^\w+\.[\w.(*)]+$/.test(text);
}
