// Reports a Job whose image can't be pulled, with the reason if we can find it.
//
// Suppose that a tag is mistyped. While the kubelet is backing off, the container's status may only repeat the image
// name, so we fall back on the pod's events for the registry's error. If the CronJob has been corrected since, we say
// so, because the existing Job will never pick up the fix.
import { omitUndefined } from "../../library/base/index.ts";
import type { DeepReadonly, Job } from "../../library/kube/index.ts";
import {
  changes,
  describeObject,
  firstLines,
  kubectl,
  type NextStep,
  quoted,
  pickSince,
  warningAfter,
} from "../../cluster/findings/index.ts";
import {
  type ClusterView,
  cronJobOf,
  gistOf,
  lookupFrom,
  PULL_REASONS,
  pullDetail,
  pullProblem,
  stepsForCause,
  podTimeline,
  type WaitingContainer,
  waitingContainers,
  waitingLine,
} from "../../cluster/objects/index.ts";
import type { Check } from "../definition.ts";
import { correctedImage, nameAndTag } from "./corrected-image.ts";

export const imagePull: Check<Job> = {
  id: "image-pull",
  title: "Image cannot be pulled",
  description: "The kubelet cannot pull a container image.",
  detects:
    "A container is waiting with `ErrImagePull`, `ImagePullBackOff`, `ImageInspectError`, `InvalidImageName` or `ErrImageNeverPull`.",
  healthyCase: "A large image is slow to pull the first time. In that case the container shows `ContainerCreating`.",
  explanation:
    "The image does not exist, the pod is not allowed to pull it, or the registry does not respond. The kubelet retries forever. A pod that never starts does not count toward `backoffLimit`, so a Job without a deadline never fails.",
  remedy: [
    "Read the pull error in the pod's events.",
    "Correct the image or the pull secret where the Job is defined, such as in its CronJob.",
    "An existing Job's template can't be changed, so delete the Job if its owner will create a new one.",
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
    const waiting = waitingContainers(cluster.podsOf(job.metadata.uid), PULL_REASONS);
    const [oldest] = waiting;
    if (!oldest) return undefined;
    const first = { ...oldest, image: failedImageOf(oldest) };
    const lookupMs = lookupFrom(first.sinceMs, cluster);
    const error = errorInStatus(first) || (now < lookupMs ? "" : errorInEvents(first, cluster));
    // Remove the image from the error, because its name may contain words that would pass for a cause.
    const words = error.replaceAll(first.image || "\0", "");
    const why = pullProblem(words) ?? gistOf(error);
    const { pod, waitingReason: reason } = first;
    const steps = stepsForCause({ reason, message: words }, { pod });
    const cronJob = cronJobOf(job, cluster);
    const corrected = cronJob && correctedImage(cronJob, pod, first.image);
    const correction = corrected === undefined ? "" : `; its CronJob already has the image ${quoted(corrected)}`;
    return {
      reason: first.reason,
      ...pickSince(first),
      untilMs: lookupMs,
      ...omitUndefined({ detail: pullDetail(words) }),
      message: `Image ${first.image} cannot be pulled${why && `: ${why}`}${correction}`,
      pods: waiting.map(({ pod }) => pod),
      evidence: firstLines(waiting.map(waitingLine)),
      next: [
        ...(corrected === undefined ? [] : stepsAfterCorrection(job, corrected)),
        ...steps,
        ...(pullProblem(words) ? [] : [describeObject("pod", pod, "Read the pull error.")]),
      ],
      ...(first.image && { cause: `image ${first.image}` }),
    };
  },
};

function stepsAfterCorrection(job: DeepReadonly<Job>, image: string): readonly NextStep[] {
  const text = `Compare the images: the Job keeps its old one, while its CronJob now has ${quoted(image)}.`;
  return [
    { text, command: kubectl(job)`get cronjobs,jobs -o wide` },
    changes.deleteJob(job, "To let the next run use the new image"),
  ];
}

/** Returns the image whose pull failed. It may be that of an image volume, whose error shows on the container that mounts it. */
function failedImageOf({ image, message }: WaitingContainer): string {
  const named = /^(?:Back-off pulling|.{0,60}failed to pull and unpack) image "([^"]+)"/.exec(message)?.[1];
  // The container runtime adds the registry and the tag to a short name.
  return named === undefined || nameAndTag(named)[0] === nameAndTag(image)[0] ? image : quoted(named);
}

/** Returns the pull error from the container's status. Before Kubernetes 1.32, it's empty during a backoff. */
function errorInStatus({ message }: WaitingContainer): string {
  return message.replace(/^Back-off pulling image "[^"]*"(: ErrImagePull: |: )?/, "");
}

function errorInEvents({ pod, image }: WaitingContainer, cluster: ClusterView): string {
  const start = `Failed to pull image "${image}": `;
  const { entries } = podTimeline(pod, cluster.eventsAbout(pod));
  return entries.findLast(({ message }) => message.startsWith(start))?.message.slice(start.length) ?? "";
}
