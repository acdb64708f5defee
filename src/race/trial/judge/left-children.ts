// Tells the children that a finalizer is meant to guard from those that are always left to the garbage collector.
//
// Suppose that an operator waits for its Job before it removes the finalizer, but never waits for its ConfigMap. The
// ConfigMap then outlives the owner in every run, so that's by design. Only the Job doing so indicates a race.
import type { Fact, LeftChild } from "../play/facts/facts.ts";

/**
 * Returns the child types that outlive their owner in most runs. If it's only some runs, that may be the race itself.
 */
export function usuallyLeft(runs: readonly (readonly Fact[])[]): ReadonlySet<string> {
  const typesOfRuns = runs.map(
    (facts) => new Set(facts.flatMap((fact) => fact.children?.map((child) => typeOfChild(child, fact)) ?? [])),
  );
  const isUsual = (type: string): boolean => typesOfRuns.filter((types) => types.has(type)).length > runs.length / 2;
  return new Set(typesOfRuns.flatMap((types) => [...types]).filter(isUsual));
}

/** Returns the fact without the children of these types, or undefined if it is only about them. */
export function withoutUsuallyLeft(fact: Fact, types: ReadonlySet<string>): Fact | undefined {
  if (!fact.children) return fact;
  const children = fact.children.filter((child) => !types.has(typeOfChild(child, fact)));
  return children.length > 0 ? { ...fact, children } : undefined;
}

/**
 * Keeps owned and unowned children apart, because a finalizer may guard an unowned ConfigMap, and leave an owned one to
 * the garbage collector.
 */
function typeOfChild({ resource, isOwned }: LeftChild, owner: Fact): string {
  return `${isOwned ? "" : "unowned "}${resource} of ${owner.resource}`;
}
