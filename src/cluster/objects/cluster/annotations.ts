import type { CronJob, DeepReadonly, KubeObject } from "../../../library/kube/index.ts";

/** Every annotation that Stalewatch reads. Recordings contain no others, because an annotation may contain a secret. */
export const annotationNames = {
  /** Mutes a check until a date: `image-pull=2026-12-31`. Separate several entries with commas. */
  silence: "stalewatch.dev/silence",
  /** Set by users on a Job: the Jobs in a namespace that have the same value are one workload. */
  workload: "stalewatch.dev/workload",
  /** Set by users on a CronJob: the longest time without a success, such as `26h`. */
  succeedWithin: "stalewatch.dev/succeed-within",
  /** Due time of a CronJob's run. Written by the CronJob controller since Kubernetes 1.28. */
  scheduledAt: "batch.kubernetes.io/cronjob-scheduled-timestamp",
  /** Set by `kubectl create job --from`, so the Job is not a scheduled run. */
  createdByUser: "cronjob.kubernetes.io/instantiate",
  /** The phases in which Helm runs a Job, separated by commas. */
  helmHook: "helm.sh/hook",
  /** The same for Argo CD. */
  argoHook: "argocd.argoproj.io/hook",
  /** When the holder acquired the lease. */
  leaseAcquiredAt: "captf.io/lease-acquired-at",
  /** Holder and time of a state lock of Terraform or OpenTofu, as JSON. */
  lockInfo: "app.terraform.io/lock-info",
  /** Makes its controller ignore a Cluster API object. */
  paused: "cluster.x-k8s.io/paused",
  /** Kueue's name of the Workload that several pods share. Before Kueue 0.18, only a label. */
  podGroup: "kueue.x-k8s.io/pod-group-name",
  /** Kueue's name of a Workload that someone else creates. Before Kueue 0.18, only a label. */
  prebuiltWorkload: "kueue.x-k8s.io/prebuilt-workload-name",
} as const;

export interface PlacedAnnotation {
  readonly text: string;
  /** Where the object has it, such as `.metadata.annotations`. */
  readonly path: string;
}

/** Returns an annotation of the object, or else of the Job template or the pod template of a CronJob, where people put it too. */
export function findAnnotation(object: DeepReadonly<KubeObject>, name: string): PlacedAnnotation | undefined {
  const job = (object as Partial<DeepReadonly<CronJob>>).spec?.jobTemplate;
  return (
    placed(object.metadata.annotations?.[name], ".metadata.annotations") ??
    placed(job?.metadata?.annotations?.[name], ".spec.jobTemplate.metadata.annotations") ??
    placed(job?.spec?.template?.metadata?.annotations?.[name], ".spec.jobTemplate.spec.template.metadata.annotations")
  );
}

/** The spec of a custom resource may have any value there. */
function placed(text: unknown, path: string): PlacedAnnotation | undefined {
  return typeof text === "string" ? { text, path } : undefined;
}
