// Reads the annotation that mutes a check's alerts until a date, such as `image-pull=2026-12-31`.
//
// A Job inherits the silences of its owner, so annotating a CronJob covers all of its runs. An invalid entry silences
// nothing, and is reported as a mistake so that the user finds out why the alert still fires.
import { bareValue, oneLine, parseTime } from "../library/base/index.ts";
import type { DeepReadonly, Job, KubeObject } from "../library/kube/index.ts";
import { annotationNames, type ClusterView, cronJobOf, findAnnotation } from "../cluster/objects/index.ts";
import { renamedCheck } from "./renamed-ids.ts";
import { allChecks } from "./order.ts";

const SILENCE_ENTRY = /^([\w-]+)\s*=(.*)$/;

const SILENCE_MISTAKE = `annotation ${annotationNames.silence}: `;

/** The checks that a failing run can trigger on its way from the first crash to the final failure. */
const FAILING: ReadonlySet<string> = new Set(["crash-loop", "index-failed", "job-failed", "no-success"]);

/**
 * Whether a silence applies to a check. Silencing a failure also silences its retries, but not the other way around.
 */
function covers(silenced: string, checkId: string): boolean {
  return silenced === checkId || ((silenced === "job-failed" || silenced === "no-success") && FAILING.has(checkId));
}

/** What the silence annotation of an object, such as `image-pull=2026-12-31`, means for one check: no alerts until that time. */
export interface Silence {
  /** Until when the annotation silences the check, wall time in milliseconds. Undefined if it does not. */
  readonly untilMs: number | undefined;
  /** One sentence per invalid entry. */
  readonly mistakes: readonly string[];
  /** One sentence per entry that silences the check with an old id. */
  readonly remarks: readonly string[];
}

/** Parses the annotation. A date without a time ends the silence at midnight UTC, when that day begins. Invalid entries silence nothing. */
export function silenceOf(object: DeepReadonly<KubeObject>, checkId: string, now: number): Silence {
  const mistakes: string[] = [];
  const remarks: string[] = [];
  let untilMs: number | undefined;
  const annotation = findAnnotation(object, annotationNames.silence);
  for (const entry of annotation ? bareValue(annotation.text).split(",").map(bareValue) : []) {
    const [, typed = "", until = ""] = SILENCE_ENTRY.exec(entry) ?? [];
    const id = renamedCheck(typed) ?? typed;
    const end = endOfSilence(entry, bareValue(until));
    if (typeof end === "string") {
      mistakes.push(SILENCE_MISTAKE + oneLine(end));
    } else if (!allChecks.some((check) => check.id === id)) {
      mistakes.push(`${SILENCE_MISTAKE}there is no check "${id}"`);
    } else if (covers(id, checkId) && end > now) {
      untilMs = Math.max(end, untilMs ?? 0);
      if (id !== typed) remarks.push(`note: ${typed} in annotation ${annotationNames.silence} is now called ${id}`);
    }
  }
  return { untilMs, mistakes, remarks };
}

/** Like `silenceOf`, for the Job or else its owner. Adds a mistake if the annotation is only on one of its pods. */
export function silenceOfJob(job: DeepReadonly<Job>, checkId: string, cluster: ClusterView, now: number): Silence {
  const own = silenceOf(job, checkId, now);
  if (own.untilMs !== undefined) return own;
  const owner = cronJobOf(job, cluster) ?? cluster.ownerOf(job);
  const inherited = owner ? silenceOf(owner, checkId, now) : own;
  const mistakes = new Set([...own.mistakes, ...inherited.mistakes]);
  const pods = inherited.untilMs === undefined ? cluster.podsOf(job.metadata.uid) : [];
  if (pods.some((pod) => silenceOf(pod, checkId, now).untilMs !== undefined))
    mistakes.add(`${SILENCE_MISTAKE}${checkId} is silenced on the pod only: annotate the Job or its owner`);
  return { ...inherited, mistakes: [...mistakes] };
}

/** Returns wall time in milliseconds, or the mistake in the entry. */
function endOfSilence(entry: string, until: string): number | string {
  const time = parseTime(until);
  if (time === undefined) return `"${entry}" must have the form image-pull=2026-12-31`;
  if (time === "impossible") return `"${until}" does not exist`;
  return time.lacks === "zone" ? `"${until}" needs a time zone, such as Z or +02:00` : time.ms;
}
