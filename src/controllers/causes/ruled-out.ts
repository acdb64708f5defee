// Says how much to trust the suspicion that a controller's watch has stopped.
//
// That suspicion is what's left when nothing else explains why objects are waiting. If we could only read the last two
// minutes of the log, for example, an earlier error may have been missed. So each other cause is listed either as ruled
// out, or as not checked, with the reason.
import { formatDuration, oneLine } from "../../library/base/index.ts";
import { WHY_NO_LOG } from "../../cluster/findings/index.ts";
import { LONGEST_RETRY_MS } from "../../cluster/logs/index.ts";
import type { OverdueWaits } from "../followed/assess.ts";
import type { QueryContext } from "../row.ts";
import { SLACK_MS } from "./evidence.ts";
import type { CauseText } from "./cause-text.ts";
import { missingMetrics } from "./program-metrics.ts";
import type { ProgramFacts } from "./program.ts";

const MINUTE_MS = 60_000;
const HOW_TO_READ = "stalewatch controllers reads it from a cluster or a bundle";

/** Lists the other causes that were ruled out, and the sources that couldn't be read. */
export function ruledOutCauses(
  waiting: OverdueWaits,
  program: ProgramFacts,
  { details, inspection, now }: QueryContext,
): Pick<CauseText, "ruledOut" | "notChecked"> {
  const { pods, metrics, log } = program;
  const whyNoMetrics = typeof inspection?.metrics === "string" ? "Prometheus was not read" : "add --prometheus";
  const from = coveredFrom(program);
  const covered = from === undefined ? "" : coveredText(from, program, now);
  const whyNotAll = from !== undefined && from > logStart(waiting, program) ? `only ${covered} was read` : undefined;
  const checks: readonly (readonly [ruledOut: string, source: string, whyNot: string | undefined])[] = [
    ["a pod crash", "its pods", pods.problem],
    ["a rejected request in a condition or an Event", "Events", details.events(waiting.type).problem],
    [
      `a failing watch or request in ${covered}`,
      whyNotAll ? "the start of the wait" : "its log",
      log === undefined ? HOW_TO_READ : (whyLogIsUnread(program) ?? whyNotAll),
    ],
    [
      "a stuck worker, a deep queue and failing requests",
      "its metrics",
      metrics ? missingText(missingMetrics(metrics)) : whyNoMetrics,
    ],
  ];
  return {
    ruledOut: checks.flatMap(([what, , whyNot]) => (whyNot === undefined ? what : [])),
    notChecked: checks.flatMap(([, source, whyNot]) => (whyNot === undefined ? [] : oneLine(`${source} (${whyNot})`))),
  };
}

/** Whether the log was read far enough back to show any error that a client keeps retrying. */
export function coversRetries(waiting: OverdueWaits, program: ProgramFacts, now: number): boolean {
  const from = coveredFrom(program);
  return from !== undefined && from <= Math.max(logStart(waiting, program), now - LONGEST_RETRY_MS + MINUTE_MS);
}

/** Returns why the program's log is unusable. Undefined if it was read, or if logs are off. */
export function whyLogIsUnread({ log }: ProgramFacts): string | undefined {
  if (typeof log === "string") return WHY_NO_LOG[log];
  return log && log.coveredFrom === undefined ? "its lines have no timestamps" : undefined;
}

function coveredFrom({ log }: ProgramFacts): number | undefined {
  return typeof log === "object" ? log.coveredFrom : undefined;
}

/** Returns the time from which the log is needed: the start of the oldest wait, or of the container if that is later. */
function logStart({ assessment }: OverdueWaits, { pods }: ProgramFacts): number {
  return Math.max(assessment.due[0]?.sinceMs ?? 0, pods.startedAt ?? 0) + SLACK_MS;
}

function coveredText(from: number, { pods }: ProgramFacts, now: number): string {
  if (from <= (pods.startedAt ?? 0) + SLACK_MS) return "its whole log";
  const coveredMs = Math.max(0, now - from);
  const unitMs = coveredMs < MINUTE_MS ? 1_000 : MINUTE_MS;
  return `the last ${formatDuration(Math.floor(coveredMs / unitMs) * unitMs)} of its log`;
}

function missingText(missing: readonly string[]): string | undefined {
  return missing.length > 0 ? `Prometheus has no ${missing.join(", ")}` : undefined;
}
