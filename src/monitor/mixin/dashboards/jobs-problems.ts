// The tables of what is stuck or has failed.
import { withLabel } from "../promql.ts";
import { CLUSTER, type ColumnSpec, type Link, type PanelQuery, type PanelSpec, SIDECAR } from "./panels.ts";

/** Matchers for the objects that the user has selected. */
export const OBJECTS: string = `${CLUSTER}, object_namespace=~"$namespace"`;
export const OBJECT = "cluster, object_namespace, resource, name";

/** The labels of a row, and those that rows with the same reason share. */
const ROW = "cluster, object_namespace, owner_kind, owner_name, severity, check, message";
const REASON = "cluster, check, message";

/** One fault can stop hundreds of Jobs, which must not push another fault off the screen. */
const ROWS_PER_REASON = 3;

function stuck(moreMatchers: string = ""): string {
  return `stalewatch_stuck_since_timestamp_seconds{${OBJECTS}, severity!="info"${moreMatchers}}`;
}

export const STUCK: string = stuck(', caused_by!="job-failed"');
export const FAILED: string = `stalewatch_failed_since_timestamp_seconds{${OBJECTS}, severity!="info"}`;
const CAUSES = stuck(', caused_by=""');
const FAILED_CAUSES = `stalewatch_failed_since_timestamp_seconds{${OBJECTS}, severity!="info", caused_by=""}`;
const MESSAGES = `stalewatch_finding_info{${OBJECTS}}`;

/** Counts the different values of some labels for each reason. */
function countOf(labels: string): string {
  return `count by (${REASON}) (group by (${labels}, ${REASON}) (${MESSAGES}))`;
}

const OWNERS = countOf("object_namespace, owner_kind, owner_name");

/** Returns the age of the oldest finding of each owner and check, with its message unless the user drops those. */
function ages(findings: string): string {
  const explained = `${findings} * on (${OBJECT}) group_left (message) topk by (${OBJECT}) (1, ${MESSAGES})`;
  return `time() - min by (${ROW}) (${explained} or ${findings} unless on (${OBJECT}) ${MESSAGES})`;
}

function agesOfEachState(select: (ages: string) => string): readonly PanelQuery[] {
  return [
    { name: "For", expr: withLabel("state", "stuck", select(ages(CAUSES))) },
    { name: "For", expr: withLabel("state", "failed", select(ages(FAILED_CAUSES))) },
  ];
}

/** A row that is about no object, and so has no age. Its value is not NaN, because VictoriaMetrics drops that. */
function remark(severity: string, message: string, condition: string): string {
  return withLabel("severity", severity, withLabel("message", message, `-1 * group by (cluster) (${condition})`));
}

/** The sidecars whose view of the Jobs is out of date. */
const BLIND = [
  `stalewatch_api_server_unreachable_seconds{${CLUSTER}} > 0`,
  `stalewatch_cache_state{${CLUSTER}, target="self", resource=~"jobs|cronjobs|pods", state=~"lagging|stalled|never_synced"} == 1`,
  `stalewatch_scrape_collector_success{${CLUSTER}, collector=~"findings|jobs|cronjobs"} == 0`,
].join(" or ");

const remarks: readonly PanelQuery[] = [
  remark(
    "ok",
    "Nothing is stuck, and no recent failure needs attention.",
    `${SIDECAR} unless on () (${STUCK} or ${FAILED}) unless on (cluster) (${BLIND})`,
  ),
  remark("unknown", "The sidecar can't get up-to-date Jobs, so problems may be missing. Run: stalewatch doctor", BLIND),
  remark(
    "warning",
    "Objects are stuck because of something outside this namespace. Select all namespaces to see the cause.",
    `${stuck(', caused_by!~"|job-failed"')} unless on (cluster) ${CAUSES}`,
  ),
].map((expr) => ({ name: "For", expr }));

export const namespaceColumn: ColumnSpec = { heading: "Namespace", label: "object_namespace", width: 140 };

export const namespaceLink: Link = {
  title: "Show only its namespace",
  dashboard: "jobs",
  variables: { namespace: "object_namespace" },
};

const columns: readonly ColumnSpec[] = [
  {
    heading: "Severity",
    label: "severity",
    width: 100,
    verdicts: {
      critical: { color: "red", text: "Critical" },
      warning: { color: "orange", text: "Warning" },
      unknown: { color: "orange", text: "Not known" },
      ok: { color: "green", text: "Healthy" },
    },
  },
  {
    heading: "State",
    label: "state",
    width: 75,
    verdicts: { stuck: { color: "text", text: "Stuck" }, failed: { color: "text", text: "Failed" } },
  },
  namespaceColumn,
  { heading: "Kind", label: "owner_kind", width: 100 },
  {
    heading: "Name",
    label: "owner_name",
    width: 180,
    links: [
      namespaceLink,
      {
        title: "Open the finding",
        statusPath: "/?finding={{object_namespace}}/{{owner_kind}}/{{owner_name}}/{{check}}",
      },
    ],
  },
  { heading: "For", width: 95, verdicts: { "-1": { color: "text", text: "–" } } },
  { heading: "Reason", label: "message", width: 330, grows: true },
];

const sortBy = { Severity: "ascending", State: "descending", For: "descending" } as const;
const NEXT_STEPS = "For the next steps and the logs, run: stalewatch jobs -n NAMESPACE --logs";

export const worstProblems: PanelSpec = {
  type: "table",
  title: "Stuck or failed",
  description: `Root causes, worst first. If more than ${ROWS_PER_REASON} have the same reason, only the oldest is shown. Expand the row below to see them all. ${NEXT_STEPS}`,
  unit: "dtdurations",
  noValue: "Unknown: Prometheus isn't scraping a Stalewatch sidecar",
  queries: [
    ...agesOfEachState((all) => `${all} unless on (${REASON}) ${OWNERS} > ${ROWS_PER_REASON}`),
    ...agesOfEachState((all) => `max by (${ROW}) (topk by (severity, ${REASON}) (1, ${all}))`),
    // Grafana copies each count into all rows with its labels.
    { name: "Same reason", expr: `${OWNERS} > 1` },
    { name: "Spread over", expr: `${countOf("object_namespace")} > 1` },
    ...remarks,
  ],
  columns: [
    ...columns,
    { heading: "Same reason", width: 110, unit: "suffix: in all", redFrom: ROWS_PER_REASON + 1 },
    { heading: "Spread over", width: 125, unit: "suffix: namespaces" },
  ],
  sortBy,
};

export const allProblems: PanelSpec = {
  type: "table",
  title: "Everything that is stuck or failed",
  description: `Every root cause, even if many have the same reason. ${NEXT_STEPS}`,
  unit: "dtdurations",
  height: 14,
  noValue: 'Nothing to list. See "Stuck or failed" to confirm that all is well',
  queries: agesOfEachState((all) => all),
  columns: [...columns, { heading: "Check", label: "check", width: 115 }],
  sortBy,
};
