// Tells a fault of what a pod asks for from one of its node or its scheduler.
import { MEMORY_TOO_LOW } from "./containers.ts";
import { missingObjectIn } from "./references.ts";

const OF_POD: readonly RegExp[] = [
  // An object that the pod refers to. A node's own agents have ServiceAccounts and Secrets too, but not in this form.
  /\b(?:secret|configmap|serviceaccount|persistentvolumeclaim|pvc|volume|runtimeclass)s?(?:\.[\w.]{1,60})? \\?"/i,
  /resource ?claim|device ?class|pod ?group|network-?attachment-?definition/i,
  // A field of the pod
  /\b(?:spec|metadata)\.[a-z]|Invalid value|annotation|node ?selector|label selector|hostport|sysctl|seccomp|apparmor/i,
  /no runtime for|runtime ?handler|user namespaces|FQDN|sethostname/i,
  MEMORY_TOO_LOW,
];

/** Whether a message of Kubernetes names an object or a setting of the pod's own. */
export function namesOwnFault(message: string): boolean {
  return missingObjectIn(message) !== undefined || OF_POD.some((pattern) => pattern.test(message));
}
