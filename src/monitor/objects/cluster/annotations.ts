/** Every annotation that Stalewatch reads. Recordings contain no others, because an annotation may contain a secret. */
export const annotationNames = {
  /** `image-pull=2026-12-31`. Separate several entries with commas. */
  silence: "stalewatch.dev/silence",
  /** Of a CronJob: the longest time without a success, such as `26h`. */
  succeedWithin: "stalewatch.dev/succeed-within",
  /** Due time of a CronJob's run. Written by the CronJob controller since Kubernetes 1.28. */
  scheduledAt: "batch.kubernetes.io/cronjob-scheduled-timestamp",
  /** Of `kubectl create job --from`: the Job was never due. */
  createdByUser: "cronjob.kubernetes.io/instantiate",
  /** When the holder acquired the lease. */
  leaseAcquiredAt: "captf.io/lease-acquired-at",
  /** Holder and time of a state lock of Terraform or OpenTofu, as JSON. */
  lockInfo: "app.terraform.io/lock-info",
  /** The controller of a Cluster API object ignores it. */
  paused: "cluster.x-k8s.io/paused",
  /** Kueue's name of the Workload that several pods share. Before Kueue 0.18, only a label. */
  podGroup: "kueue.x-k8s.io/pod-group-name",
  /** Kueue's name of a Workload that someone else creates. Before Kueue 0.18, only a label. */
  prebuiltWorkload: "kueue.x-k8s.io/prebuilt-workload-name",
} as const;
