import { CLUSTER, type PanelSpec } from "./panels.ts";

const ROW = "cluster, object_namespace, object_kind, name, reason, state, controller";
const MAX_ROWS = 200;

/** Lists all namespaces, so that an operator's objects stay in view when a filter selects that operator. */
export const failingObjects: PanelSpec = {
  type: "table",
  title: "Failing objects",
  description: `Objects and schedules that are failing or overdue, newest first, up to ${MAX_ROWS}. Pending means that it's below the threshold. Runs that have ended aren't listed. For the messages, run: stalewatch controllers`,
  unit: "dtdurations",
  height: 11,
  noValue: "No object is known to be failing",
  queries: [
    {
      name: "For",
      expr: `time() - topk(${MAX_ROWS}, min by (${ROW}) (stalewatch_object_failing_since_timestamp_seconds{${CLUSTER}, state!="finished"}))`,
    },
  ],
  columns: [
    {
      heading: "Status",
      label: "state",
      width: 90,
      verdicts: {
        critical: { color: "red" },
        warning: { color: "orange" },
        pending: { color: "yellow" },
        info: { color: "blue" },
      },
    },
    { heading: "Namespace", label: "object_namespace", width: 110 },
    { heading: "Kind", label: "object_kind", width: 170 },
    {
      heading: "Name",
      label: "name",
      width: 150,
      grows: true,
      links: [{ title: "Read its message", statusPath: "/?show=objects&q={{name}}" }],
    },
    { heading: "Reason", label: "reason", width: 190, grows: true },
    { heading: "For", width: 95 },
    { heading: "Controller", label: "controller", width: 130 },
  ],
  sortBy: { For: "ascending" },
};
