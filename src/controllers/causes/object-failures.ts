// Finds what a controller says about an object that it can't reconcile.
//
// Some operators leave the status untouched when a reconcile fails, and only emit a Warning Event. The object then
// looks ignored. An Event counts as the explanation if this controller may have written it, and it was last seen after
// the wait began.
import { type DeepReadonly, type Event, keyOf } from "../../library/kube/index.ts";
import { lastMs } from "../../cluster/objects/index.ts";
import { type Digest, type ProfiledType, quotable, type Wait } from "../../cluster/profiles/index.ts";
import { distinctWords } from "../process/names.ts";
import type { AppsWorkload } from "../process/workloads.ts";
import type { QueryContext } from "../row.ts";
import { SLACK_MS } from "./evidence.ts";
import { keyOfSubject } from "./refusals.ts";

/** Returns the message of the latest Warning Event that the program emitted for each waiting change. */
export function failuresInEvents(
  waits: readonly Wait[],
  type: ProfiledType,
  workload: AppsWorkload | undefined,
  context: QueryContext,
): ReadonlyMap<Digest, string> {
  const failures = new Map<Digest, string>();
  if (!workload || waits.length === 0) return failures;
  const warnings = eventsOfProgram(waits, type, workload, context).filter((event) => event.type === "Warning");
  const byObject = Map.groupBy(warnings, keyOfSubject);
  for (const { object, reason, sinceMs } of waits) {
    const event = byObject.get(keyOf(object.metadata))?.toSorted((a, b) => lastMs(b) - lastMs(a))[0];
    const isChange = reason === "NeverReconciled" || reason === "ChangeNotAcknowledged";
    if (isChange && event && lastMs(event) >= sinceMs - SLACK_MS) failures.set(object, quotable(event.message ?? ""));
  }
  return failures;
}

/** Returns the Events that this program may have written. Policy engines and others also write Events about an object that has changed. */
export function eventsOfProgram(
  waits: readonly Wait[],
  type: ProfiledType,
  workload: AppsWorkload,
  { details }: QueryContext,
): readonly DeepReadonly<Event>[] {
  const managers = new Set(waits.map(({ object }) => object.statusWrite?.managers ?? ""));
  const names = [workload.object.metadata.name, type.kind, type.group, ...managers].join(" ").toLowerCase();
  return details.events(type).items.filter((event) => {
    // Anyone can create an Event in their own namespace about an object in another, so ignore those.
    const namespace = event.involvedObject?.namespace;
    if (namespace && event.metadata.namespace !== namespace) return false;
    const words = distinctWords(event.reportingComponent || event.source?.component || "");
    return words.length === 0 || words.some((word) => names.includes(word));
  });
}
