// Says which sources were read behind a suspicion, and which were not.
import { formatDuration, oneLine } from "../../../runtime/base/index.ts";
import { WHY_NO_LOG } from "../../findings/index.ts";
import { LONGEST_RETRY_MS } from "../../logs/index.ts";
import type { Waiting } from "../followed/assess.ts";
import type { QueryContext } from "../row.ts";
import { SLACK_MS } from "./evidence.ts";
import type { Explanation } from "./explanation.ts";
import { missingMetrics } from "./program-metrics.ts";
import type { Program } from "./program.ts";

const MINUTE_MS = 60_000;
const HOW_TO_READ = "stalewatch controllers --logs reads it from a cluster or a bundle";

export function checksBehind(
  waiting: Waiting,
  program: Program,
  { details, inspection, now }: QueryContext,
): Pick<Explanation, "ruledOut" | "notChecked"> {
  const { pods, metrics, log } = program;
  const whyNoMetrics = typeof inspection?.metrics === "string" ? "Prometheus was not read" : "add --prometheus";
  const from = coveredFrom(program);
  const covered = from === undefined ? "" : coveredText(from, program, now);
  const whyNotAll = from !== undefined && from > startOf(waiting, program) ? `only ${covered} was read` : undefined;
  const checks: readonly (readonly [ruledOut: string, source: string, whyNot: string | undefined])[] = [
    ["a crash of its pod", "its pods", pods.problem],
    ["a refusal in a condition or an Event", "Events", details.events(waiting.type).problem],
    [
      `a failing watch or request in ${covered}`,
      whyNotAll ? "the start of the wait" : "its log",
      log === undefined ? HOW_TO_READ : (whyLogIsUnread(program) ?? whyNotAll),
    ],
    [
      "a hung worker, a deep queue and failing requests",
      "its metrics",
      metrics ? missingText(missingMetrics(metrics)) : whyNoMetrics,
    ],
  ];
  return {
    ruledOut: checks.flatMap(([what, , whyNot]) => (whyNot === undefined ? what : [])),
    notChecked: checks.flatMap(([, source, whyNot]) => (whyNot === undefined ? [] : oneLine(`${source} (${whyNot})`))),
  };
}

/** Whether the lines that were read would show each error that a client repeats. */
export function coversRetries(waiting: Waiting, program: Program, now: number): boolean {
  const from = coveredFrom(program);
  return from !== undefined && from <= Math.max(startOf(waiting, program), now - LONGEST_RETRY_MS + MINUTE_MS);
}

/** Undefined if it was read, or if logs are off. */
export function whyLogIsUnread({ log }: Program): string | undefined {
  if (typeof log === "string") return WHY_NO_LOG[log];
  return log && log.coveredFrom === undefined ? "its lines have no times" : undefined;
}

function coveredFrom({ log }: Program): number | undefined {
  return typeof log === "object" ? log.coveredFrom : undefined;
}

/** The log of a container has nothing from before its start. */
function startOf({ assessment }: Waiting, { pods }: Program): number {
  return Math.max(assessment.due[0]?.sinceMs ?? 0, pods.startedAt ?? 0) + SLACK_MS;
}

function coveredText(from: number, { pods }: Program, now: number): string {
  if (from <= (pods.startedAt ?? 0) + SLACK_MS) return "its whole log";
  const coveredMs = Math.max(0, now - from);
  const unitMs = coveredMs < MINUTE_MS ? 1_000 : MINUTE_MS;
  return `the last ${formatDuration(Math.floor(coveredMs / unitMs) * unitMs)} of its log`;
}

function missingText(missing: readonly string[]): string | undefined {
  return missing.length > 0 ? `Prometheus has no ${missing.join(", ")}` : undefined;
}
