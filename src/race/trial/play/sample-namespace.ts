// Finds out why a program ignores the samples, if they have only landed in the wrong namespace.
import type { Json } from "../../../library/base/index.ts";
import { fieldsAt } from "../cluster/api.ts";
import { typeName } from "../cluster/paths.ts";
import type { AppliedObject } from "./samples.ts";

export interface ProgramScope {
  /** The namespace of the pod that the program replaces. */
  readonly namespace: string | undefined;
  /** The namespaces in which it watches each type. An empty name means all. */
  readonly watched: ReadonlyMap<string, ReadonlySet<string>>;
}

/** Says which line the samples in `fallback`, the namespace for those that name none, seem to lack. */
export function namespaceAdvice(
  samples: readonly AppliedObject[],
  fallback: string,
  scope: ProgramScope,
): string | undefined {
  const unplaced = samples.filter(({ draft }) => fieldsAt(draft, "metadata")["namespace"] === fallback);
  const advise = (reason: string, namespace: string): string =>
    `${reason}, but the samples are in ${fallback}: add the line "namespace: ${namespace}" to their metadata`;
  for (const { type, draft } of unplaced) {
    const watched = [...(scope.watched.get(typeName(type)) ?? [])];
    const [other] = watched;
    if (other !== undefined && !watched.includes("") && !watched.includes(fallback))
      return advise(`the controller watches ${typeName(type)} only in the namespace ${watched.join(", ")}`, other);
    if (scope.namespace !== undefined && scope.namespace !== fallback && refersTo(draft, scope.namespace))
      return advise(`a ${type.kind} refers to the controller's namespace, ${scope.namespace}`, scope.namespace);
  }
  return undefined;
}

/** A label that has the name of the project is not a reference, although the namespace often has that name too. */
function refersTo(sample: Json, namespace: string): boolean {
  const content = { ...sample, metadata: undefined };
  return JSON.stringify(content).toLowerCase().includes(`namespace":"${namespace}"`);
}
