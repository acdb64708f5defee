// Chooses the next steps for a container or a pod sandbox that the kubelet can't create.
//
// The kubelet uses the same few reasons for many different problems, so we match its message. For example,
// "runAsNonRoot and image will run as root" leads to the advice to set runAsUser. In each list, the first match wins,
// so put a specific pattern before a general one.
import type { DeepReadonly, Pod } from "../../../library/kube/index.ts";
import { type NextStep, quoted } from "../../findings/index.ts";
import { REFERENCES } from "./references.ts";
import {
  atOrigin,
  unitOf,
  changeTemplate,
  inNamespace,
  onNode,
  podsOnNode,
  printSpec,
  type MessageRule,
  type PodOrJob,
} from "./rule.ts";

function securityContext(subject: PodOrJob, change: string): readonly NextStep[] {
  const text = `${change} in the securityContext ${atOrigin(subject)}, and create the ${unitOf(subject)} again.`;
  return [printSpec(subject, text, "securityContext", "containers[*].securityContext")];
}

/**
 * Matches a start that failed because the pod's memory limit is too low. The sandbox counts toward that limit, so this
 * isn't the node's fault.
 */
export const MEMORY_TOO_LOW: RegExp =
  /OOM-killed|memory limit too low|[Mm]inimum memory limit|memory limit \d+ too low/;

export function raiseMemory(subject: PodOrJob): readonly NextStep[] {
  const text = `Raise the pod's memory limit ${atOrigin(subject)}. Check its unit: 500m is half a byte.`;
  return [printSpec(subject, text, "containers[*].resources")];
}

/**
 * Returns a memory limit that no pod can start with: one in millibytes (`500m` instead of `500Mi`), or a bare number
 * below a megabyte. It explains a failed start, whichever step reported the failure.
 */
export function uselessMemoryLimit({ pod }: PodOrJob): string | undefined {
  const limits = pod?.spec.containers?.flatMap(({ resources }) => resources?.limits?.["memory"] ?? []);
  return limits?.find((limit) => /^(?:\d{1,9}m|\d{1,6})$/.test(limit) && limit !== "0");
}

const NODE_IS_BUSY =
  /failed to reserve (?:container|sandbox) name|name is reserved|is already in use by|failed to sync \w+ cache|services have not yet been read/;

/** Whether the kubelet's next attempt may succeed without any change. */
export function isNodeBusy(message: string): boolean {
  return NODE_IS_BUSY.test(message);
}

/** Errors from the container runtime, which can affect both containers and sandboxes. */
const RUNTIME_ERRORS: readonly MessageRule[] = [
  [MEMORY_TOO_LOW, raiseMemory],
  [/no space left on device|disk quota exceeded/, (subject) => [onNode(subject, "Free up disk space on the node.")]],
  [
    /seccomp|apparmor/i,
    (subject) => securityContext(subject, "Install the profile on the node, or use a different one"),
  ],
  [
    /no runtime for "([^"]+)"|failed to find runtime handler (\S+)|RuntimeHandler "([^"]+)" not supported/,
    (_, handler) => [
      {
        text: `Install runtime ${quoted(handler)} on the node, or make the RuntimeClass select nodes that have it.`,
        command: "kubectl get runtimeclasses -o yaml",
      },
    ],
  ],
  [
    /nvidia-container|CDI devices/,
    (subject) => [podsOnNode(subject, "Check the device's driver and its plugin on the node.")],
  ],
  [NODE_IS_BUSY, (subject) => [onNode(subject, "Check the load on the node, its kubelet and its container runtime.")]],
];

export const CONTAINERS: readonly MessageRule[] = [
  ...REFERENCES,
  [/runAsNonRoot and image has non-numeric user/, (subject) => securityContext(subject, "Set a numeric runAsUser")],
  [
    /runAsNonRoot and image will run as root|runAsUser breaks non-root policy/,
    (subject) => securityContext(subject, "Set a runAsUser other than 0"),
  ],
  [
    /unable to find (?:user|group)|no (?:users|groups) found|runAsGroup is specified without/,
    (subject) => securityContext(subject, "Set a numeric runAsUser"),
  ],
  [
    /invalid UTF-8/,
    (subject) => [
      printSpec(
        subject,
        "Mount binary data from a Secret or ConfigMap as a file, because an environment variable must be text.",
        "containers[*].env[*].valueFrom",
        "containers[*].envFrom",
      ),
    ],
  ],
  [/no command specified/i, (subject) => [changeTemplate(subject, "The image has no entrypoint: set a command")]],
  [
    /executable file .*not found|exec: "[^"]*": /,
    (subject) => [
      printSpec(
        subject,
        `Correct the command or the args ${atOrigin(subject)}, so that the image can run them.`,
        "containers[*].command",
        "containers[*].args",
      ),
    ],
  ],
  [
    /subPath|error mounting|not a directory/,
    (subject) => [
      printSpec(subject, `Correct the mountPath or subPath ${atOrigin(subject)}.`, "containers[*].volumeMounts"),
    ],
  ],
  ...RUNTIME_ERRORS,
];

export const SANDBOXES: readonly MessageRule[] = [
  [
    /failed to assign an IP|no IP addresses available|failed to allocate for range|range is full|No more free (?:IP|address)|no IPs (?:currently )?available|InsufficientFreeAddresses/i,
    (subject) => [onNode(subject, "Free up or add pod IP addresses: the node or its subnet has none left.")],
  ],
  [
    /network-?attachment-?definition.*not found|cannot find a network-attachment-definition/i,
    (subject) => [
      {
        text: "Create the NetworkAttachmentDefinition, or correct the pod's annotation.",
        command: inNamespace(subject)`get network-attachment-definitions`,
      },
    ],
  ],
  [
    /sandbox image/,
    (subject) => [onNode(subject, "Check that the node can pull its container runtime's sandbox image.")],
  ],
  ...RUNTIME_ERRORS,
  [
    /\bcni\b|network ?plugin|(?:set ?up|create pod) network|network is not ready/i,
    (subject) => [podsOnNode(subject, "Check that the network plugin is running on the node, and read its log.")],
  ],
];

/** Returns the next steps for a pod whose devices (dynamic resource allocation) cannot be prepared. */
export function deviceSteps(message: string, subject: PodOrJob): readonly NextStep[] {
  const claims = { text: "Check the pod's ResourceClaims.", command: inNamespace(subject)`get resourceclaims` };
  // The kubelet has not called the driver yet.
  if (/is not allowed to use ResourceClaim|ResourceClaim not created yet/.test(message)) return [claims];
  return [
    podsOnNode(subject, "Check that the driver for the pod's devices is running on the node, and read its log."),
    claims,
  ];
}

/** Returns a clause for a failure message that names the pod's `uselessMemoryLimit`. Empty if it has none. */
export function memoryClause(pod: DeepReadonly<Pod>): string {
  const limit = uselessMemoryLimit({ pod });
  return limit === undefined ? "" : ` with a memory limit of only ${quoted(limit)}, which is less than a megabyte`;
}
