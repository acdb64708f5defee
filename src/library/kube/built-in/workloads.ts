// Types whose caches keep all fields. The interfaces name the common fields.
import type { Condition, ObjectMeta, Open } from "../objects.ts";
import type { CronJob } from "./cronjob.ts";
import type { Job, LabelSelector } from "./job.ts";
import type { Pod } from "./pod.ts";

interface Container extends Open {
  name: string;
  image?: string;
  command?: string[];
  args?: string[];
  env?: { name: string; value?: string; valueFrom?: Open }[];
  ports?: (Open & { containerPort: number; name?: string; protocol?: string })[];
  resources?: { requests?: Record<string, string>; limits?: Record<string, string> };
  volumeMounts?: (Open & { name: string; mountPath: string; readOnly?: boolean })[];
}

interface FullPodSpec extends Omit<Pod["spec"], "containers" | "initContainers">, Open {
  containers: Container[];
  initContainers?: Container[];
  nodeSelector?: Record<string, string>;
  volumes?: (Open & { name: string })[];
}

interface Template<Spec> {
  metadata?: Pick<ObjectMeta, "labels" | "annotations">;
  spec: Spec;
}

/** A pod with all fields. */
export interface FullPod {
  metadata: ObjectMeta;
  spec: FullPodSpec;
  status: Pod["status"] & Open & { podIP?: string; hostIP?: string };
}

/** A Job with all fields. */
export interface FullJob {
  metadata: ObjectMeta;
  spec: Job["spec"] & Open & { template: Template<FullPodSpec> };
  status: Job["status"] & Open;
}

/** A CronJob with all fields. */
export interface FullCronJob extends CronJob {
  spec: CronJob["spec"] & Open & { jobTemplate: Template<FullJob["spec"]> };
}

interface WorkloadSpec extends Open {
  selector: LabelSelector;
  template: Template<FullPodSpec>;
  minReadySeconds?: number;
}

interface WorkloadStatus extends Open {
  observedGeneration?: number;
  conditions?: Condition[];
}

export interface ReplicaSet {
  metadata: ObjectMeta;
  spec: WorkloadSpec & { replicas: number };
  status: WorkloadStatus & { replicas?: number; readyReplicas?: number; availableReplicas?: number };
}

export interface Deployment {
  metadata: ObjectMeta;
  spec: ReplicaSet["spec"] & { paused?: boolean; progressDeadlineSeconds?: number };
  status: ReplicaSet["status"] & { updatedReplicas?: number; unavailableReplicas?: number };
}

export interface StatefulSet {
  metadata: ObjectMeta;
  spec: ReplicaSet["spec"] & { serviceName?: string; podManagementPolicy?: string };
  status: ReplicaSet["status"] & { updatedReplicas?: number; currentRevision?: string; updateRevision?: string };
}

export interface DaemonSet {
  metadata: ObjectMeta;
  spec: WorkloadSpec;
  status: WorkloadStatus & {
    desiredNumberScheduled?: number;
    updatedNumberScheduled?: number;
    numberReady?: number;
    numberAvailable?: number;
  };
}
