import { oneLine, parseTime } from "../../runtime/base/index.ts";
import type { DeepReadonly, KubeObject } from "../../runtime/kube/index.ts";
import { annotationNames } from "../objects/index.ts";
import { renamedCheck } from "./deprecated.ts";
import { allChecks } from "./order.ts";

const SILENCE_ENTRY = /^([\w-]+) *=(.*)$/;

const SILENCE_MISTAKE = `annotation ${annotationNames.silence}: `;

export interface Silence {
  /** Until when the annotation silences the check, wall time in milliseconds. Undefined if it does not. */
  readonly untilMs: number | undefined;
  /** One sentence per invalid entry. */
  readonly mistakes: readonly string[];
  /** One sentence per entry that silences the check with a deprecated id. */
  readonly remarks: readonly string[];
}

/** A date without a time ends the silence at midnight UTC, when that day begins. Invalid entries silence nothing. */
export function silenceOf({ metadata }: DeepReadonly<KubeObject>, checkId: string, now: number): Silence {
  const mistakes: string[] = [];
  const remarks: string[] = [];
  let untilMs: number | undefined;
  for (const entry of metadata.annotations?.[annotationNames.silence]?.split(",") ?? []) {
    const [, typed = "", until = ""] = SILENCE_ENTRY.exec(entry.trim()) ?? [];
    const id = renamedCheck(typed) ?? typed;
    const end = endOfSilence(entry.trim(), until.trim());
    if (typeof end === "string") {
      mistakes.push(SILENCE_MISTAKE + oneLine(end));
    } else if (!allChecks.some((check) => check.id === id)) {
      mistakes.push(`${SILENCE_MISTAKE}there is no check "${id}"`);
    } else if (id === checkId && end > now) {
      untilMs = Math.max(end, untilMs ?? 0);
      if (id !== typed)
        remarks.push(`note: ${typed} in annotation ${annotationNames.silence} is deprecated: use ${id}`);
    }
  }
  return { untilMs, mistakes, remarks };
}

/** Returns wall time in milliseconds, or the mistake in the entry. */
function endOfSilence(entry: string, until: string): number | string {
  const time = parseTime(until);
  if (time === undefined) return `"${entry}" must have the form image-pull=2026-12-31`;
  if (time === "impossible") return `"${until}" does not exist`;
  return time.lacks === "zone" ? `"${until}" needs a time zone, such as Z or +02:00` : time.ms;
}
