import { pause, resolveEnv, systemClock, version } from "../runtime/base/index.ts";
import { stopOnSignals } from "../runtime/controller/index.ts";
import { KubeClient, type Resource } from "../runtime/kube/index.ts";
import type { Undated } from "../runtime/status/index.ts";
import { ClusterMonitor, type MonitorOptions, type PartType } from "../monitor/parts/index.ts";
import { ChangePrinter } from "./change-printer.ts";
import type { Context } from "./commands/definition.ts";
import { EXIT } from "./errors.ts";
import { type ClusterSettings, namespacesOf, type ScopeSettings, type SidecarSettings } from "./flags/common.ts";
import { ListProgress } from "./list-progress.ts";
import type { Listing, ListingSettings } from "./listing.ts";
import { openCluster } from "./open-cluster.ts";
import { inAllowedNamespaces, listOne, ownNamespace, type ScopeOptions } from "./own-namespace.ts";
import { warn } from "./terminal.ts";
import { mayHideFindings, type Remarks } from "./unread.ts";

// Commands load this file only for --watch, because it needs most of the sidecar.
export { ControllersPart, CronJobsPart, JobsPart, TargetsPart, WatchedResources } from "../monitor/parts/index.ts";

type Answer = Remarks & { readonly at: string };

/** What a command watches. */
export interface Watched<A extends Answer> {
  /** The command fails if it cannot list these, unless it `isPartial`. */
  readonly types: readonly Resource[];
  /** An answer without some of the types is still useful. */
  readonly isPartial?: boolean;
  readonly parts: readonly PartType[];
  readonly options: Omit<MonitorOptions, "cluster" | "version" | "namespaces">;
  /** Whether the first answer can be printed. */
  isSettled(monitor: ClusterMonitor, signal: AbortSignal): boolean | Promise<boolean>;
  answer(monitor: ClusterMonitor): Undated<A>;
  listing(answer: A, namespaces: readonly string[]): Listing;
  /** Throws if the first answer makes watching pointless. */
  checkFirst?(answer: A, namespaces: readonly string[]): void;
}

const SETTLE_INTERVAL_MS = 25;
/** Between two looks at the caches, which cause no requests. */
const LOOK_INTERVAL_MS = 500;

/** Follows a cluster with the watches of the sidecar, and prints what changes until the user interrupts the command. */
export async function watchCluster<A extends Answer>(
  watched: Watched<A>,
  settings: ClusterSettings & ScopeSettings & SidecarSettings & ListingSettings,
  { terminal, signal }: Context,
): Promise<number> {
  await using cluster = await openCluster(settings, terminal);
  const timeoutMs = settings.requestTimeoutMs ?? 30_000;
  const namespaces = await namespacesToWatch(watched, { ...watched, cluster, settings, timeoutMs, terminal, signal });
  const stop = signal ?? stopOnSignals();
  const monitor = new ClusterMonitor({ ...watched.options, cluster, namespaces, version }, resolveEnv(), watched.parts);
  const answerNow = (): A => ({ at: new Date(systemClock.now()).toISOString(), ...watched.answer(monitor) }) as A;
  const printer = new ChangePrinter(terminal, settings);
  await monitor.runDuring(async () => {
    using progress = new ListProgress(terminal);
    const end = systemClock.monotonic() + timeoutMs;
    let isSettled = false;
    while (!isSettled && systemClock.monotonic() < end) {
      if (!(await pause(systemClock, SETTLE_INTERVAL_MS, stop))) return;
      isSettled = await watched.isSettled(monitor, stop);
    }
    progress.end();
    if (!isSettled) warn(terminal, "not all objects were evaluated within --request-timeout: more rows may follow");
    watched.checkFirst?.(answerNow(), namespaces);
    let wasComplete = false;
    do {
      const answer = answerNow();
      const isComplete = !mayHideFindings(answer.unread);
      // A gap that ends before the next look, such as a lookup of Events, is not worth a warning.
      if (isComplete || !wasComplete) await printer.print(answer, watched.listing(answer, namespaces));
      wasComplete = isComplete;
    } while (await pause(systemClock, LOOK_INTERVAL_MS, stop));
  });
  return EXIT.success;
}

/** Fails early with an error that caches would retry forever. */
async function namespacesToWatch(
  { types, isPartial = false }: Pick<Watched<Answer>, "types" | "isPartial">,
  options: ScopeOptions,
): Promise<readonly string[]> {
  const { cluster, settings, signal } = options;
  if (isPartial) {
    await new KubeClient({ transport: cluster.transport }).serverVersion(signal);
    return (await ownNamespace(options)).namespaces ?? namespacesOf(settings);
  }
  const { allowed } = await inAllowedNamespaces(options, async (namespaces) => {
    const scopes = namespaces.length > 0 ? namespaces : [undefined];
    await Promise.all(types.flatMap((type) => scopes.map((namespace) => listOne(type, namespace, options))));
    return { allowed: namespaces };
  });
  return allowed;
}
