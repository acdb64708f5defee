// The one shape of all that can explain a problem, whether it belongs to that problem, and which of several is the cause.
import type { DeepReadonly, KubeObject } from "../../../runtime/kube/index.ts";
import type { LogLine } from "../../findings/index.ts";
import type { ControllerFinding } from "../answer.ts";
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
  "own-namespace",
  "restart",
  "frozen-watch",
] as const;

export type EvidenceKind = (typeof ORDER)[number];

/** Times are wall time in milliseconds. */
export interface Evidence {
  readonly kind: EvidenceKind;
  /** The objects that it is about, as NAMESPACE/NAME or NAME. Empty if it is about the whole program. */
  readonly subjects: readonly string[];
  /** When it began. Undefined if that is not known. */
  readonly firstAt: number | undefined;
  /** When it last happened. Now, for a state that still holds. */
  readonly lastAt: number;
  /** Only strong evidence has this. Other evidence explains a finding, but raises none. */
  readonly alone?: Alone | undefined;
  /** The sentence about a refusal depends on all reports of it. */
  readonly says: Explanation | Report;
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

export interface Trouble {
  /** When the problem began. */
  readonly since: number;
  /** The objects that suffer from it, named like the subjects of evidence. */
  readonly subjects: ReadonlySet<string>;
}

/** The times of objects have whole seconds, and clocks differ. */
export const SLACK_MS = 2_000;

/** A state of the whole program. */
export function holdsNow(kind: EvidenceKind, says: Evidence["says"], now: number): Evidence {
  return { kind, subjects: [], firstAt: undefined, lastAt: now, says };
}

/** Evidence about other objects belongs to a problem only if it is newer, because then one fault may have hit them all. */
export function belongsTo({ since, subjects: troubled }: Trouble, { subjects, firstAt, lastAt }: Evidence): boolean {
  if (lastAt < since - SLACK_MS) return false;
  if (subjects.length === 0 || subjects.some((subject) => troubled.has(subject))) return true;
  return firstAt !== undefined && firstAt >= since - SLACK_MS;
}

/** The best first. Of one kind, the strong evidence, and then the given order. */
export function ranked(all: readonly Evidence[]): readonly Evidence[] {
  const isWeak = ({ alone }: Evidence): number => Number(alone === undefined);
  return all.toSorted((a, b) => ORDER.indexOf(a.kind) - ORDER.indexOf(b.kind) || isWeak(a) - isWeak(b));
}
