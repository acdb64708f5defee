import { CLUSTER_BEHIND, PROGRAM_CUT_OFF } from "./api-server-faults.ts";
import { askSidecar, listTemplate, type RuleGroup } from "./definition.ts";
import { fromSidecar } from "./lost-scrapes.ts";
import { withProgramId } from "./program-ids.ts";

const FINDING = "stalewatch_controller_finding_since_timestamp_seconds";
export const LOOPING = "program:stalewatch_internal_looping_since:min";
const LOOPS: string = fromSidecar(`${FINDING}{check="write-loop", severity!="info"}`);
const UNRECONCILED = "controller:stalewatch_no_answer_since:min";

/** The command to run next. It omits a name that a shell would not take as one plain word, and then lists all controllers. */
export const SHOW_PROGRAM: string = askSidecar(
  'stalewatch controllers{{ if match "^[0-9A-Za-z][-./:\\\\w]*$" $labels.program }} {{ $labels.program }}{{ end }}',
  `${FINDING}{cluster=%q, program=%q}`,
);

/** Returns a template that lists the messages of a program's findings. It is empty if users drop the metric with the messages. */
export function findingMessages(check: string): string {
  const query = `group by (controller, message) (stalewatch_controller_finding_info{cluster=%q, program=%q, check="${check}"})`;
  return listTemplate(query, "controller", { item: "{{ .Labels.controller }}: {{ .Labels.message }}", after: ". " });
}

/** Alerts for controllers in any language that do not react to their objects. There is one per program. */
export const controllerFindingRules: RuleGroup = {
  name: "stalewatch.answers",
  records: {
    [UNRECONCILED]: `# Since when each controller has not answered, unless that is the effect of another finding.
min by (cluster, program, controller, severity) ${fromSidecar(`${FINDING}{check="no-answer", caused_by="", severity!="info"}`)}`,
    [LOOPING]: `# Since when the sidecar has seen a write loop in each program.
${withProgramId(`min by (cluster, program) ${LOOPS}`, "program", LOOPS)}`,
  },
  alerts: [
    {
      name: "StalewatchControllerNotAnswering",
      expr: withProgramId(
        `(time() - min by (cluster, program, severity) (
  ${UNRECONCILED}{severity="critical"}
  or ${UNRECONCILED} unless on (cluster, program) ${UNRECONCILED}{severity="critical"}
))`,
        "controller",
        UNRECONCILED,
      ),
      // A warning that becomes critical within this time sends nothing.
      for: "1m",
      heldBy: [PROGRAM_CUT_OFF, CLUSTER_BEHIND],
      when: "a controller has no leader or no ready pod, or isn't responding to waiting objects",
      why: "There is one alert per program, at the highest severity among its controllers.",
      summary: "{{ $labels.program }} is not responding",
      description: `${findingMessages("no-answer")}This has lasted for {{ $value | humanizeDuration }} or more.`,
      next: SHOW_PROGRAM,
      page: "show=controllers",
    },
  ],
};
