import type { Labels, Series } from "../evaluate.ts";
import { type Changes, OPERATOR, type RuleCase, series } from "../rule-case.ts";

export const NOT_ANSWERING = "StalewatchControllerNotAnswering";
export const RUNNER: Labels = { ...OPERATOR, controller: "runner" };

/** How the alerts about `OPERATOR` name it. */
export const IDS: Labels = { program: "operator", program_id: "ops/operator" };

export function noAnswer(program: string, severity: string, from: number): Series {
  const labels = { controller: "widget", program, check: "no-answer", severity };
  return { ...series("stalewatch_controller_finding_since_timestamp_seconds", labels, 0), from };
}

function pagedFrom(minute: number, program: string = "operator"): Changes {
  return { finding: noAnswer(program, "critical", minute) };
}

/** Both orders of a warning and the page that hides it. Alertmanager can't take back a notification. */
export function withNoAnswer(alert: string, fires: number): NonNullable<RuleCase["others"]> {
  return {
    "its program has paged before": [pagedFrom(8), NOT_ANSWERING],
    "its program pages later": [pagedFrom(fires + 1), alert, NOT_ANSWERING],
    "its program has stopped answering before": [{ finding: noAnswer("operator", "warning", 8) }, alert, NOT_ANSWERING],
    "the sidecar has paged for another controller of the program": [
      { ...pagedFrom(8, "sweeper"), sweeper: series("workqueue_depth", { ...OPERATOR, name: "sweeper" }, 0, 0) },
      alert,
      NOT_ANSWERING,
    ],
  };
}
