import { formatDuration, pause, resolveEnv, systemClock, version } from "../../runtime/base/index.ts";
import { stopOnSignals } from "../../runtime/controller/index.ts";
import {
  type CachesAnswer,
  type CacheView,
  type ControllerSources,
  lateRequeuesViews,
} from "../../runtime/status/index.ts";
import { KubeClient } from "../../runtime/kube/index.ts";
import { WHO_EXPORTS_VERSIONS } from "../../monitor/targets/index.ts";
import { CachesPart, ClusterMonitor, TargetsPart, WatchedResources } from "../../monitor/parts/index.ts";
import type { Command, Context } from "./definition.ts";
import { EXIT } from "../errors.ts";
import { namespacesOf, scopeFlags, type ScopeSettings, sidecarFlags, type SidecarSettings } from "../flags/common.ts";
import { duration, flag, type Flags, type FlagTable, nameOf, pickFlags, toggle } from "../flags/definition.ts";
import { prometheusFlags, type PrometheusSettings } from "../flags/prometheus.ts";
import { runFlags, type RunSettings } from "../flags/run.ts";
import { openTargets, targetFlags, type TargetSettings } from "../flags/targets.ts";
import { renderLag } from "../tables/lag.ts";
import { openCluster } from "../open-cluster.ts";
import { outputFlags, type OutputSettings, print } from "../output.ts";
import { querySidecar } from "../clients/sidecar.ts";
import { note, showProgress, type Terminal, warn } from "../terminal.ts";

/** Flags that would have no effect with `--sidecar`. */
type MonitorSettings = ScopeSettings &
  TargetSettings &
  PrometheusSettings &
  Pick<
    RunSettings,
    "kubeconfig" | "context" | "config" | "watchResources" | "probeIntervalMs" | "lagBudgetMs" | "qps" | "burst"
  > & { readonly forMs: number };

type LagSettings = MonitorSettings & SidecarSettings & OutputSettings & { readonly exitCode: boolean };

/** A command that runs for seconds needs shorter intervals than `run`. */
const INTERVAL_MS = 5_000;

const monitorFlags: Flags<MonitorSettings> = {
  forMs: flag("--for DURATION", "how long to watch", duration, { default: 30_000 }),
  ...scopeFlags,
  watchResources: runFlags.watchResources,
  ...targetFlags,
  ...prometheusFlags,
  targetIntervalMs: { ...targetFlags.targetIntervalMs, default: INTERVAL_MS },
  probeIntervalMs: { ...runFlags.probeIntervalMs, default: INTERVAL_MS },
  ...pickFlags(runFlags, ["lagBudgetMs", "qps", "burst", "kubeconfig", "context", "config"]),
};

export const command: Command<LagSettings> = {
  flags: {
    ...monitorFlags,
    ...outputFlags,
    exitCode: toggle(
      "--exit-code",
      "exit with 10 if a cache is lagging or stalled, or if a target's cache has never synced",
    ),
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
    const answer =
      settings.sidecar === undefined
        ? await measure(settings, context)
        : await querySidecar<CachesAnswer>("caches", "caches", settings, context.signal);
    await print(terminal, settings, answer, () => renderLag(answer, terminal) + explainMissingLag(answer));
    if (lacksLag(answer))
      note(terminal, "stalewatch controllers shows which controllers have stopped answering, and needs no metrics");
    return settings.exitCode && answer.caches.some(isStale) ? EXIT.found : EXIT.success;
  },
};

/** No other controller has a lag in seconds. */
function lacksLag({ caches }: CachesAnswer): boolean {
  return caches.every(({ target, lagLowerBoundSeconds }) => target === "self" || lagLowerBoundSeconds === null);
}

function explainMissingLag({ caches }: CachesAnswer): string {
  if (caches.length === 0 || caches.some(({ target }) => target !== "self")) return "";
  return `
Lag in seconds is missing for other controllers: no --target or --prometheus provides their cache versions.
${WHO_EXPORTS_VERSIONS}.
Without versions, the table DELAY shows how fast controllers react, once they have acted on an object.
`;
}

/** A cache of this process only lacks a permission if it has never synced. */
function isStale({ target, state }: CacheView): boolean {
  return state === "lagging" || state === "stalled" || (state === "never_synced" && target !== "self");
}

/** Also measures the delays of objects that were created shortly before. */
const DELAY_HISTORY_MS = 3_600_000;
/** An idle cache of a target is confirmed by its next bookmark, which arrives about once a minute. */
const CONFIRMED_AFTER_MS = 90_000;

async function measure(settings: MonitorSettings, { terminal, signal }: Context): Promise<CachesAnswer> {
  const env = resolveEnv();
  const stop = signal ?? stopOnSignals();
  await using cluster = await openCluster(settings, terminal);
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
  const monitor = new ClusterMonitor(options, env);
  const { sources } = monitor.part(CachesPart);
  return await monitor.runDuring(async () => {
    await wait(sources, settings.forMs, terminal, stop);
    for (const [type, problem] of monitor.part(WatchedResources).problems())
      warn(terminal, `cannot cache ${type}: ${problem}`);
    for (const { name, up, message, remedy, caches } of monitor.part(TargetsPart).targets()) {
      if (up && caches === 0) warn(terminal, `target ${name} has no lag in seconds: ${WHO_EXPORTS_VERSIONS}`);
      if (up === false) warn(terminal, `cannot scrape target ${name}: ${[message, remedy].filter(Boolean).join(": ")}`);
    }
    const caches = sources.caches();
    if (settings.forMs < CONFIRMED_AFTER_MS && caches.some(isUnconfirmed)) {
      warn(terminal, "some caches are idle: use --for 90s to get an upper bound of their lag");
    }
    return {
      at: new Date(env.clock.now()).toISOString(),
      caches,
      delays: sources.delays(),
      lateRequeues: lateRequeuesViews(sources.controllers(), env.clock.monotonic()),
    };
  });
}

function isUnconfirmed({ target, state, lagLowerBoundSeconds, lagUpperBoundSeconds }: CacheView): boolean {
  return target !== "self" && state === "unknown" && lagLowerBoundSeconds !== null && lagUpperBoundSeconds === null;
}

const PROGRESS_INTERVAL_MS = 500;

/** Waits until the time is up or the user interrupts the command. */
async function wait(sources: ControllerSources, forMs: number, terminal: Terminal, signal: AbortSignal): Promise<void> {
  const end = systemClock.monotonic() + forMs;
  if (!terminal.interactive) terminal.err(`Measuring for ${formatDuration(forMs)}\n`);
  for (let leftMs = forMs; leftMs > 0; leftMs = end - systemClock.monotonic()) {
    const caches = sources.caches();
    const known = caches.filter(({ state }) => state !== "unknown" && state !== "never_synced").length;
    const left = formatDuration(Math.ceil(leftMs / 1_000) * 1_000);
    showProgress(terminal, `Measuring for ${left}: ${known} of ${caches.length} caches known`);
    if (!(await pause(systemClock, Math.min(leftMs, PROGRESS_INTERVAL_MS), signal))) break;
  }
  showProgress(terminal, "");
}
