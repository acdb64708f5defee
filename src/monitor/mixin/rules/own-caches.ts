// Alerts for the states that a program with either library exports for its own caches.
import { INSTANCE, PROGRAM } from "../definitions.ts";
import { LONGEST_WAIT, MISSING_WRITE, OWN_STATE, STALE_INFO, withSilentWatches } from "../own-staleness.ts";
import { promql } from "../promql.ts";
import { ADVICE } from "../stale-reasons.ts";
import { API_SERVER_STALE } from "./api-server.ts";
import { type AlertRule, listTemplate, lookUp } from "./definition.ts";
import { ALERTED, CRITICAL, NAMES, ofAlerted, perProgram, PROGRAM_NAME, reported } from "./identity.ts";
import { CONTROLLER_DOWN, firing, WATCH_LAGGING, WATCH_STALLED } from "./programs.ts";

const NAMED_CACHE = "program:stalewatch_internal_named_cache:rank";
const SYMPTOMS = "cache:stalewatch_internal_watch_symptoms:max";
const CACHE = `${INSTANCE}, group, resource`;
export const STALLED: string = `${OWN_STATE}{state="stalled"}`;
const STALLED_SECONDS = 300;
const NEVER_SYNCED = `${OWN_STATE}{state="never_synced"}`;
const WITHOUT_WATCH = `${STALE_INFO}{state!="lagging"}`;

/** Reasons that often end by themselves: a restart of the API server, with or without a proxy before it, and a long first list. */
const TRANSIENT = "unreachable|server_error|listing";

const SILENT_WATCHES = promql`${withSilentWatches(`group by (${CACHE}) (${LONGEST_WAIT})`).replace(" and", "\n  and")}
  unless on (${INSTANCE}) (${NAMES} and on (${PROGRAM}) (
    ${firing("StalewatchEventsLost")}
    unless on (${PROGRAM}) ${firing(WATCH_STALLED)}
  ))`;

/** With scrapes every 2 minutes, a single sample would outlast `for`. An API server that has just started may answer with 403 or 429. */
const PROVEN = `(
  ${WITHOUT_WATCH}
    and (last_over_time(${STALE_INFO}[57s]) or count_over_time(${STALE_INFO}[5m]) > 1)
    unless (
      ${STALE_INFO}{reason="silent"}
      and on (${CACHE}) ${MISSING_WRITE} > 0
      and on () vector($threshold) > ${STALLED_SECONDS}
    )
  or ${SYMPTOMS}
) unless on (${CACHE})
  last_over_time(${STALE_INFO}{reason=~"${TRANSIENT}"}[2m])`;

/** The offset leaves out a series that has only just begun. */
const LASTING = `${STALLED} == 1
  and min_over_time(${STALLED}[$range]) == 1
  and last_over_time(${STALLED}[15m] offset 4m)
  unless ignoring (state) ${MISSING_WRITE} > ${STALLED_SECONDS} <= $threshold
or ${NEVER_SYNCED} == 1
  and ${NEVER_SYNCED} offset 4m == 1`;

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
    [SYMPTOMS]: promql`# Internal. Signs of a broken watch that need no reason from the library: how long a write has been missing, or 1
# if three watches have fallen silent, unless relists have already reported that as lost events.
max by (${CACHE}) (
  ${LONGEST_WAIT} > $threshold
  or ${MISSING_WRITE} > $threshold and ignoring (state) ${STALLED} == 1
  or ${SILENT_WATCHES}
)`,
    [NAMED_CACHE]: `# Internal. The cache that the texts of the next alert name, with its latest reason. As a label of the alert, a new
# reason would page again.
topk by (${PROGRAM}) (1, ${perProgram(
      "max",
      `(
  4 * ${WITHOUT_WATCH}
  or 3 * last_over_time(${WITHOUT_WATCH}[2m])
  or 2 * (max_over_time(${OWN_STATE}{state=~"stalled|never_synced"}[2m]) == 1)
  or 1 - 1 / max_over_time(${SYMPTOMS}[2m])
)`,
      "resource",
      "state",
      "reason",
    )})`,
  },
  expr: perProgram("max", promql`(\n  ${PROVEN}\n  or ${LASTING}\n)`),
  coveredBy: [
    [
      `(${reported(CRITICAL)}\nor ${firing(CONTROLLER_DOWN, "critical")}\nor ${NAMES} and on (cluster) ALERTS{alertname="${API_SERVER_STALE}", ${CRITICAL}})`,
      PROGRAM,
    ],
  ],
  // Longer than a restart of the API server, and than a library up to 0.6.0 keeps the state after a repair.
  range: { byDefault: "510s", withOwnFor: "270s" },
  threshold: { value: STALLED_SECONDS, unit: "seconds" },
  // Longer than a cache is stalled that heals within 2 minutes. The notification arrives within 3 minutes of the state.
  for: "1m",
  when: "a program reports a cache as stalled or never synced, or has waited for its own write for longer than the threshold",
  why: "A state without a reason, or with one that often ends by itself, must have lasted for minutes, and a raised threshold excuses a missing write up to that age.",
  summary: `${PROGRAM_NAME} has {{ range ${CACHE_OF_ALERT} }}{{ if eq (or .Labels.state "") "never_synced" }}never synced its cache{{ else }}a stalled watch{{ end }}{{ with .Labels.resource }} of {{ . }}{{ end }}{{ with .Labels.reason }}: {{ . }}{{ end }}{{ else }}a stalled watch{{ end }}`,
  description: `${SET_VARIABLES}{{ if gt $value 1.0 }}A write of the controller has not reached its cache for {{ $value | humanizeDuration }}. The controller waits for it, or acts on old objects.{{ else }}The controller sees changes minutes late, or never.{{ end }}`,
  next: `{{ ${STEPS.join("{{ else ")}{{ else }}Read its log. If lists or watches fail, fix that error. Otherwise restart the process.{{ end }}`,
};

const LAGGING = `${OWN_STATE}{state="lagging"}`;
const LAGGING_TYPES = `group by (resource) (${ofAlerted(`max_over_time(${LAGGING}[3m]) == 1`)})`;

export const watchLagging: AlertRule = {
  name: WATCH_LAGGING,
  severity: "warning",
  // A lagging cache may be stalled between two changes, or be ok for a moment again and again. Neither must restart `for`.
  expr: perProgram(
    "group",
    `(
  max_over_time(${LAGGING}[2m]) == 1
    and ignoring (state) ${OWN_STATE}{state!="ok"} == 1
  or max_over_time(${LAGGING}[3m]) == 1
    and resets(${LAGGING}[20m]) > 1
)`,
  ),
  coveredBy: [
    [
      `(${reported()}\nor ${firing(`${WATCH_STALLED}|StalewatchStaleSkips|StalewatchStaleReads`, "warning|critical")})`,
      PROGRAM,
    ],
  ],
  for: "7m",
  when: "a program reports a cache as lagging, all the time or again and again",
  why: "It waits for longer than StalewatchCacheLagging and StalewatchStaleSkips, and stays silent if another alert has reported the program first.",
  summary: `${PROGRAM_NAME} has a late watch${listTemplate(LAGGING_TYPES, "resource", { before: " of " })}`,
  description: `${ADVICE.late[0]} The controller waits for them, or acts on old objects.`,
  next: ADVICE.late[1],
};

/** Selects the programs whose stale cache StalewatchWatchStalled has reported within the range, with its reason. */
export function pagedWithReason(range: string): string {
  return `(
  last_over_time(${firing(WATCH_STALLED)}[${range}])
  and on (${PROGRAM}) (${NAMES} and on (${INSTANCE}) last_over_time(${STALE_INFO}[${range}]))
)`;
}
