import { omitUndefined, systemClock, version } from "../../runtime/base/index.ts";
import {
  type ControllersAnswer,
  controllersInCluster,
  hasProblem,
  type Profile,
} from "../../monitor/controllers/index.ts";
import { controllersInFiles, type ControllersInFiles } from "../../monitor/files/index.ts";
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
import { thresholdsFlag } from "../flags/thresholds.ts";
import { mayHideProblems, renderControllers } from "../tables/controllers.ts";
import { openCluster } from "../open-cluster.ts";
import { outputFlags, type OutputSettings, print } from "../output.ts";
import { querySidecar } from "../clients/sidecar.ts";
import { note, showProgress } from "../terminal.ts";
import { printRemarks } from "../unread.ts";
import { fileFlags, type FileSettings, progressOf, renderTime } from "./jobs.ts";

type ControllersSettings = ClusterSettings &
  ScopeSettings &
  Omit<CheckSettings, "owners"> &
  SidecarSettings &
  OutputSettings &
  FileSettings & { readonly profiles: readonly Profile[]; readonly exitCode: boolean };

/** The length of each list of objects, as in the API. */
const LIMIT = 500;

export const command: Command<ControllersSettings> = {
  flags: {
    ...scopeFlags,
    ...fileFlags,
    ...outputFlags,
    exitCode: toggle(
      "--exit-code",
      "exit with 10 if a controller is critical or has a warning, or else with 1 if what could not be read may hide that",
    ),
    profiles: controllersFlag,
    thresholds: thresholdsFlag,
    ...cronFlags,
    ...clusterFlags,
    ...sidecarFlags(["filename", "at", "controllers", "thresholds", "cron-time-zone", "kubeconfig", "context"]),
  },
  examples: [
    "stalewatch controllers",
    "stalewatch controllers -n shop --controllers profiles.yaml --exit-code",
    "stalewatch controllers --sidecar http://127.0.0.1:8083 -o json",
    "kubectl get deployments,pods,leases -A -o yaml --show-managed-fields | stalewatch controllers -f -",
  ],
  async run(settings, context) {
    const { terminal } = context;
    const answer = await findControllers(settings, context);
    printRemarks(terminal, answer);
    await print(terminal, settings, answer, () => {
      return renderControllers(answer, namespacesOf(settings), terminal) + renderTime(answer);
    });
    if (!settings.exitCode) return EXIT.success;
    if (answer.controllers.some(hasProblem)) return EXIT.found;
    return mayHideProblems(answer) ? EXIT.failure : EXIT.success;
  },
};

async function findControllers(settings: ControllersSettings, context: Context): Promise<ControllersInFiles> {
  if (settings.sidecar !== undefined) return await fromSidecar(settings, context);
  if (settings.files.length > 0) return await fromFiles(settings, context);
  if (settings.at !== undefined) throw new UsageError("--at requires --filename");
  return await fromCluster(settings, context);
}

async function fromCluster(settings: ControllersSettings, { terminal, signal }: Context): Promise<ControllersAnswer> {
  const { profiles, thresholds, cronTimeZone } = settings;
  await using cluster = await openCluster(settings, terminal);
  return await controllersInCluster({
    cluster,
    namespaces: namespacesOf(settings),
    profiles,
    thresholds,
    cronTimeZone,
    limit: LIMIT,
    timeoutMs: settings.requestTimeoutMs ?? 30_000,
    userAgent: `stalewatch/${version}`,
    onWait: (why) => note(terminal, why),
    ...omitUndefined({ signal }),
  });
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
