// Small texts that the lists of controllers and of failing objects share.
import { formatDuration } from "../../library/base/index.ts";
import type { NextStep } from "../../cluster/findings/index.ts";
import { stepLines } from "./job.ts";

/** Only several steps get numbers. */
export function nextLines(steps: readonly NextStep[]): readonly string[] {
  if (steps.length > 1) return ["Next:", ...stepLines(steps).map((line) => `  ${line}`)];
  return steps.flatMap(({ text, command }) => [`Next: ${text}`, ...(command === undefined ? [] : [`  ${command}`])]);
}

export function duration(seconds: number): string {
  if (seconds >= 1) return formatDuration(seconds * 1_000);
  return seconds > 0 && seconds < 0.1 ? "<0.1s" : `${Number(seconds.toFixed(1))}s`;
}
