// Names the parts of the question about controllers that weren't read, besides the types of their objects.
import { resources } from "../library/kube/index.ts";
import { type ObjectSource, pluralOf, type Unread } from "../cluster/sources/index.ts";
import type { ControllerView } from "./report.ts";
import type { QueryContext } from "./row.ts";

export const LEASES: string = pluralOf(resources.leases);
const HOW_TO_NARROW = ". To check without them, name a controller or add --namespace";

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
  const isNeeded = views.some(looksUninstalled);
  const narrow = isClusterWide && !isNeeded ? HOW_TO_NARROW : "";
  const message = `cannot determine which controllers have a leader: ${problem}${narrow}`;
  return [{ ...gap(LEASES, message), required: isClusterWide || isNeeded }];
}

/** Restates an unread part for a question about only these controllers, which needs Leases no more than one about a namespace. */
export function forNamedControllers(part: Unread, views: readonly ControllerView[]): Unread {
  if (part.what !== LEASES || views.some(looksUninstalled)) return part;
  return { ...part, required: false, message: part.message.replace(HOW_TO_NARROW, "") };
}

function looksUninstalled({ finding }: ControllerView): boolean {
  return finding?.cause === "not-installed";
}

function gap(what: string, message: string): Unread {
  return { what, namespace: null, required: true, message };
}
