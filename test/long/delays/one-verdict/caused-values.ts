// For each panel, at least one number that follows from what the scene does. A quantile may be anywhere in the bucket of that number.
// The metronome is read at `quiet`, so that no range includes the start of the programs, which slows a busy machine.
import type { Moment, Screens } from "./scene.ts";

export interface CausedValue {
  readonly at: Moment;
  /** Matches the legend of a line, or the labels of a row and then the header of the column, with spaces between them. A stat has none. */
  readonly of?: RegExp;
  readonly from: number;
  readonly to: number;
  readonly because: string;
}

function value(
  at: Moment,
  of: RegExp | undefined,
  [from, to]: readonly [number, number],
  because: string,
): CausedValue {
  return { at, ...(of && { of }), from, to, because };
}

function stat(at: Moment, count: number, because: string): CausedValue {
  return value(at, undefined, [count, count], because);
}

/**
 * A watch ends after 5 to 10 minutes. A change just after that waits 45 s until the program sees the end, and 45 s in the next watch. The
 * rest is for opening that watch.
 */
export const LONGEST_LAG_SECONDS = 92;

/**
 * A rate spans 45 s. In that time, a Machine that waits is skipped 8 to 10 times for LagRequeue, twice for its own patches, and once for a
 * resync. One to three new Machines wait, and up to eight old ones. That gives 8 to 143 skips. The suite also compares the
 * panel with the spans of the skips that did happen.
 */
const SKIPS_OF_MACHINES = [10.2, 192] as const;

const ONE_PER_SECOND = [51, 63] as const;
/** For the busiest controller. The suite also compares it with the controllers' own lines. */
const AT_LEAST_THE_BEATS = [ONE_PER_SECOND[0], Infinity] as const;
const LATE_INVOICES = "each run of invoice starts 25 s late";
const JOB_CONTROLLER = "the Job controller sees each Job 3 s late";
const QUEUED = "of twelve beats, one runs and five wait for their requeue";
const QUEUE_TIME = "a beat is due after 5 s, and the eleven others take 11 s";
const BEATS = "the metronome reconciles once per second";
const DELAY = "the watch is 45 s late";
const FREEZE = "the watch has delivered nothing that is younger than three minutes";

const NO_METRONOME = "the sidecar has little to do, unlike the metronome";
/** A requeue keeps the priority of the first list. */
const QUEUED_OBJECTS = [value("quiet", /^metronome: beat( queue)?(, resyncs)?$/, [5, 7], QUEUED)];
const FINDINGS = [
  value("quiet", /^Critical Stuck kube-system Lease kube-scheduler .*For$/, [135, 170], "it has expired after 15 s"),
  value("healthy", /^Warning Failed shop Job migrate .*For$/, [125, 155], "it has failed at the start of the phase"),
];

/** By the title of a dashboard, and that of its panel. */
export const CAUSED_VALUES: Readonly<Record<string, Readonly<Record<string, readonly CausedValue[]>>>> = {
  "Jobs and CronJobs": {
    Stuck: [stat("quiet", 2, "the Lease and the CronJob backup are stuck")],
    Failed: [stat("quiet", 1, "the Job migrate has failed")],
    "Late CronJobs": [stat("quiet", 1, "the first run of backup blocks the others")],
    Unfinished: [value("quiet", undefined, [1, Infinity], "the Job of backup cannot pull its image")],
    Succeeded: [value("quiet", undefined, [1, Infinity], "runs of invoice have succeeded")],
    "Silent clusters": [stat("no twin", 0, "the sidecar runs"), stat("no sidecar", 1, "the sidecar has stopped")],
    "Failed runs of frequent work": [value("quiet", /poll.*Share$/, [0.33, 0.34], "one of three polls has failed")],
    "Stuck or failed": FINDINGS,
    "Everything that is stuck or failed": FINDINGS,
    CronJobs: [value("healthy", /^shop backup .*Missed$/, [1, 2], "its first run has not ended")],
    "Running and finished Jobs": [value("quiet", /^failed/, [0, 0], "the only failures were long before")],
    "Duration of successful runs": [value("healthy", /^shop\/invoice$/, [12, 18], "its pod runs for 12 s")],
    "Delay of scheduled runs": [value("invoiced", /p50$/, [20, 30], LATE_INVOICES)],
    "Stuck objects": [value("quiet", /^image-pull$/, [1, 1], "the Job of backup cannot pull its image")],
    "Delay of the Job controller": [value("late", /p50$/, [2, 5], JOB_CONTROLLER)],
  },
  Controllers: {
    "Skipped reconciles": [
      value("late", /^machines: jobs cache/, SKIPS_OF_MACHINES, "1 to 11 Machines wait for their Jobs"),
      value("late", /^kube-controller-manager: pods cache of job/, [1.2, 300], "the Job controller waits for its pods"),
      value(
        "late",
        /^fleet: jobs cache/,
        [1.2, 30],
        "each of 1 to 7 new Jobs is followed by a skip, and a resync adds some",
      ),
      value("quiet", /^machines: jobs cache/, [0, 0], "nothing is written"),
      value("quiet", /^fleet: jobs cache/, [0, 0], "nothing is written"),
    ],
    "Progress of cache versions": [value("frozen", /^reports: jobs cache/, [0, 0], FREEZE)],
    "Versions behind the head": [
      value("frozen", /^reports: jobs cache/, [20, 2_000], FREEZE),
      // The graph has room for ten lines, and which of those at 0 it shows is arbitrary.
      value("quiet", /: (jobs |machines |configmaps )?cache$/, [0, 0], "none of these objects changes"),
    ],
    "Requeues by interval": [value("quiet", /^metronome: Beat interval, beat$/, ONE_PER_SECOND, BEATS)],
    "Requeue lateness": [
      value("quiet", /^metronome: beat, Beat, p99$/, [6, 10], QUEUE_TIME),
      value("quiet", /^metronome: beat, Beat, p50$/, [5, 10], QUEUE_TIME),
      value("healthy", /^fleet: DriftCheck, p50$/, [0, 0.5], "its worker is idle"),
    ],
    "Failing objects": [
      value("healthy", /License trial Expired .*For$/, [600, 2_700], "it expired ten minutes before the scene"),
    ],
    "Are the controllers responding?": [value("late", /^job .*Response time$/, [2, 5], JOB_CONTROLLER)],
    stale_sync_skips_total: [value("late", undefined, [SKIPS_OF_MACHINES[0], 600], "Machines wait for their Jobs")],
    store_resource_version: [value("frozen", undefined, [0, 0], FREEZE)],
    requeues_total: [value("quiet", undefined, AT_LEAST_THE_BEATS, BEATS)],
    "Programs with a problem": [value("frozen", undefined, [1, 10], FREEZE)],
    Critical: [value("healthy", undefined, [0, 0], "no cache is late yet")],
    "Objects failing": [value("healthy", undefined, [0, 0], "the License hasn't been expired for an hour")],
    "Programs seen": [value("healthy", undefined, [4, 20], "at least four programs are scraped")],
    "Cache lag": [value("frozen", undefined, [120, 230], FREEZE)],
    "Corrected reads": [value("quiet", undefined, [0, 600], "no reconcile reads more than a few objects")],
    Memory: [value("quiet", /^metronome$/, [2 ** 24, 2 ** 30], "it's a small Node.js process")],
    CPU: [value("quiet", /^metronome$/, [0, 0.5], "its worker mostly waits")],
    Restarts: [value("quiet", /^metronome$/, [0, 0], "it never restarts")],
    "Time until Ready": [value("licensed", /^License$/, [5, 15], "a License became ready after 7 s")],
    Programs: [
      // The sidecar doesn't know the workload behind a fixed URL, so its measurement has a row of its own.
      value("frozen", /^reports .*Lag$/, [120, 230], FREEZE),
      value("quiet", /^metronome .*Wait$/, [1, 10], QUEUE_TIME),
    ],
    "Queue wait": [value("quiet", /^metronome$/, [1, 10], QUEUE_TIME)],
    "All stale caches": [
      value("frozen", /^\w+ reports jobs /, [120, 230], FREEZE),
      // The package relists at some point of the freeze, which resets the lag.
      value("late", /^\w+ fleet jobs /, [30, LONGEST_LAG_SECONDS], DELAY),
    ],
    "Lag, at least": [
      value("late", /^reports: measured lag$/, [15 / 60, LONGEST_LAG_SECONDS / 60], DELAY),
      value("frozen", /^reports: measured lag$/, [120 / 60, 230 / 60], FREEZE),
      value("frozen", /^gold-reports: measured lag$/, [0, 2 / 60], "the twin is not delayed"),
    ],
    "Wait for a stale cache": [
      value("reports waited", /^reports: slow reads$/, [30, LONGEST_LAG_SECONDS], DELAY),
      value("machines waited", /^machines: jobs cache of machine, p99$/, [30, 120], DELAY),
      value("fleet waited", /^fleet: jobs cache, p99$/, [30, 120], DELAY),
    ],
    "Failed watches and requests": [
      value("cut", /^machines: jobs cache, failed watches$/, [0.6, 3], "one watch was cut"),
      value("quiet", /^metronome: status 409$/, ONE_PER_SECOND, "each beat has one conflict"),
    ],
    "Request and event loop latency": [
      value("quiet", /^metronome: mean$/, [0.25, 0.6], "each response is 300 ms late"),
      value("no twin", /^metronome: event loop$/, [0.9, 3.5], "it is halted for 3 s, and sampled every 2 s"),
    ],
    Intervals: [
      value("invoiced", /^cronjob schedule Runs are late by$/, [20, 30], LATE_INVOICES),
      value("quiet", /^metronome beat Beat Fired$/, ONE_PER_SECOND, BEATS),
      value(
        "healthy",
        /^fleet fleet DriftCheck Fired$/,
        [4.8, 11.4],
        "each of four Machines drifts once or twice in 45 s",
      ),
      value("quiet", /^metronome beat Beat Mean requested$/, [4.99, 5.01], "the interval is 5 s"),
      value("healthy", /^machines machine ActiveJobRequeue Mean requested$/, [59.9, 60.1], "the interval is 60 s"),
      value("healthy", /^fleet fleet ActiveJobRequeue Mean requested$/, [59.9, 60.1], "the interval is 60 s"),
    ],
    "Queued objects": QUEUED_OBJECTS,
    "Time in the queue": [value("quiet", /^metronome: beat queue, mean$/, [1, 10], QUEUE_TIME)],
    "Results by controller": [value("quiet", /^metronome: beat, requeue_after$/, ONE_PER_SECOND, BEATS)],
    "Reconcile duration": [
      value("quiet", /^metronome: beat, p50$/, [0.9, 1.25], "a beat takes a second"),
      value("frozen", /^reports: in progress$/, [115, 230], "its read waits for the cache"),
    ],
    "Queues (sidecar)": [
      value("quiet", /^jobs Queued$/, [0, 1], NO_METRONOME),
      value("reconciled", /^(jobs|beat) Mean wait$/, [0, 1], NO_METRONOME),
      value("reconciled", /^(jobs|beat) Mean duration$/, [0, 0.1], NO_METRONOME),
      value("frozen", /Longest in progress$/, [0, 1], "the Go operator hangs, not the sidecar"),
      value("reconciled", /^jobs Reconciles$/, [0.6, 120], "only a Job with a problem needs a reconcile"),
    ],
  },
  "Sync period": {
    Controllers: [
      value("quiet", /^metronome beat Busy$/, [0.9, 1.05], "its only worker never rests"),
      value("healthy", /^machines machine Period$/, [120, 120], "its period is two minutes"),
      value("healthy", /^fleet fleet Period$/, [120, 120], "its period is two minutes"),
    ],
    Resyncs: [value("quiet", /^metronome beat Objects$/, [12, 12], "there are twelve beats")],
    "Worker time": [
      value("quiet", /^metronome: in reconciles$/, [0.9, 1.05], "its only worker never rests"),
      value("quiet", /^metronome: in API requests$/, [0.28, 0.58], "each beat waits for the server and 300 ms, once"),
    ],
    // A line that is 0 is left out, so these match only one line each.
    "Failed requests": [
      value("quiet", /^metronome: (409|429)$/, ONE_PER_SECOND, "each beat has one conflict, and no 429"),
    ],
    "Errors and retries": [
      value("quiet", /^metronome: beat, (retries|errors)$/, ONE_PER_SECOND, "each beat is requeued, and none fails"),
    ],
    "Queued objects": QUEUED_OBJECTS,
    "Work by cause": [
      value("quiet", /^metronome beat (requeue.*|all causes) Busy$/, [0.9, 1.05], "its only worker never rests"),
    ],
    "Wait for a worker": [value("healthy", /^machine in machines$/, [0, 5], "a worker is free")],
    "Busy workers": [value("quiet", /^beat in metronome$/, [0.9, 1.05], "its only worker never rests")],
    "Share of the sync period": [
      value("quiet", /^machines: machine, resync$/, [0, 0.1], "the Machines need little of two minutes"),
    ],
    "Reconcile triggers": [value("quiet", /^metronome: beat, enqueued$/, ONE_PER_SECOND, BEATS)],
  },
};

/** Returns each number of a panel, with the name that `of` matches. */
export function numbersOf(screens: Screens, dashboard: string, panel: string): readonly (readonly [string, unknown])[] {
  return (screens[dashboard]?.[panel] ?? []).flatMap((row) => {
    const labels = row.filter(({ isLabel, text }) => isLabel && text !== "").map(({ text }) => text);
    return row.filter(({ isLabel }) => !isLabel).map((cell) => [[...labels, cell.name].join(" "), cell.value] as const);
  });
}
