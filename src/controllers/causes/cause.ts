import type { QuotedLogLine } from "../../cluster/findings/index.ts";
import type { ControllerProcess } from "../process/processes.ts";
import type { CauseEvidence } from "./evidence.ts";
import type { CauseText } from "./cause-text.ts";
import { explainReports } from "./refusal-text.ts";
import type { RefusalReport } from "./report.ts";

const WITHOUT_NAMES: Readonly<Record<RefusalReport["refusal"]["cause"], string>> = {
  forbidden: "its log says that it lacks a permission",
  denied: "its log says that it lacks a permission",
  "webhook-failed": "its log says that the API server cannot call a webhook",
  "type-not-served": "its log says that it needs a type that the API server does not serve",
};

/** Returns the text, next steps and log line for the evidence that was picked as the cause. `others` may confirm its refusal. */
export function explainCause(
  cause: CauseEvidence,
  others: readonly CauseEvidence[],
  process: ControllerProcess,
): CauseText & { readonly line: QuotedLogLine | undefined } {
  const { report, line } = cause;
  if (!report) return { ...cause.explanation, line };
  const reports = others.flatMap((other) => other.report ?? []);
  const confirming = others.find((other) => other.line && isSameRefusal(other, cause));
  const explanation = explainReports([report, ...reports], process);
  const start = report.after === undefined ? "" : `${report.after}, and `;
  const quoted = line ?? confirming?.line;
  const withoutLog = quoted && { textWithoutLog: `${start}${WITHOUT_NAMES[report.refusal.cause]}` };
  return { ...explanation, text: `${start}${explanation.text}`, ...withoutLog, line: quoted };
}

export function isSameRefusal({ report }: CauseEvidence, other: CauseEvidence): boolean {
  return report !== undefined && report.refusal.cause === other.report?.refusal.cause;
}
