// The texts of the table of problems. The queries return only keys, so that they stay short.
import { STALE_REASONS } from "../../../runtime/cache/index.ts";
import { adviceFor } from "../stale-reasons.ts";
import type { Color, ColumnSpec } from "./panels.ts";

type Wording = readonly [color: Color, what: string, why: string];

/** A key in upper case is the name of an alert without its prefix. */
const PROBLEMS: Readonly<Record<string, Wording>> = {
  ApiServerUnreachable: ["red", "API server down", "The sidecar gets no answer from it, or only server errors."],
  LeaderMissing: ["red", "No leader", "No replica holds its Lease, so none of its controllers runs. Check its pods."],
  ControllerDown: ["red", "Program down", "Each replica is gone, keeps crashing or does not lead. Check its pods."],
  stalled: ["red", "Cache stalled", "Its watch is dead, so it acts on old objects. Restart the process."],
  rewind: [
    "red",
    "Cache rewound",
    "The cache may have changes that a restore of etcd has removed. Restart the process.",
  ],
  never_synced: ["red", "Cache not synced", "The first list has never ended. Check its permissions and its log."],
  lagging: ["red", "Cache lagging", "Changes reach the cache late. Check its CPU, its network and the API server."],
  ControllerStopped: ["red", "Stopped", "No reconcile finishes, while objects wait in the queue. Read its log."],
  "no-answer": ["red", "No answer", "For the reason, run: stalewatch controllers"],
  "write-loop": ["orange", "Write loop", "For the object, run: stalewatch controllers"],
  WorkerHung: ["orange", "Reconcile hangs", "One reconcile has not returned, and blocks its object and its worker."],
  ReconcileErrors: ["orange", "Reconciles fail", "Many of its reconciles return an error. Read its log."],
  QueueNotDraining: ["red", "Queue backlog", "Objects keep waiting for a worker. The dashboard Sync period shows why."],
  Down: ["red", "Sidecar silent", "It has stopped sending metrics, so its findings are missing here."],
  CollectorFailing: [
    "orange",
    "Old values",
    "A collector of Stalewatch keeps failing, so problems may be missing here.",
  ],
  TargetDown: ["red", "Target down", "The sidecar cannot scrape it. For the reason, run: stalewatch lag"],
  unmeasured: [
    "red",
    "Not measured",
    "The sidecar cannot tell the state of its caches. For the reason, run: stalewatch lag",
  ],
  unobserved: ["blue", "Lag unknown", "It exports no state of its caches. To measure them, add the sidecar."],
  absent: [
    "blue",
    "No metrics",
    "Prometheus has none of a controller or the sidecar. Check the data source and the filters.",
  ],
  // Only alerts give these rows.
  ApiServerStale: ["red", "API server stale", "Its watch cache lags, or differs from etcd."],
  WatchStalled: ["red", "Watch stalled", "A cache has had no working watch. The alert has the first step."],
  WatchLagging: ["orange", "Watch late", adviceFor("late")],
  WatchFailing: ["orange", "Watch fails", "Its lists or watches keep failing. Check its permissions and its log."],
  EventsLost: ["orange", "Events lost", "A relist has found changes that its watch had not delivered."],
  StaleSkips: ["orange", "Skips reconciles", "It keeps waiting for its own writes to reach its cache."],
  StaleReads: ["orange", "Slow reads", "Its reads keep waiting for its own writes to reach its cache."],
  CacheLagging: ["orange", "Recent lag", "For the cache, run: stalewatch lag"],
  CacheStalled: ["red", "Recent stall", "For the cache, run: stalewatch lag"],
  CacheNeverSynced: ["red", "Not synced", "For the cache, run: stalewatch lag"],
  ControllerNotAnswering: ["red", "No answer", "For the reason, run: stalewatch controllers"],
  WriteLoop: ["orange", "Write loop", "For the object, run: stalewatch controllers"],
};

type ProblemWords = NonNullable<ColumnSpec["verdicts"]>;

/** The column "Problem", by the value of the label `state`. */
export function wordsFor(problems: readonly string[] = Object.keys(PROBLEMS)): ProblemWords {
  const wordings = Object.entries(PROBLEMS).filter(([problem]) => problems.includes(problem));
  return Object.fromEntries(wordings.map(([problem, [color, text]]) => [problem, { color, text }]));
}

/** The column "Why", by the value of the label `message`. */
export const EXPLANATIONS: ProblemWords = Object.fromEntries(
  [
    ...Object.entries(PROBLEMS).map(([problem, [, , why]]) => [problem, why] as const),
    ...STALE_REASONS.map((reason) => [`reason ${reason}`, `${reason}: ${adviceFor(reason)}`] as const),
  ].map(([message, text]) => [message, { color: "text", text }]),
);
