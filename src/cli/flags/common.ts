import { isTimeZone, type OwnerOptions } from "../../cluster/objects/index.ts";
import type { ThresholdRules } from "../../cluster/findings/index.ts";
import { connectionFlags, type ConnectionSettings } from "./connection.ts";
import { duration, flag, type Flag, type Flags, inGroup, text, toggle, type ValueType } from "./definition.ts";
import { namespacesFlag } from "./names.ts";
import { ownersFlag } from "./owners.ts";
import { thresholdsFlag } from "./thresholds.ts";

/** Selects a cluster. */
export interface KubeconfigSettings {
  readonly kubeconfig?: string;
  readonly context?: string;
}

export const kubeconfigFlags: Flags<KubeconfigSettings> = inGroup("Connection", {
  kubeconfig: flag("--kubeconfig FILE", "path to the kubeconfig file", text, {
    defaultHelp: "KUBECONFIG, ~/.kube/config or the pod's service account",
  }),
  context: flag("--context NAME", "kubeconfig context", text, { defaultHelp: "the current context" }),
});

export type ClusterSettings = KubeconfigSettings & ConnectionSettings;

export const clusterFlags: Flags<ClusterSettings> = { ...kubeconfigFlags, ...connectionFlags };

/** Selects the objects of a command that runs once. */
export interface ScopeSettings {
  readonly namespaces: readonly string[];
  readonly allNamespaces: boolean;
}

export const scopeFlags: Flags<ScopeSettings> = {
  namespaces: namespacesFlag("namespaces to include"),
  allNamespaces: toggle("-A, --all-namespaces", "include all namespaces, regardless of --namespace"),
};

export function namespacesOf({ namespaces, allNamespaces }: ScopeSettings): readonly string[] {
  return allNamespaces ? [] : namespaces;
}

export interface CronSettings {
  readonly cronTimeZone?: string;
}

export const cronFlags: Flags<CronSettings> = {
  cronTimeZone: flag(
    "--cron-time-zone ZONE",
    "time zone of kube-controller-manager, which applies to CronJobs without spec.timeZone",
    { parse: parseTimeZone },
    { group: "Checks", defaultHelp: "inferred for each CronJob from its past run times" },
  ),
};

function parseTimeZone(name: string): string {
  if (!isTimeZone(name)) throw new Error("use a name such as Europe/Berlin or UTC");
  return name;
}

export interface CheckSettings extends CronSettings {
  readonly thresholds: ThresholdRules;
  readonly owners: OwnerOptions;
}

export const checkFlags: Flags<CheckSettings> = { thresholds: thresholdsFlag, owners: ownersFlag, ...cronFlags };

export const terminationMessagesFlag: Flag<boolean> = toggle(
  "--termination-messages",
  "show the termination messages of failed containers. Use --termination-messages=false if the messages may " +
    "contain secrets",
  { default: true },
);

export const DEFAULT_REQUEST_TIMEOUT_MS = 30_000;

/** Queries a running sidecar instead of the cluster. */
export interface SidecarSettings {
  readonly sidecar?: string;
  readonly requestTimeoutMs?: number;
}

/** The longest delay of a timer, almost 25 days. */
const NO_LIMIT_MS = 2 ** 31 - 1;

/** As in kubectl, a number is seconds, and 0 means no limit. */
const requestTimeout: ValueType<number> = {
  parse(value) {
    const ms = /^(?:\d+|0[a-z]+)$/.test(value) ? Number.parseInt(value, 10) * 1_000 : duration.parse(value);
    return Math.min(Math.ceil(ms) || NO_LIMIT_MS, NO_LIMIT_MS);
  },
};

/** The other flags would have no effect with `--sidecar`, so `conflicts` rejects them. */
export function sidecarFlags(conflicts: readonly string[]): Flags<SidecarSettings> {
  return inGroup("Connection", {
    sidecar: flag(
      "--sidecar URL",
      "get the result from a running sidecar (stalewatch run) at this address, such as http://127.0.0.1:8083",
      text,
      {
        conflicts,
      },
    ),
    requestTimeoutMs: flag(
      "--request-timeout DURATION",
      "maximum time to wait for the command's whole " +
        "result; 0 means no limit. For tune and wait, the limit applies to each read. When watching, it only applies to the first result",
      requestTimeout,
      {
        defaultHelp: "30s, not counting the time that a credential plugin takes to log in",
      },
    ),
  });
}
