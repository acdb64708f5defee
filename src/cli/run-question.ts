// The flow that `jobs`, `cronjobs` and `controllers` share. Each command describes itself as a Question, and this file
// gets the report from a sidecar, from files or from the cluster, prints it, and returns the exit code.
import { concluded, omitUndefined, systemClock, version } from "../library/base/index.ts";
import { fileReports, askCluster, type AskClusterOptions } from "../reports/index.ts";
import type { ReportBase } from "../cluster/sources/index.ts";
import type { Context } from "./commands/definition.ts";
import { EXIT, EXIT_FOR, UsageError } from "./errors.ts";
import { DEFAULT_REQUEST_TIMEOUT_MS, namespacesOf } from "./flags/common.ts";
import { checkWatch } from "./flags/selection.ts";
import { ListProgress } from "./list-progress.ts";
import { listingView, printListing } from "./listing.ts";
import { openCluster } from "./open-cluster.ts";
import { inAllowedNamespaces, withOtherNamespaces } from "./own-namespace.ts";
import type { Question, QuestionSettings } from "./question.ts";
import { progressOf, renderTime } from "./read-files.ts";
import { note, showProgress, warn } from "./terminal.ts";
import { printRemarks } from "./unread.ts";

/** Asks the source that the flags select, and prints the report. Returns the exit code. */
export async function runQuestion<A extends ReportBase>(
  question: Question<A>,
  settings: QuestionSettings,
  context: Context,
): Promise<number> {
  const { terminal } = context;
  if (settings.watch) {
    checkWatch(settings);
    // Imported on demand, because watching loads most of the sidecar's code.
    const { watchCluster } = await import("./watch.ts");
    return await watchCluster(question, settings, context);
  }
  const whole = await buildReport(question, settings, context);
  const part = question.select?.(whole) ?? whole;
  const report = concluded(part, question.evidence(part));
  const selected = namespacesOf(settings);
  const namespaces = selected.length > 0 ? selected : (report.namespaces ?? []);
  printRemarks(terminal, report);
  question.check?.(whole, namespaces);
  const listing = question.listing(report, listingView(settings, namespaces));
  await printListing(terminal, settings, { report, listing, footer: renderTime(report) });
  return settings.exitCode ? EXIT_FOR[report.conclusion] : EXIT.success;
}

async function buildReport<A extends ReportBase>(
  question: Question<A>,
  settings: QuestionSettings,
  context: Context,
): Promise<A> {
  if (settings.sidecar !== undefined) return await question.askSidecar(() => fromCluster(question, settings, context));
  if (settings.files.length > 0) return await fromFiles(question, settings, context);
  if (settings.at !== undefined) throw new UsageError("--at requires --filename");
  return await fromCluster(question, settings, context);
}

async function fromFiles<A extends ReportBase>(
  question: Question<A>,
  settings: QuestionSettings,
  { terminal, signal }: Context,
): Promise<A> {
  const { files: paths, at, selector } = settings;
  const namespaces = namespacesOf(settings);
  const reports = await fileReports(question.feature, {
    ...question.options,
    paths,
    namespaces,
    selector,
    stdin: terminal.stdin,
    now: systemClock.now(),
    onProgress: progressOf(terminal),
    onProblem: (problem) => warn(terminal, problem),
    ...omitUndefined({ signal, at }),
  }).finally(() => showProgress(terminal, ""));
  const report = question.ask(reports, namespaces);
  return (await question.complete?.(report, reports.logs)) ?? report;
}

async function fromCluster<A extends ReportBase>(
  question: Question<A>,
  settings: QuestionSettings,
  { terminal, signal }: Context,
): Promise<A> {
  await using cluster = await openCluster(settings, terminal);
  const timeoutMs = settings.requestTimeoutMs ?? DEFAULT_REQUEST_TIMEOUT_MS;
  const report = await inAllowedNamespaces(
    { ...question, cluster, settings, timeoutMs, terminal, signal },
    async (namespaces) => {
      using progress = new ListProgress(terminal);
      const options: AskClusterOptions = {
        ...question.options,
        cluster,
        env: { clock: cluster.clock },
        namespaces,
        selector: settings.selector,
        timeoutMs,
        signal,
        userAgent: `stalewatch/${version}`,
        supplementsSidecar: settings.sidecar !== undefined,
        onPage: progress.onPage,
        onTypes: progress.onTypes,
        onWait(why) {
          progress.end();
          note(terminal, why);
        },
      };
      return await askCluster(question.feature, options, (reports) => question.ask(reports, []));
    },
  );
  const whole = question.isAboutOneObject ? report : withOtherNamespaces(report, settings);
  return (await question.complete?.(whole, cluster.transport)) ?? whole;
}
