// The queries behind the Status and Cause columns of the table of problems. They only read verdicts: the alerts, which follow the
// user's thresholds, and the sidecar's findings. Each returns a rank, and Grafana shows the words of a program's highest one.
//
// When an operator runs out of memory, StalewatchControllerDown fires, and the sidecar has a finding with the memory limit. Both
// are about one row, and the finding ranks higher, because it names the cause. A finding without a cause of its own gives way to
// an alert about a stale cache, which explains it. It does so even while that alert is pending, because a finding comes sooner.
import {
  copyLabel,
  INSTANCE,
  NAMES,
  relabel,
  type Relabeling,
  STALE_INFO,
  SYMPTOM_AND_CAUSE,
} from "../alerting/index.ts";
import { CLUSTER, PROCESS } from "./panels.ts";
import { NO_RULES } from "./problem-words.ts";
import { ROW, SELF } from "./program-rows.ts";

/** Within a severity, a more specific verdict gets up to 99 more. */
const RANKS = { critical: 400, warning: 300, other: 200, remark: 100 } as const;
const PRECEDENCE = { cluster: 90, finding: 80, program: 50, controller: 0 } as const;

function rankOf(matchers: string, precedence: number): string {
  const alerts = (more: string = ""): string => `ALERTS{${CLUSTER}, ${matchers}${more}}`;
  return `${RANKS.critical + precedence} * ${alerts(', alertstate="firing", severity="critical"')}
or ${RANKS.warning + precedence} * ${alerts(', alertstate="firing", severity="warning"')}
or ${RANKS.other + precedence} * ${alerts()}`;
}

/** Gives the selected alerts their rank, and a `status` such as "critical:StalewatchControllerDown". */
function ranked(matchers: string, precedence: number): string {
  const ranks = rankOf(matchers, precedence);
  return `label_join(${relabel(ranks, ["severity", "pending", "alertstate", "pending"])},\n  "status", ":", "severity", "alertname")`;
}

const ABOUT_CACHES = `${CLUSTER}, alertname=~"Stalewatch(Cache|Watch)(Lagging|Stalled)"`;
const FIRING_CACHE_ALERTS = `ALERTS{${ABOUT_CACHES}, alertstate="firing"}`;

// Grafana fills a label that only some series have with "", which would hide the cause from another query. So the alerts' status
// and cause have separate queries.
const OF_PROGRAMS = `max by (${ROW}, status) (${ranked('program_id!="", controller=""', PRECEDENCE.program)}
  unless on (${ROW}, alertname, severity) ${relabel(FIRING_CACHE_ALERTS, ["alertname", "StalewatchControllerNotAnswering", "", ""])})`;

const OF_CONTROLLER = 'program_id!="", controller!="", controller=~"$controller"';
const OF_CONTROLLERS = `max by (${ROW}, status) (${ranked(OF_CONTROLLER, PRECEDENCE.controller)})`;

/** What an alert means, as a key of `CAUSE_WORDS`. The ranks are below 1, so that any known cause comes first. A status of its own keeps Grafana from
 * merging it into the alert's row, whose rank it would take. */
const MEANINGS = `max by (${ROW}, status, why) (label_replace(label_join(
  ${rankOf('program_id!="", controller=""', PRECEDENCE.program)}
  or ${rankOf(OF_CONTROLLER, PRECEDENCE.controller)},
  "why", " ", "alertname", "controller"), "status", "none", "", "")) / 1000`;

export const ABOUT_CLUSTER = 'alertname=~"Stalewatch(ApiServer.+|Down|TargetDown|CollectorFailing)"';
export const API_SERVER_ROW: Relabeling = ["program_id", "API server", "alertname", ".+ApiServer.+"];

/** These belong to no program, so they bring their own rows, which no filter hides. */
const OF_CLUSTER = `max by (${ROW}, program, status, why) (label_join(${relabel(
  ranked(ABOUT_CLUSTER, PRECEDENCE.cluster),
  ["program_id", "self", "", ""],
  API_SERVER_ROW,
  copyLabel("program_id", "program"),
  SELF,
)}, "why", " ", "alertname", "target"))`;

export const SINCE = "stalewatch_controller_finding_since_timestamp_seconds";

function findings(severity: "critical" | "warning"): string {
  const since = `${SINCE}{${CLUSTER}, severity="${severity}"}`;
  return `${RANKS[severity] + PRECEDENCE.finding} * ${since} ^ 0`;
}

const FINDING = "cluster, controller, check";

const OF_FINDINGS = `max by (${ROW}, status, why) (label_join(label_replace(label_replace(
  stalewatch_controller_finding_info{${CLUSTER}}
  * on (${FINDING}) group_left (severity) topk by (${FINDING}) (1,
    ${findings("critical")}
    or ${findings("warning")}
  )
  unless on (${FINDING}) (
    ${SINCE}{${CLUSTER}, check="no-answer", cause=~"|empty-queue|stale-cache"} and on (${ROW}) ALERTS{${ABOUT_CACHES}}
  ),
  "why", "$1", "message", "(.*)"),
  "why", "$2", "message", "${SYMPTOM_AND_CAUSE}"),
  "status", ":", "severity", "check"))`;

/** Names the cache behind a cache alert, with the reason that its library gives, or else its state according to the sidecar. */
const STALE_CACHES = `group by (${ROW}, why) (label_join(topk by (${ROW}) (1,
  (3 * ${STALE_INFO}{${CLUSTER}, state!="lagging"} or 2 * ${STALE_INFO}{${CLUSTER}})
    * on (${INSTANCE}) group_left (program_id) group by (${INSTANCE}, program_id) (${NAMES}{${CLUSTER}})
    and on (${ROW}) ALERTS{${CLUSTER}, alertname=~"Stalewatch(Watch.+|StaleSkips)"}
  or label_replace(stalewatch_cache_state{${CLUSTER}, state=~"lagging|stalled|rewind|never_synced"} == 1, "reason", "$1", "state", "(.*)")
    * on (cluster, target) group_left (program_id) topk by (cluster, target) (1, ALERTS{${CLUSTER}, alertname=~"StalewatchCache.+"})
), "why", " cache: ", "resource", "reason"))`;

export const OBJECT_ALERTS = "stalewatch_object_alert_since_timestamp_seconds";
/** The filters select objects by their own namespace. */
export const OF_OBJECTS: string = `${CLUSTER}, object_namespace=~"$namespace", job=~"$job", pod=~"$pod"`;
const OBJECT_GROUP = "cluster, object_namespace, resource, owners";

/** Each type, namespace and team has a row of its own, as it has an alert. */
const FAILING_OBJECTS = `max by (${ROW}, program, namespace, status, why) (label_join(${relabel(
  `(${RANKS.critical} * ${OBJECT_ALERTS}{${OF_OBJECTS}, severity="critical"} ^ 0 or ${RANKS.warning} * ${OBJECT_ALERTS}{${OF_OBJECTS}} ^ 0)
* on (${OBJECT_GROUP}) group_left (objects) topk by (${OBJECT_GROUP}) (1, stalewatch_object_alert_info{${CLUSTER}})`,
  ["program", "$1 objects", "object_kind", "(.*)"],
  ["namespace", "$1", "object_namespace", "(.*)"],
  ["status", "$1:StalewatchObjectsFailing", "severity", "(.*)"],
  copyLabel("objects", "why"),
)}, "program_id", " ", "resource", "namespace", "owners"))`;

/** Without the recording rule, scraped programs have no rows, and the table must not look complete. */
const MISSING_RULES = `${RANKS.remark} * group by (${ROW}, program, status, why) (${relabel(
  `workqueue_adds_total{${PROCESS}} unless on (cluster) ${NAMES}{${CLUSTER}}`,
  ["program_id", "self", "", ""],
  SELF,
  ["status", NO_RULES, "", ""],
  ["why", "Load Stalewatch's recording rules to see the scraped programs here", "", ""],
)})`;

export const STATUS_QUERIES: readonly string[] = [
  OF_FINDINGS,
  OF_PROGRAMS,
  OF_CONTROLLERS,
  OF_CLUSTER,
  FAILING_OBJECTS,
  MISSING_RULES,
  STALE_CACHES,
  MEANINGS,
];
