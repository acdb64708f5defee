// Building blocks for the rules in this folder, which turn a Kubernetes error message into next steps.
//
// The same advice has to work with or without a pod. While the pod exists, "check the memory limit" prints the pod's
// spec. If it was deleted or never created, the command prints the Job's template instead.
import { controllerOf, type DeepReadonly, type Job, type Pod, resources } from "../../../library/kube/index.ts";
import { kubectl, type NextStep, printObject, shell, showEvents } from "../../findings/index.ts";
import { isDeleting } from "../job/job.ts";

/** What a Kubernetes message is about: the pod if it exists, and otherwise its Job. */
export type PodOrJob =
  | { readonly pod: DeepReadonly<Pod>; readonly job?: undefined }
  | { readonly job: DeepReadonly<Job>; readonly pod?: undefined };

/** Returns what the user has to recreate: the Job, or the pod itself if it has no Job, as with Tekton or Airflow. */
export function unitOf({ pod }: PodOrJob): "Job" | "pod" {
  return pod && controllerOf(pod)?.kind !== resources.jobs.kind ? "pod" : "Job";
}

/** Says where to change a pod's spec, which cannot be changed in place. */
export function atOrigin(subject: PodOrJob): string {
  return `where the ${unitOf(subject)} is defined`;
}

/**
 * A pattern for a Kubernetes message, and the next steps for it. `names` are the capture groups that matched. They come
 * from the cluster, so quote them before you print them.
 */
export type MessageRule = readonly [
  pattern: RegExp,
  steps: (subject: PodOrJob, ...names: string[]) => readonly NextStep[],
];

/** Returns the steps of the first rule that matches the message, or undefined if none does. */
export function stepsByRules(
  rules: readonly MessageRule[],
  message: string,
  subject: PodOrJob,
): readonly NextStep[] | undefined {
  for (const [pattern, steps] of rules) {
    const match = pattern.exec(message);
    if (match) return steps(subject, ...match.slice(1).filter(Boolean));
  }
  return undefined;
}

/** Returns a template tag for a `kubectl` command in the namespace of the pod or Job. */
export function inNamespace({ pod, job }: PodOrJob): typeof shell {
  return kubectl(pod ?? job);
}

/** Fields whose output is never empty, because the API server sets them or the message proves that they exist. */
const ALWAYS_SET =
  /^(?:volumes|securityContext|serviceAccountName|initContainers|topologySpreadConstraints|containers\[\*\]\.(?:image|resources|ports|volumeMounts))$/;

/**
 * Returns a step that prints fields from the pod's spec, or from the Job's template if the pod is gone. If the Job is
 * being deleted too, there's nothing left to print, so the step has no command.
 */
export function printSpec({ pod, job }: PodOrJob, text: string, ...fields: readonly string[]): NextStep {
  if (job && isDeleting(job)) return { text };
  const paths = fields.map((field) => `{.spec${pod ? "" : ".template.spec"}.${field}}`).join("");
  const get = pod ? kubectl(pod)`get pod ${pod.metadata.name}` : kubectl(job)`get job ${job.metadata.name}`;
  const mayBeEmpty = !fields.some((field) => ALWAYS_SET.test(field));
  return {
    text: mayBeEmpty ? `${text} If there is no output, the pod doesn't set any.` : text,
    command: `${get} -o jsonpath='${paths}'`,
  };
}

/** A step that asks to change the pod template and recreate the Job, because the template of an existing Job cannot change. */
export function changeTemplate(subject: PodOrJob, change: string): NextStep {
  const { pod, job } = subject;
  const text = `${change} in the pod template ${atOrigin(subject)}, and create the ${unitOf(subject)} again.`;
  if (pod) return printObject("pod", pod, text);
  return isDeleting(job) ? { text } : printObject("job", job, text);
}

/**
 * Returns a step for a fix on the node itself. kubectl can't show such a problem, so it prints the kubelet's warning.
 */
export function onNode({ pod, job }: PodOrJob, text: string): NextStep {
  if (pod) return showEvents(pod, pod.metadata.name, text);
  return { text, command: kubectl(job)`get events --field-selector type=Warning` };
}

/** A step that prints a field of the pod's node, or of all nodes if the pod is gone. */
export function printNode({ pod }: PodOrJob, text: string, field: string): NextStep {
  const node = pod?.spec.nodeName;
  const get = node ? shell`kubectl get node ${node}` : "kubectl get nodes";
  return { text, command: `${get} -o custom-columns=NAME:.metadata.name,VALUE:${field}` };
}

/** A step that lists the pods of a component, such as a driver, on the pod's node. */
export function podsOnNode({ pod }: PodOrJob, text: string): NextStep {
  const node = pod?.spec.nodeName;
  if (!node) return { text, command: "kubectl get daemonsets -A" };
  return { text, command: shell`kubectl get pods -A --field-selector spec.nodeName=${node}` };
}
