// A dump with the faults of test/real/node/faults. The messages are modeled on those of the kubelet and containerd.
import { condition, time } from "../checks/scene.ts";
import { CREATED } from "../cluster/builders.ts";
import { wireJob, type WireObject, wirePod } from "../cluster/sources/files.ts";

interface Draft {
  readonly job?: Pick<WireObject, "spec" | "status">;
  readonly spec?: object;
  readonly status?: object;
  /** The reason and message of an Event about the pod. */
  readonly event?: readonly [string, string];
}

const IMAGE = "registry.example/app:v1";
const MAIN = { name: "main", image: IMAGE };
const RUNNING = { running: { startedAt: CREATED } };
const SCHEDULED = condition("PodScheduled", 0);

function ended(exitCode: number, reason = "Error", message = ""): object {
  return { terminated: { exitCode, reason, message, startedAt: CREATED, finishedAt: time(120) } };
}

function waiting(reason: string, message = ""): Draft {
  return { status: { containerStatuses: [{ ...MAIN, state: { waiting: { reason, message } } }] } };
}

const pull = (error: string): Draft => waiting("ErrImagePull", `failed to resolve reference "${IMAGE}": ${error}`);
const config = (message: string): Draft => waiting("CreateContainerConfigError", message);
const creating = (...event: [string, string]): Draft => ({ ...waiting("ContainerCreating"), event });
const mount = (error: string): Draft => creating("FailedMount", `MountVolume.SetUp failed for volume "v" : ${error}`);

function unplaced(spec: object, ...conditions: readonly object[]): Draft {
  return { spec: { nodeName: undefined, ...spec }, status: { conditions, startTime: undefined } };
}

function unschedulable(obstacle: string): Draft {
  const message = `0/1 nodes are available: ${obstacle}.`;
  return unplaced({}, condition("PodScheduled", 0, { status: "False", reason: "Unschedulable", message }));
}

function failed(status: object, reason = "BackoffLimitExceeded", spec: object = {}): Draft {
  const conditions = [condition("Failed", 120, { reason })];
  return {
    job: { spec: { backoffLimit: 0, ...spec }, status: { startTime: CREATED, failed: 1, conditions } },
    status: { phase: "Failed", ...status },
  };
}

const exited = (state: object): Draft => failed({ containerStatuses: [{ ...MAIN, state }] });
const limitedTo = (memory: string): object => ({ containers: [{ ...MAIN, resources: { limits: { memory } } }] });
const killed = (message: string): Draft => ({ ...exited(ended(137)), event: ["Killing", message] });

function withProxy(state: object): Draft {
  const proxy = { name: "proxy", image: IMAGE };
  const containerStatuses = [
    { ...MAIN, state },
    { ...proxy, state: RUNNING },
  ];
  return { spec: { containers: [MAIN, proxy] }, status: { phase: "Running", containerStatuses } };
}

const DRAFTS: Readonly<Record<string, Draft>> = {
  "missing-tag": pull(`${IMAGE}: not found`),
  "registry-refused": pull("dial tcp 192.0.2.1:443: connect: connection refused"),
  "registry-401": pull("401 Unauthorized"),
  "pull-secret-typo": { ...pull("401 Unauthorized"), spec: { imagePullSecrets: [{ name: "regcerd" }] } },
  "registry-429": pull("429 Too Many Requests"),
  "registry-hangs": creating("Pulling", `Pulling image "${IMAGE}"`),
  "wrong-platform": waiting("ErrImagePull", "no match for platform in manifest: not found"),
  "invalid-name": waiting("InvalidImageName", "invalid reference format: repository name must be lowercase"),
  "pull-never": waiting("ErrImageNeverPull", `Container image "${IMAGE}" is not present with pull policy of Never`),
  "secret-env": config('secret "db" not found'),
  "configmap-key-env": config("couldn't find key url in ConfigMap shop/settings"),
  "subpath-expr": config("missing value for RUN_ID"),
  "non-root": config("container has runAsNonRoot and image will run as root"),
  seccomp: waiting("CreateContainerError", 'cannot load seccomp profile "profiles/audit.json"'),
  "secret-volume": mount('secret "tls" not found'),
  "configmap-key-volume": mount("configmap references non-existent config key: app.yaml"),
  "hostpath-missing": mount("hostPath type check failed: /srv/exports is not a directory"),
  "runtime-handler": creating("FailedCreatePodSandBox", 'no runtime for "runsc" is configured'),
  "memory-unit": { ...creating("FailedCreatePodSandBox", "container init was OOM-killed"), spec: limitedTo("128m") },
  "claim-unbound": unschedulable("pod has unbound immediate PersistentVolumeClaims"),
  hostport: unschedulable("1 node(s) didn't have free ports for the requested pod ports"),
  "foreign-scheduler": unplaced({ schedulerName: "volcano" }),
  gated: unplaced(
    { schedulingGates: [{ name: "example.com/approval" }] },
    condition("PodScheduled", 0, { status: "False", reason: "SchedulingGated" }),
  ),
  "init-waits": {
    spec: { initContainers: [{ name: "wait-for-db" }] },
    status: { ...waiting("PodInitializing").status, initContainerStatuses: [{ name: "wait-for-db", state: RUNNING }] },
  },
  "onfailure-forever": {
    spec: { restartPolicy: "OnFailure" },
    status: {
      phase: "Running",
      containerStatuses: [
        { ...MAIN, restartCount: 8, state: { waiting: { reason: "CrashLoopBackOff" } }, lastState: ended(1) },
      ],
    },
  },
  "classic-sidecar": withProxy(ended(0, "Completed")),
  "sidecar-main-failed": withProxy(ended(1)),
  "exit-code": exited(ended(42)),
  "missing-command": exited(ended(128, "StartError", 'exec: "python": executable file not found in $PATH')),
  "oom-main": { ...exited(ended(137, "OOMKilled")), spec: limitedTo("32Mi") },
  liveness: killed("Container main failed liveness probe, will be restarted"),
  "poststart-fails": killed("FailedPostStartHook"),
  "node-rejects": failed({ reason: "OutOfcpu", message: "Pod was rejected: Node didn't have enough resource: cpu" }),
  "emptydir-limit": failed({ reason: "Evicted", message: 'Usage of EmptyDir volume "v" exceeds the limit "5Mi".' }),
  "pod-deadline": failed({ reason: "DeadlineExceeded" }),
  "job-deadline": failed({}, "DeadlineExceeded", { activeDeadlineSeconds: 120 }),
};

function objectsOf([name, draft]: readonly [string, Draft]): WireObject[] {
  const job = wireJob(name, draft.job);
  const pod = {
    ...wirePod(`${name}-x7k2p`, job, ""),
    spec: { containers: [MAIN], restartPolicy: "Never", nodeName: "worker", ...draft.spec },
    status: { phase: "Pending", startTime: CREATED, conditions: [SCHEDULED], ...draft.status },
  };
  if (!draft.event) return [job, pod];
  const [reason, message] = draft.event;
  const event = {
    apiVersion: "v1",
    kind: "Event",
    metadata: { name, namespace: "shop", uid: `event-of-${name}`, creationTimestamp: CREATED },
    involvedObject: {
      kind: "Pod",
      namespace: "shop",
      name: pod.metadata["name"],
      uid: pod.metadata["uid"],
      fieldPath: "spec.containers{main}",
    },
    type: reason.startsWith("Failed") ? "Warning" : "Normal",
    reason,
    message,
    firstTimestamp: time(119),
    lastTimestamp: time(119),
  };
  return [job, pod, event];
}

export const FAULTY_JOBS: readonly WireObject[] = Object.entries(DRAFTS).flatMap(objectsOf);
