// The queries that name the rows of the tables about programs. A scraped program gets its name from the recording rule, and any other from
// an alert or the sidecar.
import { copyLabel, INSTANCE, LISTED, relabel, type Relabeling } from "../alerting/index.ts";
import { CLUSTER, type ColumnSpec, CONTROLLER, type PanelSpec, PROCESS } from "./panels.ts";

/** The labels that identify a row. */
export const ROW = "cluster, program_id";

/** The sidecar calls its own caches those of the target `self`, which is also their id. */
export const SELF: Relabeling = ["program", "Stalewatch", "program_id", "self"];

/** No filter hides these. */
export const CONTROL_PLANE_ALERTS: string = `ALERTS{${CLUSTER}, program_id=~"kube-system/kube-.+"}`;

/** The record has no `controller` label, so its second selector only matches while all controllers are selected. */
export const SELECTED: string = `${LISTED}{${PROCESS}}
  and on (${INSTANCE}) (workqueue_adds_total{${CLUSTER}, name=~"$controller"} or ${LISTED}{${CLUSTER}, controller=~"$controller"})`;

/** Names each scraped program that the filters select, and has the values for its link. */
const SCRAPED = `group by (${ROW}, namespace, program, scope, job, pods) (${relabel(
  `topk by (${ROW}) (1, ${SELECTED})`,
  ["pods", "$1-.*", "program_id", ".*/(.*)"],
  ["pods", ".*", "pod", ""],
  copyLabel("namespace", "scope"),
)})`;

/**
 * Names the programs that have an alert or a finding, or whose workload the sidecar knows. They needn't be scraped. No filter hides an
 * alert about the control plane. An id with a colon is a target's address, and has no namespace.
 */
const REPORTED = `0 * group by (${ROW}, namespace, program) (${relabel(
  `ALERTS{${CONTROLLER}, program_id!=""}
or ${CONTROL_PLANE_ALERTS}
or stalewatch_controller_finding_info{${CONTROLLER}, program_id!=""}
or stalewatch_controller_status{${CONTROLLER}, program_id=~".+/.+", status="ok"}`,
  ["namespace", "$1", "program_id", "([^/]*)/[^:]+|.*"],
  ["name", "$1$2", "program_id", "[^/]*/([^:]+)|(.*)"],
  copyLabel("program", "name"),
  copyLabel("name", "program"),
  SELF,
)})`;

export const NAMING_QUERIES: PanelSpec["queries"] = [SCRAPED, REPORTED].map((expr) => ({ name: "Rank", expr }));

/** Reduces a table to one row for each program, and hides those that lack one of these labels. */
export function rowPerProgram(...needs: readonly string[]): NonNullable<PanelSpec["ranking"]> {
  return { key: "program_id", rank: "Rank", needs, linkDefaults: { scope: "All", job: "All", pods: ".*" } };
}

export const PROGRAM_LINKS: NonNullable<ColumnSpec["links"]> = [
  {
    title: "Show only this program",
    dashboard: "controllers",
    variables: { cluster: "Cluster", namespace: "scope", job: "job", pod: "pods" },
  },
  { title: "Open the status page", statusPath: "/?show=controllers" },
];
