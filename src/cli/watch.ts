import { pause, resolveEnv, systemClock, version } from "../library/base/index.ts";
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

/** Between two looks at the caches, which cause no requests. */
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
  const monitor = new ClusterMonitor({ ...question.options, ...scope, version }, resolveEnv(), question.feature);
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
      const report = question.select?.(whole) ?? whole;
      const isComplete = !mayHideFindings(report.unread);
      // A gap that ends before the next look, such as a lookup of Events, is not worth a warning.
      if (isComplete || !wasComplete) await printer.print(report, question.listing(report, view));
      wasComplete = isComplete;
    } while (await pause(systemClock, LOOK_INTERVAL_MS, stop));
  });
  return EXIT.success;
}

/** Fails early with an error that caches would retry forever. */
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
