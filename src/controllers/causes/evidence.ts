// Defines evidence, which is a fact that may explain a controller's problem, and decides which evidence is the cause.
//
// Suppose that Widgets have been waiting since 10:00, and the log has had a "forbidden" error since 08:00. If the
// controller reconciled a Widget at 09:00, that error evidently didn't stop it, so it isn't the cause. `belongsTo`
// makes such comparisons, and `WEIGHTS` ranks whatever is left.
import { type DeepReadonly, keyOf, type KubeObject } from "../../library/kube/index.ts";
import type { QuotedLogLine } from "../../cluster/findings/index.ts";
import { countedFrom, type Wait } from "../../cluster/profiles/index.ts";
import type { ControllerFinding } from "../report.ts";
import type { ControllerObjects } from "../row.ts";
import type { CauseText } from "./cause-text.ts";
import type { RefusalReport } from "./report.ts";

/**
 * The first that fits is the cause. What stops a whole program comes before what stops one object. If the waits themselves
 * don't count against the controller, a `proof` still does, an `explanation` is only shown, and a `suspicion` is dropped.
 */
export const WEIGHTS = {
  "out-of-memory": "proof",
  "fatal-panic": "proof",
  "fatal-refusal": "proof",
  "fatal-error": "proof",
  "pod-down": "proof",
  "other-namespace": "explanation",
  "refused-client": "proof",
  "quoted-refusal": "proof",
  "refused-request": "proof",
  "lost-right": "proof",
  "lost-subresource": "proof",
  "failing-client": "proof",
  panic: "proof",
  "hung-worker": "proof",
  "failing-requests": "proof",
  throttled: "proof",
  "deep-queue": "proof",
  "failed-reconcile": "explanation",
  "unclear-401": "suspicion",
  "failing-reconciles": "explanation",
  reaction: "suspicion",
  "possible-namespace": "explanation",
  "repeated-error": "suspicion",
  restart: "suspicion",
  "frozen-watch": "suspicion",
  "shared-failure": "suspicion",
} as const;

export type EvidenceKind = keyof typeof WEIGHTS;

const ORDER = Object.keys(WEIGHTS);

export type CauseEvidence = EvidenceOccurrence & EvidenceText;

/** Evidence has a finished text or a reported refusal. The text of a refusal depends on all reports of it, so it is built later. */
type EvidenceText =
  | { readonly explanation: CauseText; readonly report?: undefined }
  | { readonly report: RefusalReport; readonly explanation?: undefined };

/** Times are wall time in milliseconds. */
interface EvidenceOccurrence {
  readonly kind: EvidenceKind;
  /** What it affects: the whole program, some objects as NAMESPACE/NAME or NAME, or something that is not known. */
  readonly about: "program" | "unknown" | readonly string[];
  /** When it was first seen. Undefined for a current state, such as a pod that is down. */
  readonly firstAt: number | undefined;
  /** It may have begun before the part of the log that was read. */
  readonly mayBeOlder?: boolean;
  /** When it last happened. Now, for a state that still holds. */
  readonly lastAt: number;
  /** The finding that it raises by itself, which makes it "strong". Other evidence only explains a finding. */
  readonly alone?: StandaloneFinding | undefined;
  readonly line?: QuotedLogLine;
}

/** The finding that strong evidence raises even if no object waits. */
export interface StandaloneFinding {
  readonly reason: ControllerFinding["reason"];
  /** The start of the message, before the cause. */
  readonly message: string;
  readonly since: number;
  /** The affected object. Its thresholds and silences take precedence over those of the workload. */
  readonly object?: DeepReadonly<KubeObject>;
  /** Steps to append to those of the cause. */
  readonly next?: CauseText["next"];
}

interface ProblemScope {
  /** When the problem began. */
  readonly since: number;
  /** The affected objects, as NAMESPACE/NAME or NAME. */
  readonly objects: ReadonlySet<string>;
  /** When an object of their type was last reconciled. */
  readonly lastReconcileAt: number;
  /** The last write of their status before they began to wait. If all objects of the type wait, this is the only trace of an earlier reconcile. */
  readonly lastStatusAt: number;
}

/** The tolerance for comparing times: those of objects have whole seconds, and clocks differ. */
export const SLACK_MS = 2_000;

/** Returns evidence for a current state of the whole program. */
export function stateEvidence(kind: EvidenceKind, explanation: CauseText, now: number): CauseEvidence {
  return { kind, about: "program", firstAt: undefined, lastAt: now, explanation };
}

/** Returns the start and the objects of a problem that has begun at `since` and has the waits `due`. */
export function problemScope(since: number, due: readonly Wait[], byType: readonly ControllerObjects[]): ProblemScope {
  const dueType = byType.find(({ waits }) => waits.get(due[0]?.object.metadata.uid ?? ""));
  return {
    since: due.reduce((first, wait) => Math.min(first, countedFrom(wait)), since),
    objects: new Set(due.map(({ object }) => keyOf(object.metadata))),
    lastReconcileAt: dueType?.waits.lastTraceAt ?? Number.NEGATIVE_INFINITY,
    lastStatusAt: due.reduce((last, wait) => Math.max(last, statusWriteBefore(wait)), Number.NEGATIVE_INFINITY),
  };
}

function statusWriteBefore({ object, sinceMs }: Wait): number {
  const at = object.statusWrite?.at;
  return at !== undefined && at <= sinceMs ? at : Number.NEGATIVE_INFINITY;
}

/** Returns the evidence that may explain the problem, the best first. */
export function selectCauses(trouble: ProblemScope, all: readonly CauseEvidence[]): readonly CauseEvidence[] {
  const fitting = rankEvidence(all.filter((evidence) => belongsTo(trouble, evidence)));
  if (!fitting.some((evidence) => evidence.line && namesObjectOf(trouble, evidence))) return fitting;
  // If a log line names an affected object, lines about other things go last, unless they are strong: those explain its failure too.
  const isOutranked = (one: CauseEvidence): boolean =>
    one.line !== undefined && one.firstAt !== undefined && !one.alone && !namesObjectOf(trouble, one);
  return [...fitting.filter((one) => !isOutranked(one)), ...fitting.filter(isOutranked)];
}

function namesObjectOf({ objects }: ProblemScope, { about }: CauseEvidence): boolean {
  return typeof about !== "string" && about.some((key) => objects.has(key));
}

function belongsTo(trouble: ProblemScope, evidence: CauseEvidence): boolean {
  const { about, firstAt = Number.POSITIVE_INFINITY, mayBeOlder, lastAt, report } = evidence;
  if (lastAt < trouble.since - SLACK_MS) return false;
  if (namesObjectOf(trouble, evidence)) return true;
  // A refusal or an unclear error is not the cause if the program has reconciled since it began.
  if ((report || about === "unknown") && trouble.lastReconcileAt > firstAt + SLACK_MS) return false;
  // Nor is an unclear error the cause if it didn't keep the controller from writing these objects' status. A refusal
  // still may be, because a timer can write without a watch.
  if (!report && about === "unknown" && trouble.lastStatusAt > firstAt + SLACK_MS) return false;
  // Evidence about other objects counts only if it is as new as the problem: then one fault may have hit them all.
  return typeof about === "string" || (!mayBeOlder && firstAt >= trouble.since - SLACK_MS);
}

/** Sorts evidence by `ORDER`. Within a kind, strong evidence comes first, and the rest keeps its order. */
export function rankEvidence(all: readonly CauseEvidence[]): readonly CauseEvidence[] {
  const isWeak = ({ alone }: CauseEvidence): number => Number(alone === undefined);
  return all.toSorted((a, b) => ORDER.indexOf(a.kind) - ORDER.indexOf(b.kind) || isWeak(a) - isWeak(b));
}
