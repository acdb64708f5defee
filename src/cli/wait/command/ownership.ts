// Tells a command's own Jobs from other Jobs in the same namespace.
//
// Suppose that a CronJob's run, or another release's hook, fails during `helm upgrade shop`. That mustn't abort the
// upgrade. An owner, another release's name or a GitOps tool's label shows that a Job is someone else's, and our
// release's name shows that it's ours. A Job without any of these is reported, but doesn't stop the command.
import type { DeepReadonly, KubeObject } from "../../../library/kube/index.ts";
import { annotationNames } from "../../../cluster/objects/index.ts";
import type { JobState } from "../steps.ts";
import type { HelmCall } from "./programs.ts";

/** Helm sets it on each object of a release, except on hooks. */
export const RELEASE_ANNOTATION = "meta.helm.sh/release-name";

/** Labels that only charts set. */
const CHART_LABELS: readonly string[] = ["heritage", "chart", "helm.sh/chart"];

/** Labels and annotations that GitOps tools set. */
const TOOL_MARKS: Readonly<Record<string, string>> = {
  "argocd.argoproj.io/instance": "Argo CD",
  "argocd.argoproj.io/tracking-id": "Argo CD",
  "helm.toolkit.fluxcd.io/name": "Flux",
  "kustomize.toolkit.fluxcd.io/name": "Flux",
};

/** Returns who else the Job belongs to, such as `release billing`, or undefined if it may be the command's. */
export function otherPartyOf(state: JobState, helm: HelmCall | undefined): string | undefined {
  const { job } = state;
  if (!job) return undefined;
  const { ownerReferences = [], labels, annotations } = job.metadata;
  const [owner] = ownerReferences;
  const mayBeRunByCommand = !helm && annotations?.[annotationNames.createdByUser] !== undefined;
  if (owner && !mayBeRunByCommand) return `${owner.kind} ${owner.name}`;
  if (!helm) return undefined;
  const release = releaseOf(state);
  if (release !== undefined && helm.release !== undefined) {
    return release === helm.release ? undefined : `release ${release}`;
  }
  return Object.entries(TOOL_MARKS).find(([mark]) => (labels?.[mark] ?? annotations?.[mark]) !== undefined)?.[1];
}

export function isOfOtherRelease(job: JobState["job"], helm: HelmCall | undefined): boolean {
  const release = releaseOf({ job, pods: [] });
  return release !== undefined && release !== (helm?.release ?? release);
}

export function isOfRelease(state: JobState, helm: HelmCall | undefined): boolean {
  return helm?.release !== undefined && releaseOf(state) === helm.release;
}

/** Hooks lack Helm's annotation, and some charts label only the pod template. */
function releaseOf({ job, pods }: { readonly job?: JobState["job"] } & Pick<JobState, "pods">): string | undefined {
  return job && (job.metadata.annotations?.[RELEASE_ANNOTATION] ?? releaseLabelIn([job, ...pods.slice(0, 1)]));
}

function releaseLabelIn(objects: readonly DeepReadonly<KubeObject>[]): string | undefined {
  const label = (key: string): string | undefined =>
    objects.map(({ metadata }) => metadata.labels?.[key]).find(Boolean);
  // Outside of charts, `release` has values such as `stable`.
  const isOfChart = CHART_LABELS.some(label) || label("app.kubernetes.io/managed-by") === "Helm";
  return label("app.kubernetes.io/instance") ?? (isOfChart ? label("release") : undefined);
}
