import type { Job } from "../../runtime/kube/index.ts";
import type { Check } from "./definition.ts";
import {
  type ClusterView,
  gistOf,
  latestFirst,
  LOOKUP_AFTER_MS,
  type WaitingContainer,
  waitingContainers,
  waitingLine,
} from "../objects/index.ts";
import { describeObject, firstLines, printObject, sinceIn, warningAfter } from "../findings/index.ts";

/**
 * Maps the kubelet's reason to ours. The kubelet alternates between ErrImagePull (a pull failed) and ImagePullBackOff (it waits for the
 * next one), so both get the same reason (https://kubernetes.io/docs/concepts/containers/images/#imagepullbackoff).
 */
const REASONS = {
  ErrImagePull: "ImagePullBackOff",
  ImagePullBackOff: "ImagePullBackOff",
  RegistryUnavailable: "ImagePullBackOff",
  SignatureValidationFailed: "ImagePullBackOff",
  ImageInspectError: "ImageInspectError",
  InvalidImageName: "InvalidImageName",
  ErrImageNeverPull: "ErrImageNeverPull",
};

export const imagePull: Check<Job> = {
  id: "image-pull",
  title: "Image cannot be pulled",
  description: "The kubelet cannot pull a container image.",
  detects:
    "A container waits with `ErrImagePull`, `ImagePullBackOff`, `ImageInspectError`, `InvalidImageName` or `ErrImageNeverPull`.",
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
    ImageInspectError: "the container runtime rejects its image or its name",
    InvalidImageName: "its image name is invalid",
    ErrImageNeverPull: "its image is not on the node, and imagePullPolicy is Never",
  },
  kubectlReasons: ["ErrImagePull", "BackOff", "RegistryUnavailable", "SignatureValidationFailed"],
  evaluate(job, cluster, now) {
    const waiting = waitingContainers(cluster.podsOf(job.metadata.uid), REASONS);
    const [first] = waiting;
    if (!first) return undefined;
    const lookupMs = first.sinceMs + LOOKUP_AFTER_MS;
    const error = errorInStatus(first) || (now < lookupMs ? "" : errorInEvents(first, cluster));
    // The name of an image may contain any of the words.
    const problem = PROBLEMS.find(({ pattern }) => pattern.test(error.replaceAll(first.image || "\0", "")));
    const why = problem?.why ?? gistOf(error);
    return {
      reason: first.reason,
      ...sinceIn(first),
      untilMs: lookupMs,
      message: `Image ${first.image} cannot be pulled${why && `: ${why}`}`,
      pods: waiting.map(({ pod }) => pod),
      evidence: firstLines(waiting.map(waitingLine)),
      next: [
        ...(problem?.needsSecret ? [printObject("pod", first.pod, problem.remedy, ".spec.imagePullSecrets")] : []),
        describeObject("pod", first.pod, problem && !problem.needsSecret ? problem.remedy : "Read the pull error."),
      ],
      ...(first.image && { cause: `image ${first.image}` }),
    };
  },
};

interface PullProblem {
  readonly pattern: RegExp;
  readonly why: string;
  readonly remedy: string;
  readonly needsSecret?: true;
}

/** What registries and container runtimes say. The first match counts. */
const PROBLEMS: readonly PullProblem[] = [
  {
    pattern: /toomanyrequests|too many requests|rate limit|pull QPS exceeded/i,
    why: "pulls are rate limited",
    remedy: "Add a pull secret with a higher limit, or use a mirror.",
    needsSecret: true,
  },
  {
    pattern: /does not exist or may require/i,
    why: "the repository does not exist, or the pod is unauthorized",
    remedy: "Check the name of the image, and which pull secrets the pod uses.",
    needsSecret: true,
  },
  {
    pattern:
      /unauthorized|403 Forbidden|authorization failed|authentication required|no basic auth|access (to .* is )?denied/i,
    why: "the registry answers unauthorized",
    remedy: "Check which pull secrets the pod uses, and that they are still valid.",
    needsSecret: true,
  },
  {
    pattern: /no match for platform|no matching manifest|no image found in .* for architecture/i,
    why: "it is not built for the platform of the node",
    remedy: "Build the image for the node's platform, or select other nodes.",
  },
  {
    pattern: /manifest unknown|name unknown|[:"] not found$|404 Not Found/i,
    why: "it is not found in the registry",
    remedy: "Push the image, or change its name or tag where the Job comes from.",
  },
];

/** Before Kubernetes 1.32, the message of a container in backoff only repeats the image. */
function errorInStatus({ message }: WaitingContainer): string {
  return message.replace(/^Back-off pulling image "[^"]*"(: ErrImagePull: |: )?/, "");
}

function errorInEvents({ pod, image }: WaitingContainer, cluster: ClusterView): string {
  const start = `Failed to pull image "${image}": `;
  const [latest] = (cluster.eventsAbout(pod) ?? [])
    .filter(({ message }) => message?.startsWith(start))
    .sort(latestFirst);
  return latest?.message?.slice(start.length) ?? "";
}
