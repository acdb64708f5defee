import { isDeepStrictEqual } from "node:util";
import { immutable, required } from "../causes.ts";
import { type ResourceRules, type ServedResource, servedResource } from "../storage/served-resource.ts";
import { defaults, fieldsOf, mapAt } from "./fields.ts";
import { defaultPodSpec, validatePodSpec } from "./pods.ts";

const validate: NonNullable<ResourceRules["validate"]> = (object, previous) => {
  const { selector, template } = fieldsOf(object["spec"]);
  if (selector === undefined) return [required("spec.selector")];
  if (previous && !isDeepStrictEqual(selector, fieldsOf(previous["spec"])["selector"])) {
    return [immutable("spec.selector", selector)];
  }
  return validatePodSpec(fieldsOf(fieldsOf(template)["spec"]), "spec.template.spec");
};

function workload(kind: string, shortName: string, { scales }: { scales: boolean }): ServedResource {
  const prepareCreate = (object: Record<string, unknown>): void => {
    const spec = mapAt(object, "spec");
    if (scales) defaults(spec, { replicas: 1 });
    defaultPodSpec(mapAt(mapAt(spec, "template"), "spec"));
  };
  return servedResource({
    group: "apps",
    kind,
    shortNames: [shortName],
    status: true,
    generation: true,
    ...(scales && { subresource: "scale" }),
    rules: { prepareCreate, validate },
  });
}

/** The types of apps/v1. No controller creates their pods or writes their status. */
export const workloads: readonly ServedResource[] = [
  workload("Deployment", "deploy", { scales: true }),
  workload("StatefulSet", "sts", { scales: true }),
  workload("ReplicaSet", "rs", { scales: true }),
  workload("DaemonSet", "ds", { scales: false }),
];
