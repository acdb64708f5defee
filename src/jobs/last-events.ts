// Explains what happened to an object that the user asks about, but that no longer exists.
//
// Suppose that a Helm hook failed and was deleted ten minutes ago. Its Events last for an hour by default, so we can
// still show its last warning, and what happened to its last pod.
import { compareText } from "../library/base/index.ts";
import { type DeepReadonly, type Event, resources } from "../library/kube/index.ts";
import { quoted, rfc3339 } from "../cluster/findings/index.ts";
import { gistOf, lastMs, latestFirst } from "../cluster/objects/index.ts";
import { isInNamespaces, type ObjectSource } from "../cluster/sources/index.ts";
import type { JobsQuery, LastEvent } from "./report.ts";
import { ownerMatcher } from "./named-owner.ts";

/** Returns the object's `Completed` Event, or else its last Event and warning, and the last warning and `Killing` of its last pod. */
export function lastEventsOf(source: ObjectSource, query: JobsQuery): readonly LastEvent[] {
  const { namespaces = [] } = query;
  if (source.count(resources.events, []) === undefined) return [];
  const events = source
    .list(resources.events)
    .filter(({ metadata, involvedObject }) => involvedObject && isInNamespaces(namespaces, metadata.namespace))
    .toSorted(latestFirst);
  const named = events.filter((event) => isNamed(event, query));
  const [latest] = named;
  if (!latest) return [];
  // Match by UID, because a Helm hook, for example, reuses its name in every release.
  const own = named.filter(({ involvedObject }) => involvedObject?.uid === latest.involvedObject?.uid);
  const success = own.find(({ reason }) => reason === "Completed");
  if (success) return [lastEventOf(success)];
  const pod = lastPodIn(own);
  const podEvents = events.filter(({ metadata, involvedObject: about }) => {
    return about?.kind === "Pod" && about.name === pod && metadata.namespace === latest.metadata.namespace;
  });
  const stop = podEvents.find(({ reason }) => reason === "Killing");
  const shown = new Set([podEvents.find(isWarning), stop, own.find(isWarning), latest]);
  return [...shown]
    .flatMap((event) => (event ? lastEventOf(event) : []))
    .sort((a, b) => compareText(a.at ?? "", b.at ?? ""));
}

/** Returns the name of the pod that the Job controller has created last. */
export function lastPodIn(events: readonly DeepReadonly<Event>[]): string | undefined {
  const names = events
    .toSorted(latestFirst)
    .flatMap(({ message = "" }) => /Created pod: (\S+)$/.exec(message)?.[1] ?? []);
  return names[0];
}

/** Without a kind, an owner is a CronJob: an object of a type that was not read may well exist. */
function isNamed({ involvedObject }: DeepReadonly<Event>, { name, owner = "", pod }: JobsQuery): boolean {
  const { kind = "", name: own = "" } = involvedObject ?? {};
  if (pod !== undefined) return kind === "Pod" && own === pod;
  if (name !== undefined) return kind === "Job" && own === name;
  return kind === "CronJob" && ownerMatcher(owner)({ kind, name: own });
}

function isWarning({ type }: DeepReadonly<Event>): boolean {
  return type === "Warning";
}

function lastEventOf(event: DeepReadonly<Event>): LastEvent {
  const { kind = "", name = "" } = event.involvedObject ?? {};
  return {
    object: { kind, namespace: event.metadata.namespace ?? "", name },
    at: lastMs(event) > 0 ? rfc3339(lastMs(event)) : null,
    reason: quoted(event.reason),
    message: gistOf(event.message),
  };
}
