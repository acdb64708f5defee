import type { ReplayResult, ReplayOptions } from "../../../../src/reports/replay.ts";
import { CREATED } from "../../builders.ts";
import { fileOf, jsonList, type WireObject } from "../files.ts";
import { replayFile } from "./replay-file.ts";

export type Line = Record<string, unknown>;

/** Time this many minutes after `CREATED`. */
export function after(minutes: number): string {
  return new Date(Date.parse(CREATED) + minutes * 60_000).toISOString();
}

export function listed(minutes: number, items: readonly WireObject[], kind = "List"): Line {
  const list = {
    ...(JSON.parse(jsonList(items)) as object),
    kind,
    ...(kind === "List" ? {} : { apiVersion: "batch/v1" }),
  };
  return { at: after(minutes), type: "LISTED", object: list };
}

export function event(minutes: number, type: string, object: WireObject): Line {
  return { at: after(minutes), type, object };
}

export function end(minutes: number): Line {
  return { at: after(minutes), type: "END" };
}

export function until(minutes: number): Pick<ReplayOptions, "until"> {
  return { until: Date.parse(after(minutes)) };
}

/** Creates a recording for the duration of the test, and returns its path. Its last line has no line break. */
export function recordingFile(lines: readonly (Line | string)[]): string {
  return fileOf(lines.map((line) => (typeof line === "string" ? line : JSON.stringify(line))).join("\n"), "r.ndjson");
}

export function replay(lines: readonly (Line | string)[], options: Partial<ReplayOptions> = {}): Promise<ReplayResult> {
  return replayFile(recordingFile(lines), { stepMs: 10_000, ...options });
}
