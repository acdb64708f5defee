// Converts the records of workloads and their runs to and from the state file.
//
// We don't save when a workload's trouble was last seen, because that changes with every evaluation. On loading, we
// assume that it has lasted until now.
import { hasFields, isRecord } from "../../library/base/index.ts";
import { joinInputHashes } from "../../library/kube/index.ts";
import type { FinishedRun, RecordOfRuns, SavedRuns } from "../../cluster/objects/index.ts";
import type { WorkloadRecord } from "../evaluation/workloads.ts";

const TROUBLE = { job: "string", uid: "string", check: "string", sinceMs: "number" } as const;
const RUN = { job: "string", createdMs: "number", endMs: "number", laterFromMs: "number" } as const;

/** Enough to show how often a workload runs. */
const MAX_SAVED_RUNS = 6;

/** Prepares a record for the state file. Leaves out the times that change with every evaluation. */
export function savedWorkload({ latest, ...others }: WorkloadRecord): object {
  return { ...others, latest: latest && { ...latest, seenMs: undefined } };
}

/** Prepares the records for the state file. A record with just one success isn't worth saving. */
export function savedRuns(records: readonly RecordOfRuns[]): readonly SavedRuns[] {
  return records
    .filter(({ recent, failures }) => recent.length > 1 || failures.length > 0)
    .map((record) => record.toSaved(MAX_SAVED_RUNS));
}

/** Decodes the records of the state file as if their trouble had lasted until `now`, and throws if they are invalid. */
export function workloadsIn(saved: unknown, now: number): readonly WorkloadRecord[] {
  return (Array.isArray(saved) ? saved : [saved]).map((entry: unknown) => {
    if (!isWorkload(entry)) throw new Error("it contains an invalid workload");
    return {
      ...entry,
      latest: entry.latest && { ...notAfter(now, entry.latest), seenMs: now },
      ...(entry.inherited && { inherited: notAfter(now, entry.inherited) }),
      ...(entry.lastSuccessMs !== undefined && { lastSuccessMs: Math.min(entry.lastSuccessMs, now) }),
    };
  });
}

/** Corrects a start in the future, which a clock that was ahead has left. */
function notAfter<T extends { readonly sinceMs: number }>(now: number, observed: T): T {
  return { ...observed, sinceMs: Math.min(observed.sinceMs, now) };
}

/** Decodes the records of runs, and throws if they are invalid. */
export function runsIn(saved: unknown): readonly SavedRuns[] {
  if (!Array.isArray(saved) || !saved.every(isRuns)) throw new Error("it contains an invalid record of runs");
  return saved.map((record) => ({ ...record, failures: record.failures.map(withLikeness) }));
}

type OlderRun = FinishedRun & Partial<Record<"hookPhases" | "wordInput" | "setupInput", number>>;

/** Older runs have the parts of their `likeness`. Without it, the success of a chart's other Job would make up for the failure. */
function withLikeness({ hookPhases, wordInput, setupInput, ...run }: OlderRun): FinishedRun {
  if (wordInput === undefined) return run;
  return { ...run, likeness: hookPhases ?? joinInputHashes({ command: Math.max(0, wordInput), setup: setupInput }) };
}

function isRuns(value: unknown): value is SavedRuns {
  if (!isRecord(value) || typeof value["key"] !== "string") return false;
  const { recent, failures, lastSuccess, retriesMs, earlier, inputResults = {} } = value;
  return (
    [recent, failures, lastSuccess === undefined ? [] : [lastSuccess]].every((runs) => isListOf(runs, RUN)) &&
    isNumbers(retriesMs) &&
    (earlier === undefined || isShare(earlier)) &&
    isRecord(inputResults) &&
    Object.values(inputResults).every(isInputs)
  );
}

function isInputs(value: unknown): boolean {
  return isListOf(value, { input: "number", firstMs: "number" }) && value.every(({ endsMs }) => isNumbers(endsMs));
}

function isShare(value: unknown): boolean {
  if (!isRecord(value) || typeof value["untilMs"] !== "number" || !isNumbers(value["results"])) return false;
  return value["spell"] === undefined || hasFields(value["spell"], { sinceMs: "number", kind: "string" });
}

function isNumbers(value: unknown): boolean {
  return Array.isArray(value) && value.every((item) => typeof item === "number");
}

function isWorkload(value: unknown): value is WorkloadRecord {
  if (!isRecord(value) || typeof value["key"] !== "string") return false;
  const { latest, inherited, lastSuccessMs = 0 } = value;
  return (
    [latest, inherited].every((trouble) => trouble === undefined || hasFields(trouble, TROUBLE)) &&
    typeof lastSuccessMs === "number"
  );
}

export function isListOf(value: unknown, types: Parameters<typeof hasFields>[1]): value is Record<string, unknown>[] {
  return Array.isArray(value) && value.every((item) => hasFields(item, types));
}
