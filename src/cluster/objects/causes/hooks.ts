// Helm and Argo CD run some hooks before they apply the objects that those hooks may need.
import type { DeepReadonly, Job } from "../../../library/kube/index.ts";
import type { NextStep } from "../../findings/index.ts";
import { annotationNames } from "../cluster/annotations.ts";
import { isMissingReference } from "./references.ts";

/** The tools that run Jobs as hooks. Argo CD comes first, because it ignores the annotation of Helm if it finds its own. */
const TOOLS = [
  { name: "Argo CD", annotation: annotationNames.argoHook, earlyPhases: ["PreSync"], order: "sync-wave" },
  {
    name: "Helm",
    annotation: annotationNames.helmHook,
    earlyPhases: ["pre-install", "pre-upgrade", "pre-rollback"],
    order: "hook-weight",
  },
];

export function isHook(job: DeepReadonly<Job>): boolean {
  return hookPhasesOf(job) !== undefined;
}

/** Returns the annotation that makes the Job a hook, such as `pre-install,pre-upgrade`. */
export function hookPhasesOf({ metadata }: DeepReadonly<Job>): string | undefined {
  return TOOLS.map(({ annotation }) => metadata.annotations?.[annotation]).find((phases) => phases !== undefined);
}

const MISSING_ACCOUNT = /serviceaccount "[^"]+" not found/;
const MISSING_CLAIM = /persistentvolumeclaims? "[^"]+" not found/;

/** Explains in the first step that the hook runs too early, if the Job is such a hook and `message` names a missing object or key. */
export function withHookOrder(
  job: DeepReadonly<Job>,
  message: string,
  steps: readonly NextStep[],
): readonly NextStep[] {
  const { annotations = {} } = job.metadata;
  const tool = TOOLS.find(({ annotation }) => annotations[annotation] !== undefined);
  const [first, ...others] = steps;
  if (!tool || !first) return steps;
  const phases = annotations[tool.annotation]?.split(",").map((phase) => phase.trim());
  const early = tool.earlyPhases.filter((phase) => phases?.includes(phase));
  const isClaim = MISSING_CLAIM.test(message);
  if (early.length === 0 || !(isClaim || MISSING_ACCOUNT.test(message) || isMissingReference(message))) return steps;
  const order = `This is a ${early.join(" and ")} hook, which ${tool.name} runs before it applies the other resources.`;
  // By default, a hook is deleted before it is created again, and a claim would lose its data.
  const remedy = isClaim
    ? "create it beforehand, or run the hook in a later phase"
    : `make it a hook too, with a lower ${tool.order}, or run this hook in a later phase`;
  return [{ ...first, text: `${first.text} ${order} If the object is one of them, ${remedy}.` }, ...others];
}
