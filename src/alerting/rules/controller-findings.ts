import { API_SERVER_FAULT } from "./api-server-faults.ts";
import { askSidecar, listTemplate, lookUp, type RuleGroup } from "./definition.ts";
import { fromSidecar } from "./lost-scrapes.ts";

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

/**
 * Opens the text of an alert from a program's own metrics with what the sidecar knows, such as a memory limit. Alertmanager
 * lists those alerts before the sidecar's, so this is what makes a notification lead with the cause.
 */
export const KNOWN_CAUSE: string = `{{ range ${lookUp('topk(1, stalewatch_controller_finding_info{cluster=%q, program_id=%q, check="no-answer"})')} }}{{ .Labels.message }}. {{ end }}`;

/** Alerts for controllers in any language that do not react to their objects. There is one per program. */
export const controllerFindingRules: RuleGroup = {
  name: "stalewatch.answers",
  records: {
    [UNRECONCILED]: `# Since when each controller has not answered, unless that is the effect of another finding.
min by (cluster, program, program_id, controller, severity) ${fromSidecar(`${FINDING}{check="no-answer", caused_by="", severity!="info"}`)}`,
    [LOOPING]: `# Since when the sidecar has seen a write loop in each program.
min by (cluster, program, program_id) ${LOOPS}`,
  },
  alerts: [
    {
      name: "StalewatchControllerNotAnswering",
      expr: `time() - min by (cluster, program, program_id, severity) (
  ${UNRECONCILED}{severity="critical"}
  or ${UNRECONCILED} unless on (cluster, program) ${UNRECONCILED}{severity="critical"}
)`,
      // A warning that becomes critical within this time sends nothing.
      for: "1m",
      heldBy: [API_SERVER_FAULT],
      kept: { labels: "cluster, program, program_id, severity", needsSidecar: true },
      when: "a controller has no leader or no ready pod, or isn't responding to waiting objects",
      why: "There is one alert per program, at the highest severity among its controllers.",
      summary: "{{ $labels.program }} is not doing its work",
      description: `${findingMessages("no-answer")}This has lasted for {{ $value | humanizeDuration }} or more.`,
      next: SHOW_PROGRAM,
      page: "show=controllers",
    },
  ],
};
