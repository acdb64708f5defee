// Finds the owner type that a user has probably meant, if a configured kind matches no Job because of its case.
import { controllerOf, type DeepReadonly, type Job } from "../../../library/kube/index.ts";
import { typeKey, typeOfOwner } from "./owner-type.ts";

/** Returns the `typeKey` of each type that controls one of these Jobs. */
export function ownerTypesOf(jobs: Iterable<DeepReadonly<Job>>): readonly string[] {
  const owners = Array.from(jobs, controllerOf).filter((owner) => owner !== undefined);
  return [...new Set(owners.map(typeOfOwner).map(typeKey))];
}

/** Returns the key that differs from `typed` only in its case, unless `typed` is among the keys. */
export function inOtherCase(typed: string, keys: readonly string[]): string | undefined {
  return keys.includes(typed) ? undefined : keys.find((key) => key.toLowerCase() === typed.toLowerCase());
}
