// The top of the Controllers dashboard: how many problems there are, and a row for each.
import { LISTED, relabel, WATCHED } from "../alerting/index.ts";
import { CLUSTER, CONTROLLER, type PanelSpec, PROCESS } from "./panels.ts";
import { ALL_CLEAR, CAUSE_WORDS, STATUS_WORDS } from "./problem-words.ts";
import { CONTROL_PLANE_ALERTS, NAMING_QUERIES, PROGRAM_LINKS, ROW, rowPerProgram, SELECTED } from "./program-rows.ts";
import { ABOUT_CLUSTER, API_SERVER_ROW, OBJECT_ALERTS, OF_OBJECTS, SINCE, STATUS_QUERIES } from "./program-status.ts";

/** The programs about which the rules could raise an alert. Without any, a count is unknown rather than 0. */
const JUDGED = `${LISTED}{${PROCESS}} or stalewatch_controller_status{${CLUSTER}} and on (cluster) ${WATCHED}{${CLUSTER}}`;

/** The rows of the table that have a firing alert or a finding that this matcher selects, except for those about objects. */
function programsWith(severity: string): string {
  const firing = `alertstate="firing", ${severity}`;
  return `group by (${ROW}) (
  (ALERTS{${CLUSTER}, program_id!="", ${firing}} or ${SINCE}{${CLUSTER}, ${severity}})
    and on (${ROW}) (${LISTED}{${PROCESS}} or ALERTS{${PROCESS}} or ${CONTROL_PLANE_ALERTS})
  or ${relabel(`ALERTS{${CLUSTER}, ${ABOUT_CLUSTER}, ${firing}}`, API_SERVER_ROW)}
)`;
}

function count(title: string, description: string, expr: string): PanelSpec {
  return { type: "stat", title, description, unit: "short", width: 6, height: 2, queries: [{ expr }] };
}

/** Is only green if `evidence` has a series. */
function problemCount(title: string, description: string, series: string, evidence: string): PanelSpec {
  return { ...count(title, description, `count(${series}) or 0 * group(${evidence})`), redFrom: 1 };
}

/** Only exists while there's a sidecar that checks objects. */
const OBJECTS_CHECKED = `stalewatch_object_failing_omitted_objects{${CLUSTER}}`;

export const counts: readonly PanelSpec[] = [
  problemCount(
    "Programs with a problem",
    "Programs with a firing alert, or with a warning or worse from the sidecar. The API server and Stalewatch itself count too. The Controller filter doesn't apply.",
    programsWith('severity!="info"'),
    JUDGED,
  ),
  problemCount("Critical", "Programs whose problem is critical.", programsWith('severity="critical"'), JUDGED),
  {
    ...problemCount(
      "Objects failing",
      "Needs the sidecar. Custom objects whose status has reported a failure for longer than the threshold.",
      `group by (cluster, object_namespace, resource, name) (stalewatch_object_failing_since_timestamp_seconds{${OF_OBJECTS}, state=~"warning|critical"})`,
      OBJECTS_CHECKED,
    ),
    noValue: "no sidecar",
  },
  count(
    "Programs seen",
    "Programs that Prometheus scrapes, that have an alert, or whose workload the sidecar knows. The first folded row lists them.",
    `count(group by (${ROW}) (${SELECTED} or ALERTS{${CONTROLLER}, program_id=~".+/.+"}
  or stalewatch_controller_status{${CONTROLLER}, program_id=~".+/.+", status="ok"}))`,
  ),
];

const NO_PROBLEM = `group by (program_id, program, status, why) (${relabel(
  `group(${JUDGED})
unless on () (
  ALERTS{${CLUSTER}, program_id!="", controller=~"$controller|"} or ALERTS{${CLUSTER}, ${ABOUT_CLUSTER}}
  or ${SINCE}{${CLUSTER}, severity!="info"} or ${OBJECT_ALERTS}{${OF_OBJECTS}}
)`,
  ["program_id", "all", "", ""],
  ["program", "All programs seen", "", ""],
  ["status", ALL_CLEAR, "", ""],
  ["why", "No alerts, and no warnings from a sidecar", "", ""],
)})`;

export const problemTable: PanelSpec = {
  type: "table",
  title: "Problems, worst first",
  description:
    "One row for each program with an alert or a finding from the sidecar, and for each type of failing objects in a namespace. Red is critical, orange is a warning, and yellow hasn't lasted long enough to fire. Click a program to see its graphs. For the details and the next step, run: stalewatch controllers",
  unit: "s",
  // Six rows of two lines each.
  height: 11,
  noValue:
    "Nothing is known. Check the data source and the filters, that Prometheus scrapes your controllers, and that it has loaded Stalewatch's rules.",
  queries: [...NAMING_QUERIES, ...[...STATUS_QUERIES, NO_PROBLEM].map((expr) => ({ name: "Rank", expr }))],
  ranking: rowPerProgram("program", "status"),
  columns: [
    { heading: "Status", label: "status", width: 120, verdicts: STATUS_WORDS },
    { heading: "Name", label: "program", width: 215, links: PROGRAM_LINKS },
    { heading: "Namespace", label: "namespace", width: 170 },
    { heading: "Cause", label: "why", width: 300, grows: true, rewrites: CAUSE_WORDS },
  ],
};
