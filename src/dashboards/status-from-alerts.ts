// Turns the pending and firing alerts into statuses. They add the problems that take more than one query to see.
import { copyLabel, relabel } from "../alerting/index.ts";
import { CLUSTER, CONTROLLER } from "./panels.ts";
import { ALERT_NAMES } from "./problem-words.ts";
import { MEMORY, programIds, ROW } from "./program-names.ts";
import { API_SERVER, highest, RANKS, STALEWATCH } from "./program-status.ts";

function alerts(...matchers: readonly string[]): string {
  return `ALERTS{${[CLUSTER, 'controller=~"$controller|"', ...matchers].join(", ")}}`;
}

const FIRING = 'alertstate="firing"';
const CAUSES = 'alertname=~"Stalewatch(Leader|ControllerDown|Cache|Watch|Events|Write).*"';
const SEVERITIES = `${RANKS.critical} * ${alerts(FIRING, 'severity="critical"')} or ${RANKS.warning} * ${alerts(FIRING)} or ${RANKS.pending} * ${alerts()}`;
const PRECEDENCES = `90 * ${alerts('alertname=~"StalewatchApiServer.+"')} or 50 * ${alerts(CAUSES)} or 0 * ${alerts(`alertname=~"Stalewatch(${ALERT_NAMES.join("|")})"`)}`;

/** Alerts about the API server, about Stalewatch and about a leader in kube-system concern the whole cluster, so no filter hides them. */
const SELECTED = [
  programIds(MEMORY),
  `ALERTS{${CONTROLLER}}`,
  alerts('program_id=""'),
  alerts('alertname="StalewatchLeaderMissing"', 'namespace="kube-system"'),
].join(" or ");

const NAMED_ALERTS = relabel(
  `((${SEVERITIES}) + (${PRECEDENCES})) and on (${ROW}) (${SELECTED})`,
  ["program_id", STALEWATCH, "program_id", "|self"],
  ["program_id", API_SERVER, "alertname", "StalewatchApiServer.+"],
  ["namespace", "$1", "program_id", "([^/]+)/.+"],
  ["name", "$1", "program_id", "(?:[^/]+/)?(.+)"],
  copyLabel("program", "name"),
  copyLabel("name", "program"),
  // StalewatchTargetDown is in the row of Stalewatch, so its text must name the target, which takes the place of a controller.
  copyLabel("target", "controller"),
  ["controller", "", "alertname", "StalewatchCache.+"],
  ["severity", "pending", "alertstate", "pending"],
  ["problem", "$1", "alertname", "Stalewatch(.+)"],
);

export const FROM_ALERTS: string = highest(
  `label_join(${NAMED_ALERTS}, "status", ":", "severity", "problem")`,
  "namespace",
  "program",
);
