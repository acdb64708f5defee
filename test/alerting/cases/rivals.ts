import type { Labels, Series } from "../evaluate.ts";
import { type Changes, OPERATOR, type RuleCase, series } from "../rule-case.ts";

export const NOT_ANSWERING = "StalewatchControllerNotAnswering";
export const RUNNER: Labels = { ...OPERATOR, controller: "runner" };

/** How the alerts about `OPERATOR` name it. */
export const IDS: Labels = { program: "operator", program_id: "ops/operator" };

/** The sidecar knows the workloads of the control plane, and of the programs in the namespace "ops". */
export function idOf(program: string): string {
  return `${program.startsWith("kube-") ? "kube-system" : "ops"}/${program}`;
}

/** Says which program is behind a target of the sidecar. */
export function targetOf(target: string, program: string = target): Series {
  return series("stalewatch_target_program_info", { target, program_id: idOf(program) }, 1, 1);
}

export function noAnswer(program: string, severity: string, from: number): Series {
  const labels = { controller: "widget", program, program_id: idOf(program), check: "no-answer", severity };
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
    "the sidecar has paged for another program": [pagedFrom(8, "sweeper"), alert, NOT_ANSWERING],
  };
}
