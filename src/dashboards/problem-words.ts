// The words of the table of problems. Its queries return keys such as "critical:StalewatchControllerDown".
import type { Color, ColumnSpec } from "./panels.ts";

type Verdicts = NonNullable<ColumnSpec["verdicts"]>;

/** The user decides on an alert's severity. A pending alert has not lasted long enough to fire. */
const COLORS: Readonly<Record<string, Color>> = { critical: "red", warning: "orange", pending: "yellow", info: "blue" };

/**
 * By the name of the alert without its prefix. The status must fit its column on one line. The meaning is shown if no cause is known, and
 * `$1` in it is the alert's controller or target.
 */
const ALERTS: Readonly<Record<string, readonly [status: string, meaning: string]>> = {
  ApiServerUnreachable: ["Unreachable", "The sidecar's requests are failing"],
  ApiServerStale: ["Stale cache", "Its watch cache is behind etcd"],
  Down: ["Sidecar down", "Prometheus isn't receiving its metrics, so problems may be missing here"],
  TargetDown: ["Target down", "The sidecar can't scrape $1"],
  CollectorFailing: ["Failing", "It can't update its metrics, or can't save its state"],
  LeaderMissing: ["No leader", "No replica is renewing its lease"],
  JobsBlocked: ["Blocks Jobs", "Jobs are waiting for it"],
  ControllerDown: ["Down", "Every replica is unreachable, crashing or not the leader"],
  ControllerRestarting: ["Restarting", "Its process keeps restarting"],
  ControllerGone: ["Gone", "Prometheus no longer finds any of its pods"],
  ControllerNotAnswering: ["Not working", "It isn't reconciling its objects"],
  ControllerStopped: ["Stopped", "Controller $1 has work, but finishes no reconciles"],
  WorkerHung: ["Worker stuck", "Controller $1 has a reconcile that doesn't end"],
  QueueNotDraining: ["Queue backlog", "Controller $1 can't keep up with its queue"],
  ReconcileErrors: ["Failing", "Controller $1 keeps returning errors"],
  WriteLoop: ["Write loop", "It keeps rewriting an object"],
  ObjectsFailing: ["Failing", "Their status reports a failure"],
  WatchStalled: ["Cache stalled", "A cache isn't receiving changes"],
  CacheStalled: ["Cache stalled", "A cache isn't receiving changes"],
  CacheNeverSynced: ["Not synced", "A cache can't complete its first list"],
  WatchLagging: ["Cache lagging", "Changes reach a cache late"],
  CacheLagging: ["Cache lagging", "Changes reach a cache late"],
  WatchFailing: ["Watch errors", "Its lists or watches keep failing"],
  EventsLost: ["Events lost", "A watch has missed changes"],
  StaleSkips: ["Skipping", "Controller $1 keeps waiting for its own writes"],
  StaleReads: ["Slow reads", "Its reads keep waiting for a cache"],
};

/** The queries return the name of an alert, a space, and its controller or target. */
export const CAUSE_WORDS: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(ALERTS).map(([name, [, meaning]]) => [`Stalewatch${name} (.*)`, meaning]),
);

/** By the check of the sidecar's finding. */
const FINDINGS: Readonly<Record<string, string>> = { "no-answer": "Not working", "write-loop": "Write loop" };

const PROBLEMS = [
  ...Object.entries(ALERTS).map(([name, [text]]) => [`Stalewatch${name}`, text] as const),
  ...Object.entries(FINDINGS),
];

export const NO_RULES = "No rules";
export const ALL_CLEAR = "No problems";

export const STATUS_WORDS: Verdicts = {
  ...Object.fromEntries(
    Object.entries(COLORS).flatMap(([severity, color]) =>
      PROBLEMS.map(([problem, text]) => [`${severity}:${problem}`, { color, text }] as const),
    ),
  ),
  [NO_RULES]: { color: "blue" },
  [ALL_CLEAR]: { color: "green" },
};

/** By the `state` label of a cache. */
export const STATE_WORDS: Verdicts = {
  stalled: { color: "red", text: "Stalled" },
  rewind: { color: "red", text: "Rewound" },
  never_synced: { color: "red", text: "Not synced" },
  lagging: { color: "orange", text: "Lagging" },
};
