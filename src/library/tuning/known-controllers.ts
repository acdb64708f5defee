// Knows how well-known programs are configured, so that advice comes as a line that their users can paste.
//
// For example, more workers for the `kustomization` queue is `--concurrent=8` in Flux, while an unrecognized operator
// gets a line of Go. An entry assumes no rate limit and no period, because those change between releases. To add a
// program, add its queue names to `KNOWN`, and the version that you checked to docs/reference/tune.md.
import { parseDuration, pluralize, roundedDuration } from "../base/index.ts";
import { type Inputs, inputsFrom, type Measurement, type Program, type Values } from "./inputs.ts";

/** How users configure a controller. The functions return a line to paste, and are absent if there is no such setting. */
export interface Settings {
  readonly period?: (duration: string) => string;
  readonly workers: (count: number) => string;
  /** The interval at which it polls. `which` describes the reconciles concerned. Defaults to a line of Go. */
  readonly requeue?: (duration: string, which: string) => string;
  /** Spreads requeues over time. Absent unless the program is the user's own. */
  readonly jitter?: string;
  /** Lets changes overtake the first list. Absent if the program has no such setting. */
  readonly priorityQueue?: string;
  /** Ignores updates that keep the generation. Absent unless the program is the user's own. */
  readonly generationFilter?: string;
  /** The most workers to set, or 0 without such a setting. `reason` is a sentence. */
  readonly mostWorkers?: { readonly count: number; readonly reason: string };
  /** The rate limit of its client, in calls per second. */
  readonly qps?: (rate: number, burst?: number) => string;
  /** Current versions don't limit their client, and ignore any flag for that. Only a measured wait shows an older one. */
  readonly isUnlimited?: boolean;
  /** Its client's rate limit is this multiple of the workers, and has no setting of its own. */
  readonly callsPerWorker?: number;
  /** Its client gets these multiples of the rate limit and the burst that the user sets. */
  readonly clientFactors?: { readonly qps: number; readonly burst: number };
  /** What holds unless a flag or a measurement says otherwise. */
  readonly defaults?: Partial<Values>;
  /** It manages nothing outside Kubernetes, so its resyncs repair no drift. */
  readonly isInCluster?: boolean;
  /** Each requeue ends with a write to the object, which causes a second reconcile. */
  readonly reconcilesTwice?: boolean;
  /** One setting holds the interval of all objects. Any shorter delay is the program's own. */
  readonly hasOneInterval?: boolean;
  /** The lines are Go, because the program's flags aren't known. */
  readonly isCode?: boolean;
}

function goDuration(duration: string): string {
  const ms = Math.round(parseDuration(duration));
  const units = Object.entries({ Hour: 3_600_000, Minute: 60_000, Second: 1_000 });
  const [unit, unitMs] = units.find(([, one]) => ms % one === 0) ?? ["Millisecond", 1];
  return `${ms / unitMs} * time.${unit}`;
}

/** client-go creates no client from a QPS without a Burst. */
function restConfig(rate: number, burst: number = 2 * rate): string {
  return `QPS: ${rate}, Burst: ${burst}  // client-go's rest.Config`;
}

function informerPeriod(duration: string): string {
  return `# Set the resync period of its informers to ${duration}. See the program's --help.`;
}

/** Kubebuilder generates no flag for any of these. */
const CONTROLLER_RUNTIME: Settings = {
  isCode: true,
  priorityQueue: "UsePriorityQueue: ptr.To(true)  // controller-runtime's controller.Options",
  generationFilter: "builder.WithPredicates(predicate.GenerationChangedPredicate{})",
  period: (duration) => `SyncPeriod: ptr.To(${goDuration(duration)})  // controller-runtime's cache.Options`,
  workers: (count) => `MaxConcurrentReconciles: ${count}  // controller-runtime's controller.Options`,
  jitter: "RequeueAfter: wait.Jitter(interval, 0.5)  // k8s.io/apimachinery/pkg/util/wait; up to 50% longer",
  qps: restConfig,
};

const CLIENT_GO: Settings = {
  qps: restConfig,
  period: informerPeriod,
  workers: (count) => `# Set its workers to ${count}. See the program's --help.`,
};

const LIBRARY: Settings = {
  generationFilter: "predicate: generationChanged",
  period: (duration) => `syncPeriod: "${duration}"  // Manager option`,
  requeue: (duration, which) => `duration: "${duration}"  // at least, for ${which}, or in the flag that sets it`,
  workers: (count) => `concurrency: ${count}  // Controller option`,
  qps: (rate) => `// The Manager has no rate limit. Raise your own client's limit to ${rate}.`,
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

const CLIENT_FACTORS: ReadonlyMap<string, Settings["clientFactors"]> = new Map([
  ["garbage_collector_attempt_to_delete", { qps: 2, burst: 1 }],
  ["namespace", { qps: 20, burst: 100 }],
]);

/** `name` is that of the queue in the flag for its workers. */
function controllerManager(queue: string, name: string, kubernetesMinor: number | undefined): Settings {
  const clientFactors = CLIENT_FACTORS.get(queue);
  const asFlag = (calls: number): number => Math.ceil(calls / (clientFactors?.qps ?? 1));
  const share = clientFactors ? `; this one gets ${clientFactors.qps} times the rate` : "";
  return {
    period: BUILT_IN.has(queue)
      ? (duration) => `--min-resync-period=${duration}  # all controllers of kube-controller-manager`
      : informerPeriod,
    workers: (count) => `--concurrent-${name}-syncs=${count}  # kube-controller-manager`,
    // The flags take 32 bits, but the program starts all workers immediately, and each needs memory.
    mostWorkers: { count: 1_000, reason: "For kube-controller-manager, the advice is capped at 1000 workers." },
    qps: (rate, burst) =>
      `${kubeApiFlags(asFlag(rate), burst && asFlag(burst))}  # each controller of kube-controller-manager${share}`,
    ...(clientFactors && { clientFactors }),
    isInCluster: true,
    ...restrictionsOf(queue, kubernetesMinor),
  };
}

/** kube-controller-manager exits if it does not know a flag, or if a value is out of range. */
function restrictionsOf(queue: string, kubernetesMinor: number | undefined): Partial<Settings> {
  if (queue === "endpoint_slice")
    return {
      mostWorkers: { count: 50, reason: "kube-controller-manager accepts at most 50 workers for this controller." },
    };
  if (queue !== "daemonset") return {};
  if (kubernetesMinor === undefined)
    return { workers: (count) => `# Only with Kubernetes 1.32 or newer: --concurrent-daemonset-syncs=${count}` };
  const reason = `Kubernetes 1.${kubernetesMinor} always has 2 workers for this controller. To set more, upgrade to 1.32 or newer.`;
  return kubernetesMinor < 32 ? { mostWorkers: { count: 0, reason }, defaults: { workers: 2 } } : {};
}

const EXTERNAL_SECRETS: Settings = {
  requeue: (duration) => `refreshInterval: ${duration}  # at least, in each external-secrets object`,
  workers: (count) => `--concurrent=${count}  # external-secrets`,
  qps: (rate, burst) => `--client-qps=${rate}${burst ? ` --client-burst=${burst}` : ""}  # external-secrets`,
  defaults: { externalDrift: true },
};

const PROGRAMS: Readonly<Record<Program, Settings>> = {
  ack: {
    requeue: (duration) =>
      `--reconcile-default-resync-seconds=${Math.ceil(parseDuration(duration) / 1_000)}  # ACK; a kind with its own interval needs --reconcile-resource-resync-seconds`,
    workers: (count) => `--reconcile-default-max-concurrent-syncs=${count}  # ACK`,
    hasOneInterval: true,
  },
  "azure-service-operator": {
    requeue: (duration) => `AZURE_SYNC_PERIOD=${duration}  # Azure Service Operator`,
    workers: (count) => `MAX_CONCURRENT_RECONCILES=${count}  # Azure Service Operator, for every kind`,
    hasOneInterval: true,
  },
};

/** By the name of the queue. Names are not unique, so each line says which program it is for. */
const KNOWN: readonly (readonly [RegExp, (name: string) => Settings])[] = [
  [
    /^machine(set|deployment|pool|healthcheck)?$/,
    (name) => ({
      period: (duration) => `--sync-period=${duration}  # Cluster API`,
      workers: (count) => `--${name}-concurrency=${count}  # Cluster API`,
      qps: (rate, burst) => `${kubeApiFlags(rate, burst)}  # Cluster API`,
    }),
  ],
  [
    /^composite\//,
    () => ({
      period: (duration) => `--sync-interval=${duration}  # Crossplane`,
      // Since 2.1, this is an alias of --max-concurrent-reconciles, and limits no rate.
      workers: (count) => `--max-reconcile-rate=${count}  # Crossplane`,
      requeue: (duration) => `--poll-interval=${duration}  # Crossplane`,
      isUnlimited: true,
    }),
  ],
  [
    /^managed\//,
    () => ({
      period: (duration) => `--sync=${duration}  # Crossplane provider`,
      workers: (count) => `--max-reconcile-rate=${count}  # Crossplane provider`,
      callsPerWorker: 5,
      requeue: (duration) => `--poll=${duration}  # Crossplane provider`,
      hasOneInterval: true,
      defaults: { externalDrift: true, workers: 10, workersLimitRate: true },
    }),
  ],
  [
    /^externalsecret$/,
    () => ({
      ...EXTERNAL_SECRETS,
      // Each refresh writes the status.
      defaults: { ...EXTERNAL_SECRETS.defaults, callsPerReconcile: 1 },
      reconcilesTwice: true,
    }),
  ],
  [/^pushsecret$/, () => EXTERNAL_SECRETS],
  [
    /^(cluster)?secretstore$/,
    () => ({
      ...EXTERNAL_SECRETS,
      requeue: (duration) => `--store-requeue-interval=${duration}  # external-secrets`,
    }),
  ],
  [
    /^targetGroupBinding$/,
    () => ({
      period: (duration) => `syncPeriod: ${duration}  # AWS Load Balancer Controller Helm value`,
      workers: (count) => `--targetgroupbinding-max-concurrent-reconciles=${count}`,
      isUnlimited: true,
      defaults: { externalDrift: true },
    }),
  ],
  [
    /^app_reconciliation_queue$/,
    () => ({
      period: (duration) => `ARGOCD_RECONCILIATION_TIMEOUT=${duration}`,
      workers: (count) => `--status-processors=${count}  # Argo CD`,
      qps: (rate) => `ARGOCD_K8S_CLIENT_QPS=${rate}`,
      defaults: { externalDrift: true },
    }),
  ],
  [
    /^(kustomization|helmrelease|helmchart|(git|helm|image|oci)repository)$/,
    () => ({
      requeue: (duration) => `interval: ${duration}  # at least, in the spec of each Flux object`,
      workers: (count) => `--concurrent=${count}  # Flux`,
      qps: (rate, burst) => `${kubeApiFlags(rate, burst)}  # Flux`,
      isUnlimited: true,
    }),
  ],
  [
    /^(certificates-(issuing|key-manager|readiness|request-manager|revision-manager|trigger)|certificaterequests-(approver|issuer-\w+)|(ingress|gateway)-shim)$/,
    () => ({
      workers: (count) => `--concurrent-workers=${count}  # cert-manager, for each of its controllers`,
      qps: (rate, burst) => `${kubeApiFlags(rate, burst)}  # cert-manager`,
      isUnlimited: true,
      defaults: { workers: 5 },
    }),
  ],
];

/**
 * Identifies the program. The first match wins: our TypeScript library, recognized by its spread-out resyncs, then a
 * program recognized by its metrics, a queue of kube-controller-manager, and a name in `KNOWN`. Anything else counts as
 * controller-runtime, unless its workers were inferred from a workqueue metric, which suggests plain client-go.
 */
export function settingsOf(controller: string, { inputs, kubernetesMinor, program }: Measurement): Settings {
  const { resync, workers } = inputs;
  if (resync?.value === "spread") return LIBRARY;
  if (program) return PROGRAMS[program];
  // Operators also name their queues after built-in kinds, but kube-controller-manager does not use controller-runtime.
  const builtIn = BUILT_IN.get(controller) ?? OTHER_BUILT_IN.get(controller);
  if (builtIn !== undefined && workers?.origin !== "exported")
    return controllerManager(controller, builtIn, kubernetesMinor);
  const other = workers?.origin === "inferred" ? CLIENT_GO : CONTROLLER_RUNTIME;
  return KNOWN.find(([pattern]) => pattern.test(controller))?.[1](controller) ?? other;
}

/** The line that sets a requeue interval. `name` is null for all of them. */
export function requeueSetting(duration: string, name: string | null, { requeue, isCode }: Settings): string {
  const which = name === null ? "each periodic requeue" : `the ${name} interval`;
  if (requeue) return requeue(duration, which);
  return isCode
    ? `RequeueAfter: ${goDuration(duration)}  // at least, for ${which}`
    : `# Wait at least ${duration} for ${which}, if the program's --help has a setting for that.`;
}

/** Drops a rate limit that the program ignores or can't be given. */
export function withoutIgnored(inputs: Inputs, { isUnlimited, qps, callsPerWorker }: Settings): Inputs {
  const { kubeApiQps: _, kubeApiBurst: __, ...others } = inputs;
  return isUnlimited || !(qps ?? callsPerWorker) ? others : inputs;
}

/** Replaces the rate limit that the user sets with the one that the controller's client gets. */
export function withClientLimit(values: Values, { clientFactors }: Settings): Values {
  const { kubeApiQps, kubeApiBurst = 0 } = values;
  if (!clientFactors || kubeApiQps === undefined) return values;
  return { ...values, kubeApiQps: kubeApiQps * clientFactors.qps, kubeApiBurst: kubeApiBurst * clientFactors.burst };
}

/**
 * For a program that `reconcilesTwice`, counts both reconciles of a requeue as one that takes twice as long. The
 * measurements mistake the second one for another object or for a change, so this corrects whichever was inflated.
 */
export function perObject(inputs: Inputs, { reconcilesTwice }: Settings): Inputs {
  const { objects, changeSeconds, changesPerSecond: changes, requeueAfterSeconds: interval } = inputs;
  if (!reconcilesTwice || !objects || !changeSeconds || !changes || !interval) return inputs;
  // The Go package counts both reconciles under their own causes.
  if (changes.origin === "exported") return inputs;
  if ([inputs.reconcileSeconds, changeSeconds, changes].some((input) => input?.origin === "flag")) return inputs;
  const changesPerSecond = Math.max(0, changes.value - objects.value / interval.value);
  return {
    ...inputs,
    // Most reconciles between resyncs belong to requeues. Those of a resync do much less.
    ...inputsFrom("inferred", { reconcileSeconds: 2 * changeSeconds.value }, `2 × ${changeSeconds.source}`),
    ...(objects.origin === "requeue-round"
      ? inputsFrom("inferred", { objects: Math.ceil(objects.value / 2) }, `half of the ${objects.source}`)
      : inputsFrom("inferred", { changesPerSecond }, changes.source)),
  };
}

/** Explains Crossplane's limit on reconciles, and what is missing to apply it. */
export function limitReasons(values: Values): readonly string[] {
  const { workersLimitRate, workers, requeueAfterSeconds } = values;
  const polls =
    requeueAfterSeconds === undefined
      ? "Polls count toward that limit too: pass their interval as --requeue-after."
      : `That allows for ${pluralize(Math.floor(workers * requeueAfterSeconds), "object")} every ${roundedDuration(requeueAfterSeconds)}, with no margin.`;
  return workersLimitRate
    ? [
        `--max-reconcile-rate allows ${pluralize(workers, "reconcile")} per second, shared by all kinds in the process. ${polls}`,
      ]
    : [];
}
