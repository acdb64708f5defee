import { listTemplate, lookUp, type RuleGroup } from "./definition.ts";
import { firing, NOT_ANSWERING, otherAlerts, PROGRAM_ALERTS, programAlerts, withSeverity } from "./programs.ts";

const FINDING = "stalewatch_controller_finding_since_timestamp_seconds";
const SINCE = "program:stalewatch_no_answer_since:min";
const OTHERS = "program:stalewatch_other_alerts:group";
const UNANSWERED = "controller:stalewatch_no_answer_since:min";

/** The command to run next. It omits a name that a shell would not take as one plain word, and then lists all controllers. */
const SHOW_PROGRAM =
  'stalewatch controllers{{ if match "^[0-9A-Za-z][-./:_0-9A-Za-z]*$" $labels.program }} {{ $labels.program }}{{ end }}';

/** Returns a template that lists the messages of a program's findings. It is empty if users drop the metric with the messages. */
function findingMessages(check: string): string {
  const query = `group by (controller, message) (stalewatch_controller_finding_info{cluster=%q, program=%q, check="${check}"})`;
  return `{{ if ${lookUp(query)} }}${listTemplate(query, "controller", "{{ $s.Labels.controller }}: {{ $s.Labels.message }}")}. {{ end }}`;
}

/** Alerts for controllers in any language that do not react to their objects, or rewrite them in a loop. There is one per program. */
export const answerRules: RuleGroup = {
  name: "stalewatch.answers",
  records: {
    [UNANSWERED]: `min by (cluster, program, controller, severity) (${FINDING}{check="no-answer", caused_by="", severity!="info"})`,
    // A critical alert stays critical while several objects wait: a new sidecar has less evidence, and a backlog takes time.
    [SINCE]: `min by (cluster, program, severity) (
  ${withSeverity(
    "critical",
    `(${UNANSWERED} unless on (cluster, controller) stalewatch_controller_waiting_objects == 1)
  and on (cluster, program) ${firing(NOT_ANSWERING, "critical")}`,
  )}
  or
  ${UNANSWERED}
)`,
    [PROGRAM_ALERTS]: programAlerts,
    [OTHERS]: otherAlerts,
  },
  alerts: [
    {
      name: NOT_ANSWERING,
      expr: `time() - min by (cluster, program, severity) (
  (${SINCE}{severity="critical"} or (${SINCE} unless on (cluster, program) ${SINCE}{severity="critical"}))
  unless on (cluster, program, severity)
  (
    (${OTHERS} or ${withSeverity("warning", `${OTHERS}{severity="critical"}`)})
    unless on (cluster, program, severity) ${firing(NOT_ANSWERING)}
  )
)`,
      // A warning that becomes critical within this time sends nothing.
      for: "1m",
      when: "a controller has no leader or no ready pod, or objects wait for it",
      summary: "{{ $labels.program }} does not answer",
      description: `${findingMessages("no-answer")}This has lasted for {{ $value | humanizeDuration }} or more.`,
      next: SHOW_PROGRAM,
      dashboard: "controllers",
      page: "show=controllers",
    },
    {
      name: "StalewatchWriteLoop",
      severity: "warning",
      expr: `time() - min by (cluster, program) (${FINDING}{check="write-loop", severity!="info"})`,
      for: "2m",
      when: "an object is rewritten every second or more often",
      summary: "An object of {{ $labels.program }} is rewritten in a loop",
      description: `${findingMessages("write-loop")}This began {{ $value | humanizeDuration }} ago. Each write puts load on etcd and on every client that watches the object.`,
      next: SHOW_PROGRAM,
      dashboard: "controllers",
      page: "show=controllers",
    },
  ],
};
