// Converts the state of releases up to 0.10.0, which had no table of problems. They saved a workload's alerts in its
// record, and the start of an object's failure as a state. Both become pending problems: they keep their ages, and open
// as soon as they're seen.
import { hasFields, type Json } from "../../library/base/index.ts";
import { resources } from "../../library/kube/index.ts";
import { alertedCheckOf } from "../../checks/index.ts";
import { parseWorkloadKey } from "../../cluster/findings/index.ts";
import { pluralOf } from "../../cluster/sources/index.ts";
import type { SavedProblem } from "../../problems/index.ts";
import type { RaisedAlert } from "../alerts/run-alerts.ts";
import { alertId, JOB_PROBLEMS, type WorkloadAlert } from "../alerts/workload-alert.ts";
import { isListOf } from "./saved-workloads.ts";

/** UID of the object, name and token of the state, and since when it was observed (wall time in milliseconds). */
export type StateLine = readonly [uid: string, name: string, token: string, sinceMs: number];

/** 0.8.0 listed stand-ins as alerts of their own. */
type EarlierAlert = Omit<RaisedAlert, "standIns"> & Partial<RaisedAlert>;

const FAILING = "failing/";
const ALERT = { name: "string", check: "string", sinceMs: "number", message: "string" } as const;

/** Throws if a record is invalid. */
export function migrate(saved: Json & { readonly states: readonly StateLine[] }): {
  readonly states: readonly StateLine[];
  readonly problems: unknown;
  readonly troubles: unknown;
} {
  const { states, problems, troubles, workloads = [] } = saved;
  const records = (Array.isArray(workloads) ? workloads : [workloads]).map(splitRecord);
  return {
    states: states.filter(([uid]) => !uid.startsWith(FAILING)),
    problems: problems ?? [...states.flatMap(problemOfObject), ...records.flatMap((record) => record.problems)],
    troubles: troubles ?? records.map((record) => record.trouble),
  };
}

/** Its type wasn't saved, so it waits for all of them to be read. */
function problemOfObject([uid, , , sinceMs]: StateLine): SavedProblem | [] {
  if (!uid.startsWith(FAILING)) return [];
  return { kind: "object", id: uid.slice(FAILING.length), namespace: "", parts: ["*"], sinceMs, seenMs: sinceMs };
}

function splitRecord(record: unknown): { readonly trouble: Json; readonly problems: readonly SavedProblem[] } {
  if (!hasFields(record, { key: "string" }) || !areAlerts(record["alerts"]))
    throw new Error("it contains an invalid workload");
  const { alerts: _, ...trouble } = record;
  const [workload, alerts] = [String(record["key"]), record["alerts"]];
  const own = alerts.filter((alert) => alertedCheckOf(alert) === alert.check);
  const problems = own.map((alert): SavedProblem => {
    const others = alerts.filter((other) => other !== alert && alertedCheckOf(other) === alert.check);
    const { name, check, sinceMs, message, isShared, standIns = others } = alert;
    const texts = { cause: "", coveredBy: "", state: "", message, firstMessage: "" };
    const phase = { message, standIns };
    const detail: WorkloadAlert = { workload, name, check, sinceMs, severity: "warning", ...texts, isShared, phase };
    const subject = { id: alertId(detail), namespace: parseWorkloadKey(workload).namespace };
    return { kind: JOB_PROBLEMS, ...subject, parts: [pluralOf(resources.jobs)], sinceMs, seenMs: sinceMs, detail };
  });
  return { trouble, problems };
}

function areAlerts(value: unknown): value is readonly EarlierAlert[] {
  return (
    isListOf(value, ALERT) &&
    value.every(({ standIns = [] }) => isListOf(standIns, { name: "string", check: "string" }))
  );
}
