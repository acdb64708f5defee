// Translates the deprecated options of Manager, and adds the deprecated members to its status.
import { StalewatchError, withAliases } from "../base/index.ts";
import { type ControllerGroupStatus, type ControllerStatus, withAskedAt, withKind } from "../controller/index.ts";
import type { Cluster } from "../kube/index.ts";

export type DeprecatedOption = "client" | "cacheName" | "independent" | "startWhen";

/** A Manager with a `client` opens no listeners, so these would have no effect. */
const NEED_CLUSTER = [
  "program",
  "cluster",
  "kubeconfig",
  "metricsBindAddress",
  "metricsSecure",
  "metricsCertDir",
  "healthProbeBindAddress",
  "statusBindAddress",
  "registries",
  "healthz",
  "readyz",
] as const;

/** Returns the other options. Throws `BAD_MANAGER` if `client` is combined with an option that needs a cluster. */
export function withoutDeprecated<T extends Partial<Record<DeprecatedOption | (typeof NEED_CLUSTER)[number], unknown>>>(
  options: T,
): Omit<T, DeprecatedOption> {
  const { client, cacheName: _cacheName, independent: _independent, startWhen: _startWhen, ...current } = options;
  const conflict = NEED_CLUSTER.find((name) => options[name] !== undefined && options[name] !== "0");
  if (client === undefined || conflict === undefined) return current;
  throw new StalewatchError("BAD_MANAGER", `Manager has both client and ${conflict}`, "pass only a cluster, no client");
}

/** A cluster that a user wrote may have `inCluster` instead of `source`. Its Manager opens no ports by default, like an embedded one. */
export function withSource(cluster: Cluster): Cluster {
  if (cluster.source !== undefined || cluster.inCluster === undefined) return cluster;
  return withAliases(Object.create(cluster) as Cluster, { source: "embedded" });
}

export function withDeprecatedStatus(status: ControllerGroupStatus): ControllerGroupStatus {
  return { ...status, controllers: status.controllers.map(controllerStatus) };
}

function controllerStatus(status: ControllerStatus): ControllerStatus {
  const { unchanged: noop, terminal_error: terminal, ...others } = status.reconciles;
  const intervals = status.intervals.map((account) => {
    const { requested: asked, recoveredTriggers: rescues, lateness: late } = account;
    return withAliases({ ...account }, { asked, rescues, late });
  });
  return withAliases(
    { ...status, intervals, waiting: waitingEntries(status) },
    { passes: { ...others, noop, terminal }, rescues: status.recoveredTriggers },
  );
}

function* waitingEntries({ waiting }: ControllerStatus): ControllerStatus["waiting"] {
  for (const entry of waiting) yield withAskedAt({ ...entry, trigger: withKind(entry.trigger) });
}
