// The texts of the table of problems. The queries return only keys, so that they stay short.
import { STALE_REASONS } from "../../../runtime/cache/index.ts";
import { adviceFor } from "../stale-reasons.ts";
import type { Color, ColumnSpec } from "./panels.ts";

type Wording = readonly [color: Color, what: string, why: string];
type ProblemWords = NonNullable<ColumnSpec["verdicts"]>;

const ASK_FOR_LAG = "To find the cache, run: stalewatch lag";

/** By the name of the alert without its prefix. */
const ALERTS: Readonly<Record<string, Wording>> = {
  ApiServerUnreachable: [
    "red",
    "API server down",
    "It isn't responding to the sidecar, or only returns server errors.",
  ],
  ApiServerStale: ["red", "API server stale", "Its watch cache is lagging or doesn't match etcd."],
  LeaderMissing: [
    "red",
    "No leader",
    "No replica holds its Lease, so none of its controllers is running. Check its pods.",
  ],
  ControllerDown: ["red", "Program down", "Every replica is down, keeps crashing or isn't the leader. Check its pods."],
  Down: ["red", "Sidecar down", "It has stopped sending metrics, so its findings are missing here."],
  WatchStalled: [
    "red",
    "Cache stalled",
    "The watch for one of its caches is broken, or was within the last half hour.",
  ],
  CacheStalled: ["red", "Cache stalled", ASK_FOR_LAG],
  CacheNeverSynced: ["red", "Cache not synced", ASK_FOR_LAG],
  WatchLagging: ["orange", "Cache lagging", adviceFor("late")],
  CacheLagging: ["orange", "Cache lagging", ASK_FOR_LAG],
  WriteLoop: ["orange", "Write loop", "Its own writes keep triggering reconciles. Its log names the object."],
  ControllerNotAnswering: ["red", "Not responding", "To see why, run: stalewatch controllers"],
  WatchFailing: ["orange", "Watches failing", "Its lists or watches keep failing. Check its permissions and its log."],
  EventsLost: ["orange", "Events lost", "A relist found changes that its watch had never delivered."],
  StaleSkips: ["orange", "Skipping reconciles", "It keeps waiting for its own writes to reach its cache."],
  StaleReads: ["orange", "Slow reads", "Its reads keep waiting for its own writes to reach its cache."],
  ControllerStopped: ["red", "Stopped", "Objects are waiting, but no reconciles are finishing. Read its log."],
  WorkerHung: ["orange", "Reconcile stuck", "One reconcile hasn't returned. Save its log, then restart the process."],
  ReconcileErrors: ["orange", "Reconciles failing", "Many of its reconciles return an error. Read its log."],
  QueueNotDraining: [
    "orange",
    "Queue backlog",
    "Objects keep waiting for a worker. The Sync period dashboard shows why.",
  ],
  TargetDown: ["red", "Target down", "The sidecar can't scrape it. To see why, run: stalewatch lag"],
  CollectorFailing: ["orange", "Old values", "A Stalewatch collector keeps failing, so problems may be missing here."],
};

/** The rows that no alert stands for. */
const REMARKS: Readonly<Record<string, Wording>> = {
  gone: ["orange", "Gone", "Its metrics have stopped. If you didn't remove it, check its pods."],
  "no rules": [
    "orange",
    "Rules not loaded",
    "This table needs the alert rules from the same release. Load the output of: stalewatch rules",
  ],
  "no metrics": [
    "blue",
    "No metrics",
    "Prometheus has no metrics from a controller or the sidecar. Check the data source and the filters.",
  ],
  unmeasured: [
    "orange",
    "Not measured",
    "The sidecar can't tell if its caches are fresh. To see why, run: stalewatch lag",
  ],
  unobserved: ["blue", "Lag unknown", "It doesn't export the state of its caches. To measure them, add the sidecar."],
};

const STATES: Readonly<Record<string, Wording>> = {
  stalled: ["red", "Stalled", "Its watch is dead, so it's acting on stale objects. Restart the process."],
  rewind: ["red", "Rewound", "The cache may contain changes that an etcd restore removed. Restart the process."],
  never_synced: ["red", "Not synced", "Its first list never finished. Check its permissions and its log."],
  lagging: ["red", "Lagging", "Changes arrive late. Check the process's CPU and network, and the API server."],
};

const PROBLEMS: readonly (readonly [string, Wording])[] = [
  ...Object.entries(ALERTS).map(([name, wording]) => [`Stalewatch${name}`, wording] as const),
  ...Object.entries(REMARKS),
];

function wordsOf(wordings: readonly (readonly [string, Wording])[]): ProblemWords {
  return Object.fromEntries(wordings.map(([key, [color, text]]) => [key, { color, text }]));
}

/** The Problem column, by the `alertname` label. */
export const PROBLEM_WORDS: ProblemWords = wordsOf(PROBLEMS);

/** By the `state` label of a cache. */
export const STATE_WORDS: ProblemWords = wordsOf(Object.entries(STATES));

/** The Why column, by the `message` label. */
export const EXPLANATIONS: ProblemWords = Object.fromEntries(
  [
    ...[...PROBLEMS, ...Object.entries(STATES)].map(([key, [, , why]]) => [key, why] as const),
    ["recovered", "This is no longer being reported. Either the cache has recovered, or its state is unknown."],
    ...STALE_REASONS.map((reason) => [`reason ${reason}`, `${reason}: ${adviceFor(reason)}`] as const),
  ].map(([message, text]) => [message, { color: "text", text }]),
);
