// Picks the lines of the program's log that only the runs with a race have, as evidence for the report.
import type { OutputLine } from "../setup.ts";

const MAX_LINES = 5;
const MAX_LINE_LENGTH = 500;
/** Generated names, and all words with a digit, such as times, UIDs and versions. */
const VARYING = /-[bcdfghjklmnpqrstvwxz2-9]{5,10}\b|\b[\da-f]{4,}\b|\b[a-z]*\d\w*/gi;

/** Returns the lines that all `racy` logs have and no `usual` one, ignoring IDs and numbers: those of the last racy log nearest to `at`. */
export function linesOnlyIn(
  racy: readonly (readonly OutputLine[])[],
  usual: readonly (readonly OutputLine[])[],
  at: number,
): readonly string[] {
  const racyShapes = racy.map((log) => new Set(log.map(shapeOf)));
  const usualShapes = new Set(usual.flat().map(shapeOf));
  const isTelling = (shape: string): boolean => !usualShapes.has(shape) && racyShapes.every((all) => all.has(shape));
  const lines = (racy.at(-1) ?? []).filter((line) => !isStackFrame(line) && isTelling(shapeOf(line)));
  const nearestFirst = lines.toSorted((a, b) => Math.abs(a.at - at) - Math.abs(b.at - at));
  const oneOfEachShape = Array.from(Map.groupBy(nearestFirst, shapeOf).values(), ([nearest]) => nearest);
  const chosen = new Set(oneOfEachShape.slice(0, MAX_LINES));
  return lines.filter((line) => chosen.has(line)).map(({ text }) => text.slice(0, MAX_LINE_LENGTH));
}

/** Returns the line without what differs between runs. */
export function shapeOf({ text }: OutputLine): string {
  return text.replace(VARYING, "").replace(/\s+/g, " ");
}

/** Go prints each function on a line without a space, and the other languages indent theirs. */
function isStackFrame({ text }: OutputLine): boolean {
  return /^\s/.test(text) || /^[\w.-]+\/\S+$/.test(text);
}
