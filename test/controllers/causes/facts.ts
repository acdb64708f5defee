// The inputs of src/controllers/causes, with only the fields that it reads. By default, ops/widget-operator runs and is healthy.
import type { CauseEvidence, StandaloneFinding } from "../../../src/controllers/causes/evidence.ts";
import type { ProgramFacts } from "../../../src/controllers/causes/program.ts";
import type { ControllerProcess } from "../../../src/controllers/process/processes.ts";
import type { AppsWorkload } from "../../../src/controllers/process/workloads.ts";
import type { ProgramMetrics } from "../../../src/controllers/index.ts";
import type { ControllerObjects, QueryContext } from "../../../src/controllers/row.ts";
import type { NextStep } from "../../../src/cluster/findings/index.ts";
import type { ClientError, ProgramLog } from "../../../src/cluster/logs/index.ts";
import type { Digest, ProfiledType, RbacDenial, Wait } from "../../../src/cluster/profiles/index.ts";
import type { DetailReader } from "../../../src/cluster/sources/index.ts";
import { parseDuration } from "../../../src/library/base/index.ts";

export const NOW: number = Date.parse("2026-03-10T12:00:00Z");

/** The wall time that is `age` before `NOW`. */
export const ago = (age: string): number => NOW - parseDuration(age);
export const timestamp = (age: string): string => new Date(ago(age)).toISOString();

/** `key` is NAMESPACE/NAME or NAME. It is also the UID. */
export function digest(key: string, fields: object = {}): Digest {
  const [name, namespace] = key.split("/").toReversed();
  return { metadata: { name, namespace, uid: key }, state: "active", isReconciled: true, ...fields } as Digest;
}

export function workload(fields: object = {}, key = "ops/widget-operator", kind = "Deployment"): AppsWorkload {
  const object = digest(key, { workload: { account: "widget-operator", selector: "app=widgets" }, ...fields });
  return { kind, object, isDeleted: false };
}

export function processOf(fields: object = {}): ControllerProcess {
  return { state: "running", workload: workload(), isNamed: false, proof: "cluster", ...fields };
}

export function wait(key: string, age: string, fields: object = {}): Wait {
  return { object: digest(key), sinceMs: ago(age), reason: "ChangeNotAcknowledged", ...fields } as Wait;
}

export const WIDGETS = {
  group: "example.com",
  kind: "Widget",
  resource: "widgets",
  profile: {},
  policy: {},
} as ProfiledType;

/** `fields` replace those of its `waits`. */
export function objectsOf(objects: readonly Digest[], fields: object = {}): ControllerObjects {
  const waits = {
    type: WIDGETS,
    size: objects.length,
    objects: () => objects.values(),
    get: (uid: string) => objects.find(({ metadata }) => metadata.uid === uid),
    refused: new Map(objects.filter(({ refusal }) => refusal).map((object) => [object.metadata.uid, object])),
    lastTraceAt: ago("72h"),
    lastStatusAt: ago("72h"),
    ...fields,
  };
  return { waits } as unknown as ControllerObjects;
}

export function factsOf(fields: object = {}): ProgramFacts {
  const unread = { log: undefined, metrics: undefined };
  return { process: processOf(), byType: [], pods: {}, waits: [], lastReconcileAt: ago("72h"), ...unread, ...fields };
}

export function contextOf(fields: object = {}): QueryContext {
  const empty = { details: detailsOf({}), workloads: { ownedBy: () => [] }, links: { types: {} } };
  return { now: NOW, lastOutageAt: 0, isSelected: () => true, ...empty, ...fields } as unknown as QueryContext;
}

interface Details {
  readonly events?: readonly { readonly involvedObject: { readonly kind: string } }[];
  readonly pods?: readonly object[];
  readonly problem?: string;
}

/** Records each list in `lists`, because the sidecar must not list what it does not need. */
export function detailsOf({ events = [], pods = [], problem }: Details): DetailReader & { lists: string[] } {
  const lists: string[] = [];
  const details = {
    lists,
    events({ kind }: { kind: string }) {
      lists.push(`Events of ${kind}`);
      return { items: events.filter(({ involvedObject }) => involvedObject.kind === kind), problem };
    },
    pods(namespace: string, selector: string, isRoutine?: boolean) {
      lists.push(`pods ${namespace} ${selector}${isRoutine ? " (routine)" : ""}`);
      return { items: pods, problem };
    },
  };
  return details as unknown as DetailReader & { lists: string[] };
}

export interface EventShape {
  /** NAMESPACE/NAME or NAME. */
  readonly about?: string;
  readonly kind?: string;
  /** That of the Event. Defaults to that of its object. */
  readonly namespace?: string;
  readonly type?: string;
  readonly message?: string;
  readonly first?: string;
  readonly last?: string;
  readonly source?: { readonly component: string };
  readonly reportingComponent?: string;
}

export function warning(shape: EventShape = {}): { readonly involvedObject: { readonly kind: string } } {
  const { about = "shop/a", kind = "Widget", namespace, last = "1m", first = last, ...rest } = shape;
  const { metadata } = digest(about);
  const times = { firstTimestamp: timestamp(first), lastTimestamp: timestamp(last) };
  const fields = { metadata: { namespace: namespace ?? metadata.namespace ?? "default" }, type: "Warning", ...times };
  return { ...fields, ...rest, involvedObject: { ...metadata, kind } };
}

export function denial(fields: object = {}): RbacDenial {
  const request = { verb: "create", resource: "configmaps", group: "", namespace: "shop" };
  return { cause: "forbidden", account: "ops/widget-operator", ...request, ...fields };
}

/** The message of the API server for `denial()`. `account` is NAMESPACE:NAME. */
export const forbidden = (account = "ops:widget-operator"): string =>
  `User "system:serviceaccount:${account}" cannot create resource "configmaps" in API group "" in the namespace "shop"`;

export const WEBHOOK = { cause: "webhook-failed", webhook: "check.example.com" } as const;
export const UNSERVED = { cause: "type-not-served", name: "gadgets", group: "example.com" } as const;

export interface ErrorShape extends Partial<Omit<ClientError, "at" | "firstAt">> {
  readonly first?: string;
  readonly last?: string;
}

/** By default, a watch that has failed twice, most recently ten seconds ago. */
export function clientError({ last = "10s", first = last, ...fields }: ErrorShape = {}): ClientError {
  const reason = { activity: "watch", refusal: undefined, obstacle: undefined, text: "an error" } as const;
  const times = { at: ago(last), firstAt: ago(first), attempts: 2, longestPauseMs: 0 };
  return { trust: "attempt", ...reason, ...times, subjects: [], ...fields };
}

export const RUNNING_LOG = { pod: "pod-1", container: "manager", previous: false, isUnfinished: true } as const;

/** By default, the whole log of a running container. */
export function logOf(errors: readonly ErrorShape[] = [], fields: object = {}): ProgramLog {
  const extent = { endsAt: NOW, readAt: NOW, coveredFrom: 0 };
  return { log: RUNNING_LOG, errors: errors.map(clientError), mentioned: [], scope: [], ...extent, ...fields };
}

export function metricsOf(fields: Partial<ProgramMetrics> = {}): ProgramMetrics {
  return { longestSeconds: [], depth: [], earlierDepth: [], reconciles: [], requests: [], ...fields };
}

export const LINE = { text: "an error", isCause: true } as const;

/** By default, a weak error of the whole program, from ten minutes ago until now. */
export function evidence(fields: object = {}): CauseEvidence {
  const explanation = { text: "it fails", next: [] };
  return { kind: "failing-client", about: "program", firstAt: ago("10m"), lastAt: NOW, explanation, ...fields };
}

export const ALONE: StandaloneFinding = { reason: "ErrorInLog", message: "It keeps failing", since: ago("10m") };

export const READ_LOG = "kubectl -n ops logs deployment/widget-operator --tail=100";
export const SAVE_LOG = "kubectl -n ops logs deployment/widget-operator > widget-operator.log";
export const RESTART = "kubectl -n ops rollout restart deployment/widget-operator";

export function commandsOf(explanation: { readonly next: readonly NextStep[] } | undefined): readonly string[] {
  return explanation?.next.flatMap(({ command }) => command ?? []) ?? [];
}

export const kindsOf = (all: readonly CauseEvidence[]): readonly string[] => all.map(({ kind }) => kind);
