// Accounts for where the workers' time goes, because the largest cause decides the remedy. For example, if most of it
// goes to ConfigMap events, the fix is to filter that watch, and not to add workers. Our libraries count the causes.
// Without one, they're inferred from the queue's metrics.
import type { ChangeOrigin } from "../controller/index.ts";
import type { Measurement } from "./inputs.ts";
import type { ChangeWork, Work } from "./work.ts";

export type LedgerCause = Work["cause"] | "own writes" | "events";

export interface LedgerEntry {
  /** Several if the metrics can't tell them apart. */
  readonly causes: readonly LedgerCause[];
  /** The resource type of the events, or the name of the interval. */
  readonly name: string | null;
  readonly busyWorkers: number;
  readonly reconcilesPerSecond: number;
  readonly intervalSeconds: number | null;
  readonly waitSeconds: number | null;
}

export interface Ledger {
  /** How far back it reaches. */
  readonly seconds: number;
  /** False without a library. The causes are then inferred, and all reconciles are assumed to take equally long. */
  readonly isCounted: boolean;
  /** The most expensive first. */
  readonly entries: readonly LedgerEntry[];
}

const CAUSES: Readonly<Record<ChangeOrigin, LedgerCause>> = {
  own_write: "own writes",
  event: "events",
  spec: "changes",
};

/**
 * Builds the ledger. If the controller has only recently become busy or started to loop, it covers just the last few
 * minutes, because a longer average would hide the cause.
 */
export function buildLedger(measurement: Measurement): Ledger {
  const { counted, latest, pressure, loopingObjects } = measurement;
  const isRecent = !pressure?.isOverloaded && (Boolean(loopingObjects) || pressure?.now?.isBusy);
  const chosen = (isRecent ? latest : undefined) ?? counted;
  if (!measurement.load || !chosen?.work.some(({ busyWorkers }) => busyWorkers !== null))
    return inferLedger(measurement);
  const entries = chosen.work.flatMap((work) => entriesOf(work, chosen.changes));
  return { seconds: chosen.seconds, isCounted: true, entries: entries.toSorted(byTime) };
}

function entriesOf(work: Work, changes: readonly ChangeWork[]): readonly LedgerEntry[] {
  const { cause, interval, waitSeconds } = work;
  const parts = cause === "changes" ? changes : [];
  const rest = {
    causes: [cause],
    name: interval?.name ?? null,
    busyWorkers: Math.max(0, (work.busyWorkers ?? 0) - sumOf(parts, (part) => part.busyWorkers)),
    reconcilesPerSecond: work.reconcilesPerSecond - sumOf(parts, (part) => part.reconcilesPerSecond),
    intervalSeconds: interval?.seconds ?? null,
    waitSeconds,
  };
  const split = parts.map((part) => changeEntry(part, waitSeconds));
  // The rates are rounded, so a tiny rest means nothing.
  return rest.reconcilesPerSecond > 0.02 * work.reconcilesPerSecond ? [...split, rest] : split;
}

function changeEntry({ origin, type, ...cost }: ChangeWork, waitSeconds: number | null): LedgerEntry {
  return { causes: [CAUSES[origin]], name: type, ...cost, intervalSeconds: null, waitSeconds };
}

function inferLedger({ load, pressure, counted }: Measurement): Ledger {
  // A controller that measures itself knows only its first list, its resyncs and the origins of its changes.
  if (!load && counted) {
    const entries = [
      ...counted.work.flatMap((work) => entriesOf(work, [])),
      ...counted.changes.map((part) => changeEntry(part, null)),
    ];
    return { seconds: counted.seconds, isCounted: true, entries: entries.toSorted(byTime) };
  }
  // A first list shrinks. If keys come back as fast as they're reconciled, something else keeps the queue full.
  const refills = pressure?.isOverloaded && pressure.addsPerSecond >= 0.9 * pressure.reconcilesPerSecond;
  const parts =
    pressure?.now?.isListing && !refills ? [{ causes: ["first list"] as const, share: 1 }] : (load?.parts ?? []);
  const entries = parts.map(({ causes, share }) => ({
    causes,
    name: null,
    busyWorkers: share * (load?.busyWorkers ?? 0),
    reconcilesPerSecond: share * (load?.reconcilesPerSecond ?? 0),
    intervalSeconds: null,
    waitSeconds: null,
  }));
  return { seconds: load?.seconds ?? 0, isCounted: false, entries };
}

function byTime(a: LedgerEntry, b: LedgerEntry): number {
  return b.busyWorkers - a.busyWorkers;
}

/** The largest entry of the cause that takes the most time altogether. */
export function largestOf({ entries }: Ledger): LedgerEntry | undefined {
  const groups = [...Map.groupBy(entries, ({ causes }) => causes.join()).values()];
  const timeOf = (group: readonly LedgerEntry[]): number => sumOf(group, ({ busyWorkers }) => busyWorkers);
  return groups.toSorted((a, b) => timeOf(b) - timeOf(a))[0]?.[0];
}

/** Whether the entry certainly has this cause. */
export function isOf(entry: LedgerEntry | undefined, cause: LedgerCause): boolean {
  return entry?.causes.length === 1 && entry.causes[0] === cause;
}

export function sumOf<T>(items: readonly T[], valueOf: (item: T) => number): number {
  return items.reduce((sum, item) => sum + valueOf(item), 0);
}
