import type { Labels, Series } from "../evaluate.ts";
import { type Changes, OPERATOR, type RuleCase, series } from "../rule-case.ts";

export const NOT_ANSWERING = "StalewatchControllerNotAnswering";
export const RUNNER: Labels = { ...OPERATOR, controller: "runner" };

/** An alert about the controller and its program, whatever its rule says. */
export function given(alertname: string, alertstate: string, severity: string, controller: string = "runner"): Series {
  return series(
    "ALERTS",
    { ...OPERATOR, controller, program: "operator", target: "operator", alertname, alertstate, severity },
    1,
  );
}

export function noAnswer(program: string, severity: string, from: number): Series {
  const labels = { controller: "widget", program, check: "no-answer", severity };
  return { ...series("stalewatch_controller_finding_since_timestamp_seconds", labels, 0), from };
}

/** Both orders of a warning about the controller and StalewatchControllerNotAnswering. Alerts that do not count are there too. */
export function withNoAnswer(alert: string, fires: number): NonNullable<RuleCase["others"]> {
  const from = (minute: number, program: string = "operator"): Changes => ({
    foreign: given("OfTheUser", "firing", "warning"),
    pending: given(alert, "pending", "warning"),
    finding: noAnswer(program, "warning", minute),
  });
  return {
    "its program has stopped answering before": [from(8), NOT_ANSWERING],
    "its program stops answering later": [from(fires + 1), alert],
    // The metric of the reads names no controller.
    ...(alert !== "StalewatchStaleReads" && {
      "a program with the name of the controller stops answering later": [from(fires + 1, "runner"), alert],
    }),
  };
}
