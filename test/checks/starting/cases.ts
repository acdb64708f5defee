import type { Pod } from "../../../src/library/kube/index.ts";
import { job, waitingPod } from "../../cluster/builders.ts";
import type { CheckCase } from "../check-case.ts";
import { condition, eventAbout, podOf, type Scene, time } from "../scene.ts";

function unscheduled(reason: string, message: string): Pod {
  const { metadata, spec } = podOf();
  const { nodeName: _, ...unplaced } = spec;
  return {
    metadata,
    spec: unplaced,
    status: { phase: "Pending", conditions: [condition("PodScheduled", 5, { status: "False", reason, message })] },
  };
}

function initRunning(restartPolicy: string | undefined): Pod {
  return podOf({
    spec: {
      initContainers: [{ name: "wait-for-db", ...(restartPolicy === undefined ? {} : { restartPolicy }) }],
      containers: [{ name: "main" }],
      restartPolicy: "Never",
    },
    status: {
      phase: restartPolicy === undefined ? "Pending" : "Running",
      initContainerStatuses: [{ name: "wait-for-db", state: { running: { startedAt: time(10) } } }],
      containerStatuses: [
        {
          name: "main",
          state:
            restartPolicy === undefined
              ? { waiting: { reason: "PodInitializing" } }
              : { running: { startedAt: time(12) } },
        },
      ],
    },
  });
}

const creating = waitingPod("ContainerCreating");
const noMount = eventAbout("export-1-x", "FailedMount", {
  message: 'MountVolume.SetUp failed for volume "data" : mount failed: exit status 32',
  first: 30,
  last: 6 * 3_600,
  count: 20,
});

const pulling = eventAbout("export-1-x", "Pulling", {
  message: 'Pulling image "registry.example/export:v9"',
  first: 40,
});

const tooLittle = "0/5 nodes are available: 5 Insufficient cpu.";
const unboundClaim = "0/5 nodes are available: pod has unbound immediate PersistentVolumeClaims.";

const withPod = (pod: Pod, more: Partial<Scene> = {}): Scene => ({ job: job(), pods: [pod], events: [], ...more });

export const casesStarting: readonly CheckCase[] = [
  {
    id: "unschedulable",
    scene: withPod(unscheduled("Unschedulable", tooLittle)),
    reason: "Unschedulable",
    since: 5,
    cause: "all nodes: Insufficient cpu",
    healthy: { because: "it is gated", scene: withPod(unscheduled("SchedulingGated", tooLittle)), seconds: 3_600 },
  },
  {
    id: "volume-mount",
    case: "a mount fails",
    scene: withPod(creating, { events: [noMount] }),
    reason: "FailedMount",
    since: 30,
    healthy: {
      because: "the mount has succeeded since, and the image is being pulled",
      scene: withPod(creating, { events: [{ ...noMount, lastTimestamp: time(30) }, pulling] }),
      seconds: 2_700,
    },
  },
  {
    id: "volume-mount",
    case: "a claim is not bound",
    scene: withPod(unscheduled("Unschedulable", unboundClaim)),
    reason: "VolumeClaimNotBound",
    since: 5,
    healthy: { because: "it is gated", scene: withPod(unscheduled("SchedulingGated", unboundClaim)), seconds: 3_600 },
  },
  {
    id: "image-pull",
    scene: withPod(waitingPod("ImagePullBackOff")),
    reason: "ImagePullBackOff",
    since: 0,
    cause: "image registry.example/export:v9",
    healthy: {
      because: "the first pull is in progress",
      scene: withPod(creating, { events: [pulling] }),
      seconds: 2_700,
    },
  },
  {
    id: "container-config",
    scene: withPod(waitingPod("CreateContainerConfigError")),
    reason: "CreateContainerConfigError",
    since: 0,
    healthy: { because: "the container is being created", scene: withPod(creating), seconds: 899 },
  },
  {
    id: "init-container",
    scene: withPod(initRunning(undefined)),
    reason: "InitContainerRunning",
    since: 10,
    healthy: { because: "it is a native sidecar", scene: withPod(initRunning("Always")) },
  },
  {
    id: "no-progress",
    scene: withPod(creating),
    reason: "SandboxNotReady",
    since: 0,
    healthy: { because: "the image is being pulled", scene: withPod(creating, { events: [pulling] }), seconds: 2_700 },
  },
];
