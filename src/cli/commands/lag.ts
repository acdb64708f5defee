// The `lag` command. It either asks a running sidecar for its measurements, or starts a monitor of its own for a short
// time. Both produce a `Measurement`, which is printed the same way.
//
// A short run can't always prove that a cache is fresh. An idle cache only shows progress at its next bookmark, about
// once a minute, so the command suggests a longer --for instead of guessing.
import { concluded, formatDuration, messageOf, resolveEnv, version } from "../../library/base/index.ts";
import { stopOnSignals } from "../../library/controller/index.ts";
import { type CachesReport, type CacheView, isWatchCache, lateRequeuesViews } from "../../library/status/index.ts";
import { KubeClient } from "../../library/kube/index.ts";
import {
  leaderOf,
  type TargetsReport,
  type TargetView,
  targetView,
  WHO_EXPORTS_VERSIONS,
} from "../../lag/targets/index.ts";
import { ClusterMonitor } from "../../sidecar/index.ts";
import type { Command, Context } from "./definition.ts";
import { EXIT, EXIT_FOR } from "../errors.ts";
import { namespacesOf, scopeFlags, type ScopeSettings, sidecarFlags, type SidecarSettings } from "../flags/common.ts";
import { connectionFlags, type ConnectionSettings } from "../flags/connection.ts";
import { duration, flag, type Flags, type FlagTable, nameOf, pickFlags, toggle } from "../flags/definition.ts";
import { prometheusFlags, type PrometheusSettings } from "../flags/prometheus.ts";
import { runFlags, type RunSettings } from "../flags/run.ts";
import { openTargets, targetFlags, type TargetSettings } from "../flags/targets.ts";
import { type Measurement, notesAbout, summaryOf, lagEvidence } from "../lag-summary.ts";
import { DEFAULT_WATCH_MS, LONGEST_WATCH_MS, watchLag } from "../lag-watch.ts";
import { renderLag, renderLagBriefly, withControllerNames } from "../tables/lag.ts";
import { openCluster } from "../open-cluster.ts";
import { outputFlags, type OutputSettings, print } from "../output.ts";
import { NotServedError, querySidecar } from "../clients/sidecar.ts";
import { note, type Terminal, warn } from "../terminal.ts";

/** Flags that would have no effect with `--sidecar`. */
type MonitorSettings = ScopeSettings &
  TargetSettings &
  PrometheusSettings &
  Pick<
    RunSettings,
    "kubeconfig" | "context" | "config" | "watchResources" | "probeIntervalMs" | "lagBudgetMs" | "qps" | "burst"
  > & { readonly forMs?: number };

type LagSettings = MonitorSettings &
  ConnectionSettings &
  SidecarSettings &
  OutputSettings & { readonly all: boolean; readonly exitCode: boolean };

/** A command that runs for seconds needs shorter intervals than `run`. */
const INTERVAL_MS = 5_000;

const monitorFlags: Flags<MonitorSettings> = {
  forMs: flag("--for DURATION", "how long to measure", duration, {
    defaultHelp:
      `${formatDuration(DEFAULT_WATCH_MS)}; on a terminal, the command continues for up to ` +
      `${formatDuration(LONGEST_WATCH_MS)} in total while a cache may be stale`,
  }),
  ...scopeFlags,
  watchResources: runFlags.watchResources,
  ...targetFlags,
  ...prometheusFlags,
  targetIntervalMs: { ...targetFlags.targetIntervalMs, default: INTERVAL_MS },
  probeIntervalMs: { ...runFlags.probeIntervalMs, default: INTERVAL_MS, defaultHelp: formatDuration(INTERVAL_MS) },
  ...pickFlags(runFlags, ["lagBudgetMs", "config", "kubeconfig", "context", "qps", "burst"]),
};

export const command: Command<LagSettings> = {
  flags: {
    ...monitorFlags,
    all: toggle("--all", "list every cache, including the fresh ones", { only: "flag" }),
    ...outputFlags,
    exitCode: toggle(
      "--exit-code",
      "exit with 10 if a cache is lagging or stalled, or if a target's cache has never synced. Otherwise " +
        "exit with 1 if the state of a target's cache is unknown, if a target cannot be measured, or if the API " +
        "server could not be read. A target is a process that --target or --prometheus selects",
    ),
    ...connectionFlags,
    ...sidecarFlags(Object.values(monitorFlags as FlagTable).map(nameOf)),
  },
  fileFlags: runFlags,
  examples: [
    "stalewatch lag --target kcm=https://127.0.0.1:10257 --target-token-file token",
    "stalewatch lag --prometheus http://localhost:9090 --for 2m",
    "stalewatch lag --sidecar http://127.0.0.1:8083 -o json",
  ],
  async run(settings, context) {
    const { terminal } = context;
    const measurement = await (settings.sidecar === undefined ? measure : askSidecar)(settings, context);
    const { report, targets } = measurement;
    if (report.outage) warn(terminal, report.outage.message);
    for (const target of targets ?? []) describeTarget(target, measurement, settings, terminal);
    for (const line of notesAbout(measurement)) note(terminal, line);
    if (!report.outage && lacksLag(report))
      note(terminal, "stalewatch controllers shows which controllers have stopped responding, and needs no metrics");
    const result = concluded(report, lagEvidence(measurement));
    await print(terminal, settings, result, () => {
      const tables = (settings.all ? renderLag : renderLagBriefly)(withControllerNames(measurement), terminal);
      return [tables, explainMissingLag(measurement), summaryOf(measurement)].filter(Boolean).join("\n");
    });
    return settings.exitCode ? EXIT_FOR[result.conclusion] : EXIT.success;
  },
};

async function askSidecar(settings: SidecarSettings, { terminal, signal }: Context): Promise<Measurement> {
  const report = await querySidecar<CachesReport>("caches", "caches", settings, signal);
  try {
    const { targets } = await querySidecar<TargetsReport>("targets", "targets", settings, signal);
    return { report, targets };
  } catch (error) {
    if (signal?.aborted) throw error;
    // A controller that is built with the library has caches, but no targets.
    if (error instanceof NotServedError)
      return { report, targets: [], isManager: report.caches.every(({ target }) => target === "self") };
    warn(terminal, `cannot list the sidecar's targets: ${messageOf(error)}`);
    return { report, targets: undefined };
  }
}

/** Explains a target without current caches. With `--sidecar`, the flags in a remedy are those of the sidecar. */
function describeTarget(
  target: TargetView,
  { targets = [] }: Measurement,
  { sidecar }: SidecarSettings,
  terminal: Terminal,
): void {
  const { name, up, message, remedy, caches, leader } = target;
  const subject = sidecar === undefined ? "" : "the sidecar ";
  if (up === null) warn(terminal, `target ${name} has not responded to its first scrape yet`);
  else if (!up)
    warn(terminal, `${subject}cannot scrape target ${name}: ${[message, remedy].filter(Boolean).join(": ")}`);
  else if (lacksVersions(target))
    warn(terminal, `target ${name} can't be measured in seconds: ${WHO_EXPORTS_VERSIONS}`);
  else if (leader === false && !leaderOf(target, targets))
    warn(terminal, `target ${name} is a standby, and its leader is not measured: add a target for each replica`);
  else if (caches === 0)
    note(terminal, `target ${name} is a standby, and may not start its caches until it becomes the leader`);
  else if (message) warn(terminal, `target ${name}: ${[message, remedy].filter(Boolean).join(": ")}`);
}

/** Whether a target was scraped and isn't a standby, but exports no cache resourceVersions. */
function lacksVersions({ up, caches, leader }: TargetView): boolean {
  return up === true && caches === 0 && leader !== false;
}

/** Whether this is a controller's cache, as opposed to Stalewatch's own or the API server's watch cache. */
function isOfController({ target, name }: CacheView): boolean {
  return target !== "self" && !isWatchCache({ target, name });
}

/** Whether no controller's cache has a lag in seconds, which includes having no such cache at all. */
function lacksLag({ caches }: CachesReport): boolean {
  return caches.filter(isOfController).every(({ lagLowerBoundSeconds }) => lagLowerBoundSeconds === null);
}

/** Says nothing about versions if the targets may have them, but could not be scraped or are standbys. */
function explainMissingLag({ report: { caches, outage }, targets }: Measurement): string {
  if (outage || caches.length === 0 || caches.some(isOfController)) return "";
  if (targets?.some(lacksVersions)) {
    return `Other controllers' lag can't be measured in seconds: none of the targets exports its cache resourceVersions.\n${WITHOUT_VERSIONS}`;
  }
  if (targets?.length !== 0) return "";
  return `Other controllers' lag can't be measured in seconds without a --target or --prometheus that provides their cache resourceVersions.
${WHO_EXPORTS_VERSIONS}.
${WITHOUT_VERSIONS}`;
}

const WITHOUT_VERSIONS =
  "Even without those, the DELAY table shows how fast each controller reacts, once it has acted on an object.\n";

/** Also measures the delays of objects that were created shortly before. */
const DELAY_HISTORY_MS = 3_600_000;
/** An idle cache of a target is confirmed by its next bookmark, which arrives about once a minute. */
const CONFIRMED_AFTER_MS = 90_000;

async function measure(settings: MonitorSettings, { terminal, signal }: Context): Promise<Measurement> {
  const stop = signal ?? stopOnSignals();
  await using cluster = await openCluster(settings, terminal);
  const env = resolveEnv({ clock: cluster.clock });
  // Fails early with an error that caches would retry forever.
  await new KubeClient({ transport: cluster.transport }).serverVersion(stop);
  const options = {
    ...settings,
    cluster,
    namespaces: namespacesOf(settings),
    targets: openTargets(settings, cluster),
    delayHistoryMs: DELAY_HISTORY_MS,
    version,
  };
  if (options.targets.length === 0)
    note(terminal, "without --target or --prometheus, this measures only Stalewatch's own caches");
  const monitor = new ClusterMonitor(options, env, "lag");
  const { source, caches: sources } = monitor;
  return await monitor.runDuring(async () => {
    const awaitsBound = (cache: CacheView): boolean => awaitsUpperBound(cache, settings);
    const watchedMs = await watchLag({
      caches: () => sources.caches(),
      forMs: settings.forMs,
      awaitsBound,
      terminal,
      clock: env.clock,
      signal: stop,
    });
    const outage = source.outage();
    for (const [type, problem] of outage ? [] : source.watchedResources.problems())
      warn(terminal, `cannot cache ${type}: ${problem}`);
    const caches = sources.caches();
    if (!outage && watchedMs < CONFIRMED_AFTER_MS && caches.some(awaitsBound)) {
      warn(terminal, "some caches have no upper bound on their lag yet: if they are idle, use --for 90s to get one");
    }
    const report = {
      at: new Date(env.clock.now()).toISOString(),
      caches,
      delays: sources.delays(),
      lateRequeues: lateRequeuesViews(sources.controllers(), env.clock.monotonic()),
      outage,
    };
    return { report, targets: source.targets.status().map(targetView) };
  });
}

/** Without probes there is never an upper bound, and a cache that is known to miss a change is not idle. */
function awaitsUpperBound(cache: CacheView, { probeIntervalMs }: MonitorSettings): boolean {
  const isUnbounded = cache.lagLowerBoundSeconds === 0 && cache.lagUpperBoundSeconds === null;
  return probeIntervalMs !== 0 && isOfController(cache) && cache.state === "unknown" && isUnbounded;
}
