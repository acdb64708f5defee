import type { ObjectMeta, OtherFields, Time } from "../objects.ts";
import {
  map,
  message,
  messages,
  objectMetaShape,
  optionalBool,
  optionalInt,
  optionalString,
  required,
  shape,
  type Shape,
  string,
  struct,
  time,
} from "../shape.ts";

/** The fields of a CronJob that caches keep. Has only the annotations, the TTL and the images of the Job template. */
export interface CronJob {
  metadata: ObjectMeta;
  spec: CronJobSpec;
  status: CronJobStatus;
}

export interface CronJobSpec {
  schedule?: string;
  timeZone?: string;
  startingDeadlineSeconds?: number;
  concurrencyPolicy?: string;
  suspend?: boolean;
  successfulJobsHistoryLimit?: number;
  failedJobsHistoryLimit?: number;
  jobTemplate?: { metadata?: OtherFields & TemplateMeta; spec?: JobTemplateSpec };
}

interface TemplateMeta {
  annotations?: Record<string, string>;
}

interface JobTemplateSpec {
  ttlSecondsAfterFinished?: number;
  template?: { metadata?: OtherFields & TemplateMeta; spec?: Images };
}

interface Images {
  containers?: { image?: string }[];
  initContainers?: { image?: string }[];
}

export interface CronJobStatus {
  active?: ObjectReference[];
  lastScheduleTime?: Time;
  lastSuccessfulTime?: Time;
}

export interface ObjectReference {
  kind?: string;
  namespace?: string;
  name?: string;
  uid?: string;
  apiVersion?: string;
  resourceVersion?: string;
  fieldPath?: string;
}

export const objectReferenceShape: Shape<ObjectReference> = shape<ObjectReference>({
  kind: string(1),
  namespace: string(2),
  name: string(3),
  uid: string(4),
  apiVersion: string(5),
  resourceVersion: string(6),
  fieldPath: string(7),
});

const templateMetaShape = shape<TemplateMeta>({ annotations: map(12) });
const imageShape = shape<{ image?: string }>({ image: string(2) });
const imagesShape = shape<Images>({ containers: messages(2, imageShape), initContainers: messages(20, imageShape) });
const jobTemplateShape = shape<JobTemplateSpec>({
  ttlSecondsAfterFinished: optionalInt(8),
  template: struct(
    6,
    shape<{ metadata?: TemplateMeta; spec?: Images }>({
      metadata: struct(1, templateMetaShape),
      spec: struct(2, imagesShape),
    }),
  ),
});

/** Field numbers: k8s.io/api batch/v1 generated.proto. */
export const cronJobShape: Shape<CronJob> = shape<CronJob>({
  metadata: message(1, objectMetaShape),
  spec: required(
    2,
    shape<CronJobSpec>({
      schedule: string(1),
      timeZone: optionalString(8),
      startingDeadlineSeconds: optionalInt(2),
      concurrencyPolicy: string(3),
      suspend: optionalBool(4),
      successfulJobsHistoryLimit: optionalInt(6),
      failedJobsHistoryLimit: optionalInt(7),
      jobTemplate: struct(
        5,
        shape<{ metadata?: TemplateMeta; spec?: object }>({
          metadata: struct(1, templateMetaShape),
          spec: struct(2, jobTemplateShape),
        }),
      ),
    }),
  ),
  status: required(
    3,
    shape<CronJobStatus>({
      active: messages(1, objectReferenceShape),
      lastScheduleTime: time(4),
      lastSuccessfulTime: time(5),
    }),
  ),
});
