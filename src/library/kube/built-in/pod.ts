import type { Condition, ObjectMeta, OtherFields, Time } from "../objects.ts";
import {
  bool,
  conditionShape,
  int,
  message,
  messages,
  objectMetaShape,
  optionalBool,
  optionalInt,
  optionalString,
  quantities,
  required,
  requiredString,
  shape,
  type Shape,
  string,
  struct,
  time,
} from "../shape.ts";

/** The fields of a pod that caches keep: those that explain a stuck Job. Lacks environment variables and commands. */
export interface Pod {
  metadata: ObjectMeta;
  spec: PodSpec;
  status: PodStatus;
}

export interface PodSpec {
  initContainers?: PodContainer[];
  containers?: PodContainer[];
  restartPolicy?: string;
  terminationGracePeriodSeconds?: number;
  activeDeadlineSeconds?: number;
  serviceAccountName?: string;
  nodeName?: string;
  imagePullSecrets?: { name?: string }[];
  schedulerName?: string;
  schedulingGates?: SchedulingGate[];
  resourceClaims?: { name: string }[];
  /** Only shows that it is set. */
  schedulingGroup?: unknown;
  /** Each only shows whether it has a `persistentVolumeClaim` or is `ephemeral`. */
  volumes?: unknown;
}

export interface PodContainer {
  name: string;
  image?: string;
  /** "Always" makes an init container a sidecar container. */
  restartPolicy?: string;
  /** With "FallbackToLogsOnError", the termination message may be the end of the log. */
  terminationMessagePolicy?: string;
  /** A cache has each limit as a string. `DraftOf` also takes numbers. */
  resources?: OtherFields & { limits?: Record<string, string> };
  /** Probes and hooks only show that they are set. */
  livenessProbe?: unknown;
  startupProbe?: unknown;
  lifecycle?: OtherFields & { postStart?: unknown };
}

interface SchedulingGate {
  name: string;
}

export interface PodStatus {
  phase?: string;
  conditions?: Condition[];
  message?: string;
  reason?: string;
  startTime?: Time;
  initContainerStatuses?: ContainerStatus[];
  containerStatuses?: ContainerStatus[];
}

export interface ContainerStatus {
  name: string;
  state?: ContainerState;
  lastState?: ContainerState;
  ready?: boolean;
  restartCount?: number;
  /** The container runs and has passed its startup probe. */
  started?: boolean;
  /** The limits that are in force. They differ from those in the spec while a resize is pending. */
  resources?: OtherFields & { limits?: Record<string, string> };
}

export interface ContainerState {
  waiting?: { reason?: string; message?: string };
  running?: { startedAt?: Time };
  terminated?: ContainerTerminated;
}

interface ContainerTerminated {
  exitCode?: number;
  signal?: number;
  reason?: string;
  message?: string;
  startedAt?: Time;
  finishedAt?: Time;
}

const presenceShape: Shape<object> = shape<object>({});

const volumeShape: Shape<object> = shape<{ persistentVolumeClaim?: object; ephemeral?: object }>({
  persistentVolumeClaim: message(10, presenceShape),
  ephemeral: message(29, presenceShape),
});

const limitsShape: Shape<{ limits?: Record<string, string> }> = shape<{ limits?: Record<string, string> }>({
  limits: quantities(1),
});

const containerShape: Shape<PodContainer> = shape<PodContainer>({
  name: requiredString(1),
  image: string(2),
  restartPolicy: optionalString(24),
  terminationMessagePolicy: string(20),
  resources: struct(8, limitsShape),
  livenessProbe: message(10, presenceShape),
  startupProbe: message(22, presenceShape),
  lifecycle: message(12, shape<{ postStart?: object }>({ postStart: message(1, presenceShape) })),
});

const containerStateShape: Shape<ContainerState> = shape<ContainerState>({
  waiting: message(1, shape<{ reason?: string; message?: string }>({ reason: string(1), message: string(2) })),
  running: message(2, shape<{ startedAt?: Time }>({ startedAt: time(1) })),
  terminated: message(
    3,
    shape<ContainerTerminated>({
      exitCode: int(1),
      signal: int(2),
      reason: string(3),
      message: string(4),
      startedAt: time(5),
      finishedAt: time(6),
    }),
  ),
});

const containerStatusShape: Shape<ContainerStatus> = shape<ContainerStatus>({
  name: requiredString(1),
  state: struct(2, containerStateShape),
  lastState: struct(3, containerStateShape),
  ready: bool(4),
  restartCount: int(5),
  started: optionalBool(9),
  resources: message(11, limitsShape),
});

/** Field numbers: k8s.io/api core/v1 generated.proto. */
export const podShape: Shape<Pod> = shape<Pod>({
  metadata: message(1, objectMetaShape),
  spec: required(
    2,
    shape<PodSpec>({
      initContainers: messages(20, containerShape),
      containers: messages(2, containerShape),
      restartPolicy: string(3),
      terminationGracePeriodSeconds: optionalInt(4),
      activeDeadlineSeconds: optionalInt(5),
      serviceAccountName: string(8),
      nodeName: string(10),
      imagePullSecrets: messages(15, shape<{ name?: string }>({ name: string(1) })),
      schedulerName: string(19),
      schedulingGates: messages(38, shape<SchedulingGate>({ name: requiredString(1) })),
      resourceClaims: messages(39, shape<{ name: string }>({ name: requiredString(1) })),
      schedulingGroup: message(43, presenceShape),
      volumes: { ...messages(1, volumeShape), inlined: 2 },
    }),
  ),
  status: required(
    3,
    shape<PodStatus>({
      phase: string(1),
      conditions: messages(2, conditionShape),
      message: string(3),
      reason: string(4),
      startTime: time(7),
      initContainerStatuses: messages(10, containerStatusShape),
      containerStatuses: messages(8, containerStatusShape),
    }),
  ),
});
