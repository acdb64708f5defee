import { MEMORY_TOO_LOW } from "./containers.ts";
import { missingObjectIn } from "./references.ts";

const POD_FAULTS: readonly RegExp[] = [
  // An object that the pod refers to. A node's own agents have ServiceAccounts and Secrets too, but not in this form.
  /\b(?:secret|configmap|serviceaccount|persistentvolumeclaim|pvc|volume|runtimeclass)s?(?:\.[\w.]{1,60})? \\?"/i,
  /resource ?claim|device ?class|pod ?group|network-?attachment-?definition/i,
  // A field of the pod
  /\b(?:spec|metadata)\.[a-z]|Invalid value|annotation|node ?selector|label selector|hostport|sysctl|seccomp|apparmor/i,
  /no runtime for|runtime ?handler|user namespaces|FQDN|sethostname/i,
  MEMORY_TOO_LOW,
];

/** Whether a message of Kubernetes blames an object or a setting that the pod asks for, so its node or scheduler is not at fault. */
export function namesOwnFault(message: string): boolean {
  return missingObjectIn(message) !== undefined || POD_FAULTS.some((pattern) => pattern.test(message));
}
