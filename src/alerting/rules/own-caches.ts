// Alerts on what a program that uses either library reports about its own caches and watches.
//
// The reason decides how soon a stalled cache pages. A missing permission won't fix itself, so it pages within minutes.
// An unreachable API server may just be restarting, so that state has to last longer. Each rule's `why` explains its
// ranges.
import { ADVICE } from "../../library/cache/index.ts";
import { INSTANCE } from "../definitions.ts";
import { LONGEST_WAIT, MISSING_WRITE, OWN_STATE, STALE_INFO } from "../own-staleness.ts";
import { adviceFor, STALLED_REASONS } from "../stale-reasons.ts";
import {
  API_SERVER_FAULT,
  CLUSTER_BEHIND,
  CLUSTER_CUT_OFF,
  LAG_BEGINNING,
  OWN_JOB_CUT_OFF,
} from "./api-server-faults.ts";
import { type AlertRule, type Hold, listTemplate, lookUp, type Overrides, type RuleGroup } from "./definition.ts";
import { ABOUT_PROGRAM, NAMES, ofAlerted, perProgram, PROGRAM_NAME } from "./identity.ts";
import { last, recent } from "./lost-scrapes.ts";

const NAMED_CACHE = "cache:stalewatch_internal_worst:rank";
const CACHE: string = `${INSTANCE}, resource`;
const STALLED_SECONDS = 300;

const STALLED: string = `${OWN_STATE}{state="stalled"}`;
const NEVER_SYNCED: string = `${OWN_STATE}{state="never_synced"}`;
const BROKEN: string = `${OWN_STATE}{state=~"stalled|never_synced"}`;
const LAGGING: string = `${OWN_STATE}{state="lagging"}`;

/**
 * Reasons that often clear on their own: an API server restart, with or without a proxy in front, and a slow first
 * list.
 */
const TRANSIENT = "unreachable|server_error|listing";

/**
 * Honors a raised threshold: the user accepts a write that has been missing for up to that long, even if the library
 * already calls the cache stalled because of it. That doesn't excuse a lasting stall in which only relists bring the writes.
 */
function unlessExcused(threshold: number, range: string): string {
  if (threshold <= STALLED_SECONDS) return "";
  return `
    unless on (${CACHE}) (
      ${last(MISSING_WRITE)} > 0 <= $threshold
      unless on (${CACHE}) ${last(`${STALE_INFO}{reason!="silent"}`)}
      unless on (${CACHE}) (${last(MISSING_WRITE)} <= ${STALLED_SECONDS} and on (${CACHE}) min_over_time(${STALLED}[${range}]) == 1)
    )`;
}

function stalledWatches({ threshold = STALLED_SECONDS, hasOwnFor }: Overrides = {}): string {
  // With the default `for`, this outlasts an API server restart.
  const range = hasOwnFor ? "270s" : "510s";
  const signs = `(
  (
    ${last(LONGEST_WAIT)} > $threshold
    or (${BROKEN} == 1 or min_over_time(${BROKEN}[3m]) == 1 and ${recent(BROKEN)})${unlessExcused(threshold, range)}
  ) unless on (${CACHE}) (
    last_over_time(${STALE_INFO}{reason=~"${TRANSIENT}"}[3m])
    unless on (${CACHE}) (
      (min_over_time(${STALLED}[${range}]) == 1 or min_over_time(${NEVER_SYNCED}[270s]) == 1)
      and last_over_time(${BROKEN}[15m] offset 4m)
    )
  )
)`;
  return perProgram("max", signs);
}

const CACHE_OF_ALERT: string = lookUp(`topk(1, ${ofAlerted(NAMED_CACHE)})`);

const HOW_TO_TELL =
  " To find out, run kubectl get {{ $type }} -A --watch and change an object. If kubectl misses the change too, restart the API server instead.";

/** These go into the summary, because the step depends on the reason, which only the summary looks up. */
const STEPS: readonly string[] = STALLED_REASONS.map(
  (reason) => `if eq . "${reason}" }}${adviceFor(reason)}${reason === "silent" ? HOW_TO_TELL : ""}`,
);

/** A stale API server doesn't explain a reason such as a missing permission, so that still pages. */
const PROGRAM_BEHIND: Hold = {
  on: "cluster, program_id",
  series: `(
  ${NAMES} and on (cluster) ${CLUSTER_BEHIND.series}
  unless on (cluster, program_id) (${NAMES} and on (${INSTANCE})
    ${STALE_INFO}{reason=~"forbidden|unauthorized|not_served|undecodable|conversion|stopped|blocked_handler"})
)`,
  sparesFiring: true,
};

/** It also covers `never_synced`, because a restart turns a stalled cache into that state while the fault is the same. */
const watchStalled: AlertRule = {
  name: "StalewatchWatchStalled",
  severity: "critical",
  records: {
    [NAMED_CACHE]: `# The caches that the text of the next alert can name, with their latest reason. If these were labels of the alert,
# a new reason would page again.
3 * ${STALE_INFO}{state!="lagging"}
or 2 * last_over_time(${STALE_INFO}{state!="lagging"}[2m])
or max_over_time(${BROKEN}[2m]) == 1
or 0 * (max_over_time(${LONGEST_WAIT}[2m]) > $threshold)`,
  },
  expr: stalledWatches(),
  exprWith: stalledWatches,
  threshold: { value: STALLED_SECONDS, unit: "seconds" },
  // Long enough that a cache that heals within 2 minutes doesn't page. A lasting stall still notifies within 3 minutes.
  for: "1m",
  heldBy: [CLUSTER_CUT_OFF, PROGRAM_BEHIND, LAG_BEGINNING],
  kept: { labels: ABOUT_PROGRAM },
  when: "a program reports a cache as stalled or never synced, or has waited for its own write for longer than the threshold",
  why: "The library decides what is stalled. A failed scrape is only bridged once the stall has lasted 3 minutes, because a crashing process may show it just once. If the reason often clears on its own, as after an API server restart, the state must first last for several minutes, in a process that Prometheus already knew 4 minutes ago.",
  summary: `${PROGRAM_NAME} has {{ range ${CACHE_OF_ALERT} }}{{ if eq (or .Labels.state "") "never_synced" }}never synced its cache{{ else }}a stalled watch{{ end }}{{ with .Labels.resource }} of {{ . }}{{ end }}{{ $type := .Labels.resource }}{{ with .Labels.reason }}: {{ . }}. {{ ${STEPS.join("{{ else ")}{{ end }}{{ end }}{{ else }}a stalled watch{{ end }}`,
  description: `{{ if gt $value 1.0 }}One of the controller's writes has not reached its cache for {{ $value | humanizeDuration }}. The controller is waiting for it, or acting on stale objects.{{ else }}The controller sees changes minutes late, or never.{{ end }}`,
  next: "Unless the summary names a fix, look for list or watch errors in its log. If there are none, restart the process.",
};

const LAGGING_TYPES: string = `group by (resource) (${ofAlerted(`max_over_time(${LAGGING}[5m]) == 1`)})`;

const watchLagging: AlertRule = {
  name: "StalewatchWatchLagging",
  severity: "warning",
  expr: perProgram(
    "group",
    `(
  max_over_time(${LAGGING}[4m]) == 1 unless ignoring (state) (
    ${last(`${OWN_STATE}{state="ok"}`)} == 1
    unless ignoring (state) resets(${LAGGING}[20m]) > 1
  )
)`,
  ),
  for: "7m",
  heldBy: [API_SERVER_FAULT],
  kept: { labels: ABOUT_PROGRAM },
  when: "a program reports a cache as lagging, continuously or repeatedly",
  why: "The condition clears as soon as the cache is ok, unless it has already recovered and lagged again within 20 minutes.",
  summary: `${PROGRAM_NAME} has a late watch${listTemplate(LAGGING_TYPES, "resource", { before: " of " })}`,
  description: "The controller is waiting for changes, or acting on stale objects. Its log has the reason.",
  next: ADVICE.late.step,
};

const watchFailing: AlertRule = {
  name: "StalewatchWatchFailing",
  severity: "warning",
  expr: perProgram(
    "max",
    `((
  sum without (reason) (increase(stalewatch_list_failures_total{purpose="cache"}[10m])) > $threshold
  or sum without (reason) (increase(stalewatch_watch_restarts_total{purpose="cache", reason!~"ended|relist"}[10m])) > $threshold
) unless on (${CACHE})
  (resets(${BROKEN}[20m]) == 1 and avg_over_time(${BROKEN}[20m]) > 0.1))`,
  ),
  threshold: { value: 5, unit: "count" },
  for: "15m",
  heldBy: [API_SERVER_FAULT, OWN_JOB_CUT_OFF],
  kept: { labels: ABOUT_PROGRAM },
  when: "a cache's lists or watches fail more times in 10 minutes than the threshold allows",
  why: "The alert waits longer than that 10-minute window before firing, so that a single API server restart doesn't trigger it. Failures stop counting as soon as a cache recovers from a stall of over two minutes, unless it has already recovered once within 20 minutes.",
  summary: `${PROGRAM_NAME} cannot list or watch its resources`,
  description:
    '{{ $value | printf "%.0f" }} requests for one cache have failed in 10 minutes. The cache is stale or empty.',
  next: "Find the error in its log. If it is Forbidden, grant list and watch to its ServiceAccount.",
};

function lostEvents({ hasOwnFor }: Overrides = {}): string {
  // The range bridges the time between two audits. A longer `for` needs a range that outlasts it.
  const range = hasOwnFor ? "1h" : "15m";
  return perProgram(
    "sum",
    `max by (${INSTANCE}, group, version, resource, change) (
  increase(stalewatch_missed_watch_events_total[${range}]) > 0
  and ignoring (change, reason) increase(stalewatch_relists_total{reason="verification"}[${range}]) > 0
)`,
  );
}

const eventsLost: AlertRule = {
  name: "StalewatchEventsLost",
  severity: "warning",
  expr: lostEvents(),
  exprWith: lostEvents,
  for: "1m",
  heldBy: [CLUSTER_BEHIND],
  kept: { labels: ABOUT_PROGRAM },
  when: "a recent relist found changes that a healthy-looking watch had missed",
  why: "Only relists that verify the cache count, because all other relists happen after a known gap in the watch.",
  summary: `Watches of ${PROGRAM_NAME} have lost events`,
  description:
    'A relist found changes that an open watch had not delivered ({{ $value | printf "%.0f" }} in total). The cache is correct again. Other controllers may have lost events too, without noticing.',
  next: "Check the API server and any proxy in front of it.",
};

export const watchRules: RuleGroup = {
  name: "stalewatch.watches",
  alerts: [watchStalled, watchLagging, watchFailing, eventsLost],
};
