// The form in which problems outlive a process. More people can read the saved state than the cluster's objects, so a
// problem that isn't open is only saved with its times, and an open one with what its kind declares to be public.
import { isRecord } from "../library/base/index.ts";
import type { ProblemEntry, ProblemSubject } from "./problems.ts";

/** When a problem was last seen changes all the time. Rounding it down keeps that from causing a write. */
const SEEN_STEP_MS = 10 * 60_000;

export interface SavedProblem extends ProblemSubject {
  readonly kind: string;
  readonly sinceMs: number;
  readonly seenMs: number;
  /** Only if it's open. */
  readonly severity?: "warning" | "critical";
  readonly isRecovering?: true;
  readonly detail?: unknown;
}

/** Converts the details of one kind of problem. */
export interface SavedDetail<D> {
  /** Also saves the detail of a problem that isn't open. */
  readonly keepsClosed?: boolean;
  /** Returns only what the metrics show anyway. Undefined if they show nothing about it. */
  save(detail: D): object | undefined;
  /** Returns undefined if it isn't a result of `save`. */
  restore(saved: unknown): D | undefined;
}

export function toSaved<D>(kind: string, problem: ProblemEntry<D>, format: SavedDetail<D>): SavedProblem {
  const { id, namespace, parts, state, severity, sinceMs, seenMs } = problem;
  const isWanted = state === "open" || format.keepsClosed === true;
  const detail = isWanted && problem.detail !== undefined ? format.save(problem.detail) : undefined;
  const always = { kind, id, namespace, parts, sinceMs, ...(detail && { detail }) };
  if (state === "recovering") return { ...always, seenMs, isRecovering: true };
  if (state !== "open" || !detail) return { ...always, seenMs: sinceMs };
  const roundedMs = Math.max(sinceMs, seenMs - (seenMs % SEEN_STEP_MS));
  return { ...always, seenMs: roundedMs, severity: severity === "critical" ? severity : "warning" };
}

/** Corrects times after `now`, which a clock that was ahead has left. */
export function fromSaved<D>(saved: SavedProblem, format: SavedDetail<D>, now: number): ProblemEntry<D> {
  const { id, namespace, parts, isRecovering } = saved;
  const detail = format.restore(saved.detail);
  const severity = detail === undefined ? undefined : saved.severity;
  const state = isRecovering ? "recovering" : severity ? "open" : "pending";
  const times = { sinceMs: Math.min(saved.sinceMs, now), seenMs: Math.min(saved.seenMs, now), unseenMs: now };
  return { id, namespace, parts, state, severity, ...times, isRestored: true, detail };
}

export function isSavedProblem(value: unknown): value is SavedProblem {
  if (!isRecord(value)) return false;
  const { kind, id, namespace, parts, sinceMs, seenMs, severity = "warning" } = value;
  return (
    Array.isArray(parts) &&
    [kind, id, namespace, parts[0], ...(parts as unknown[])].every((text) => typeof text === "string") &&
    [sinceMs, seenMs].every(Number.isFinite) &&
    (severity === "warning" || severity === "critical")
  );
}

/**
 * Sorts problems so that a limit can cut off the end. Open ones come first, and namespaces take turns, so that a mass
 * failure in one only displaces its own.
 */
export function byPriority(problems: readonly SavedProblem[]): readonly SavedProblem[] {
  const groups = Map.groupBy(problems, ({ severity, namespace }) => `${severity === undefined} ${namespace}`);
  return [...groups.values()]
    .flatMap((group) => group.map((problem, turn) => ({ problem, turn, rank: Number(problem.severity === undefined) })))
    .sort((a, b) => a.rank - b.rank || a.turn - b.turn)
    .map(({ problem }) => problem);
}
