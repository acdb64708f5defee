// The `controllers` command. It describes its question to ../run-question.ts, which answers it from the cluster, from
// files or from a sidecar. A name selects from the finished report, and switches from the list to the detailed view.
import type { ControllersReport } from "../../controllers/index.ts";
import type { Profile } from "../../cluster/profiles/index.ts";
import { resources } from "../../library/kube/index.ts";
import type { Command, Context } from "./definition.ts";
import { UsageError } from "../errors.ts";
import {
  type CheckSettings,
  clusterFlags,
  cronFlags,
  namespacesOf,
  scopeFlags,
  sidecarFlags,
} from "../flags/common.ts";
import { controllersFlag } from "../flags/controllers.ts";
import { toggle } from "../flags/definition.ts";
import { prometheusFlags, type PrometheusSettings } from "../flags/prometheus.ts";
import { selectorFlags, watchFlags } from "../flags/selection.ts";
import { thresholdsFlag } from "../flags/thresholds.ts";
import { hidingLogs, inspectOptionsOf, noteLogsNotRead, showingLogs } from "../inspect.ts";
import { listingFlags } from "../listing.ts";
import { type LogSettings, logsFlags, NO_LOGS_IN_FILES, wantsLogs } from "../logs.ts";
import { controllerNameOf, requireController, selectControllers } from "../named-controller.ts";
import { controllerListing } from "../tables/controller.ts";
import { controllersListing } from "../tables/controllers.ts";
import { isUnreadLog, unreadByName, unreadTypesAndLogs } from "../controller-gaps.ts";
import { controllersEvidence } from "../../reports/index.ts";
import { withLogsOfUser } from "../sidecar-logs.ts";
import { note } from "../terminal.ts";
import { fileFlags } from "../flags/files.ts";
import type { Question, QuestionSettings } from "../question.ts";
import { runQuestion } from "../run-question.ts";

type ControllersSettings = QuestionSettings &
  LogSettings &
  PrometheusSettings &
  Omit<CheckSettings, "owners"> & { readonly profiles: readonly Profile[] };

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
      "exit with 10 if a controller's status is warning or critical, or an object has been failing for an hour. Otherwise exit with 1 if the result " +
        "is incomplete, for example because a resource type could not be read",
    ),
    ...logsFlags,
    profiles: controllersFlag,
    thresholds: thresholdsFlag,
    ...cronFlags,
    ...prometheusFlags,
    ...clusterFlags,
    ...sidecarFlags(["filename", "at", "controllers", "thresholds", "cron-time-zone", "kubeconfig", "context"]),
  },
  argument: [
    "[NAME]",
    "show details for this controller: evidence, affected objects and next steps. You can also name an " +
      "operator, a resource type, a namespace or an API group to select its controllers",
  ],
  examples: [
    "stalewatch controllers",
    "stalewatch controllers kustomize-controller",
    "stalewatch controllers --logs --prometheus http://127.0.0.1:9090",
    "stalewatch controllers -o wide --watch",
    "stalewatch controllers -n shop --controllers profiles.yaml --exit-code",
    "stalewatch controllers --sidecar http://127.0.0.1:8083 -o json",
    "kubectl get deployments,pods,leases -A -o yaml --show-managed-fields | stalewatch controllers -f -",
  ],
  async run(settings, context) {
    const { terminal, argument } = context;
    const name = argument === undefined ? undefined : controllerNameOf(argument);
    const { profiles, thresholds, cronTimeZone, selector } = settings;
    if (selector !== undefined && settings.sidecar !== undefined) {
      throw new UsageError("--selector cannot be used with --sidecar", "the sidecar does not store these labels");
    }
    if (selector !== undefined)
      note(terminal, "--selector leaves out the Job and CronJob controllers: use stalewatch jobs");
    const question: Question<ControllersReport> = {
      feature: "controllers",
      types: USUAL_TYPES,
      isPartial: true,
      options: { profiles, thresholds, cronTimeZone, limit: LIMIT, inspect: inspectOptionsOf(settings, name, context) },
      ask: (reports, namespaces) => reports.controllers({ namespaces, selector, limit: LIMIT }),
      async complete(report, logs) {
        if (!logs && settings.logs) note(terminal, NO_LOGS_IN_FILES);
        const named = name === undefined ? [] : selectControllers(report, name).controllers.map((one) => one.name);
        noteLogsNotRead(report, terminal, (why) => !isUnreadLog(why));
        return wantsLogs(settings, terminal) ? showingLogs(report, settings.logs === true, named) : hidingLogs(report);
      },
      askSidecar: async (askCluster) =>
        await withLogsOfUser(await fromSidecar(settings, context), askCluster, settings, terminal),
      listing: (report, view) => controllersListing(report, view, terminal),
      select: (report) => select(report, name, settings),
      evidence: controllersEvidence,
      ...(name !== undefined && {
        check: (report, namespaces) => requireController(report, name, namespaces),
        listing: (report, view) => controllerListing(report, name, view, terminal),
      }),
    };
    return await runQuestion(question, settings, context);
  },
};

/** Keeps the controllers that the user has named, and adds what the question includes but the report doesn't cover. */
function select(
  whole: ControllersReport,
  name: string | undefined,
  { sidecar }: ControllersSettings,
): ControllersReport {
  const part = name === undefined ? whole : selectControllers(whole, name);
  const report = { ...part, unread: [...part.unread, ...(sidecar === undefined ? unreadTypesAndLogs(part) : [])] };
  return name === undefined ? report : { ...report, unread: [...report.unread, ...unreadByName(report, name)] };
}

async function fromSidecar(settings: ControllersSettings, { signal }: Context): Promise<ControllersReport> {
  const namespaces = namespacesOf(settings);
  const query = new URLSearchParams(namespaces.map((name): [string, string] => ["namespace", name])).toString();
  const path = query === "" ? "controllers" : `controllers?${query}`;
  const { querySidecar } = await import("../clients/sidecar.ts"); // a dump needs no HTTP client
  const report = await querySidecar<ControllersReport>(path, "controllers", settings, signal);
  const unwatched = namespaces
    .filter((name) => report.namespaces?.includes(name) === false)
    .map((namespace) => {
      const message = `the sidecar does not watch namespace ${namespace}: omit --sidecar`;
      return { what: `namespace ${namespace}`, namespace, required: true, message };
    });
  return { ...report, unread: [...report.unread, ...unwatched] };
}
