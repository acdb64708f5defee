import type { Profile } from "./profile.ts";

type Conventions = Omit<Profile, "group" | "resource">;

const OBSERVED_GENERATION = ["status.observedGeneration", "status.conditions[*].observedGeneration"];
const NOT_READY = "status.conditions[type=Ready].status=False";
const CLUSTER_API_PAUSED = ["spec.paused", "metadata.annotations[cluster.x-k8s.io/paused]"];

/** For a type whose profile does not say how it acknowledges. */
export const conventions: Conventions = {
  acknowledges: OBSERVED_GENERATION,
  paused: ["spec.suspend", ...CLUSTER_API_PAUSED],
};

/** Frameworks without fixed types. A profile takes their fields with `like`. */
export const frameworks: Readonly<Record<"kopf" | "crossplane", Conventions>> = {
  kopf: {
    handledSpec: "metadata.annotations[kopf.zalando.org/last-handled-configuration].spec",
    retryAt: "metadata.annotations[kopf.zalando.org/*].delayed",
    finalizers: ["kopf.zalando.org/KopfFinalizerMarker"],
    releasesByFinalizer: true,
    tested: true,
  },
  crossplane: {
    acknowledges: OBSERVED_GENERATION,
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
  { kind: "Deployment", resource: "deployments", replicas: "spec.replicas" },
  { kind: "StatefulSet", resource: "statefulsets", replicas: "spec.replicas" },
  { kind: "DaemonSet", resource: "daemonsets" },
].map((type) => ({
  ...CONTROLLER_MANAGER,
  ...type,
  group: "apps",
  version: "v1",
  acknowledges: ["status.observedGeneration"],
  progress: ROLLOUT,
}));

/** Reads only fields that `resources.pods` keeps, because it also runs on the cached pods of Jobs. */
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
  paused: ["spec.schedulingGates", "status.phase=Failed", "status.phase=Succeeded"],
  lease: "kube-system/kube-scheduler",
  tested: true,
};

const flux: readonly Profile[] = [
  {
    controller: "kustomize-controller",
    group: "kustomize.toolkit.fluxcd.io",
    kind: "Kustomization",
    resource: "kustomizations",
    schedule: {
      name: "reconcile",
      every: "spec.interval",
      last: "status.history[*].lastReconciled",
      unless: ["status.conditions[type=Reconciling].status=True"],
    },
  },
  { controller: "helm-controller", group: "helm.toolkit.fluxcd.io", kind: "HelmRelease", resource: "helmreleases" },
  ...["Git", "OCI", "Helm"].map((source) => ({
    controller: "source-controller",
    group: "source.toolkit.fluxcd.io",
    kind: `${source}Repository`,
    resource: `${source.toLowerCase()}repositories`,
  })),
].map((type) => ({
  ...type,
  acknowledges: OBSERVED_GENERATION,
  finalizers: ["finalizers.fluxcd.io"],
  deletionTakes: "10m",
  // A HelmRepository of type oci is only data.
  paused: ["spec.suspend", "spec.type=oci"],
  failing: [NOT_READY],
  lease: `${type.controller}-leader-election`,
  workload: type.controller,
}));

const certManager: Profile = {
  controller: "cert-manager",
  group: "cert-manager.io",
  kind: "Certificate",
  resource: "certificates",
  acknowledges: ["status.conditions[*].observedGeneration"],
  schedule: { name: "renewal", due: "status.renewalTime", unless: ["status.conditions[type=Issuing]"] },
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
  // Its interval is in a ConfigMap, and is three minutes by default.
  schedule: { name: "refresh", every: "15m", last: "status.reconciledAt" },
  finalizers: ["resources-finalizer.argocd.argoproj.io*"],
  deletionTakes: "30m",
  paused: ["metadata.annotations[argocd.argoproj.io/skip-reconcile]=true"],
  failing: ["InvalidSpecError", "ComparisonError", "DeletionError"].map((type) => `status.conditions[type=${type}]`),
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
    unless: ["spec.refreshPolicy=OnChange"],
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
  finalizers: [`${kind.toLowerCase()}.cluster.x-k8s.io`],
  deletionTakes: "1h",
  // The spec.paused of a Cluster also pauses its other objects, which show that only in this condition.
  paused: [...CLUSTER_API_PAUSED, "status.conditions[type=Paused].status=True"],
  progress: ROLLOUT,
  lease: "controller-leader-election-capi",
  workload: "capi-controller-manager",
}));

/** The Job and CronJob controllers need none: the checks already know what waits for them (job-controllers.ts). */
export const builtInProfiles: readonly Profile[] = [
  ...workloads,
  scheduler,
  ...flux,
  certManager,
  argoCd,
  externalSecrets,
  ...crossplane,
  ...clusterApi,
];

/** The profiles of kube-controller-manager and kube-scheduler, on which Jobs depend. */
export const controlPlaneProfiles: readonly Profile[] = builtInProfiles.filter(({ lease }) =>
  lease?.startsWith("kube-system/kube-"),
);
