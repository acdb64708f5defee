// Parts of the texts of findings: safe quoting of API values, next steps that only read, and the names of common causes.
import { oneLine } from "../../library/base/index.ts";
import { type DeepReadonly, type Job, keyOf, type KubeObject } from "../../library/kube/index.ts";
import type { CheckId } from "./check-ids.ts";
import type { NextStep } from "./finding.ts";
import { masked } from "../../formats/mask/index.ts";
import { identifier, kubectl, shell } from "./shell.ts";

/** Returns `Job shop/export-1`, safe to print. */
export function nameOf(kind: string, object: DeepReadonly<KubeObject>): string {
  return `${kind} ${oneLine(keyOf(object.metadata))}`;
}

/** A step that runs `kubectl describe`. */
export function describeObject(resource: string, object: DeepReadonly<KubeObject>, text: string): NextStep {
  return { text, command: kubectl(object)`describe ${resource} ${object.metadata.name}` };
}

/** A step that prints an object as YAML, or only a field such as `.status`. */
export function printObject(
  resource: string,
  object: DeepReadonly<KubeObject>,
  text: string,
  field?: string,
): NextStep {
  const format = field === undefined ? "yaml" : `jsonpath={${field}}`;
  return { text, command: `${kubectl(object)`get ${resource} ${object.metadata.name}`} -o ${format}` };
}

/** A step that shows the conditions and events of an object. */
export function readEvents(kind: string, object: DeepReadonly<KubeObject>, resource?: string): NextStep {
  return describeObject(resource ?? kind.toLowerCase(), object, `Read the events of the ${kind}.`);
}

export function readLog({ metadata: { namespace = "", name } }: DeepReadonly<Job>): NextStep {
  return { text: "Read the log of the Job.", command: shell`kubectl -n ${namespace} logs job/${name} --tail=50` };
}

/** The step for a finding whose log Kubernetes has deleted. */
export const KEEP_NEXT_LOG: NextStep = {
  text: "A sidecar with --keep-logs may still have the log: fetch it with --logs --sidecar URL. To keep the log of the next run, follow that run with stalewatch wait --logs.",
};

/** A step that prints the events about an object, which may be gone: those with this reason, or else its warnings. */
export function showEvents(
  inNamespaceOf: DeepReadonly<KubeObject>,
  name: string,
  text: string,
  reason?: string,
): NextStep {
  const selector = identifier(reason ? `reason=${reason}` : "type=Warning");
  return {
    text: `${text} If there are no events, they have expired.`,
    command: kubectl(inNamespaceOf)`get events --field-selector involvedObject.name=${name},${selector}`,
  };
}

const MAX_LINES = 5;

/** Returns the first five lines and the number of omitted ones. */
export function firstLines(lines: readonly string[]): readonly string[] {
  if (lines.length <= MAX_LINES) return lines;
  return [...lines.slice(0, MAX_LINES), `and ${lines.length - MAX_LINES} more`];
}

/** The limit of a quoted text. A registry may respond with a whole page of HTML. */
const MAX_LENGTH = 300;

/** The name of an object is not masked, even if it starts like a token. */
const OBJECT_NAME = /^[a-z\d.-]*$/;

/** Makes text from an API object safe to print: masks it, and shortens it to 300 characters. */
export function quoted(text: string | undefined): string {
  if (!text) return "";
  const whole = OBJECT_NAME.test(text) ? text : masked(text);
  return oneLine(shortened(withoutPadding(whole), MAX_LENGTH));
}

/** Longer texts are not searched for padding, to limit the time. */
const MAX_SEARCHED = 5_000;

/** Twelve digits are enough to recognize a digest or a commit. */
const LONG_HASH = /\b([\da-f]{12})[\da-f]{20,}\b/g;

export function withShortHashes(text: string): string {
  return text.replace(LONG_HASH, "$1...");
}

/** What makes a message long without being its cause: who has sent the request, hashes, the folders of a path, and the query of a URL. */
const PADDING: readonly (readonly [RegExp, string])[] = [
  [/\s{1,9}Requested by user: .*$/s, ""],
  [LONG_HASH, "$1..."],
  [/(?<=[\s"'])(?:\/[^\s/"']+){3,}(?=\/)/g, "..."],
  [/(?<=[\w/])\?[\w-]+=[^\s"]{40,}/g, "?..."],
];

function withoutPadding(text: string): string {
  if (text.length > MAX_SEARCHED) return text;
  return PADDING.reduce(
    (rest, [padding, sign]) => (rest.length > MAX_LENGTH ? rest.replace(padding, sign) : rest),
    text,
  );
}

/** Omits the middle of a long text. An error names the operation first and the reason last. */
export function shortened(text: string, maxLength: number): string {
  if (text.length <= maxLength) return text;
  const start = Math.floor(maxLength * 0.4);
  return `${text.slice(0, start)} ... ${text.slice(start + 5 - maxLength)}`.toWellFormed();
}

/** The value of `spec.schedulerName` for kube-scheduler. */
export const DEFAULT_SCHEDULER = "default-scheduler";

export function schedulerCause(name: string): string {
  return `scheduler ${name}`;
}

/**
 * Causes of findings that blame a controller of kube-controller-manager. If it is down or has no leader, all of them share one cause,
 * and raise one alert.
 */
export const controllerCause = {
  job: "Job controller",
  cronJob: "CronJob controller",
  ttl: "TTL controller",
} as const;

/** Next steps if a controller of kube-controller-manager does not act. */
export const controllerSteps: readonly NextStep[] = [
  {
    text: "Check that kube-controller-manager has a leader that renews its lease.",
    command: "kubectl -n kube-system get lease kube-controller-manager -o yaml",
  },
  {
    text: "Read the kube-controller-manager logs.",
    command: "kubectl -n kube-system logs -l component=kube-controller-manager --tail=100",
  },
];

/** Kueue's Workloads for kubectl, to which a plain `workload` may be the type of scheduling.k8s.io. */
export const WORKLOADS = "workloads.kueue.x-k8s.io";

/** The name of Kueue's controller, and of its program. */
export const KUEUE = "kueue";

/** The cause of findings that show that Kueue does not respond. */
export const KUEUE_CAUSE = "manager Kueue";

/** Checks of work that Kueue has left undone, whether it has stopped or has missed one object. */
export const LEFT_BY_KUEUE: readonly CheckId[] = ["kueue-suspended", "kueue-quota-leak"];

export const READ_KUEUE_LOG: NextStep = {
  text: "Read Kueue's logs.",
  command: "kubectl -n kueue-system logs deployment/kueue-controller-manager --tail=100",
};

/** Next steps if Kueue does not respond. */
export const kueueSteps: readonly NextStep[] = [
  { text: "Check that Kueue is running.", command: "kubectl -n kueue-system get deployments,pods,leases" },
  READ_KUEUE_LOG,
];
