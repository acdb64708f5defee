import type { Log } from "../../library/base/index.ts";
import { defaultMetricsAddress } from "../../library/server/index.ts";
import { type Cluster, isSecret, NEVER_READS_SECRETS } from "../../library/kube/index.ts";
import { defaults, type SidecarOptions } from "../../sidecar/index.ts";
import type { WatchedResource } from "../../cluster/sources/index.ts";
import { createLog } from "../../library/telemetry/index.ts";
import type { Terminal } from "../terminal.ts";
import {
  checkFlags,
  type CheckSettings,
  kubeconfigFlags,
  type KubeconfigSettings,
  terminationMessagesFlag,
} from "./common.ts";
import { controllersFlag } from "./controllers.ts";
import {
  duration,
  durationOrZero,
  flag,
  type Flags,
  inGroup,
  integer,
  list,
  number,
  oneOf,
  text,
  toggle,
} from "./definition.ts";
import { namespacesFlag } from "./names.ts";
import { ownerLabelsFlag } from "./owner-labels.ts";
import { prometheusFlags, type PrometheusSettings } from "./prometheus.ts";
import { targetFlags, type TargetSettings } from "./targets.ts";

export interface LogSettings {
  readonly logLevel: "debug" | "info" | "warn" | "error";
  readonly logFormat?: "json" | "text";
}

export const logFlags: Flags<LogSettings> = inGroup("Logging", {
  logLevel: flag(
    "--log-level LEVEL",
    "minimum level: debug, info, warn or error",
    oneOf("debug", "info", "warn", "error"),
    {
      default: "info",
    },
  ),
  logFormat: flag("--log-format FORMAT", "json or text", oneOf("json", "text"), {
    defaultHelp: "text on a terminal, otherwise json",
  }),
});

export function openLog({ logLevel: level, logFormat }: LogSettings, terminal: Terminal): Log {
  return createLog({
    level,
    format: logFormat ?? (terminal.interactive ? "text" : "json"),
    color: terminal.interactive && !terminal.env["NO_COLOR"],
    write: (line) => terminal.err(line),
  });
}

/** Options of the sidecar that are flags of their own. */
type SidecarSettings = Omit<
  SidecarOptions,
  | "cluster"
  | "delayHistoryMs"
  | "deployment"
  | "discoverOwners"
  | "env"
  | "ownPod"
  | "holdsRoutine"
  | "keepsDeletedFailures"
  | "triage"
  | "location"
  | "maxObjects"
  | "metricsBindAddress"
  | "ownerRules"
  | "selector"
  | "showsLogs"
  | "stateConfigMap"
  | "targets"
  | "version"
> & { readonly metricsBindAddress?: string; readonly stateConfigMap?: string };

export type RunSettings = KubeconfigSettings &
  CheckSettings &
  SidecarSettings &
  TargetSettings &
  PrometheusSettings &
  LogSettings & { readonly config?: string };

/** The flags of `run`. Their properties are the options of `Sidecar`. */
export const runFlags: Flags<RunSettings> = {
  ...kubeconfigFlags,
  namespaces: namespacesFlag("namespaces to watch"),
  watchResources: list(
    "--watch-resource GROUP/VERSION/RESOURCE",
    "also check the controller of this resource type, such as apps/v1/deployments. Stalewatch also caches the " +
      "metadata of these objects, and measures the lag of that cache",
    { parse: parseResource },
  ),
  config: flag(
    "--config FILE",
    "YAML file with settings. Its keys are the flags without the leading dashes, as in 'lag-budget: 1m'",
    text,
  ),
  syncPeriodMs: flag(
    "--sync-period DURATION",
    "how often the sidecar reevaluates every Job, even if it hasn't changed",
    duration,
    {
      default: defaults.syncPeriodMs,
    },
  ),
  probeIntervalMs: flag(
    "--probe-interval DURATION",
    "how often to read the latest resourceVersion of each cached type from the API server. These reads put " +
      "an upper bound on cache lag. 0 disables them, leaving only the lower bound",
    durationOrZero,
    { defaultHelp: "15s for a type whose objects are changing, otherwise about 95s" },
  ),
  lagBudgetMs: flag(
    "--lag-budget DURATION",
    "how far a cache may lag behind the API server and still count as fresh",
    duration,
    {
      default: defaults.lagBudgetMs,
    },
  ),
  strictReadiness: toggle(
    "--strict-readiness",
    "fail /readyz while the sidecar's Job, pod or --watch-resource cache is stale",
    {
      group: "Endpoints",
    },
  ),
  qps: flag(
    "--kube-api-qps N",
    "maximum requests per second to the API server; watches and discovery do not count",
    number(0.1, 10_000),
    {
      group: "Connection",
      default: 20,
    },
  ),
  burst: flag("--kube-api-burst N", "maximum burst of requests to the API server", integer(1, 10_000), {
    group: "Connection",
    default: 30,
  }),
  stateDir: flag(
    "--state-dir DIR",
    "folder for state that must survive a restart: when the sidecar first saw each problem that has no " +
      "timestamp in the API, and failed Jobs that have since been deleted",
    text,
  ),
  stateConfigMap: flag(
    "--state-configmap NAME",
    "existing ConfigMap in the sidecar's namespace that keeps this state across pods, without the text that " +
      "metrics don't show. Requires permission to get and update it",
    text,
  ),
  maxSeries: flag("--max-series N", "maximum number of per-object series per metric", integer(0, 1_000_000), {
    default: defaults.maxSeries,
  }),
  ownerLabels: ownerLabelsFlag,
  ...checkFlags,
  profiles: controllersFlag,
  terminationMessages: terminationMessagesFlag,
  keepLogs: toggle(
    "--keep-logs",
    "keep the last log lines of failed containers in memory. Anyone who can open the status page can read " +
      "these lines. Requires permission to get pods/log",
  ),
  alertLogLine: toggle(
    "--alert-log-line",
    "include the log line that shows the cause in Job alerts, masked and truncated to 200 characters. The line will be " +
      "stored in Prometheus and sent to your receivers, and masking can miss a secret. Turns on --keep-logs",
  ),
  controllerLogs: toggle(
    "--controller-logs",
    "read the logs of the controllers' pods, and show the line that explains why a controller has a problem. " +
      "Anyone who can open the status page can read that line. Requires permission to get pods/log",
  ),
  controllerLogsNamespaces: namespacesFlag(
    "with --controller-logs, read logs only in these namespaces",
    "--controller-logs-namespace",
  ),
  ...targetFlags,
  ...prometheusFlags,
  metricsBindAddress: flag("--metrics-bind-address ADDRESS", "address for /metrics; 0 disables it", text, {
    group: "Endpoints",
    defaultHelp: ":8444 in a pod, otherwise 127.0.0.1:8444",
  }),
  metricsSecure: toggle(
    "--metrics-secure",
    "serve /metrics over HTTPS, and require a token for a user who is allowed to get the nonResourceURL /metrics. " +
      "--metrics-secure=false serves plain HTTP to everyone",
    { group: "Endpoints", defaultHelp: "false on loopback addresses, otherwise true" },
  ),
  metricsCertDir: flag(
    "--metrics-cert-dir DIR",
    "folder with tls.crt and tls.key for HTTPS; the files are reloaded when they change",
    text,
    { group: "Endpoints", defaultHelp: "a self-signed certificate" },
  ),
  healthProbeBindAddress: flag(
    "--health-probe-bind-address ADDRESS",
    "address for /healthz and /readyz; 0 disables them",
    text,
    { group: "Endpoints", default: ":8082" },
  ),
  statusBindAddress: flag(
    "--status-bind-address ADDRESS",
    "address for the status page and /api/v1; 0 disables them. On a non-loopback address, they always " +
      "require HTTPS and a token for a user who is allowed to get the nonResourceURL /metrics",
    text,
    { group: "Endpoints", default: "127.0.0.1:8083" },
  ),
  ...logFlags,
  traceNoop: toggle("--trace-noop", "also export traces for reconciles that didn't change anything"),
};

export function metricsAddress(
  { metricsBindAddress }: Pick<RunSettings, "metricsBindAddress">,
  { source }: Pick<Cluster, "source">,
): string {
  return metricsBindAddress ?? defaultMetricsAddress(source, 8444);
}

function parseResource(text: string): WatchedResource {
  const parts = text.split("/");
  const [group = "", version = "", resource = ""] = parts.length === 2 ? ["", ...parts] : parts;
  const isValid = /^[\w.-]*$/.test(group) && /^v\d\w*$/.test(version) && /^[a-z][a-z0-9-]*$/.test(resource);
  if (!isValid || parts.length > 3) throw new Error("use a plural such as apps/v1/deployments or v1/configmaps");
  const type = { group, version, resource };
  if (isSecret(type)) throw new Error(NEVER_READS_SECRETS);
  return type;
}
