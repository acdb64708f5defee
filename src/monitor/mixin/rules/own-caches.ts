// Alerts for the states that a program with either library exports for its own caches.
import {
  LONGEST_WAIT,
  MISSING_WRITE,
  OWN_STATE,
  silentWatches,
  STALE_INFO,
  withSilentWatches,
} from "../own-staleness.ts";
import { promql } from "../promql.ts";
import { ADVICE } from "../stale-reasons.ts";
import { API_SERVER_STALE } from "./api-server.ts";
import { type AlertRule, listTemplate, lookUp } from "./definition.ts";
import {
  ALERTED,
  CRITICAL,
  firing,
  IN_JOB,
  PROCESS,
  REPORTED,
  unlessCovered,
  WATCH_LAGGING,
  WATCH_STALLED,
} from "./programs.ts";

/** Recorded series: the processes for which StalewatchWatchStalled waits `SUSPECT_MINUTES` before its `for` begins. */
export const SUSPECT = "job:stalewatch_internal_suspect_watch:max";
export const SUSPECT_MINUTES = 4;

const NAMED_CACHE = "job:stalewatch_internal_named_cache:max";
const FROZEN = "job:stalewatch_frozen_cache:group";
const SILENT = "job:stalewatch_silent_watches:group";
const WORST_WATCH = "job:stalewatch_worst_watch:max";
const STALLED = `${OWN_STATE}{state="stalled"}`;
const STALLED_SECONDS = 300;
const NEVER_SYNCED = `${OWN_STATE}{state="never_synced"}`;
const WITHOUT_WATCH = `${STALE_INFO}{state!="lagging"}`;

/** Reasons that often end by themselves: a restart of the API server, with or without a proxy before it, and a long first list. */
const TRANSIENT = "unreachable|server_error|listing";

/** A program that has never synced may have no work queue yet, which `CRITICAL` needs. */
const PAGED = `(
  ${CRITICAL}
  or label_replace(${NEVER_SYNCED} == 1, "target", "$1", "job", "${IN_JOB}")
    and on (cluster, target) ${firing("StalewatchCacheNeverSynced", "critical")}
)`;

const SIGNS = `max by (${PROCESS}) (
  ${LONGEST_WAIT} > $threshold
  or ${MISSING_WRITE} > $threshold and ignoring (state) ${STALLED} == 1
  or ${NEVER_SYNCED} == 1
  or ${FROZEN}
  or ${SILENT}
)`;

/** Offsets depend neither on the evaluation interval nor on whether a range includes its start. `for` covers the last minute. */
const SUSPECT_BEFORE = [2, 3, SUSPECT_MINUTES].map((minutes) => `${SUSPECT} offset ${minutes}m`);

const CACHE_OF_ALERT = lookUp(`${NAMED_CACHE}{${ALERTED}}`);
const SET_VARIABLES = `{{ $reason := "" }}{{ $type := "" }}{{ range ${CACHE_OF_ALERT} }}{{ $reason = or .Labels.reason "" }}{{ $type = .Labels.resource }}{{ end }}`;

const HOW_TO_TELL =
  " To tell, run kubectl get {{ $type }} -A --watch and change an object. If kubectl misses the change too, restart the API server instead.";

const STEPS = Object.entries(ADVICE)
  .filter(([reason]) => reason !== "late")
  .map(
    ([reason, advice]) => `if eq $reason "${reason}" }}${advice.join(" ")}${reason === "silent" ? HOW_TO_TELL : ""}`,
  );

/** It also covers `never_synced`, because a restart turns a stalled cache into that state while the fault is the same. */
export const watchStalled: AlertRule = {
  name: WATCH_STALLED,
  severity: "critical",
  records: {
    [FROZEN]: `# The processes with a cache that stays stalled although it lacks no old write. The range ends when a missing write
# would have reached the default threshold, so such a write alone never counts here.
group by (${PROCESS}) (
  min_over_time(${STALLED}[270s]) == 1
  unless ignoring (state) ${MISSING_WRITE} > ${STALLED_SECONDS}
)`,
    [SILENT]: promql`# The processes in which three watches of a cache have fallen silent, so that a new one does not help. Relists
# may already have reported that as lost events.
${unlessCovered(WATCH_STALLED, `group by (${PROCESS}) (\n  ${withSilentWatches(LONGEST_WAIT).replace(" and", "\n  and")}\n)`, PROCESS, firing("StalewatchEventsLost"))}`,
    [WORST_WATCH]: `# The worst cache of each process: one that calls itself stalled, or else the one with the
# longest wait, or else the one with the most silent watches.
topk by (${PROCESS}) (1, max by (${PROCESS}, resource) (
  (max_over_time(${STALLED}[2m]) == 1) * Inf
  or max_over_time(${LONGEST_WAIT}[2m]) > $threshold
  or ${silentWatches()} > 0
))`,
    [SUSPECT]: `# Internal. The processes with any sign of a broken watch, with or without a reason. The value is how long a write
# has been missing, or 1.
${unlessCovered(WATCH_STALLED, SIGNS, PROCESS, PAGED)}`,
    [NAMED_CACHE]: `# Internal. The cache that the texts of the next alert name, with its latest reason. As a label of the alert, a new
# reason would page again. The value is a rank.
topk by (${PROCESS}) (1, max by (${PROCESS}, resource, state, reason) (
  3 * ${WITHOUT_WATCH}
  or 2 * last_over_time(${WITHOUT_WATCH}[2m])
  or max_over_time(${NEVER_SYNCED}[2m]) == 1
  or clamp_max(${WORST_WATCH}, 0)
))`,
  },
  // An API server that has just started may answer with 403 or 429, so a transient reason counts for 2 more minutes.
  expr: promql`max by (${PROCESS}) (
  ${WITHOUT_WATCH}
    unless ignoring (state, reason) last_over_time(${STALE_INFO}{reason=~"${TRANSIENT}"}[2m])
    unless on (cluster) ALERTS{alertname="${API_SERVER_STALE}"}
    unless (
      ${STALE_INFO}{reason="silent"}
      and ignoring (state, reason) ${MISSING_WRITE} > 0
      and on () vector($threshold) > ${STALLED_SECONDS}
    )
  or ${SUSPECT} and on (${PROCESS}) (
    ${SUSPECT_BEFORE.join("\nand ")}
    or ${firing(WATCH_STALLED)}
  )
)`,
  coveredBy: [PAGED, PROCESS],
  threshold: { value: STALLED_SECONDS, unit: "seconds" },
  // Longer than a cache is stalled that heals within 2 minutes. The notification arrives within 3 minutes of the state.
  for: "1m",
  when: "a program reports a cache as stalled or never synced, or has waited for its own write for longer than the threshold",
  why: `It waits at least ${SUSPECT_MINUTES} more minutes without a reason, for a reason that often ends by itself, while the API server is suspected, or if a raised threshold allows for the missing write.`,
  summary: `{{ $labels.job }} has {{ range ${CACHE_OF_ALERT} }}{{ if eq (or .Labels.state "") "never_synced" }}never synced its cache{{ else }}a stalled watch{{ end }}{{ with .Labels.resource }} of {{ . }}{{ end }}{{ with .Labels.reason }}: {{ . }}{{ end }}{{ else }}a stalled watch{{ end }}`,
  description: `${SET_VARIABLES}{{ if gt $value 1.0 }}A write of the controller has not reached its cache for {{ $value | humanizeDuration }}. The controller waits for it, or acts on old objects.{{ else }}The controller sees changes minutes late, or never.{{ end }}`,
  next: `{{ ${STEPS.join("{{ else ")}{{ else }}Read its log. If lists or watches fail, fix that error. Otherwise restart the process.{{ end }}`,
};

const LAGGING_TYPES = `group by (resource) (max_over_time(${OWN_STATE}{${ALERTED}, state="lagging"}[3m]) == 1)`;

export const watchLagging: AlertRule = {
  name: WATCH_LAGGING,
  severity: "warning",
  // A late cache may be stalled between two changes, which must not restart `for`.
  expr: `group by (${PROCESS}) (
  max_over_time(${OWN_STATE}{state="lagging"}[2m]) == 1
  and ignoring (state) ${OWN_STATE}{state!="ok"} == 1
)`,
  coveredBy: [`(${REPORTED} or ${firing(WATCH_STALLED)})`, PROCESS],
  for: "7m",
  when: "a program reports a cache as lagging",
  why: "It waits for longer than StalewatchCacheLagging and StalewatchStaleSkips, and stays silent if another alert has reported the program first.",
  summary: `{{ $labels.job }} has a late watch${listTemplate(LAGGING_TYPES, "resource", { before: " of " })}`,
  description: `${ADVICE.late[0]} The controller waits for them, or acts on old objects.`,
  next: ADVICE.late[1],
};

/** Selects the processes whose stale cache StalewatchWatchStalled has reported within the range, with its reason. */
export function pagedWithReason(range: string): string {
  return `(
  last_over_time(${firing(WATCH_STALLED)}[${range}])
  and on (${PROCESS}) last_over_time(${STALE_INFO}[${range}])
)`;
}
