import { formatDuration, oneLine, conclusionOf } from "../../library/base/index.ts";
import type { NextStep } from "../../cluster/findings/index.ts";
import { EXIT_FOR } from "../errors.ts";
import { titled } from "../output.ts";
import { renderFinding, stepLines } from "../tables/job.ts";
import { renderLog } from "../tables/log.ts";
import type { Terminal } from "../terminal.ts";
import { isBlocking, isNotable, isRetrying } from "./problems.ts";
import type { JobState } from "./steps.ts";

export interface Ending {
  readonly jobs: readonly JobState[];
  readonly namespace: string;
  /** Set if the timeout has ended the wait. */
  readonly timeoutMs: number | undefined;
}

/** Prints why not all Jobs have succeeded. */
export function report(ending: Ending, terminal: Terminal): void {
  const open = ending.jobs.filter(({ outcome }) => outcome === undefined || outcome === "failed");
  for (const { finding, log } of open) {
    if (finding && (isNotable(finding) || isRetrying(finding) || ending.timeoutMs !== undefined)) {
      terminal.out(`\n${renderFinding(finding, terminal)}`);
    }
    if (log) terminal.out(renderLog({ object: ending, log }));
  }
  terminal.out(`\n${oneLine(summaryOf(ending))}\n`);
}

export function reportSteps(title: string, steps: readonly NextStep[], terminal: Terminal): void {
  if (steps.length > 0) terminal.out(`\n${titled(title, stepLines(steps))}`);
}

/** Only success counts as fine, so a wait that found no Job is unknown too. */
export function exitCodeOf(jobs: readonly JobState[]): number {
  const open = jobs.filter(({ outcome }) => outcome !== "succeeded");
  const hasProblem = open.some((state) => state.outcome === "failed" || isBlocked(state));
  const unknowns = jobs.length === 0 ? ["no Job was found"] : open.map(({ name }) => `Job ${name} has not succeeded`);
  return EXIT_FOR[conclusionOf({ hasProblem, unknowns })];
}

export function isBlocked({ outcome, finding, isUnread }: JobState): boolean {
  return outcome === undefined && !isUnread && finding !== undefined && isBlocking(finding);
}

/** For one Job, and for several. */
type Phrase = readonly [one: string, several: string];

const PHRASES = {
  failed: ["has failed", "have failed"],
  blocked: ["is blocked", "are blocked"],
  deleted: ["was deleted before it finished", "were deleted before they finished"],
  lost: ["was deleted, and its result is unknown", "were deleted, and their results are unknown"],
  unread: ["could not be read", "could not be read"],
  absent: ["was not found", "were not found"],
  retrying: [
    "has not finished yet, and is retrying after a failure",
    "have not finished yet, and are retrying after a failure",
  ],
  unfinished: ["has not finished yet", "have not finished yet"],
  succeeded: ["has succeeded", "have succeeded"],
} as const satisfies Record<string, Phrase>;

function phraseOf(state: JobState): Phrase {
  if (state.outcome) return PHRASES[state.outcome];
  if (isBlocked(state)) return PHRASES.blocked;
  if (state.isUnread) return PHRASES.unread;
  if (state.finding && isRetrying(state.finding)) return PHRASES.retrying;
  return state.job ? PHRASES.unfinished : PHRASES.absent;
}

function summaryOf({ jobs, namespace, timeoutMs }: Ending): string {
  const groups = Map.groupBy(jobs, phraseOf);
  const parts = Object.values(PHRASES).flatMap((phrase) => {
    const [first, ...more] = groups.get(phrase) ?? [];
    if (!first) return [];
    return more.length > 0 ? `${more.length + 1} Jobs ${phrase[1]}` : `Job ${namespace}/${first.name} ${phrase[0]}`;
  });
  const summary = parts.join("; ") || `found no Job with these labels in namespace ${namespace}`;
  return timeoutMs === undefined ? `${summary}.` : `Timed out after ${formatDuration(timeoutMs)}: ${summary}.`;
}
