import { isOfKubernetes } from "../../library/kube/index.ts";
import { domainOf } from "./conventions.ts";
import type { Profile } from "./profile.ts";

type ProfileFields = Omit<Profile, "group" | "resource">;

const OBSERVED_GENERATION = ["status.observedGeneration", "status.conditions[*].observedGeneration"];
const NOT_READY = "status.conditions[type=Ready].status=False";
const CLUSTER_API_PAUSED = ["spec.paused", "metadata.annotations[cluster.x-k8s.io/paused]"];

/** Where kopf keeps the last spec that it has handled. */
export const KOPF_SPEC = "metadata.annotations[kopf.zalando.org/last-handled-configuration].spec";

/** Where kopf notes when it tries a failed handler again. */
export const KOPF_RETRY = "metadata.annotations[kopf.zalando.org/*].delayed";

/** Frameworks without fixed types. A profile takes their fields with `like`. */
export const frameworks: Readonly<Record<"kopf" | "crossplane", ProfileFields>> = {
  kopf: {
    handledSpec: KOPF_SPEC,
    retryAt: KOPF_RETRY,
    finalizers: ["kopf.zalando.org/KopfFinalizerMarker"],
    releasesByFinalizer: true,
    tested: true,
  },
  // Only later versions acknowledge a generation, which the conventions find out.
  crossplane: {
    finalizers: ["finalizer.managedresource.crossplane.io"],
    deletionTakes: "30m",
    paused: ["metadata.annotations[crossplane.io/paused]=true"],
    failing: ["status.conditions[type=Synced].status=False"],
  },
};

export const CONTROLLER_MANAGER: Required<Pick<Profile, "program" | "lease" | "tested">> = {
  program: "kube-controller-manager",
  lease: "kube-system/kube-controller-manager",
  tested: true,
};

/** Every counter of a status, which a rollout changes many times per second. */
const ROLLOUT = ["status[*eplicas]", "status[number*]", "status[*NumberScheduled]"];

const workloads: readonly Profile[] = [
  {
    kind: "Deployment",
    resource: "deployments",
    replicas: "spec.replicas",
    // If a quota or a webhook refuses the ReplicaSet, the controller does not acknowledge the generation.
    failing: ["status.conditions[type=Progressing].reason=ReplicaSetCreateError"],
  },
  { kind: "StatefulSet", resource: "statefulsets", replicas: "spec.replicas" },
  { kind: "DaemonSet", resource: "daemonsets", replicas: "status.desiredNumberScheduled" },
].map((type) => ({
  ...CONTROLLER_MANAGER,
  ...type,
  group: "apps",
  version: "v1",
  acknowledges: ["status.observedGeneration"],
  progress: ROLLOUT,
}));

/** The profile of kube-scheduler. Reads only fields that `resources.pods` keeps, because it also runs on the cached pods of Jobs. */
export const scheduler: Profile = {
  controller: "default-scheduler",
  program: "kube-scheduler",
  group: "",
  version: "v1",
  kind: "Pod",
  resource: "pods",
  fieldSelector: "spec.nodeName=",
  controllerFrom: "spec.schedulerName",
  // The API server itself writes the reason SchedulingGated.
  reconciled: ["spec.nodeName", "status.conditions[type=PodScheduled].reason!=SchedulingGated"],
  // The scheduler writes no condition while it waits for a pod's ResourceClaims, its volumes or the rest of its gang.
  paused: [
    "spec.schedulingGates",
    "spec.resourceClaims",
    "spec.schedulingGroup",
    "spec.volumes[*].persistentVolumeClaim",
    "spec.volumes[*].ephemeral",
    "status.phase=Failed",
    "status.phase=Succeeded",
  ],
  lease: "kube-system/kube-scheduler",
  tested: true,
};

const FLUX_SOURCES = "source.toolkit.fluxcd.io";

function fluxFields(controller: string): ProfileFields {
  return {
    controller,
    acknowledges: OBSERVED_GENERATION,
    finalizers: ["finalizers.fluxcd.io"],
    deletionTakes: "10m",
    // A HelmRepository of type oci is only data.
    paused: ["spec.suspend", "spec.type=oci"],
    failing: [NOT_READY],
    // A shard adds a hash.
    lease: `${controller}-leader-election*`,
    workload: controller,
  };
}

const flux: readonly Profile[] = [
  {
    controller: "kustomize-controller",
    group: "kustomize.toolkit.fluxcd.io",
    kind: "Kustomization",
    resource: "kustomizations",
    schedule: {
      name: "reconcile",
      every: "spec.interval",
      // The history exists since 1.7.
      last: [
        "status.history[*].lastReconciled",
        "status.conditions[reason=ReconciliationSucceeded].lastTransitionTime",
      ],
    },
    timeout: ["spec.timeout", "spec.interval"],
    tested: true,
  },
  {
    controller: "helm-controller",
    group: "helm.toolkit.fluxcd.io",
    kind: "HelmRelease",
    resource: "helmreleases",
    timeout: ["spec.upgrade.timeout", "spec.install.timeout", "spec.timeout", "5m"],
  },
  ...Object.entries({
    GitRepository: "gitrepositories",
    OCIRepository: "ocirepositories",
    HelmRepository: "helmrepositories",
  }).map(([kind, resource]) => ({
    controller: "source-controller",
    group: FLUX_SOURCES,
    kind,
    resource,
    timeout: ["spec.timeout"],
    tested: true,
  })),
].map((type) => ({ ...type, ...fluxFields(type.controller) }));

const certManager: Profile = {
  controller: "cert-manager",
  group: "cert-manager.io",
  kind: "Certificate",
  resource: "certificates",
  acknowledges: ["status.conditions[*].observedGeneration"],
  schedule: { name: "renewal", due: "status.renewalTime" },
  failing: ["status.lastFailureTime"],
  lease: "cert-manager-controller",
  workload: "*cert-manager",
  queue: "certificates-trigger",
};

const argoCd: Profile = {
  controller: "argocd-application-controller",
  group: "argoproj.io",
  kind: "Application",
  resource: "applications",
  reconciled: ["status.reconciledAt", "status.conditions"],
  // Its interval is in a ConfigMap. It is three minutes by default, and often an hour with webhooks.
  schedule: { name: "refresh", every: "1h", last: "status.reconciledAt" },
  requested: ["operation", "metadata.annotations[argocd.argoproj.io/refresh]"],
  working: ["Running", "Terminating"].map((phase) => `status.operationState.phase=${phase}`),
  finalizers: ["*-finalizer.argocd.argoproj.io*"],
  deletionTakes: "30m",
  paused: ["true", "True", "TRUE", "t", "T", "1"].map(
    (value) => `metadata.annotations[argocd.argoproj.io/skip-reconcile]=${value}`,
  ),
  // Unlike ComparisonError, these stop reconciledAt.
  failing: ["InvalidSpecError", "UnknownError", "DeletionError"].map((type) => `status.conditions[type=${type}]`),
  workload: "*application-controller",
  queue: "app_reconciliation_queue",
};

const externalSecrets: Profile = {
  controller: "external-secrets",
  group: "external-secrets.io",
  kind: "ExternalSecret",
  resource: "externalsecrets",
  acknowledges: ["status.syncedResourceVersion"],
  schedule: {
    name: "refresh",
    every: "spec.refreshInterval",
    last: "status.refreshTime",
    unless: ["spec.refreshPolicy=OnChange", "spec.syncWindows"],
    provesWatch: true,
  },
  finalizers: ["externalsecrets.external-secrets.io/*"],
  paused: ["spec.refreshPolicy=CreatedOnce", "spec.refreshInterval=0s", "spec.refreshInterval=0"],
  failing: [NOT_READY],
  lease: "external-secrets-controller",
  workload: "*external-secrets",
  tested: true,
};

const crossplane: readonly Profile[] = ["Provider", "Configuration", "Function"].map((kind) => ({
  controller: "crossplane",
  group: "pkg.crossplane.io",
  kind,
  resource: `${kind.toLowerCase()}s`,
  paused: ["metadata.annotations[crossplane.io/paused]=true"],
  lease: "crossplane-leader-election-core",
  workload: "crossplane",
}));

const clusterApi: readonly Profile[] = ["Cluster", "MachineDeployment", "Machine"].map((kind) => ({
  controller: "cluster-api",
  group: "cluster.x-k8s.io",
  kind,
  resource: `${kind.toLowerCase()}s`,
  acknowledges: OBSERVED_GENERATION,
  finalizers: [`${kind.toLowerCase()}.cluster.x-k8s.io`, `cluster.x-k8s.io/${kind.toLowerCase()}`],
  deletionTakes: "1h",
  // The spec.paused of a Cluster also pauses its other objects, which show that only in this condition.
  paused: [...CLUSTER_API_PAUSED, "status.conditions[type=Paused].status=True"],
  progress: ROLLOUT,
  lease: "controller-leader-election-capi",
  workload: "capi-controller-manager",
}));

/** Whether a Workload waits for Kueue or for quota shows only next to its Job, so the checks of Jobs look at those. */
const kueue: readonly Profile[] = ["ClusterQueue", "LocalQueue"].map((kind) => ({
  controller: "kueue",
  group: "kueue.x-k8s.io",
  kind,
  resource: `${kind.toLowerCase()}s`,
  acknowledges: ["status.conditions[type=Active].observedGeneration"],
  progress: ["status[*Workloads]", "status[flavors*]"],
  lease: "*.kueue.x-k8s.io",
  workload: "*kueue-controller-manager",
  queue: `${kind.toLowerCase()}_controller`,
  tested: true,
}));

/** The profiles that come with Stalewatch. The Job and CronJob controllers need none: see controllers/job-controllers.ts. */
export const builtInProfiles: readonly Profile[] = [
  ...workloads,
  scheduler,
  ...flux,
  certManager,
  argoCd,
  externalSecrets,
  ...crossplane,
  ...clusterApi,
  ...kueue,
];

/** The profiles of the controllers on which Jobs depend. */
export const controlPlaneProfiles: readonly Profile[] = [...workloads, scheduler, ...kueue];

const { program, lease } = CONTROLLER_MANAGER;
const inManager = { program, lease };

/** Additions to the conventions for some types without a profile. Unlike a profile, a hint asks for no permission to read its type. */
const hints: readonly Profile[] = [
  { ...inManager, controller: "replicaset", group: "apps", resource: "replicasets", acknowledges: OBSERVED_GENERATION },
  {
    ...inManager,
    controller: "horizontalpodautoscaler",
    group: "autoscaling",
    resource: "horizontalpodautoscalers",
    reconciled: ["status.conditions", "metadata.annotations[autoscaling.alpha.kubernetes.io/conditions]"],
  },
  { ...inManager, controller: "resourcequota", group: "", resource: "resourcequotas" },
  { ...inManager, controller: "namespace", group: "", resource: "namespaces" },
  {
    controller: "persistentvolumeclaim",
    group: "",
    resource: "persistentvolumeclaims",
    // The annotation asks a provisioner for a volume. Until then, a claim may wait for its first pod.
    reconciled: ["status.phase!=Pending", "!metadata.annotations[volume.kubernetes.io/storage-provisioner]"],
  },
  ...["helmcharts", "buckets"].map((resource) => ({
    ...fluxFields("source-controller"),
    group: FLUX_SOURCES,
    resource,
  })),
];

/** The profile of a type that has none. Its controller's finalizers usually have the domain of its group. */
export function profileByConventions({ group, resource }: Pick<Profile, "group" | "resource">): Profile {
  const hint = hints.find((other) => other.group === group && other.resource === resource);
  const domain = domainOf(group);
  const finalizers = isOfKubernetes(group) ? [] : [domain, `${domain}/*`, `*.${domain}`, `*.${domain}/*`];
  const progress = [...ROLLOUT, "status[*rogress*]", "status[*ytes*]", "status[*ercent*]", "status.used"];
  return { group, resource, finalizers, deletionTakes: "30m", progress, ...hint };
}
