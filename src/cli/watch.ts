// Implements `--watch` by running the sidecar's monitor inside the command.
//
// Once the caches have settled, we build a report from them twice a second, and ChangePrinter prints what changed. A
// report that has just become incomplete is skipped once, because a newly stuck Job briefly waits for its Events, and
// that isn't worth a warning.
import { concluded, pause, resolveEnv, systemClock, version } from "../library/base/index.ts";
import { stopOnSignals } from "../library/controller/index.ts";
import { KubeClient } from "../library/kube/index.ts";
import { ClusterMonitor } from "../sidecar/index.ts";
import { type ReportBase, eachNamespace } from "../cluster/sources/index.ts";
import { ChangePrinter } from "./change-printer.ts";
import type { Context } from "./commands/definition.ts";
import { EXIT } from "./errors.ts";
import { ListProgress } from "./list-progress.ts";
import { listingView } from "./listing.ts";
import { openCluster } from "./open-cluster.ts";
import { inAllowedNamespaces, listOne, type ScopeOptions } from "./own-namespace.ts";
import type { Question, QuestionSettings } from "./question.ts";
import { warn } from "./terminal.ts";
import { mayHideFindings } from "./unread.ts";

/** How often to build a report. That only reads the caches, so it causes no requests. */
const LOOK_INTERVAL_MS = 500;

/** Follows a cluster with the watches of the sidecar, and prints what changes until the user interrupts the command. */
export async function watchCluster<A extends ReportBase>(
  question: Question<A>,
  settings: QuestionSettings,
  { terminal, signal }: Context,
): Promise<number> {
  await using cluster = await openCluster(settings, terminal);
  const timeoutMs = settings.requestTimeoutMs ?? 30_000;
  const namespaces = await namespacesToWatch({ ...question, cluster, settings, timeoutMs, terminal, signal });
  const stop = signal ?? stopOnSignals();
  const scope = { cluster, namespaces, selector: settings.selector };
  const env = resolveEnv({ clock: cluster.clock });
  const monitor = new ClusterMonitor({ ...question.options, ...scope, version }, env, question.feature);
  const view = listingView(settings, namespaces);
  const printer = new ChangePrinter(terminal, settings);
  await monitor.runDuring(async () => {
    using progress = new ListProgress(terminal);
    const isSettled = await monitor.whenSettled(timeoutMs, stop);
    if (stop.aborted) return;
    progress.end();
    if (!isSettled) warn(terminal, "not all objects were evaluated within --request-timeout: more rows may follow");
    question.check?.(question.ask(monitor.features, []), namespaces);
    let wasComplete = false;
    do {
      const whole = question.ask(monitor.features, []);
      const part = question.select?.(whole) ?? whole;
      const report = concluded(part, question.evidence(part));
      const isComplete = !mayHideFindings(report.unread);
      // Skip the first incomplete report, in case the gap closes by the next one.
      if (isComplete || !wasComplete) await printer.print(report, question.listing(report, view));
      wasComplete = isComplete;
    } while (await pause(systemClock, LOOK_INTERVAL_MS, stop));
  });
  return EXIT.success;
}

/** Returns the namespaces to watch. Tries a request first, to fail on errors that the caches would retry forever. */
async function namespacesToWatch(options: ScopeOptions): Promise<readonly string[]> {
  const { cluster, types, isPartial, signal } = options;
  if (isPartial) await new KubeClient({ transport: cluster.transport }).serverVersion(signal);
  const { allowed } = await inAllowedNamespaces(options, async (namespaces) => {
    const needed = isPartial ? [] : types;
    await Promise.all(needed.flatMap((type) => eachNamespace(namespaces).map((name) => listOne(type, name, options))));
    return { allowed: namespaces };
  });
  return allowed;
}
