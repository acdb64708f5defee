// Tells the children that a finalizer guards from those that are always left to the garbage collector.
import type { Fact, LeftChild } from "../play/facts/facts.ts";

/** Returns the types of children that outlive their owner in most runs. In fewer, that can be the race itself. */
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

/** A finalizer may guard one ConfigMap that has no owner reference, and leave another to the garbage collector. */
function typeOfChild({ resource, isOwned }: LeftChild, owner: Fact): string {
  return `${isOwned ? "" : "unowned "}${resource} of ${owner.resource}`;
}
