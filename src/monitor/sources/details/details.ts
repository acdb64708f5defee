import {
  type DeepReadonly,
  type Event,
  groupVersionOf,
  isUndecodable,
  parseLabelSelector,
  type Pod,
  resources,
} from "../../../runtime/kube/index.ts";
import type { Snapshot } from "../../objects/index.ts";

/** The objects that only a problem of a controller needs. A cluster lists them after the first question, and answers later ones. */
export interface Details {
  events(subject: EventSubject): Detail<Event>;
  /** `isRoutine`: the program is healthy, and only its log is needed. The list may then be old, and delays no other. */
  pods(namespace: string, selector: string, isRoutine?: boolean): Detail<Pod>;
}

/** Without a name, all objects of the type. */
export interface EventSubject {
  readonly group: string;
  readonly kind: string;
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
}

export interface Detail<T> {
  readonly items: readonly DeepReadonly<T>[];
  /** Why there are none. */
  readonly problem?: string;
}

export function isAbout(
  { involvedObject }: DeepReadonly<Event>,
  { group, kind, namespace, name }: EventSubject,
): boolean {
  if (involvedObject?.kind !== kind || groupVersionOf(involvedObject.apiVersion ?? `${group}/`).group !== group)
    return false;
  return name === undefined || (involvedObject.name === name && involvedObject.namespace === namespace);
}

/** The details in a dump. */
export function detailsIn(snapshot: Snapshot): Details {
  let eventsByKind: ReadonlyMap<string | undefined, readonly DeepReadonly<Event>[]> | undefined;
  return {
    events(subject) {
      if (!snapshot.knows(resources.events)) return { items: [], problem: "the dump has none" };
      eventsByKind ??= Map.groupBy(snapshot.listDecodable(resources.events), (event) => event.involvedObject?.kind);
      return { items: (eventsByKind.get(subject.kind) ?? []).filter((event) => isAbout(event, subject)) };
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

export function noDetails(problem: string): Details {
  return { events: () => ({ items: [], problem }), pods: () => ({ items: [], problem }) };
}
