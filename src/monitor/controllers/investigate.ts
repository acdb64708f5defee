// Picks the worst problem of a row, and collects what can explain it. Pods and Events are listed only for a row in trouble.
import type { Wait } from "../profiles/index.ts";
import type { ControllerView } from "./answer.ts";
import { explain } from "./causes/explain.ts";
import { evidenceInMetrics } from "./causes/metrics.ts";
import { podsOf } from "./causes/pods.ts";
import { metricsOfWorkload } from "./causes/program-metrics.ts";
import type { Program } from "./causes/program.ts";
import { quotedRefusals } from "./causes/refusals.ts";
import type { Loop } from "./followed/write-loops.ts";
import { hungProblem, lostTypeProblem, refusalProblem } from "./problems/hampered.ts";
import { type Problem, worstOf } from "./problems/problem.ts";
import { stopProblem } from "./problems/stopped-process.ts";
import type { ControllerObjects, QueryContext, Row } from "./row.ts";

/** Younger waits are the normal time of an answer. */
export const PENDING_AFTER_MS = 10_000;

/** The state of one type of a row. */
export interface Examined {
  readonly objects: ControllerObjects;
  readonly waits: readonly Wait[];
  readonly loops: readonly Loop[];
  readonly problems: readonly Problem[];
}

interface Investigated extends Pick<ControllerView, "log" | "noLog"> {
  readonly problem: Problem | undefined;
  /** Lines of evidence. */
  readonly facts: readonly string[];
}

export function investigate(row: Row, examined: readonly Examined[], context: QueryContext): Investigated {
  const { process } = row;
  const { details, inspection, now } = context;
  const isNamed = inspection?.named.has(row.name) ?? false;
  const all = inspection?.metrics;
  const metrics = process.workload && typeof all === "object" ? metricsOfWorkload(all, process.workload) : undefined;
  // A sidecar lists them before the threshold, so that a finding has its cause from the start.
  const needsPods = isNamed || isTroubled(row, examined, now);
  const listed = needsPods ? podsOf(process, details, now) : undefined;
  const refusals = examined.flatMap(({ objects, waits }) =>
    quotedRefusals(objects, waits, { process, startedAt: listed?.startedAt }, context),
  );
  // Only its log can confirm what an Event says.
  const pods = listed ?? (refusals.length > 0 ? podsOf(process, details, now) : {});
  const program: Program = { process, pods, metrics, refusals: refusals.toSorted((a, b) => a.since - b.since) };
  const worst = worstOf([
    ...examined.flatMap(({ problems }) => problems),
    stopProblem(process, context),
    refusalProblem(program, context),
    hungProblem(program, context),
    lostTypeProblem(row, context),
  ]);
  return { ...explain(worst, program, isNamed, context), facts: metrics ? evidenceInMetrics(metrics) : [] };
}

function isTroubled({ process, lostType }: Row, examined: readonly Examined[], now: number): boolean {
  const isLate = ({ isRemark, sinceMs }: Wait): boolean => !isRemark && now - sinceMs >= PENDING_AFTER_MS;
  const hasTrouble = ({ objects, waits, problems }: Examined): boolean =>
    objects.waits.refused.size > 0 || waits.some(isLate) || problems.some(({ severity }) => severity !== "info");
  return process.stoppedAt !== undefined || lostType !== undefined || examined.some(hasTrouble);
}

/** A program that crashes again and again has been down since the first crash, and not only since it was last ready. */
export function withStartOfLoop(row: Row, { details, now }: QueryContext): Row {
  const { process } = row;
  if (process.stoppedAt === undefined) return row;
  const { loopsSince = process.stoppedAt } = podsOf(process, details, now);
  return { ...row, process: { ...process, stoppedAt: Math.min(process.stoppedAt, loopsSince) } };
}
