// Names the parts of the question about controllers that weren't read, besides the types of their objects.
import { resources } from "../library/kube/index.ts";
import { type ObjectSource, pluralOf, type Unread } from "../cluster/sources/index.ts";
import type { ControllerView } from "./report.ts";
import type { QueryContext } from "./row.ts";

export const LEASES: string = pluralOf(resources.leases);

export function unreadEvidence(
  source: ObjectSource,
  views: readonly ControllerView[],
  context: QueryContext,
): readonly Unread[] {
  const { metrics } = context.inspection ?? {};
  const { problem: serverProblem } = source.serverLag();
  return [
    ...unreadLeases(source, views, context),
    // The user has asked for the metrics, and only they can show a stuck worker.
    ...(typeof metrics === "string" ? [gap("metrics", `metrics were not read: ${metrics}`)] : []),
    ...(serverProblem === undefined ? [] : [gap("recent changes", serverProblem)]),
  ];
}

/**
 * In a quiet cluster, only its Lease shows that kube-controller-manager has stopped. Someone who asks about a namespace
 * usually can't read that one, and only needs Leases if a controller looks uninstalled.
 */
function unreadLeases(
  source: ObjectSource,
  views: readonly ControllerView[],
  { namespaces }: QueryContext,
): readonly Unread[] {
  const { problem } = source.leases();
  if (problem === undefined) return [];
  const isClusterWide = namespaces.length + source.namespaces.length === 0;
  const isNeeded = views.some(({ finding }) => finding?.cause === "not-installed");
  const narrow = isClusterWide && !isNeeded ? ". To check a namespace without them, add --namespace" : "";
  const message = `cannot determine which controllers have a leader: ${problem}${narrow}`;
  return [{ ...gap(LEASES, message), required: isClusterWide || isNeeded }];
}

function gap(what: string, message: string): Unread {
  return { what, namespace: null, required: true, message };
}
