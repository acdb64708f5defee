// An API server that is down or stale sets off alerts in every program. These rules hold them back, so that the fault pages once with any
// Alertmanager configuration. They match on the cluster's own series, so they can't hide an alert from another cluster.
//
// Say the sidecar's requests start failing at 09:00. StalewatchApiServerUnreachable pages at 09:05, and nothing is held back before that,
// so a blip changes nothing. The sidecar may be the only one that is cut off, so a program is only held back if there is evidence that the
// fault affects it too. If the API server returns at 09:20, the hold ends at 09:23, and whatever is still broken starts its own wait.
import { parseDuration } from "../../library/base/index.ts";
import { INSTANCE, JOB, LEADER } from "../definitions.ts";
import { STALE_INFO } from "../own-staleness.ts";
import { promql } from "../promql.ts";
import type { AlertRule, Hold, Overrides, Records } from "./definition.ts";
import { LAST_SEEN, NAMES } from "./identity.ts";

export const UNREACHABLE_SECONDS = "stalewatch_api_server_unreachable_seconds";

export const SUSTAINED_OUTAGE = "cluster:stalewatch_internal_sustained_outage:timestamp";
export const SUSTAINED_LAG = "cluster:stalewatch_internal_sustained_lag:group";
const CUT_OFF = "program:stalewatch_internal_cut_off:group";
const BEHIND = "program:stalewatch_internal_behind:group";

/** Watches need a backoff and a scrape to show that they have recovered. The range also bridges a lost scrape. */
function untilRecovered(record: string): string {
  return `last_over_time(${record}[3m])`;
}

/** For what the sidecar measures, which it can't do while it is cut off. */
export const SIDECAR_CUT_OFF: Hold = { on: "cluster", series: untilRecovered(SUSTAINED_OUTAGE) };
/** For the sidecar's own watches. */
export const OWN_JOB_CUT_OFF: Hold = {
  on: JOB,
  series: `(${UNREACHABLE_SECONDS} and on (cluster) ${SIDECAR_CUT_OFF.series})`,
};
export const PROGRAM_CUT_OFF: Hold = { on: "cluster, program_id", series: untilRecovered(CUT_OFF) };
/** For what the sidecar concludes from caches, all of which follow the API server's. */
export const CLUSTER_BEHIND: Hold = { on: "cluster", series: untilRecovered(SUSTAINED_LAG) };
export const PROGRAM_BEHIND: Hold = { on: "cluster, program_id", series: untilRecovered(BEHIND) };

/** Returns the expression of an alert without the series that are held back. */
export function withHolds(expr: string, holds: readonly Hold[]): string {
  if (holds.length === 0) return expr;
  return [promql`(\n  ${expr}\n)`, ...holds.map(({ on, series }) => `unless on (${on}) ${series}`)].join("\n");
}

/** Finer than the usual evaluation interval, so that a record begins in the same evaluation as its alert. */
const STEP_SECONDS = 30;

/**
 * Returns a record of `condition` for as long as `alert` pages for it. That mirrors the alert's `for`, because no rule reads `ALERTS`.
 * There is no record if the user has silenced the alert with its severity, since then the symptoms are all that notifies.
 */
export function whileNotifying(
  alert: Pick<AlertRule, "name" | "for">,
  { record, comment, condition }: { record: string; comment: string; condition: string },
  { severities, durations }: Overrides = {},
): Records {
  const severity = severities?.get(alert.name);
  if (severity === "off" || severity === "info") return {};
  const seconds = parseDuration(durations?.get(alert.name) ?? alert.for) / 1_000;
  const steps = Math.max(1, Math.ceil(seconds / STEP_SECONDS));
  return {
    [record]: `# ${comment}
${condition}
and on (cluster) count_over_time((${condition})[${steps * STEP_SECONDS}s:${STEP_SECONDS}s]) >= ${steps}`,
  };
}

/** A dead process is noticed up to one scrape interval late, and the sidecar takes a moment to call its failures an outage. */
const SCRAPE_MARGIN_SECONDS = 180;

export const cutOffRecords: Records = {
  [CUT_OFF]: `# The programs that a sustained outage affects too: a library says so, or all of their requests fail. A program
# that loses its lease exits, so if nobody holds any of the cluster's leases, those that ran before the outage count too.
group by (cluster, program_id) (
  ${NAMES} and on (${INSTANCE}) (
    ${STALE_INFO}{reason=~"unreachable|server_error"}
    or increase(rest_client_requests_total{code=~"<error>|5.."}[3m]) > 0
      unless on (${INSTANCE}) increase(rest_client_requests_total{code=~"2.."}[3m]) > 0
  )
  and on (cluster) ${SUSTAINED_OUTAGE}
  unless on (${INSTANCE}) ${UNREACHABLE_SECONDS}
  or ${LAST_SEEN} > on (cluster) group_left () (${SUSTAINED_OUTAGE} - ${SCRAPE_MARGIN_SECONDS})
    and on (cluster) count by (cluster) (group by (cluster, namespace, name) (max_over_time(${LEADER}[6h]) == 1)) > 1
    unless on (cluster) ${LEADER} == 1
)`,
};

export const behindRecords: Records = {
  [BEHIND]: `# The programs that a sustained lag of the API server affects: all but those whose library reports another fault,
# such as a missing permission.
group by (cluster, program_id) (${NAMES})
and on (cluster) ${SUSTAINED_LAG}
unless on (cluster, program_id) (
  ${NAMES} and on (${INSTANCE}) ${STALE_INFO}{reason=~"forbidden|unauthorized|not_served|undecodable|conversion|stopped|blocked_handler"}
)`,
};
