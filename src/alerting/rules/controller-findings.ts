import { promql, relabel } from "../promql.ts";
import { AS_OF_VALUE } from "./annotations.ts";
import { API_SERVER_FAULT } from "./api-server-faults.ts";
import { lookUp, type RuleGroup } from "./definition.ts";
import { fromSidecar, last } from "./lost-scrapes.ts";
import { inSidecar } from "./sidecar-alerts.ts";

const FINDING = "stalewatch_controller_finding_since_timestamp_seconds";
const MESSAGES = "stalewatch_controller_finding_info";
export const LOOPING = "program:stalewatch_internal_looping_since:min";
const UNRECONCILED = "controller:stalewatch_no_answer_since:min";
const SIDECARS = "job:stalewatch_internal_sidecar:info";

/** The command to run next. It omits a name that a shell would not take as one plain word, and then lists all controllers. */
export const SHOW_PROGRAM: string = inSidecar(
  'stalewatch controllers{{ if match "^[0-9A-Za-z][-./:\\\\w]*$" $labels.program }} {{ $labels.program }}{{ end }}',
);

/** The same step for an alert from a program's own metrics. The command knows the workload, but not the name that it exports. */
export const DIAGNOSE =
  'For the cause and the fix, run stalewatch controllers {{ reReplaceAll ".*/" "" $labels.program_id }}.';

/** A finding's message has the form "symptom: cause". A lock screen only shows the first words, so the cause goes first. */
export const SYMPTOM_AND_CAUSE = "(.*?): (.*)";
const CAUSE_FIRST = `{{ reReplaceAll "${SYMPTOM_AND_CAUSE}" "$2. $1" .Labels.message }}`;

/**
 * Ends the summary of an alert from a program's own metrics with what the sidecar knows, such as a memory limit. Alertmanager
 * lists those alerts before the sidecar's, so this is what makes a notification lead with the cause.
 */
export function knownCause(matchers: string = 'check="no-answer"'): string {
  return `{{ range ${lookUp(`topk(1, ${MESSAGES}{cluster=%q, program_id=%q, ${matchers}})`)} }}: ${CAUSE_FIRST}{{ end }}`;
}

/** Only a finding that alerts too, because a remark is more likely about another of the program's controllers. */
export const ALERTING_CAUSE: string = `{{ range ${lookUp(`topk(1, ${MESSAGES}{cluster=%q, program_id=%q, check="no-answer"} unless on (controller, check) ${FINDING}{cluster=%q, severity="info"})`)} }}: ${CAUSE_FIRST}{{ end }}`;

const MESSAGES_OF_PROGRAM: string = lookUp(
  `time() * group by (message) (${MESSAGES}{cluster=%q, program=%q, check="no-answer"} unless on (controller, check) ${FINDING}{cluster=%q, severity="info"})`,
);

/** Selects findings, with the `sidecar` label that an alert's next step needs. */
function findings(matchers: string): string {
  return promql`(\n  ${fromSidecar(`${FINDING}{${matchers}, severity!="info"}`)}\n  * on (cluster, namespace, job) group_left (sidecar) ${SIDECARS}\n)`;
}

/** Alerts for controllers in any language that do not react to their objects. There is one per program. */
export const controllerFindingRules: RuleGroup = {
  name: "stalewatch.answers",
  records: {
    [SIDECARS]: promql`# Where each sidecar runs, as in ops/stalewatch:8083, if it knows. That stays the same when its pod is replaced.
topk by (cluster, namespace, job) (1,
  label_join(label_join(
    ${relabel('last_over_time(stalewatch_check_sidecar_info{sidecar_address=~"http://127.0.0.1:.+"}[1h])', ["sidecar", "$1", "sidecar_address", ".*:([0-9]+).*"])},
    "sidecar", ":", "sidecar_name", "sidecar"),
    "sidecar", "/", "sidecar_namespace", "sidecar")
  or -${last(FINDING)}
) ^ 0`,
    [UNRECONCILED]: `# Since when each controller has not answered, unless that is the effect of another finding.
min by (cluster, program, program_id, controller, severity, sidecar) ${findings('check="no-answer", caused_by=""')}`,
    [LOOPING]: `# Since when the sidecar has seen a write loop in each program.
min by (cluster, program, program_id, sidecar) ${findings('check="write-loop"')}`,
  },
  alerts: [
    {
      name: "StalewatchControllerNotAnswering",
      expr: `time() - min by (cluster, program, program_id, severity, sidecar) (
  ${UNRECONCILED}{severity="critical"}
  or ${UNRECONCILED} unless on (cluster, program) ${UNRECONCILED}{severity="critical"}
)`,
      // A warning that becomes critical within this time sends nothing.
      for: "1m",
      heldBy: [API_SERVER_FAULT],
      kept: { labels: "cluster, program, program_id, severity, sidecar", needsSidecar: true },
      when: "a controller has no leader or no ready pod, or isn't responding to waiting objects",
      why: "There is one alert per program, at the highest severity among its controllers.",
      summary: `{{ $labels.program }}{{ with ${MESSAGES_OF_PROGRAM} }}{{ $count := len . }}{{ with sortByLabel "message" . | first }}: ${CAUSE_FIRST}{{ if gt $count 1 }}, among other problems{{ end }}${AS_OF_VALUE}{{ end }}{{ else }} is not reconciling its objects{{ end }}`,
      description:
        "Changes to the affected objects have no effect. This has lasted for {{ $value | humanizeDuration }} or more.",
      next: SHOW_PROGRAM,
      page: "show=controllers",
    },
  ],
};
