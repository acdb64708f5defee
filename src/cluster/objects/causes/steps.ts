// Chooses next steps by the reason and message of Kubernetes, so all checks give the same advice, also after the pod is gone.
import type { NextStep } from "../../findings/index.ts";
import { admissionSteps } from "./admission.ts";
import { CONTAINERS, deviceSteps, raiseMemory, SANDBOXES, uselessMemoryLimit } from "./containers.ts";
import { checkImage, imageSteps } from "./images.ts";
import { missingObjectIn, stepForMissing } from "./references.ts";
import {
  atOrigin,
  unitOf,
  changeTemplate,
  onNode,
  podsOnNode,
  printNode,
  printSpec,
  stepsByRules,
  type PodOrJob,
} from "./rule.ts";
import { schedulingSteps } from "./scheduling.ts";
import { checkVolume, VOLUMES } from "./volumes.ts";

/** The reason and message of an event, a condition or the state of a container. Not safe to print. */
export interface KubeMessage {
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
}

/**
 * Returns what to do about a pod that is not created or does not start, beginning with the object at fault. A step names only what the
 * message or the pod names. Empty if the reason is not known.
 */
export function stepsForCause({ reason = "", message = "" }: KubeMessage, subject: PodOrJob): readonly NextStep[] {
  // The kubelet's event `Failed` is about an image or a container.
  const isAboutImage = reason === "Failed" ? IMAGE_EVENT.test(message) : IMAGE_REASON.test(reason);
  if (isAboutImage) return imageSteps(`${reason}: ${message}`, subject) ?? [checkImage(subject)];
  if (SET_UP.test(reason) && uselessMemoryLimit(subject)) return raiseMemory(subject);
  const steps = BY_REASON.find(([pattern]) => pattern.test(reason))?.[1](message, subject) ?? [];
  const missing = missingObjectIn(message);
  const isCovered = !missing || steps.some(({ text, command }) => `${text} ${command}`.includes(missing.name));
  return isCovered ? steps : [stepForMissing(missing, subject), ...steps];
}

const SET_UP = /^(?:FailedMount|FailedCreatePodSandBox|(?:Create|Run)ContainerError|Failed)$/;

const IMAGE_EVENT = /^Failed to pull image|ErrImage|ImagePull|ImageName/;
const IMAGE_REASON = /Image|^(?:InspectFailed|RegistryUnavailable|SignatureValidationFailed)$/;

/** A message that no rule knows does not prove that the node is at fault. */
const UNKNOWN =
  "Read the kubelet's full message. It isn't clear from the message whether the pod's spec or the node is at fault.";
const REFUSED =
  "Check the node's free resources and labels: its kubelet rejected the pod. Let the scheduler set nodeName.";

const BY_REASON: readonly (readonly [RegExp, (message: string, subject: PodOrJob) => readonly NextStep[]])[] = [
  [/^FailedCreate$/, admissionSteps],
  [/^(?:FailedScheduling|Unschedulable)$/, schedulingSteps],
  [
    /^Failed(?:Mount|MapVolume|AttachVolume)$/,
    (message, subject) => stepsByRules(VOLUMES, message, subject) ?? [checkVolume(message, subject)],
  ],
  [
    /^(?:FailedCreatePodSandBox|NetworkNotReady)$/,
    (message, subject) => stepsByRules(SANDBOXES, message, subject) ?? [onNode(subject, UNKNOWN)],
  ],
  [/^FailedPrepareDynamicResources$/, deviceSteps],
  [
    /^CreateContainerConfigError$/,
    (message, subject) =>
      stepsByRules(CONTAINERS, message, subject) ?? [
        changeTemplate(subject, "Fix the problem that the message describes"),
      ],
  ],
  [
    /^(?:(?:Create|Run)ContainerError|Failed)$/,
    (message, subject) => stepsByRules(CONTAINERS, message, subject) ?? [onNode(subject, UNKNOWN)],
  ],
  [
    /^Killing$/,
    (_, subject) => [printSpec(subject, "Check what the init container is waiting for.", "initContainers")],
  ],
  [
    /^UnexpectedAdmissionError$/,
    (_, subject) => [
      podsOnNode(subject, `Check the device plugins on the node, and run the ${unitOf(subject)} again.`),
    ],
  ],
  [/^NodeAffinity$/, (_, subject) => [printNode(subject, REFUSED, ".metadata.labels")]],
  [
    /^SysctlForbidden$/,
    (_, subject) => [
      printSpec(
        subject,
        `Remove the sysctl ${atOrigin(subject)}, or allow it in the kubelet's allowedUnsafeSysctls.`,
        "securityContext",
      ),
    ],
  ],
  [/^OutOf\w/, (_, subject) => [printNode(subject, REFUSED, ".status.allocatable")]],
];
