// The one shape of all that can explain a problem, whether it belongs to that problem, and which of several is the cause.
import { type DeepReadonly, keyOf, type KubeObject } from "../../../runtime/kube/index.ts";
import type { LogLine } from "../../findings/index.ts";
import { countedFrom, type Wait } from "../../profiles/index.ts";
import type { ControllerFinding } from "../answer.ts";
import type { ControllerObjects } from "../row.ts";
import type { Explanation } from "./explanation.ts";
import type { Report } from "./report.ts";

/** The first that fits is the cause. What stops a whole program comes before what stops one object, and a suspicion comes last. */
const ORDER = [
  "out-of-memory",
  "fatal-panic",
  "fatal-refusal",
  "fatal-error",
  "pod-down",
  "other-namespace",
  "refused-client",
  "quoted-refusal",
  "refused-request",
  "lost-right",
  "lost-subresource",
  "failing-client",
  "panic",
  "hung-worker",
  "failing-requests",
  "throttled",
  "deep-queue",
  "reported-error",
  "failed-reconcile",
  "unclear-401",
  "failing-reconciles",
  "reaction",
  "possible-namespace",
  "repeated-error",
  "restart",
  "frozen-watch",
] as const;

export type EvidenceKind = (typeof ORDER)[number];

export type Evidence = Occurrence & Statement;

/** The sentence about a refusal depends on all reports of it, so it is built later. */
type Statement =
  | { readonly explanation: Explanation; readonly report?: undefined }
  | { readonly report: Report; readonly explanation?: undefined };

/** Times are wall time in milliseconds. */
interface Occurrence {
  readonly kind: EvidenceKind;
  /** The whole program, some objects as NAMESPACE/NAME or NAME, or something that is not known. */
  readonly about: "program" | "unknown" | readonly string[];
  /** When it was first seen. Undefined for a state. */
  readonly firstAt: number | undefined;
  /** It may have begun before the part of the log that was read. */
  readonly mayBeOlder?: boolean;
  /** When it last happened. Now, for a state that still holds. */
  readonly lastAt: number;
  /** Only strong evidence has this. Other evidence explains a finding, but raises none. */
  readonly alone?: Alone | undefined;
  readonly line?: LogLine;
}

/** The finding that strong evidence is by itself. */
export interface Alone {
  readonly reason: ControllerFinding["reason"];
  /** The start of the message, before the cause. */
  readonly message: string;
  readonly since: number;
  /** Its thresholds and silences count before those of the workload. */
  readonly object?: DeepReadonly<KubeObject>;
  /** Follows the steps of the cause. */
  readonly next?: Explanation["next"];
}

interface Trouble {
  /** When the problem began. */
  readonly since: number;
  /** The objects that suffer from it, named like those of evidence. */
  readonly objects: ReadonlySet<string>;
  /** The last answer to an object of their type. */
  readonly lastAnswerAt: number;
}

/** The times of objects have whole seconds, and clocks differ. */
export const SLACK_MS = 2_000;

/** A state of the whole program. */
export function holdsNow(kind: EvidenceKind, explanation: Explanation, now: number): Evidence {
  return { kind, about: "program", firstAt: undefined, lastAt: now, explanation };
}

/** `due` are the waits of a problem that has begun at `since`. */
export function troubleOf(since: number, due: readonly Wait[], byType: readonly ControllerObjects[]): Trouble {
  const ofType = byType.find(({ waits }) => waits.get(due[0]?.object.metadata.uid ?? ""));
  return {
    since: due.reduce((first, wait) => Math.min(first, countedFrom(wait)), since),
    objects: new Set(due.map(({ object }) => keyOf(object.metadata))),
    lastAnswerAt: ofType?.waits.lastTraceAt ?? Number.NEGATIVE_INFINITY,
  };
}

/** Returns the evidence that may explain the trouble, the best first. */
export function causesOf(trouble: Trouble, all: readonly Evidence[]): readonly Evidence[] {
  const fitting = ranked(all.filter((evidence) => belongsTo(trouble, evidence)));
  if (!fitting.some((evidence) => evidence.line && namesObjectOf(trouble, evidence))) return fitting;
  // A line that is a finding by itself also explains why the reconciles of these objects fail.
  const isOutranked = (one: Evidence): boolean =>
    one.line !== undefined && one.firstAt !== undefined && !one.alone && !namesObjectOf(trouble, one);
  return [...fitting.filter((one) => !isOutranked(one)), ...fitting.filter(isOutranked)];
}

function namesObjectOf({ objects }: Trouble, { about }: Evidence): boolean {
  return typeof about !== "string" && about.some((key) => objects.has(key));
}

function belongsTo(trouble: Trouble, evidence: Evidence): boolean {
  const { about, firstAt = Number.POSITIVE_INFINITY, mayBeOlder, lastAt, report } = evidence;
  if (lastAt < trouble.since - SLACK_MS) return false;
  if (namesObjectOf(trouble, evidence)) return true;
  // The program has answered in spite of it.
  if ((report || about === "unknown") && trouble.lastAnswerAt > firstAt + SLACK_MS) return false;
  // One fault may have hit all objects, but only if it is as new as the problem.
  return typeof about === "string" || (!mayBeOlder && firstAt >= trouble.since - SLACK_MS);
}

/** The best first. Of one kind, the strong evidence, and then the given order. */
export function ranked(all: readonly Evidence[]): readonly Evidence[] {
  const isWeak = ({ alone }: Evidence): number => Number(alone === undefined);
  return all.toSorted((a, b) => ORDER.indexOf(a.kind) - ORDER.indexOf(b.kind) || isWeak(a) - isWeak(b));
}
