import { formatDuration, oneLine, pluralize } from "../../runtime/base/index.ts";
import type { Finding } from "../../monitor/findings/index.ts";
import { addLogs, type LogOptions, MAX_LOGS } from "../container-logs.ts";
import { EXIT } from "../errors.ts";
import { renderFinding } from "../tables/job.ts";
import { renderLog } from "../tables/jobs.ts";
import { note, type Terminal } from "../terminal.ts";
import { isBlocking } from "./problems.ts";
import type { JobState } from "./steps.ts";

export interface Ending {
  readonly jobs: readonly JobState[];
  readonly namespace: string;
  /** Set if the timeout has ended the wait. */
  readonly timeoutMs: number | undefined;
}

/** Prints why not all Jobs have succeeded, and returns the exit code. Reads logs only with `logs`. */
export async function report(ending: Ending, terminal: Terminal, logs: LogOptions | undefined): Promise<number> {
  const open = ending.jobs.filter(({ outcome }) => outcome === undefined || outcome === "failed");
  for (const { finding } of open) if (finding) terminal.out(`\n${renderFinding(finding, terminal)}`);
  if (logs) await printLogs(open, ending.namespace, terminal, logs);
  terminal.out(`\n${oneLine(summaryOf(ending))}\n`);
  return open.some((state) => state.outcome === "failed" || isBlocked(state)) ? EXIT.found : EXIT.failure;
}

function isBlocked({ outcome, finding, isUnread }: JobState): boolean {
  return outcome === undefined && !isUnread && finding !== undefined && isBlocking(finding);
}

/** For one Job, and for several. */
type Verdict = readonly [one: string, several: string];

const VERDICTS = {
  failed: ["has failed", "have failed"],
  blocked: ["is blocked", "are blocked"],
  deleted: ["was deleted before it finished", "were deleted before they finished"],
  lost: ["was deleted, and its result is unknown", "were deleted, and their results are unknown"],
  unread: ["could not be read", "could not be read"],
  absent: ["was not found", "were not found"],
  unfinished: ["has not finished yet", "have not finished yet"],
  succeeded: ["has succeeded", "have succeeded"],
} as const satisfies Record<string, Verdict>;

function verdictOf(state: JobState): Verdict {
  if (state.outcome) return VERDICTS[state.outcome];
  if (isBlocked(state)) return VERDICTS.blocked;
  if (state.isUnread) return VERDICTS.unread;
  return state.job ? VERDICTS.unfinished : VERDICTS.absent;
}

function summaryOf({ jobs, namespace, timeoutMs }: Ending): string {
  const groups = Map.groupBy(jobs, verdictOf);
  const parts = Object.values(VERDICTS).flatMap((verdict) => {
    const [first, ...more] = groups.get(verdict) ?? [];
    if (!first) return [];
    return more.length > 0 ? `${more.length + 1} Jobs ${verdict[1]}` : `Job ${namespace}/${first.name} ${verdict[0]}`;
  });
  const summary = parts.join("; ") || `found no Job with these labels in namespace ${namespace}`;
  return timeoutMs === undefined ? `${summary}.` : `Timed out after ${formatDuration(timeoutMs)}: ${summary}.`;
}

async function printLogs(
  jobs: readonly JobState[],
  namespace: string,
  terminal: Terminal,
  options: LogOptions,
): Promise<void> {
  const failedFirst = jobs.toSorted((a, b) => Number(b.outcome === "failed") - Number(a.outcome === "failed"));
  const sources = failedFirst.flatMap((state) => {
    const log = state.finding?.log ?? lastLogOf(state);
    return log ? { object: { namespace }, log } : [];
  });
  const { items, notes } = await addLogs(sources, options);
  for (const item of items) terminal.out(renderLog(item));
  for (const line of notes) note(terminal, line);
  if (sources.length === 0) note(terminal, "no logs: no pod has a container that runs or has run");
  if (sources.length > MAX_LOGS) note(terminal, `showing ${MAX_LOGS} of ${pluralize(sources.length, "log")}`);
}

/** Without a finding that names a container: one that runs, or else one that has failed. */
function lastLogOf({ pods }: JobState): Finding["log"] {
  const containers = pods.flatMap(({ metadata, status: { containerStatuses = [], initContainerStatuses = [] } }) =>
    [...containerStatuses, ...initContainerStatuses].map((status) => ({ ...status, pod: metadata.name })),
  );
  const chosen =
    containers.find(({ state }) => state?.running) ??
    containers.find(({ state, lastState }) => (state?.terminated ?? lastState?.terminated)?.exitCode);
  return chosen && { pod: chosen.pod, container: chosen.name, previous: chosen.state?.waiting !== undefined };
}
