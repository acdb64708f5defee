// Adds logs to a sidecar's controller report, using the user's own credentials.
//
// The sidecar may not be allowed to read a controller's log. With `--logs`, we then query the cluster directly, and
// merge the two reports row by row. If that fails, the user still gets the sidecar's report.
import { isDeepStrictEqual } from "node:util";
import { type ControllersReport, type ControllerView, CONTROLLER_STATUSES, hasProblem } from "../controllers/index.ts";
import { messageOf, omitUndefined, StalewatchError } from "../library/base/index.ts";
import { hidingLogs, noteLogsNotRead, showingLogs } from "./inspect.ts";
import { type LogSettings, wantsLogs } from "./logs.ts";
import type { QuestionSettings } from "./question.ts";
import { note, type Terminal } from "./terminal.ts";

/** Calls `askCluster` only with an explicit `--logs`, and only if the sidecar's report is missing a log. */
export async function withLogsOfUser(
  report: ControllersReport,
  askCluster: () => Promise<ControllersReport>,
  settings: QuestionSettings & LogSettings,
  terminal: Terminal,
): Promise<ControllersReport> {
  if (!wantsLogs(settings, terminal)) return hidingLogs(report);
  if (!settings.logs || !report.controllers.some(lacksLog)) {
    noteLogsNotRead(report, terminal);
    return showingLogs(report, false);
  }
  note(terminal, "the sidecar has not read all logs: fetching them with your current kubeconfig context");
  try {
    const { controllers: own } = await askCluster();
    const controllers = report.controllers.map((row) => (lacksLog(row) ? mergeRow(row, own) : row));
    return { ...report, controllers: controllers.toSorted((a, b) => rankOf(a) - rankOf(b)) };
  } catch (error) {
    if (!(error instanceof StalewatchError)) throw error;
    note(terminal, `logs were not read: ${messageOf(error)}`);
    return report;
  }
}

function lacksLog({ workload, log }: ControllerView): boolean {
  return Boolean(workload) && log === undefined;
}

/**
 * Keeps the sidecar's row, because the sidecar has watched for longer, unless the log reveals the cause of a problem.
 */
function mergeRow(row: ControllerView, own: readonly ControllerView[]): ControllerView {
  const same = own.find(({ name, workload }) => name === row.name && isDeepStrictEqual(workload, row.workload));
  if (!same) return row;
  if (!same.log) return { ...row, ...omitUndefined({ noLog: same.noLog }) };
  if (same.log.line?.isCause && hasProblem(same)) return same;
  const { noLog: _, ...rest } = row;
  return { ...rest, log: same.log };
}

function rankOf({ status }: ControllerView): number {
  return CONTROLLER_STATUSES.indexOf(status);
}
