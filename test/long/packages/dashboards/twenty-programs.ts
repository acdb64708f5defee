// A cluster with twenty programs that have the names of real ones, most of them plain operators. Its series are modelled.
import type { FleetSeries } from "../../../../bench/fleet/series.ts";
import type { Fault, ModelledProgram } from "./modelled-programs.ts";

type Labels = Readonly<Record<string, string>>;

const VAULT = "vault-secrets-operator-controller-manager";

/** The namespace, the workload and its controllers. */
const PLAIN: readonly string[] = [
  `vault-secrets-operator ${VAULT} vaultstaticsecret vaultauth`,
  "cert-manager cert-manager certificates-issuing orders challenges",
  "external-secrets external-secrets externalsecret secretstore",
  "flux-system source-controller gitrepository helmchart",
  "flux-system kustomize-controller kustomization",
  "flux-system helm-controller helmrelease",
  "keda keda-operator scaledobject scaledjob",
  "kueue-system kueue-controller-manager workload clusterqueue",
  "cnpg-system cnpg-controller-manager cluster backup",
  "capi-system capi-controller-manager machine machinedeployment",
  "crossplane-system crossplane composition provider",
  "kube-system aws-load-balancer-controller ingress targetGroupBinding",
  "karpenter karpenter nodeclaim",
  "opentelemetry-operator-system opentelemetry-operator-controller-manager opentelemetrycollector",
  "gatekeeper-system gatekeeper-controller-manager constrainttemplate",
  "rabbitmq-system rabbitmq-cluster-operator rabbitmqcluster",
  "arc-systems arc-gha-rs-controller ephemeralrunner",
];

const FAULTS: Readonly<Record<string, Fault>> = {
  [VAULT]: "down",
  "capi-controller-manager": "backlog",
  "opentelemetry-operator-controller-manager": "failing",
  billing: "forbidden",
};

/** What the first screen must say about the six problems: a name, and a part of its cause. */
export const PROBLEMS: readonly (readonly [name: string, cause: string])[] = [
  [VAULT, "ran out of memory"],
  ["billing", "invoices cache: forbidden"],
  ["cert-manager", "No progress on Certificate reports/www-tls"],
  ["capi-controller-manager", "Controller machine can't keep up"],
  ["opentelemetry-operator-controller-manager", "keeps returning errors"],
  ["Kustomization objects", "infrastructure (BuildFailed)"],
];

export function twentyPrograms(isBroken: boolean): ModelledProgram[] {
  const programs: ModelledProgram[] = [
    ...PLAIN.map((line): ModelledProgram => {
      const [namespace = "", name = "", ...controllers] = line.split(" ");
      return { name, namespace, controllers, kind: "controller-runtime", isNew: name === "capi-controller-manager" };
    }),
    {
      name: "kube-controller-manager",
      namespace: "kube-system",
      kind: "client-go",
      controllers: ["deployment", "job"],
    },
    { name: "orders", namespace: "shop", kind: "library", controllers: ["order"] },
    { name: "billing", namespace: "shop", kind: "library", controllers: ["invoice"] },
  ];
  return programs.map((program) => ({ ...program, fault: isBroken ? FAULTS[program.name] : undefined }));
}

const series = (name: string, labels: Labels, value: number, from: number = -Infinity): FleetSeries => ({
  labels: {
    __name__: `stalewatch_${name}`,
    namespace: "stalewatch",
    job: "stalewatch",
    instance: "sidecar",
    ...labels,
  },
  at: (now) => (now >= from ? value : undefined),
});
const problem = (name: string, labels: Labels, value: number): FleetSeries => series(name, labels, value, -1_800);

/** The series of the sidecar. Its findings began half an hour before `end`. */
export function sidecarSeries(isBroken: boolean, end: number): FleetSeries[] {
  const since = end - 1_800;
  const finding = (program: string, namespace: string, severity: string, message: string): FleetSeries[] => {
    const labels = { controller: program, program, program_id: `${namespace}/${program}`, check: "no-answer" };
    return [
      problem("controller_finding_since_timestamp_seconds", { ...labels, severity }, since),
      problem("controller_finding_info", { ...labels, message }, 1),
    ];
  };
  const always = [
    series("check_threshold_seconds", { check: "job-failed" }, 0),
    series("installed_timestamp_seconds", {}, end - 86_400),
    series("object_failing_omitted_objects", {}, 0),
    series("running_jobs", { namespace: "shop" }, 3),
  ];
  if (!isBroken) return always;
  const type = { namespace: "flux-system", resource: "kustomizations", object_kind: "Kustomization" };
  const job = {
    namespace: "shop",
    owner_kind: "CronJob",
    owner_name: "export",
    alert: "StalewatchJobStuck",
    check: "image-pull",
  };
  return [
    ...always,
    ...finding(
      VAULT,
      "vault-secrets-operator",
      "critical",
      `Deployment vault-secrets-operator/${VAULT} has no ready pod: container manager ran out of memory with a limit of 128Mi (exit code 137)`,
    ),
    ...finding(
      "cert-manager",
      "cert-manager",
      "warning",
      "No progress on Certificate reports/www-tls since 12:43:05 UTC, in Issuing=True",
    ),
    ...["apps", "infrastructure"].map((name) => {
      return problem(
        "object_failing_since_timestamp_seconds",
        { ...type, name, reason: "BuildFailed", state: "warning" },
        since,
      );
    }),
    problem("object_alert_since_timestamp_seconds", { ...type, severity: "warning" }, since),
    problem("object_alert_info", { ...type, objects: "apps (BuildFailed), infrastructure (BuildFailed)" }, 1),
    problem("finding_alert_since_timestamp_seconds", { ...job, severity: "warning" }, since),
    problem(
      "finding_alert_info",
      {
        ...job,
        subject: "CronJob shop/export",
        state: "is stuck",
        message: "Container main cannot pull the image export:v8: not found",
      },
      1,
    ),
  ];
}
