// The states of a healthy Job and its pods, with the fields that Kubernetes 1.34 and a real kubelet write.
import { createHash } from "node:crypto";
import type { ObjectDraft } from "../../src/testing/index.ts";
import type { CronJobRef } from "./objects.ts";

export type JobStage = "created" | "active" | "ready" | "unready" | "uncounted" | "complete";
export type PodStage = "created" | "scheduled" | "creating" | "running" | "exited" | "succeeded" | "counted";

/** When an object reached each of its stages so far, as wall time in milliseconds. */
export type Reached<Stage extends string> = Partial<Record<Stage, number>>;

/** What the Jobs of one CronJob have in common. */
export interface Series {
  readonly index: number;
  readonly namespace: string;
  readonly owner: CronJobRef;
  readonly pods: number;
}

/** What makes a pod differ from the others of its Job. */
export interface PodIdentity {
  /** The random end of its name. */
  readonly suffix: string;
  readonly node: number;
  readonly ip: string;
}

const TEAMS = 40;
const TOKEN_PATH = "/var/run/secrets/kubernetes.io/serviceaccount";
const TOKEN_SOURCES: readonly object[] = [
  { serviceAccountToken: { expirationSeconds: 3_607, path: "token" } },
  { configMap: { name: "kube-root-ca.crt", items: [{ key: "ca.crt", path: "ca.crt" }] } },
  { downwardAPI: { items: [{ path: "namespace", fieldRef: { apiVersion: "v1", fieldPath: "metadata.namespace" } }] } },
];
const TOLERATIONS: readonly object[] = ["not-ready", "unreachable"].map((key) => ({
  key: `node.kubernetes.io/${key}`,
  operator: "Exists",
  effect: "NoExecute",
  tolerationSeconds: 300,
}));

export function timestamp(ms: number | undefined): string | undefined {
  return ms === undefined ? undefined : `${new Date(ms).toISOString().slice(0, 19)}Z`;
}

export function jobTemplate(series: Series): { readonly metadata: object; readonly spec: object } {
  const labels = { "app.kubernetes.io/name": series.owner.name, team: `team-${series.index % TEAMS}` };
  const template = { metadata: { labels }, spec: { restartPolicy: "Never", containers: [containerOf(series)] } };
  return { metadata: { labels }, spec: { parallelism: series.pods, completions: series.pods, template } };
}

export function jobDraft(series: Series, name: string, reached: Reached<JobStage>): ObjectDraft {
  const { metadata, spec } = jobTemplate(series);
  const owner = { apiVersion: "batch/v1", kind: "CronJob", ...series.owner };
  return {
    metadata: {
      ...metadata,
      name,
      namespace: series.namespace,
      annotations: { "batch.kubernetes.io/cronjob-scheduled-timestamp": timestamp(reached.created) },
      ownerReferences: [{ ...owner, controller: true, blockOwnerDeletion: true }],
    },
    spec,
    status: jobStatus(series, reached, []),
  };
}

export function jobStatus({ pods }: Series, reached: Reached<JobStage>, podUids: readonly string[]): object {
  if (reached.active === undefined) return {};
  const idle = { startTime: timestamp(reached.active), ready: 0, terminating: 0, uncountedTerminatedPods: {} };
  if (reached.uncounted === undefined) {
    const isReady = reached.ready !== undefined && reached.unready === undefined;
    return { ...idle, active: pods, ready: isReady ? pods : 0 };
  }
  const criteriaMet = jobCondition("SuccessCriteriaMet", reached.uncounted);
  if (reached.complete === undefined)
    return { ...idle, conditions: [criteriaMet], uncountedTerminatedPods: { succeeded: podUids } };
  const conditions = [criteriaMet, jobCondition("Complete", reached.complete)];
  return { ...idle, conditions, succeeded: pods, completionTime: timestamp(reached.complete) };
}

function jobCondition(type: string, at: number): object {
  return {
    type,
    status: "True",
    reason: "CompletionsReached",
    message: "Reached expected number of succeeded pods",
    lastProbeTime: timestamp(at),
    lastTransitionTime: timestamp(at),
  };
}

export function podDraft(series: Series, job: CronJobRef, pod: PodIdentity, reached: Reached<PodStage>): ObjectDraft {
  const tokenVolume = `kube-api-access-${pod.suffix}`;
  const mount = { name: tokenVolume, mountPath: TOKEN_PATH, readOnly: true };
  return {
    metadata: {
      name: `${job.name}-${pod.suffix}`,
      generateName: `${job.name}-`,
      namespace: series.namespace,
      labels: {
        "app.kubernetes.io/name": series.owner.name,
        "batch.kubernetes.io/controller-uid": job.uid,
        "batch.kubernetes.io/job-name": job.name,
        "controller-uid": job.uid,
        "job-name": job.name,
        team: `team-${series.index % TEAMS}`,
      },
      ownerReferences: [{ apiVersion: "batch/v1", kind: "Job", ...job, controller: true, blockOwnerDeletion: true }],
      finalizers: reached.counted === undefined ? ["batch.kubernetes.io/job-tracking"] : [],
    },
    spec: {
      containers: [{ ...containerOf(series), volumeMounts: [mount] }],
      volumes: [{ name: tokenVolume, projected: { defaultMode: 420, sources: TOKEN_SOURCES } }],
      restartPolicy: "Never",
      serviceAccount: "default",
      serviceAccountName: "default",
      tolerations: TOLERATIONS,
      ...(reached.scheduled !== undefined && { nodeName: `node-${pod.node}` }),
    },
    status: podStatus(series, pod, mount, reached),
  };
}

function containerOf({ index, owner }: Series): {
  name: string;
  image: string;
  resources: object;
  [field: string]: unknown;
} {
  const memory = `${64 * (1 + (index % 7))}Mi`;
  return {
    name: "main",
    image: `registry.example/team-${index % TEAMS}/export:1.${index % 23}.0`,
    command: ["/bin/export", "--all", "--into", `/mnt/scratch/${owner.name}`],
    env: ["REGION", "BUCKET", "LOG_LEVEL"].map((name) => ({ name, value: `${name} of ${owner.name}` })),
    resources: { requests: { cpu: "100m", memory }, limits: { memory } },
  };
}

function podStatus(series: Series, pod: PodIdentity, mount: object, reached: Reached<PodStage>): object {
  const pending = { phase: "Pending", qosClass: "Burstable" };
  if (reached.scheduled === undefined) return pending;
  const scheduled = podCondition("PodScheduled", true, reached.scheduled);
  if (reached.creating === undefined) return { ...pending, conditions: [scheduled] };
  const hostIP = `10.200.${pod.node >> 8}.${pod.node & 255}`;
  const hasRun = reached.running !== undefined;
  return {
    ...pending,
    phase: reached.succeeded === undefined ? (hasRun ? "Running" : "Pending") : "Succeeded",
    observedGeneration: 1,
    startTime: timestamp(reached.creating),
    hostIP,
    hostIPs: [{ ip: hostIP }],
    ...(hasRun && { podIP: pod.ip, podIPs: [{ ip: pod.ip }] }),
    conditions: [...kubeletConditions(reached.creating, reached), scheduled],
    containerStatuses: [containerStatus(series, pod, mount, reached)],
  };
}

function kubeletConditions(creating: number, { running, exited, succeeded }: Reached<PodStage>): readonly object[] {
  const completed = succeeded === undefined ? undefined : { reason: "PodCompleted" };
  const isReady = running !== undefined && exited === undefined;
  const unready = { reason: "ContainersNotReady", message: "containers with unready status: [main]" };
  const readiness = isReady ? undefined : (completed ?? unready);
  const hasSandbox = running !== undefined && succeeded === undefined;
  return [
    podCondition("PodReadyToStartContainers", hasSandbox, succeeded ?? running ?? creating),
    podCondition("Initialized", true, creating, completed),
    podCondition("Ready", isReady, exited ?? running ?? creating, readiness),
    podCondition("ContainersReady", isReady, exited ?? running ?? creating, readiness),
  ];
}

function podCondition(type: string, isTrue: boolean, at: number, why?: object): object {
  return { type, status: isTrue ? "True" : "False", observedGeneration: 1, lastTransitionTime: timestamp(at), ...why };
}

function containerStatus(series: Series, pod: PodIdentity, mount: object, reached: Reached<PodStage>): object {
  const { name, image, resources } = containerOf(series);
  const volumeMounts = [{ ...mount, recursiveReadOnly: "Disabled" }];
  const always = { name, image, volumeMounts, lastState: {}, restartCount: 0, ready: false, started: false };
  if (reached.running === undefined) return { ...always, state: { waiting: { reason: "ContainerCreating" } } };
  const containerID = `containerd://${sha256(pod.suffix + pod.ip)}`;
  const created = { ...always, resources, containerID, imageID: `${image}@sha256:${sha256(image)}` };
  const startedAt = timestamp(reached.running);
  if (reached.exited === undefined)
    return { ...created, ready: true, started: true, state: { running: { startedAt } } };
  const terminated = {
    containerID,
    exitCode: 0,
    reason: "Completed",
    startedAt,
    finishedAt: timestamp(reached.exited),
  };
  return { ...created, state: { terminated } };
}

function sha256(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}
