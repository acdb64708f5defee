import type { Job } from "../../kube/index.ts";
import type { Check } from "../check.ts";
import { waitingContainers, waitingLine } from "../state/waiting-containers.ts";
import { firstLines, shell } from "../text.ts";
import { warningAfter } from "../thresholds.ts";

/**
 * Maps the kubelet's reason to ours. The kubelet alternates between ErrImagePull (a pull failed) and ImagePullBackOff (it waits for the
 * next one), so both get the same reason (https://kubernetes.io/docs/concepts/containers/images/#imagepullbackoff).
 */
const REASONS = {
  ErrImagePull: "ImagePullBackOff",
  ImagePullBackOff: "ImagePullBackOff",
  InvalidImageName: "InvalidImageName",
  ErrImageNeverPull: "ErrImageNeverPull",
};

export const imagePull: Check<Job> = {
  id: "image-pull",
  title: "Image cannot be pulled",
  description: "The kubelet cannot pull a container image.",
  detects: "A container waits with `ErrImagePull`, `ImagePullBackOff`, `InvalidImageName` or `ErrImageNeverPull`.",
  healthyCase: "The first pull of a large image takes long. The container then waits with `ContainerCreating`.",
  explanation:
    "The image does not exist, the pod is not allowed to pull it, or the registry does not answer. The kubelet retries forever. A pod that never starts does not count toward `backoffLimit`, so a Job without a deadline never fails.",
  remedy: [
    "Read the pull error in the pod's events.",
    "Correct the image or the pull secret where the Job comes from, such as its CronJob.",
    "Delete the Job if its owner creates a new one: the template of an existing Job cannot change.",
  ],
  thresholds: warningAfter(10 * 60_000),
  sources: [
    "https://github.com/kubernetes/kubernetes/issues/66756",
    "https://github.com/kubernetes/kubernetes/issues/101584",
    "https://github.com/kubernetes/kubernetes/issues/122300",
  ],
  reasons: {
    ImagePullBackOff: "its image cannot be pulled",
    InvalidImageName: "its image name is invalid",
    ErrImageNeverPull: "its image is not on the node, and imagePullPolicy is Never",
  },
  kubectlReasons: ["ErrImagePull", "BackOff", "ImageInspectError", "RegistryUnavailable"],
  evaluate(job, cluster) {
    const waiting = waitingContainers(cluster.podsOf(job.metadata.uid), REASONS);
    const [first] = waiting;
    if (!first) return undefined;
    const { namespace = "" } = job.metadata;
    const { name } = first.pod.metadata;
    return {
      reason: first.reason,
      sinceMs: first.sinceMs,
      sinceSource: first.sinceSource,
      message: `Image ${first.image} cannot be pulled`,
      evidence: firstLines(waiting.map(waitingLine)),
      next: [
        { text: "Read the pull error.", command: shell`kubectl -n ${namespace} describe pod ${name}` },
        {
          text: "Check which pull secrets the pod uses.",
          command: shell`kubectl -n ${namespace} get pod ${name} -o jsonpath={.spec.imagePullSecrets}`,
        },
      ],
    };
  },
};
