import type { Condition, ObjectMeta, Time } from "../objects.ts";
import {
  bool,
  conditionShape,
  int,
  map,
  message,
  messages,
  objectMetaShape,
  optionalBool,
  optionalInt,
  optionalString,
  required,
  requiredString,
  shape,
  type Shape,
  string,
  strings,
  struct,
  time,
} from "../shape.ts";
import { inputHash, templateDigest } from "./job-input.ts";

/** Label of pods with the name of their Job: https://kubernetes.io/docs/reference/labels-annotations-taints/#batchkubernetesio-job-name */
export const JOB_NAME_LABEL = "batch.kubernetes.io/job-name";

/** The fields of a Job that caches keep. Lacks the pod template. Counts are absent if they are zero. */
export interface Job {
  metadata: ObjectMeta;
  spec: JobSpec;
  status: JobStatus;
}

export interface JobSpec {
  parallelism?: number;
  completions?: number;
  activeDeadlineSeconds?: number;
  backoffLimit?: number;
  backoffLimitPerIndex?: number;
  maxFailedIndexes?: number;
  ttlSecondsAfterFinished?: number;
  completionMode?: string;
  suspend?: boolean;
  podReplacementPolicy?: string;
  managedBy?: string;
  /** Present if the Job has a policy. Lacks its rules. */
  podFailurePolicy?: Record<never, never>;
  successPolicy?: { rules?: SuccessRule[] };
  manualSelector?: boolean;
  /** Lacks the labels with the UID of a Job, so it is absent unless `manualSelector` is set. */
  selector?: LabelSelector;
  /** Not a field of the API: a short hash of what the pod template says about the Job's work, such as its arguments, environment and volumes. */
  inputHash?: number;
  /** Not a field of the API: the pod template's images, and a short hash of each of its other parts. */
  templateDigest?: string;
}

interface SuccessRule {
  succeededIndexes?: string;
  succeededCount?: number;
}

export interface LabelSelector {
  matchLabels?: Record<string, string>;
  matchExpressions?: LabelRequirement[];
}

interface LabelRequirement {
  key: string;
  operator: string;
  values?: string[];
}

export interface JobStatus {
  conditions?: Condition[];
  startTime?: Time;
  completionTime?: Time;
  active?: number;
  succeeded?: number;
  failed?: number;
  terminating?: number;
  ready?: number;
  completedIndexes?: string;
  failedIndexes?: string;
  uncountedTerminatedPods?: UncountedTerminatedPods;
}

interface UncountedTerminatedPods {
  succeeded?: string[];
  failed?: string[];
}

const selectorShape: Shape<LabelSelector> = shape<LabelSelector>({
  matchLabels: map(1, ["batch.kubernetes.io/controller-uid", "controller-uid"]),
  matchExpressions: messages(
    2,
    shape<LabelRequirement>({ key: requiredString(1), operator: requiredString(2), values: strings(3) }),
  ),
});

const successRuleShape: Shape<SuccessRule> = shape<SuccessRule>({
  succeededIndexes: optionalString(1),
  succeededCount: optionalInt(2),
});

/** Field numbers: k8s.io/api batch/v1 generated.proto. */
export const jobShape: Shape<Job> = shape<Job>({
  metadata: message(1, objectMetaShape),
  spec: required(
    2,
    shape<JobSpec>({
      parallelism: optionalInt(1),
      completions: optionalInt(2),
      activeDeadlineSeconds: optionalInt(3),
      backoffLimit: optionalInt(7),
      backoffLimitPerIndex: optionalInt(12),
      maxFailedIndexes: optionalInt(13),
      ttlSecondsAfterFinished: optionalInt(8),
      completionMode: optionalString(9),
      suspend: optionalBool(10),
      podReplacementPolicy: optionalString(14),
      managedBy: optionalString(15),
      podFailurePolicy: message(11, shape<Record<never, never>>({})),
      successPolicy: message(16, shape<{ rules?: SuccessRule[] }>({ rules: messages(1, successRuleShape) })),
      manualSelector: bool(5),
      selector: struct(4, selectorShape),
      inputHash: inputHash(6),
      templateDigest: templateDigest(6),
    }),
  ),
  status: required(
    3,
    shape<JobStatus>({
      conditions: messages(1, conditionShape),
      startTime: time(2),
      completionTime: time(3),
      active: int(4),
      succeeded: int(5),
      failed: int(6),
      terminating: optionalInt(11),
      ready: optionalInt(9),
      completedIndexes: string(7),
      failedIndexes: optionalString(10),
      uncountedTerminatedPods: message(
        8,
        shape<UncountedTerminatedPods>({ succeeded: strings(1), failed: strings(2) }),
      ),
    }),
  ),
});
