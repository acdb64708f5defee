import { omitUndefined, systemClock, version } from "../../runtime/base/index.ts";
import {
  type ControllersAnswer,
  controllersInCluster,
  hasProblem,
  type Profile,
} from "../../monitor/controllers/index.ts";
import { controllersInFiles, type ControllersInFiles } from "../../monitor/sources/index.ts";
import { resources } from "../../runtime/kube/index.ts";
import type { Command, Context } from "./definition.ts";
import { EXIT, UsageError } from "../errors.ts";
import {
  type CheckSettings,
  clusterFlags,
  type ClusterSettings,
  cronFlags,
  namespacesOf,
  scopeFlags,
  type ScopeSettings,
  sidecarFlags,
  type SidecarSettings,
} from "../flags/common.ts";
import { controllersFlag } from "../flags/controllers.ts";
import { toggle } from "../flags/definition.ts";
import {
  checkWatch,
  selectorFlags,
  type SelectorSettings,
  watchFlags,
  type WatchSettings,
} from "../flags/selection.ts";
import { thresholdsFlag } from "../flags/thresholds.ts";
import { ListProgress } from "../list-progress.ts";
import { listingFlags, type ListingSettings, printListing } from "../listing.ts";
import { controllersListing, mayHideProblems } from "../tables/controllers.ts";
import { openCluster } from "../open-cluster.ts";
import { ownNamespace, isOnlyOwnNamespace } from "../own-namespace.ts";
import { querySidecar } from "../clients/sidecar.ts";
import { note, showProgress } from "../terminal.ts";
import { printRemarks } from "../unread.ts";
import { fileFlags, type FileSettings } from "../flags/files.ts";
import { progressOf, renderTime } from "../read-files.ts";

type ControllersSettings = ClusterSettings &
  ScopeSettings &
  Omit<CheckSettings, "owners"> &
  SidecarSettings &
  SelectorSettings &
  ListingSettings &
  WatchSettings &
  FileSettings & { readonly profiles: readonly Profile[]; readonly exitCode: boolean };

/** The length of each list of objects, as in the API. */
const LIMIT = 500;
/** A user who may read a namespace may usually read one of these. */
const USUAL_TYPES = [resources.deployments, resources.jobs];

export const command: Command<ControllersSettings> = {
  flags: {
    ...scopeFlags,
    ...selectorFlags,
    ...fileFlags,
    ...listingFlags,
    ...watchFlags,
    exitCode: toggle(
      "--exit-code",
      "exit with 10 if a controller is critical or has a warning, and with 1 if that cannot be determined",
    ),
    profiles: controllersFlag,
    thresholds: thresholdsFlag,
    ...cronFlags,
    ...clusterFlags,
    ...sidecarFlags(["filename", "at", "controllers", "thresholds", "cron-time-zone", "kubeconfig", "context"]),
  },
  examples: [
    "stalewatch controllers",
    "stalewatch controllers -o wide --watch",
    "stalewatch controllers -n shop --controllers profiles.yaml --exit-code",
    "stalewatch controllers --sidecar http://127.0.0.1:8083 -o json",
    "kubectl get deployments,pods,leases -A -o yaml --show-managed-fields | stalewatch controllers -f -",
  ],
  async run(settings, context) {
    const { terminal } = context;
    const { selector } = settings;
    if (selector !== undefined && settings.sidecar !== undefined) {
      throw new UsageError("--selector cannot be used with --sidecar", "a sidecar does not keep these labels");
    }
    if (selector !== undefined)
      note(terminal, "--selector leaves out the Job and CronJob controllers: use stalewatch jobs");
    if (settings.watch) return await watchControllers(settings, context);
    const answer = { ...(await findControllers(settings, context)), ...omitUndefined({ selector }) };
    printRemarks(terminal, answer);
    const view = { namespaces: namespacesOf(settings), isWide: settings.output === "wide" };
    const listing = controllersListing(answer, view, terminal);
    await printListing(terminal, settings, { answer, listing, footer: renderTime(answer) });
    if (!settings.exitCode) return EXIT.success;
    if (answer.controllers.some(hasProblem)) return EXIT.found;
    const hasNoMatch = selector !== undefined && answer.controllers.length === 0;
    return hasNoMatch || isOnlyOwnNamespace(answer, settings) || mayHideProblems(answer) ? EXIT.failure : EXIT.success;
  },
};

async function watchControllers(settings: ControllersSettings, context: Context): Promise<number> {
  checkWatch(settings);
  const { watchCluster, ControllersPart, JobsPart, TargetsPart, WatchedResources } = await import("../watch.ts");
  const { profiles, thresholds, cronTimeZone, selector, output } = settings;
  return await watchCluster<ControllersAnswer>(
    {
      types: USUAL_TYPES,
      isPartial: true,
      parts: [TargetsPart, JobsPart, WatchedResources, ControllersPart],
      options: { profiles, thresholds, selector, ...omitUndefined({ cronTimeZone }) },
      isSettled: (monitor, signal) => monitor.part(ControllersPart).settle(signal),
      answer: (monitor) => ({ ...monitor.part(ControllersPart).answer(LIMIT), ...omitUndefined({ selector }) }),
      listing: (answer, namespaces) =>
        controllersListing(answer, { namespaces, isWide: output === "wide" }, context.terminal),
    },
    settings,
    context,
  );
}

async function findControllers(settings: ControllersSettings, context: Context): Promise<ControllersInFiles> {
  if (settings.sidecar !== undefined) return await fromSidecar(settings, context);
  if (settings.files.length > 0) return await fromFiles(settings, context);
  if (settings.at !== undefined) throw new UsageError("--at requires --filename");
  return await fromCluster(settings, context);
}

async function fromCluster(settings: ControllersSettings, { terminal, signal }: Context): Promise<ControllersAnswer> {
  const { profiles, thresholds, cronTimeZone, selector } = settings;
  await using cluster = await openCluster(settings, terminal);
  const timeoutMs = settings.requestTimeoutMs ?? 30_000;
  const own = await ownNamespace({ cluster, settings, types: USUAL_TYPES, timeoutMs, terminal, signal });
  using progress = new ListProgress(terminal);
  const answer = await controllersInCluster({
    cluster,
    namespaces: own.namespaces ?? namespacesOf(settings),
    selector,
    profiles,
    thresholds,
    cronTimeZone,
    limit: LIMIT,
    timeoutMs,
    userAgent: `stalewatch/${version}`,
    onPage: progress.onPage,
    onWait(why) {
      progress.end();
      note(terminal, why);
    },
    ...omitUndefined({ signal }),
  });
  return { ...answer, ...own };
}

async function fromSidecar(settings: ControllersSettings, { signal }: Context): Promise<ControllersAnswer> {
  const namespaces = namespacesOf(settings);
  const query = new URLSearchParams(namespaces.map((name): [string, string] => ["namespace", name])).toString();
  const path = query === "" ? "controllers" : `controllers?${query}`;
  const answer = await querySidecar<ControllersAnswer>(path, "controllers", settings, signal);
  const unwatched = namespaces
    .filter((name) => answer.namespaces?.includes(name) === false)
    .map((namespace) => {
      const message = `the sidecar does not watch namespace ${namespace}: omit --sidecar`;
      return { what: `namespace ${namespace}`, namespace, required: true, message };
    });
  return { ...answer, unread: [...answer.unread, ...unwatched] };
}

async function fromFiles(settings: ControllersSettings, { terminal, signal }: Context): Promise<ControllersInFiles> {
  const { files: paths, at, profiles, thresholds, cronTimeZone } = settings;
  try {
    return await controllersInFiles({
      paths,
      stdin: terminal.stdin,
      namespaces: namespacesOf(settings),
      selector: settings.selector,
      profiles,
      thresholds,
      cronTimeZone,
      limit: LIMIT,
      now: systemClock.now(),
      onProgress: progressOf(terminal),
      ...omitUndefined({ signal, at }),
    });
  } finally {
    showProgress(terminal, "");
  }
}
