import type { Job } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import {
  isNodeBusy,
  missingExecutableIn,
  stepsForCause,
  waitingContainers,
  waitingLine,
  withHookOrder,
} from "../../cluster/objects/index.ts";
import { firstLines, quoted, readEvents, pickSince, warningAfter } from "../../cluster/findings/index.ts";

const REASONS = {
  CreateContainerConfigError: "CreateContainerConfigError",
  CreateContainerError: "CreateContainerError",
};

export const containerConfig: Check<Job> = {
  id: "container-config",
  title: "Container cannot be created",
  description: "The kubelet cannot create a container, for example because a ConfigMap is missing.",
  detects: "A container is waiting with `CreateContainerConfigError` or `CreateContainerError`.",
  healthyCase: "The ConfigMap or Secret is created a few seconds after the pod.",
  explanation:
    "The pod refers to a ConfigMap, Secret or key that does not exist, or the container runtime rejects the container's settings. The kubelet retries forever. A pod that never starts does not count toward `backoffLimit`, so a Job without a deadline never fails.",
  remedy: [
    "Read the message: it names what is missing.",
    "Create it in the pod's namespace. The kubelet retries on its own.",
    "With `runAsNonRoot`, set a numeric `runAsUser` other than 0.",
    "If the reference is wrong, fix it where the Job is defined, and delete this Job, because its template cannot change.",
  ],
  thresholds: warningAfter(5 * 60_000),
  sources: [
    "https://github.com/kubernetes/kubernetes/issues/103643",
    "https://github.com/kubernetes/kubernetes/issues/62816",
  ],
  reasons: {
    CreateContainerConfigError: "its container refers to something that is missing or invalid",
    CreateContainerError: "its container cannot be created",
  },
  evaluate(job, cluster) {
    const waiting = waitingContainers(cluster.podsOf(job.metadata.uid), REASONS);
    const [first] = waiting;
    if (!first) return undefined;
    return {
      reason: first.reason,
      ...pickSince(first),
      ...(first.reason === "CreateContainerConfigError" && !isNodeBusy(first.message) && { detail: "Invalid" }),
      // With containerd, such a container is created, and fails.
      ...(first.reason === "CreateContainerError" && missingExecutableIn(first.message) && { detail: "NotFound" }),
      message: `Container ${first.container} cannot be created${first.message && `: ${quoted(first.message)}`}`,
      pods: waiting.map(({ pod }) => pod),
      evidence: firstLines(waiting.map(waitingLine)),
      next: withHookOrder(job, first.message, [
        ...stepsForCause(first, { pod: first.pod }),
        readEvents("Pod", first.pod),
      ]),
    };
  },
};
