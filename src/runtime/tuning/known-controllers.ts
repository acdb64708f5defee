import { parseDuration, pluralize, roundedDuration } from "../base/index.ts";
import { type Inputs, inputsFrom, ROUND_OF_REQUEUES, type Values } from "./inputs.ts";

/** How users configure a controller. The functions return a line to paste, or a comment if there is no such setting. */
export interface Settings {
  readonly period: (duration: string) => string;
  readonly workers: (count: number) => string;
  /** The rate limit of its client. */
  readonly qps: (rate: number, burst?: number) => string;
  /** What holds unless a flag or a measurement says otherwise. */
  readonly defaults?: Partial<Values>;
  /** Each requeue ends with a write to the object, which causes a second reconcile. */
  readonly reconcilesTwice?: boolean;
}

function goDuration(duration: string): string {
  const ms = Math.round(parseDuration(duration));
  const units = Object.entries({ Hour: 3_600_000, Minute: 60_000, Second: 1_000 });
  const [unit, unitMs] = units.find(([, one]) => ms % one === 0) ?? ["Millisecond", 1];
  return `${ms / unitMs} * time.${unit}`;
}

/** Kubebuilder generates no flag for any of these. */
const CONTROLLER_RUNTIME: Settings = {
  period: (duration) => `SyncPeriod: ptr.To(${goDuration(duration)})  // controller-runtime's cache.Options`,
  workers: (count) => `MaxConcurrentReconciles: ${count}  // controller-runtime's controller.Options`,
  qps: (rate, burst) => `QPS: ${rate}${burst ? `, Burst: ${burst}` : ""}  // client-go's rest.Config`,
};

const CLIENT_GO: Settings = {
  ...CONTROLLER_RUNTIME,
  period: (duration) => `# Set the resync period of its informers to ${duration}. See the program's --help.`,
  workers: (count) => `# Set its workers to ${count}. See the program's --help.`,
};

const LIBRARY: Settings = {
  period: (duration) => `syncPeriod: "${duration}"  // option of the Manager`,
  workers: (count) => `concurrency: ${count}  // option of the Controller`,
  qps: (rate) => `// The Manager has no rate limit. Raise that of your own client to ${rate}.`,
};

/** The queues of kube-controller-manager that follow its `--min-resync-period`, with their names in its flags. */
const BUILT_IN: ReadonlyMap<string, string> = new Map([
  ["cronjob", "cron-job"],
  ["daemonset", "daemonset"],
  ["deployment", "deployment"],
  ["job", "job"],
  ["replicaset", "replicaset"],
  ["statefulset", "statefulset"],
]);

/** Further queues of kube-controller-manager, for which only the flags of workers and client are known. */
const OTHER_BUILT_IN: ReadonlyMap<string, string> = new Map([
  ["endpoint", "endpoint"],
  ["endpoint_slice", "service-endpoint"],
  ["garbage_collector_attempt_to_delete", "gc"],
  ["horizontalpodautoscaler", "horizontal-pod-autoscaler"],
  ["namespace", "namespace"],
  ["resourcequota_primary", "resource-quota"],
  ["ttl_jobs_to_delete", "ttl-after-finished"],
]);

function kubeApiFlags(rate: number, burst: number | undefined): string {
  return `--kube-api-qps=${rate}${burst ? ` --kube-api-burst=${burst}` : ""}`;
}

function controllerManager(name: string): Settings {
  return {
    period: (duration) => `--min-resync-period=${duration}  # all controllers of kube-controller-manager`,
    workers: (count) => `--concurrent-${name}-syncs=${count}  # kube-controller-manager`,
    qps: (rate, burst) => `${kubeApiFlags(rate, burst)}  # each controller of kube-controller-manager`,
    defaults: { kubeApiQps: 20, kubeApiBurst: 30 },
  };
}

const EXTERNAL_SECRETS: Omit<Settings, "period"> = {
  workers: (count) => `--concurrent=${count}  # external-secrets`,
  qps: (rate, burst) => `--client-qps=${rate}${burst ? ` --client-burst=${burst}` : ""}  # external-secrets`,
  defaults: { externalDrift: true, syncPeriodSeconds: 36_000, kubeApiQps: 50, kubeApiBurst: 100 },
};

/** By the name of the queue. Names are not unique, so each line says which program it is for. docs/sync-period.md lists their defaults. */
const KNOWN: readonly (readonly [RegExp, (name: string) => Settings])[] = [
  [
    /^machine(set|deployment|pool|healthcheck)?$/,
    (name) => ({
      period: (duration) => `--sync-period=${duration}  # Cluster API`,
      workers: (count) => `--${name}-concurrency=${count}  # Cluster API`,
      qps: (rate, burst) => `${kubeApiFlags(rate, burst)}  # Cluster API`,
      // Recent versions allow 100 and 200.
      defaults: { kubeApiQps: 20, kubeApiBurst: 30 },
    }),
  ],
  [
    /^composite\//,
    () => ({
      period: (duration) => `--sync-interval=${duration}  # Crossplane`,
      // Since 2.1, this is an alias of --max-concurrent-reconciles, and limits no rate.
      workers: (count) => `--max-reconcile-rate=${count}  # Crossplane`,
      qps: crossplaneQps,
    }),
  ],
  [
    /^managed\//,
    () => ({
      period: (duration) => `--sync=${duration}  # Crossplane provider`,
      workers: (count) => `--max-reconcile-rate=${count}  # Crossplane provider`,
      qps: crossplaneQps,
      defaults: { externalDrift: true, workers: 10, workersLimitRate: true },
    }),
  ],
  [
    /^externalsecret$/,
    () => ({
      ...EXTERNAL_SECRETS,
      period: (duration) => `refreshInterval: ${duration}  # each ExternalSecret; the sync period is fixed`,
      // Each refresh writes the status.
      defaults: { ...EXTERNAL_SECRETS.defaults, callsPerReconcile: 1 },
      reconcilesTwice: true,
    }),
  ],
  [
    /^pushsecret$/,
    () => ({
      ...EXTERNAL_SECRETS,
      period: (duration) => `refreshInterval: ${duration}  # each PushSecret; the sync period is fixed`,
    }),
  ],
  [
    /^(cluster)?secretstore$/,
    () => ({
      ...EXTERNAL_SECRETS,
      period: (duration) => `--store-requeue-interval=${duration}  # external-secrets; the sync period is fixed`,
    }),
  ],
  [
    /^targetGroupBinding$/,
    () => ({
      period: (duration) => `syncPeriod: ${duration}  # Helm value of AWS Load Balancer Controller`,
      workers: (count) => `--targetgroupbinding-max-concurrent-reconciles=${count}`,
      qps: () => "# AWS Load Balancer Controller has no limit on calls to the API server.",
      defaults: { externalDrift: true },
    }),
  ],
  [
    /^app_reconciliation_queue$/,
    () => ({
      period: (duration) => `ARGOCD_RECONCILIATION_TIMEOUT=${duration}`,
      workers: (count) => `--status-processors=${count}  # Argo CD`,
      qps: (rate) => `ARGOCD_K8S_CLIENT_QPS=${rate}`,
      defaults: { externalDrift: true, kubeApiQps: 50, kubeApiBurst: 100 },
    }),
  ],
];

/** Crossplane gives its client five calls for each reconcile that it allows. */
function crossplaneQps(rate: number): string {
  return `# The client needs a --max-reconcile-rate of at least ${Math.ceil(rate / 5)}.`;
}

export function settingsOf(controller: string, { resync, workers }: Inputs): Settings {
  if (resync?.value === "spread") return LIBRARY;
  // Operators also name their queues after built-in kinds, but kube-controller-manager does not use controller-runtime.
  const builtIn = BUILT_IN.get(controller) ?? OTHER_BUILT_IN.get(controller);
  if (builtIn !== undefined && !workers?.source.startsWith("controller_runtime_")) {
    const settings = controllerManager(builtIn);
    return BUILT_IN.has(controller) ? settings : { ...CLIENT_GO, workers: settings.workers, qps: settings.qps };
  }
  const other = workers?.source.startsWith("workqueue_") ? CLIENT_GO : CONTROLLER_RUNTIME;
  return KNOWN.find(([pattern]) => pattern.test(controller))?.[1](controller) ?? other;
}

/** Counts the two reconciles of a requeue as one. Measurements take the second for another object, or for a change. */
export function perObject(inputs: Inputs, { reconcilesTwice }: Settings): Inputs {
  const { objects, changeSeconds, changesPerSecond: changes, requeueAfterSeconds: interval } = inputs;
  if (!reconcilesTwice || !objects || !changeSeconds || !changes || !interval) return inputs;
  if ([inputs.reconcileSeconds, changeSeconds, changes].some((input) => input?.source === "flag")) return inputs;
  return {
    ...inputs,
    // Most reconciles between resyncs belong to requeues. Those of a resync do much less.
    ...inputsFrom(`2 × ${changeSeconds.source}`, { reconcileSeconds: 2 * changeSeconds.value }),
    ...(objects.source === ROUND_OF_REQUEUES
      ? inputsFrom(`half of the ${ROUND_OF_REQUEUES}`, { objects: Math.ceil(objects.value / 2) })
      : inputsFrom(changes.source, { changesPerSecond: Math.max(0, changes.value - objects.value / interval.value) })),
  };
}

/** Explains the rate limits that come with a program, and what is missing to apply them. */
export function limitReasons(values: Values): readonly string[] {
  const { workersLimitRate, workers, requeueAfterSeconds, kubeApiQps, callsPerReconcile } = values;
  const polls =
    requeueAfterSeconds === undefined
      ? "Polls use them too: pass their interval as --requeue-after."
      : `That is ${pluralize(Math.floor(workers * requeueAfterSeconds), "object")} in each ${roundedDuration(requeueAfterSeconds)}, without any margin.`;
  return [
    workersLimitRate === true &&
      `--max-reconcile-rate allows ${pluralize(workers, "reconcile")} per second, shared by all kinds of the process. ${polls}`,
    kubeApiQps !== undefined &&
      callsPerReconcile === undefined &&
      `By default, its client makes at most ${kubeApiQps} calls per second. This advice assumes that reconciles only read the cache. If they write, set --calls.`,
  ].filter((reason) => reason !== false);
}
