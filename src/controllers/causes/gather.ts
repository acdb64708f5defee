// Reads one controller's pods, log, metrics, conditions and RBAC, and collects the evidence in them. Events are
// expensive to list, so that only happens if something looks wrong.
import type { Severity } from "../../cluster/findings/index.ts";
import type { WantedLog } from "../../cluster/logs/index.ts";
import type { Wait } from "../../cluster/profiles/index.ts";
import type { ControllerObjects, QueryContext, ControllerRow } from "../row.ts";
import type { CauseEvidence } from "./evidence.ts";
import { withFailingObjects } from "./failing-objects.ts";
import { evidenceInLog } from "./log.ts";
import { longHungWorker } from "./metrics.ts";
import { evidenceInPods, podsOf, type ProgramPods } from "./pods.ts";
import { metricsOfWorkload } from "./program-metrics.ts";
import type { ProgramFacts } from "./program.ts";
import { evidenceInObjects } from "./refusals.ts";
import { evidenceInRoles } from "./roles.ts";

/** A wait only counts from this age. Anything shorter is a controller's normal reaction time. */
export const PENDING_AFTER_MS = 10_000;
/** A workload whose status has changed within this time may have a container that crashes. */
const RECENT_STATUS_MS = 10 * 60_000;
/** We search the log for the names of at most this many waiting objects. */
const MAX_SEARCHED_NAMES = 20;

/** The objects of one resource type of a controller, with their current waits and problems. */
export interface TypeState {
  readonly objects: ControllerObjects;
  readonly waits: readonly Wait[];
  readonly problems: readonly { readonly severity: Severity }[];
}

interface GatheredEvidence {
  readonly program: ProgramFacts;
  readonly evidence: readonly CauseEvidence[];
}

export function gatherEvidence(
  row: ControllerRow,
  examined: readonly TypeState[],
  context: QueryContext,
): GatheredEvidence {
  const { process } = row;
  const { details, inspection, logs, now } = context;
  // Ignore waits within the normal reaction time, because each one could cost a list of Events.
  const isPending = ({ isRemark, sinceMs }: Wait): boolean => !isRemark && now - sinceMs >= PENDING_AFTER_MS;
  const waits = examined.flatMap((one) => one.waits.filter(isPending)).toSorted((a, b) => a.sinceMs - b.sinceMs);
  // A sidecar lists pods before the threshold, so that a finding has its cause from the start.
  const isUrgent = inspection?.named.has(row.name) === true || waits.length > 0 || isTroubled(row, examined);
  const listed = podsIfNeeded(row, isUrgent, context);
  const inObjects = examined.flatMap((one) =>
    evidenceInObjects(one.objects, one.waits.filter(isPending), { process, startedAt: listed?.startedAt }, context),
  );
  const pods = listed ?? (inObjects.length > 0 ? podsOf(process, details, now) : {});
  const wanted = logToRead({ process, pods, waits }, isUrgent || inObjects.length > 0);
  if (wanted) context.onWantedLog?.(wanted);
  const program: ProgramFacts = {
    process,
    pods,
    log: wanted && logs?.logOf(wanted),
    metrics: metricsOf(row, context),
    waits,
    byType: row.byType,
    lastReconcileAt: Math.max(...row.byType.map((objects) => objects.waits.lastTraceAt)),
  };
  // Refusals are not why a program has stopped, unless its log says so.
  const refusals = process.stoppedAt === undefined ? [...inObjects, ...evidenceInRoles(program, context)] : [];
  const evidence = [
    ...evidenceInPods(pods, now),
    ...evidenceInLog(program, context),
    ...refusals,
    ...longHungWorker(program, now),
  ];
  return { program, evidence: withFailingObjects(evidence, program) };
}

function metricsOf({ process: { workload } }: ControllerRow, { inspection }: QueryContext): ProgramFacts["metrics"] {
  const all = inspection?.metrics;
  return workload && typeof all === "object" ? metricsOfWorkload(all, workload) : undefined;
}

function isTroubled({ process, lostType }: ControllerRow, examined: readonly TypeState[]): boolean {
  const hasTrouble = ({ objects, problems }: TypeState): boolean =>
    objects.waits.refused.size > 0 || problems.some(({ severity }) => severity !== "info");
  return process.stoppedAt !== undefined || lostType !== undefined || examined.some(hasTrouble);
}

function podsIfNeeded(
  { process }: ControllerRow,
  isUrgent: boolean,
  { details, logs, now }: QueryContext,
): ProgramPods | undefined {
  const hasChanged = now - (process.workload?.object.statusWrite?.at ?? 0) < RECENT_STATUS_MS;
  if (isUrgent || hasChanged) return podsOf(process, details, now);
  return logs && podsOf(process, details, now, true);
}

function logToRead(
  { process, pods: { log, startedAt }, waits }: Pick<ProgramFacts, "process" | "pods" | "waits">,
  isInTrouble: boolean,
): WantedLog | undefined {
  const namespace = process.workload?.object.metadata.namespace ?? "";
  const changes = waits
    .slice(0, MAX_SEARCHED_NAMES)
    .map(({ object, sinceMs }) => ({ name: object.metadata.name, at: sinceMs }));
  return log && { namespace, log, startedAt, changes, isTroubled: isInTrouble };
}
