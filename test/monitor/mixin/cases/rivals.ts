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

function warnedFrom(minute: number, program: string = "operator"): Changes {
  return { finding: noAnswer(program, "warning", minute) };
}

/** Both orders of a warning about the controller and StalewatchControllerNotAnswering. Alertmanager can't take back a notification. */
export function withNoAnswer(alert: string, fires: number): NonNullable<RuleCase["others"]> {
  return {
    "its program has stopped answering before": [warnedFrom(8), NOT_ANSWERING],
    "its program stops answering later": [warnedFrom(fires + 1), alert, NOT_ANSWERING],
    // The metric of the reads names no controller.
    ...(alert !== "StalewatchStaleReads" && {
      "a program with the name of the controller has stopped answering before": [
        warnedFrom(8, "runner"),
        NOT_ANSWERING,
      ],
      "the sidecar has reported another controller of the program": [
        { ...warnedFrom(8, "sweeper"), sweeper: series("workqueue_depth", { ...OPERATOR, name: "sweeper" }, 0, 0) },
        alert,
        NOT_ANSWERING,
      ],
    }),
  };
}
