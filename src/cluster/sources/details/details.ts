import {
  type DeepReadonly,
  type Event,
  groupVersionOf,
  isUndecodable,
  parseLabelSelector,
  type Pod,
  resources,
} from "../../../library/kube/index.ts";
import type { ClusterSnapshot } from "../../objects/index.ts";

/** Reads the Events and pods that explain a controller's problem. In a cluster, a first call only requests the list that later ones get. */
export interface DetailReader {
  events(subject: EventSubject): DetailList<Event>;
  /** Returns a controller's pods, or all without a selector. `isRoutine`: it has no finding, so the list may be old and delays no other. */
  pods(namespace: string, selector: string, isRoutine?: boolean): DetailList<Pod>;
}

/** The object that Events are about. Without a name, all objects of the type. */
export interface EventSubject {
  readonly group: string;
  readonly kind: string;
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
}

export interface DetailList<T> {
  readonly items: readonly DeepReadonly<T>[];
  /** Why `items` is empty, if it could not be read. */
  readonly problem?: string;
}

export function isEventAbout(
  { involvedObject }: DeepReadonly<Event>,
  { group, kind, namespace, name }: EventSubject,
): boolean {
  if (involvedObject?.kind !== kind || groupVersionOf(involvedObject.apiVersion ?? `${group}/`).group !== group)
    return false;
  return name === undefined || (involvedObject.name === name && involvedObject.namespace === namespace);
}

/** Returns a reader for the Events and pods in a dump. */
export function detailsIn(snapshot: ClusterSnapshot): DetailReader {
  let eventsByKind: ReadonlyMap<string | undefined, readonly DeepReadonly<Event>[]> | undefined;
  return {
    events(subject) {
      if (!snapshot.knows(resources.events)) return { items: [], problem: "the dump has none" };
      eventsByKind ??= Map.groupBy(snapshot.listDecodable(resources.events), (event) => event.involvedObject?.kind);
      return { items: (eventsByKind.get(subject.kind) ?? []).filter((event) => isEventAbout(event, subject)) };
    },
    pods(namespace, selector) {
      if (!snapshot.knows(resources.pods)) return { items: [], problem: "the dump has none" };
      const pods = [...snapshot.list(resources.pods)].filter(({ metadata }) => metadata.namespace === namespace);
      try {
        const matches = parseLabelSelector(selector);
        const selected = pods.filter(({ metadata }) => matches(metadata.labels));
        const items = selected.filter((pod) => !isUndecodable(pod));
        return items.length === 0 && selected.length > 0 ? { items, problem: "their state is unknown" } : { items };
      } catch {
        return { items: [], problem: "the selector of the workload is invalid" };
      }
    },
  };
}
