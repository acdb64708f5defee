// Decides what `controllers` reads beyond the API, and says what it could not read.
import type { InspectOptions } from "../reports/index.ts";
import { type ControllersReport, type ProgramMetrics, readProgramMetrics } from "../controllers/index.ts";
import { type NoLog, WHY_NO_LOG } from "../cluster/findings/index.ts";
import { messageOf, oneLine, pluralize, StalewatchError } from "../library/base/index.ts";
import type { Context } from "./commands/definition.ts";
import { UsageError } from "./errors.ts";
import { DEFAULT_REQUEST_TIMEOUT_MS } from "./flags/common.ts";
import type { PrometheusSettings } from "./flags/prometheus.ts";
import { type LogSettings, checkLogFlags, MAX_PRINTED_LOGS } from "./logs.ts";
import { selectControllers } from "./named-controller.ts";
import type { QuestionSettings } from "./question.ts";
import { note, type Terminal } from "./terminal.ts";

type InspectSettings = QuestionSettings & LogSettings & PrometheusSettings;

/** Kept short, because the objects that we've already read get more outdated while we wait for Prometheus. */
const METRICS_TIMEOUT_MS = 5_000;

/** Throws a `UsageError`. */
export function inspectOptionsOf(
  settings: InspectSettings,
  name: string | undefined,
  context: Context,
): InspectOptions {
  const { logs, prometheus } = settings;
  checkLogFlags(settings);
  const other = otherSourceOf(settings);
  if (other === "--watch" && logs) throw new UsageError(`--logs cannot be used with ${other}`, "remove one");
  // Not an error, because --prometheus may come from an environment variable that is meant for another command.
  if (other !== undefined && prometheus !== undefined) note(context.terminal, `metrics are not read with ${other}`);
  return {
    // A log can decide the result, so it's read even where its text isn't shown.
    logTimeoutMs: settings.noLogs ? undefined : (settings.requestTimeoutMs ?? DEFAULT_REQUEST_TIMEOUT_MS),
    readMetrics: prometheus === undefined ? undefined : () => readMetrics({ ...settings, prometheus }, context),
    named:
      name === undefined ? undefined : (report) => selectControllers(report, name).controllers.map((one) => one.name),
  };
}

function otherSourceOf({ sidecar, files, watch }: InspectSettings): string | undefined {
  if (sidecar !== undefined) return "--sidecar";
  if (files.length > 0) return "--filename";
  return watch ? "--watch" : undefined;
}

async function readMetrics(
  settings: InspectSettings & { readonly prometheus: string },
  { signal }: Context,
): Promise<ProgramMetrics | string> {
  const { connectPrometheus } = await import("./clients/prometheus.ts");
  const requestTimeoutMs = settings.requestTimeoutMs ?? METRICS_TIMEOUT_MS;
  try {
    await using connection = await connectPrometheus({ ...settings, requestTimeoutMs, signal });
    return await readProgramMetrics((promql) => connection.query(promql), settings.prometheusSelector);
  } catch (error) {
    if (!(error instanceof StalewatchError)) throw error;
    return messageOf(error);
  }
}

/** Prints one note per reason why logs weren't read. */
export function noteLogsNotRead(
  { controllers }: ControllersReport,
  terminal: Terminal,
  isNoted: (why: NoLog) => boolean = () => true,
): void {
  for (const [noLog, [first, ...others]] of Map.groupBy(controllers, (controller) => controller.noLog)) {
    const more = others.length > 0 ? ` and ${pluralize(others.length, "other")}` : "";
    if (noLog !== undefined && first && isNoted(noLog))
      note(terminal, oneLine(`no log for controller ${first.name}${more}: ${WHY_NO_LOG[noLog]}`));
  }
}

/** Removes the text of logs, but not the findings that they've led to. */
export function hidingLogs(report: ControllersReport): ControllersReport {
  const controllers = report.controllers.map(({ log, ...row }) =>
    log?.line && row.finding ? { ...row, why: row.finding.message } : row,
  );
  return { ...report, controllers };
}

/** Trims the logs for display. A log keeps its last lines only if `hasLines` is set, and its row has a finding or a quoted line, or is `named`. */
export function showingLogs(
  report: ControllersReport,
  hasLines: boolean,
  named: readonly string[] = [],
): ControllersReport {
  const notable = report.controllers.filter(
    ({ name, log, finding }) => log && (finding !== null || log.line !== undefined || named.includes(name)),
  );
  const printed = new Set(notable.slice(0, hasLines ? MAX_PRINTED_LOGS : 0));
  const controllers = report.controllers.map((controller) => {
    if (!controller.log || printed.has(controller)) return controller;
    const { lines: _, ...log } = controller.log;
    return { ...controller, log };
  });
  return { ...report, controllers };
}
