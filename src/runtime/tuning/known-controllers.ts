import type { Inputs } from "./inputs.ts";

/** How users configure a controller. The functions return a line to paste. */
export interface Settings {
  readonly period: (duration: string) => string;
  readonly workers: (count: number) => string;
  /** It resyncs to find drift outside of Kubernetes. */
  readonly externalDrift?: boolean;
}

const CONTROLLER_RUNTIME: Settings = {
  period: (duration) => `--sync-period=${duration}`,
  workers: (count) => `MaxConcurrentReconciles: ${count}`,
};

const LIBRARY: Settings = {
  period: (duration) => `syncPeriod: "${duration}"  // option of the Manager`,
  workers: (count) => `concurrency: ${count}  // option of the Controller`,
};

/** By the name of the queue. Names are not unique, so each line says which program it is for. docs/sync-period.md lists their defaults. */
const KNOWN: readonly (readonly [RegExp, (name: string) => Settings])[] = [
  [
    /^(job|deployment|replicaset|statefulset)$/,
    (name) => ({
      period: (duration) => `--min-resync-period=${duration}  # all controllers of kube-controller-manager`,
      workers: (count) => `--concurrent-${name}-syncs=${count}  # kube-controller-manager`,
    }),
  ],
  [
    /^machine(set|deployment|pool|healthcheck)?$/,
    (name) => ({
      ...CONTROLLER_RUNTIME,
      workers: (count) => `--${name}-concurrency=${count}  # Cluster API`,
    }),
  ],
  [
    /^composite\//,
    () => ({
      period: (duration) => `--sync-interval=${duration}  # Crossplane`,
      workers: (count) => `--max-reconcile-rate=${count}  # Crossplane`,
    }),
  ],
  [
    /^managed\//,
    () => ({
      period: (duration) => `--sync=${duration}  # Crossplane provider`,
      workers: (count) => `--max-reconcile-rate=${count}  # Crossplane provider`,
      externalDrift: true,
    }),
  ],
  [
    /^targetGroupBinding$/,
    () => ({
      period: (duration) => `syncPeriod: ${duration}  # Helm value of AWS Load Balancer Controller`,
      workers: (count) => `--targetgroupbinding-max-concurrent-reconciles=${count}`,
      externalDrift: true,
    }),
  ],
  [
    /^app_reconciliation_queue$/,
    () => ({
      period: (duration) => `ARGOCD_RECONCILIATION_TIMEOUT=${duration}`,
      workers: (count) => `--status-processors=${count}  # Argo CD`,
      externalDrift: true,
    }),
  ],
];

export function settingsOf(controller: string, { resync }: Inputs): Settings {
  if (resync?.value === "spread") return LIBRARY;
  return KNOWN.find(([pattern]) => pattern.test(controller))?.[1](controller) ?? CONTROLLER_RUNTIME;
}
