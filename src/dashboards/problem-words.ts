// The texts of the table of programs. Its queries return only keys, so that they stay short.
import { STALE_REASONS } from "../library/cache/index.ts";
import { adviceFor } from "../alerting/index.ts";
import type { Color, ColumnSpec } from "./panels.ts";

type Wording = readonly [status: string, why: string];
type Verdicts = NonNullable<ColumnSpec["verdicts"]>;

export type StatusSeverity = "ok" | "info" | "pending" | "warning" | "critical";

const COLORS: Readonly<Record<StatusSeverity, Color>> = {
  ok: "green",
  info: "blue",
  pending: "yellow",
  warning: "orange",
  critical: "red",
};

/** A stale cache outranks an alert of the same severity. This shows if the alert outlasts its problem, or if a long lag makes it critical. */
const CACHE_ALERT: Wording = ["Cache alert", "A cache is stale, or was until recently. Run: stalewatch lag"];

/** By the name of the alert without its prefix. */
const ALERTS: Readonly<Record<string, Wording>> = {
  ApiServerUnreachable: ["Unreachable", "The sidecar gets no response, or only errors. Check it and etcd."],
  ApiServerStale: ["Serves old data", "Its watch cache is lagging or doesn't match etcd. Run: stalewatch lag"],
  LeaderMissing: ["No leader", "No replica holds its Lease, so its controllers are idle. Check its pods."],
  ControllerDown: ["Unavailable", "Every replica is down, keeps crashing or isn't the leader. Check its pods."],
  Down: ["Sidecar down", "The sidecar's metrics and findings are missing. Check its pod."],
  WatchStalled: CACHE_ALERT,
  CacheStalled: CACHE_ALERT,
  CacheNeverSynced: CACHE_ALERT,
  WatchLagging: CACHE_ALERT,
  CacheLagging: CACHE_ALERT,
  WriteLoop: ["Write loop", "Its own writes keep triggering it. Its log names the object."],
  ControllerNotAnswering: ["Not responding", "Objects are waiting for it. To see why, run: stalewatch controllers"],
  WatchFailing: ["Watches failing", "Its lists or watches keep failing. Check its permissions and its log."],
  EventsLost: ["Events lost", "A relist found changes that its watch never delivered. Check any proxy."],
  StaleSkips: ["Skipping", "Its cache keeps missing its own writes. Run: stalewatch lag"],
  StaleReads: ["Slow reads", "Its reads keep waiting for a stale cache. Run: stalewatch lag"],
  ControllerStopped: ["Stopped", "No reconciles finish. Save its log, then restart the process."],
  WorkerHung: ["Reconcile stuck", "A reconcile hasn't returned. Save its log, then restart it."],
  ReconcileErrors: ["Failing", "Many reconciles return an error. Find the error in its log."],
  QueueNotDraining: ["Queue backlog", "Objects keep waiting. Run: stalewatch tune --prometheus URL"],
  TargetDown: ["Target down", "The sidecar can't scrape this target. To see why, run: stalewatch lag"],
  CollectorFailing: ["Old values", "Problems may be missing. Search the logs for Collector failed."],
};

export const ALERT_NAMES: readonly string[] = Object.keys(ALERTS);

/** What only the metrics say. Each has one severity. */
const OBSERVED: Readonly<Record<string, readonly [StatusSeverity, ...Wording]>> = {
  leading: ["ok", "OK", ""],
  running: ["ok", "OK", ""],
  gone: ["info", "Gone", "Its metrics have stopped. Unless you removed it, check its pods."],
  unmeasured: ["info", "Not measured", "The state of its caches is unknown. To see why, run: stalewatch lag"],
  interrupted: ["pending", "Interrupted", "It was working minutes ago. This may be a rollout or a failover."],
  unscraped: ["warning", "Not scraped", "Prometheus can't reach it. See the error on its Targets page."],
  lagging: ["warning", "Cache lagging", "Changes arrive late. Check its CPU, its network and the API server."],
  stalled: ["critical", "Cache stalled", "Its watch is dead, so it acts on stale objects. Restart the process."],
  crashing: ["critical", "Crash loop", "No replica stays up. Run kubectl logs --previous to see why."],
  down: ["critical", "Down", "Prometheus can't scrape any of its replicas. Check its pods."],
};

/** The Status column, by the severity and the problem. The user decides on an alert's severity. */
export const STATUS_WORDS: Verdicts = Object.fromEntries([
  ...Object.entries(OBSERVED).map(
    ([problem, [severity, text]]) => [`${severity}:${problem}`, { color: COLORS[severity], text }] as const,
  ),
  ...(["pending", "warning", "critical"] as const).flatMap((severity) =>
    Object.entries(ALERTS).map(
      ([problem, [text]]) => [`${severity}:${problem}`, { color: COLORS[severity], text }] as const,
    ),
  ),
]);

const NOT_UP = { color: "red", text: "no" } as const;

/** The Up column. */
export const UP_WORDS: Verdicts = {
  leading: { color: "text", text: "leader" },
  running: { color: "text", text: "yes" },
  crashing: { color: "red", text: "crashes" },
  interrupted: { color: "yellow", text: "paused" },
  LeaderMissing: { color: "red", text: "standby" },
  down: NOT_UP,
  unscraped: NOT_UP,
  gone: { color: "text", text: "no" },
};

/** Grafana makes a row taller for a long label, but not for the words that replace it. So each key is padded to the length of a text. */
export const FILLER: string = " pad".repeat(15);
/** The advice for a stale cache's reason is longer than the other texts. */
export const REASON_FILLER: string = " pad".repeat(7);

const WHY: readonly (readonly [key: string, why: string])[] = [
  ...Object.entries(ALERTS).map(([problem, [, why]]) => [problem, why] as const),
  ...Object.entries(OBSERVED).map(([problem, [, , why]]) => [problem, why] as const),
  ["rewind", "It may contain changes that an etcd restore removed. Restart the process."],
  ["never_synced", "Its first list never finished. Check its permissions and its log."],
  ...STALE_REASONS.map((reason) => [reason, adviceFor(reason)] as const),
];

/** The explanations, by a pattern for the `why` label. Its group is the affected cache or controller. The last is for an unknown reason. */
export const EXPLANATIONS: Readonly<Record<string, string>> = Object.fromEntries([
  ...WHY.filter(([, why]) => why !== "").map(([key, why]) => [`${key}[|](.*)[|].*`, `$1${why}`] as const),
  ["(.*)[|](.*)[|]( pad)+", "$2$1"],
]);

/** By the `state` label of a cache. */
export const STATE_WORDS: Verdicts = {
  stalled: { color: "red", text: "Stalled" },
  rewind: { color: "red", text: "Rewound" },
  never_synced: { color: "red", text: "Not synced" },
  lagging: { color: "orange", text: "Lagging" },
};
