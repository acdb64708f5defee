// The words of the Status column in the table of programs. Its queries return keys such as "critical:StalewatchControllerDown".
import type { Color, ColumnSpec } from "./panels.ts";

type Verdicts = NonNullable<ColumnSpec["verdicts"]>;

/** The user decides on an alert's severity. A pending alert has not lasted long enough to fire. */
const COLORS: Readonly<Record<string, Color>> = { critical: "red", warning: "orange", pending: "yellow", info: "blue" };

/** By the name of the alert without its prefix. Each must fit the column on one line. */
const ALERTS: Readonly<Record<string, string>> = {
  ApiServerUnreachable: "Unreachable",
  ApiServerStale: "Stale cache",
  Down: "Sidecar down",
  TargetDown: "Target down",
  CollectorFailing: "Old values",
  LeaderMissing: "No leader",
  JobsBlocked: "Blocks Jobs",
  ControllerDown: "Down",
  ControllerRestarting: "Restarting",
  ControllerGone: "Gone",
  ControllerNotAnswering: "Not working",
  ControllerStopped: "Stopped",
  WorkerHung: "Worker stuck",
  QueueNotDraining: "Queue backlog",
  ReconcileErrors: "Failing",
  WriteLoop: "Write loop",
  WatchStalled: "Cache stalled",
  CacheStalled: "Cache stalled",
  CacheNeverSynced: "Not synced",
  WatchLagging: "Cache lagging",
  CacheLagging: "Cache lagging",
  WatchFailing: "Watch errors",
  EventsLost: "Events lost",
  StaleSkips: "Skipping",
  StaleReads: "Slow reads",
};

/** By the check of the sidecar's finding. */
const FINDINGS: Readonly<Record<string, string>> = { "no-answer": "Not working", "write-loop": "Write loop" };

const PROBLEMS = [
  ...Object.entries(ALERTS).map(([name, text]) => [`Stalewatch${name}`, text] as const),
  ...Object.entries(FINDINGS),
];

export const NO_RULES = "No rules";

export const STATUS_WORDS: Verdicts = {
  ...Object.fromEntries(
    Object.entries(COLORS).flatMap(([severity, color]) =>
      PROBLEMS.map(([problem, text]) => [`${severity}:${problem}`, { color, text }] as const),
    ),
  ),
  [NO_RULES]: { color: "blue" },
};

/** By the `state` label of a cache. */
export const STATE_WORDS: Verdicts = {
  stalled: { color: "red", text: "Stalled" },
  rewind: { color: "red", text: "Rewound" },
  never_synced: { color: "red", text: "Not synced" },
  lagging: { color: "orange", text: "Lagging" },
};
