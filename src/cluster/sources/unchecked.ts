import { compareText } from "../../library/base/index.ts";
import { type Resource, resources } from "../../library/kube/index.ts";
import type { CoverageGap } from "../../problems/index.ts";
import type { ServedApiType } from "../profiles/index.ts";
import { pluralOf } from "./unread.ts";

/**
 * Why the controller of a type is not checked.
 *
 * forbidden: the type may not be listed. unreadable: its list fails, or has objects that cannot be decoded. too-many-objects, limit: it has
 * too many objects, or there are too many types. no-status: it has no status to show a reconcile in. skipped: other checks cover it, or no
 * controller reconciles it. no-convention: its status does not show whether a change was seen. no-times: it does not show since when.
 */
export const UNCHECKED_REASONS = [
  "forbidden",
  "unreadable",
  "too-many-objects",
  "limit",
  "no-convention",
  "no-times",
  "no-status",
  "skipped",
] as const;

/** A type without a profile whose controller is not checked, and why. */
export interface Unchecked {
  /** The resource type, such as `widgets.example.com`. */
  readonly type: string;
  readonly reason: (typeof UNCHECKED_REASONS)[number];
  /** One sentence without a full stop, with what to do if something can be done. */
  readonly message: string;
}

/** A type whose list or watch fails, or has objects that cannot be decoded. */
export interface UnreadableType {
  readonly type: ServedApiType;
  readonly message: string;
  /** When the failures began. Undefined if the source has tried only once. */
  readonly since?: number | undefined;
}

const REFUSALS: ReadonlySet<Unchecked["reason"]> = new Set(["forbidden", "too-many-objects", "limit"]);

/** Returns the types that have objects which we can't see. The others have nothing to show. */
export function gapsAmong(unchecked: readonly Unchecked[]): readonly CoverageGap[] {
  return unchecked.flatMap(({ type, reason }) =>
    reason === "unreadable" || REFUSALS.has(reason) ? { part: type, isRefused: REFUSALS.has(reason) } : [],
  );
}

/** Joins lists in an order that does not depend on the source. */
export function sortedByType(...lists: readonly (readonly Unchecked[])[]): readonly Unchecked[] {
  return lists.flat().toSorted((a, b) => compareText(a.type, b.type));
}

/** The types that are never checked by the conventions, with the reason. Their objects are many or large. */
const SKIPPED: Readonly<Record<string, string>> = {
  nodes: "kubelets write the status of nodes",
  "customresourcedefinitions.apiextensions.k8s.io": "the API server writes the status of CRDs",
  "workloads.kueue.x-k8s.io": "stalewatch jobs checks them",
};

/** Whether the type is Job or CronJob, whose controllers have checks of their own. */
export function hasOwnChecks(type: Pick<Resource, "group" | "resource">): boolean {
  return [resources.jobs, resources.cronJobs].some((other) => pluralOf(other) === pluralOf(type));
}

/** Returns why the conventions are not applied to a type without a profile, or undefined if they are. */
export function whyNotByConventions(
  type: Pick<Resource, "group" | "resource"> & { readonly hasStatus: boolean },
): Unchecked | undefined {
  const name = pluralOf(type);
  const message = Object.hasOwn(SKIPPED, name) ? SKIPPED[name] : undefined;
  if (message !== undefined) return { type: name, reason: "skipped", message };
  return type.hasStatus ? undefined : { type: name, reason: "no-status", message: "it has no status" };
}

/** Returns why a cluster-scoped type is skipped if only some namespaces are selected, and otherwise undefined. */
export function whyNotInNamespaces(
  type: Pick<Resource, "group" | "resource" | "namespaced">,
  namespaces: readonly string[],
): Unchecked | undefined {
  if (type.namespaced || namespaces.length === 0) return undefined;
  return {
    type: pluralOf(type),
    reason: "skipped",
    message: "it is cluster-scoped, and only some namespaces are selected",
  };
}
