// Joins the report of a sidecar about controllers with the logs that only the user may read.
import { isDeepStrictEqual } from "node:util";
import { CONTROLLER_STATUSES, hasProblem } from "../controllers/index.ts";
import { messageOf, omitUndefined, StalewatchError } from "../library/base/index.ts";
import { showingLogs } from "./inspect.ts";
import { type LogSettings, wantsLogs } from "./logs.ts";
import type { ShownReport, ShownController } from "./named-controller.ts";
import type { QuestionSettings } from "./question.ts";
import { note, type Terminal } from "./terminal.ts";

/** Only `--logs` leads to `askCluster`, and only if the sidecar lacks a log. */
export async function withLogsOfUser(
  report: ShownReport,
  askCluster: () => Promise<ShownReport>,
  settings: QuestionSettings & LogSettings,
  terminal: Terminal,
): Promise<ShownReport> {
  if (!wantsLogs(settings, terminal)) return { ...report, controllers: report.controllers.map(withoutLog) };
  if (!settings.logs || !report.controllers.some(lacksLog)) return showingLogs(report, false, terminal);
  note(terminal, "the sidecar has not read all logs: fetching them with your current kubeconfig context");
  try {
    const { controllers: own } = await askCluster();
    const controllers = report.controllers.map((row) => (lacksLog(row) ? joined(row, own) : row));
    return { ...report, controllers: controllers.toSorted((a, b) => rankOf(a) - rankOf(b)) };
  } catch (error) {
    if (!(error instanceof StalewatchError)) throw error;
    note(terminal, `logs were not read: ${messageOf(error)}`);
    return report;
  }
}

function lacksLog({ workload, log }: ShownController): boolean {
  return Boolean(workload) && log === undefined;
}

function withoutLog(row: ShownController): ShownController {
  const { log, ...rest } = row;
  return log?.line && row.finding ? { ...rest, why: row.finding.message } : rest;
}

/** The sidecar has watched for longer, so its row stays unless the log names a cause. */
function joined(row: ShownController, own: readonly ShownController[]): ShownController {
  const same = own.find(({ name, workload }) => name === row.name && isDeepStrictEqual(workload, row.workload));
  if (!same) return row;
  if (!same.log) return { ...row, ...omitUndefined({ noLog: same.noLog }) };
  if (same.log.line?.isCause && hasProblem(same)) return same;
  const { noLog: _, ...rest } = row;
  return { ...rest, log: same.log };
}

function rankOf({ status }: ShownController): number {
  return CONTROLLER_STATUSES.indexOf(status);
}
