// Finds API server refusals that a controller has quoted in conditions or Events.
//
// Suppose that an operator loses its permission to create Deployments, and copies the "forbidden" error into each
// object's Ready condition. That explains why the objects are stuck, without reading any log. We leave out refusals
// that are probably a user's mistake, such as one for a tenant's ServiceAccount.
import { type DeepReadonly, type Event, isOfKubernetes, keyOf } from "../../library/kube/index.ts";
import { LONGEST_RETRY_MS } from "../../cluster/logs/index.ts";
import { firstMs, lastMs } from "../../cluster/objects/index.ts";
import { type Digest, type ApiRefusal, refusalIn, type Wait } from "../../cluster/profiles/index.ts";
import { objectText, stepFor } from "../followed/object-text.ts";
import type { ControllerProcess } from "../process/processes.ts";
import { accountOf } from "../process/proof.ts";
import type { ControllerObjects, QueryContext } from "../row.ts";
import { refusalsOfChildren } from "./children.ts";
import type { CauseEvidence } from "./evidence.ts";
import type { RefusalReport } from "./report.ts";

/** Times are wall time in milliseconds. */
interface QuotedRefusal extends RefusalReport {
  readonly object: Digest;
  readonly since: number;
}

/** Work that has been in progress for this long makes an object's Events worth reading. */
const MIN_WORK_MS = 60_000;
/** We stop reading an unready object's Events this long after its last change. */
const RECENT_CHANGE_MS = 3_600_000;
/** A controller writes the Event and the status of one failure within this time. */
const SAME_RECONCILE_MS = 5_000;

/** Returns the refusals as evidence, oldest first. Events from before `startedAt`, the start of the process, are ignored. */
export function evidenceInObjects(
  objects: ControllerObjects,
  waits: readonly Wait[],
  { process, startedAt = 0 }: { readonly process: ControllerProcess; readonly startedAt?: number | undefined },
  context: QueryContext,
): readonly CauseEvidence[] {
  const { type, refused, size } = objects.waits;
  const inConditions = [...refused.values()].filter(context.isSelected).flatMap((object): QuotedRefusal | [] => {
    const { metadata, refusal, statusWrite, createdAt = 0 } = object;
    if (!refusal) return [];
    const since = refusal.at ?? statusWrite?.at ?? createdAt;
    return { refusal, source: "condition", namespace: metadata.namespace, object, since };
  });
  const troubled = findTroubledObjects(objects, waits, context);
  const childRefusals = [...troubled.values()].flatMap(({ object }) =>
    refusalsOfChildren(object, process, context).map((found): QuotedRefusal => ({
      ...found,
      source: "child",
      namespace: object.metadata.namespace,
      object,
    })),
  );
  const all = [...inConditions, ...refusalsInEvents(objects, troubled, startedAt, context), ...childRefusals];
  const lackingType = new Set(
    all.filter(({ refusal }) => refusal.cause === "type-not-served").map(({ object }) => object),
  );
  // A single object may just refer to a type that doesn't exist. Only blame the controller if most of them do.
  const lacksType = lackingType.size > Math.max(1, size / 2);
  const own = all
    .filter(({ refusal, object }) =>
      refusal.cause === "type-not-served" ? lacksType : isOwnRefusal(refusal, process, object),
    )
    .toSorted((a, b) => a.since - b.since);
  return own.map(({ object, since, ...report }): CauseEvidence => {
    const others = own.some((other) => other.object !== object) ? " and others" : "";
    const message = `It cannot reconcile ${objectText(type.kind, object)}${others}`;
    const next = [stepFor(type, object, "Read the full error.", "describe")];
    return {
      kind: "quoted-refusal",
      about: [keyOf(object.metadata)],
      firstAt: since,
      lastAt: context.now,
      alone: { reason: "RequestRefused", message, since, object, next },
      report,
    };
  });
}

function refusalsInEvents(
  objects: ControllerObjects,
  troubled: ReadonlyMap<string, TroubledObject>,
  startedAt: number,
  context: QueryContext,
): readonly QuotedRefusal[] {
  const { type } = objects.waits;
  if (troubled.size === 0) return [];
  return context.details.events(type).items.flatMap((event) => {
    const { object, from = 0 } = troubled.get(keyOfSubject(event)) ?? {};
    if (!object || event.type !== "Warning") return [];
    // Anyone can create an Event about an object in another namespace, so don't trust such an Event.
    const { namespace } = object.metadata;
    if (namespace !== undefined && event.metadata.namespace !== namespace) return [];
    const isCurrent = lastMs(event) >= Math.max(from - SAME_RECONCILE_MS, startedAt, context.now - LONGEST_RETRY_MS);
    const refusal = isCurrent ? refusalIn(event.message ?? "") : undefined;
    const since = Math.max(firstMs(event), object.specWrite?.at ?? 0);
    return refusal ? { refusal, source: "event", namespace, object, since } : [];
  });
}

interface TroubledObject {
  readonly object: Digest;
  /** Events from before this time are about an earlier problem. */
  readonly from: number;
}

/** Returns the custom objects whose Events are worth reading, by NAMESPACE/NAME: those that wait, or are unready after a recent change. */
function findTroubledObjects(
  { waits: all }: ControllerObjects,
  waits: readonly Wait[],
  { now, isSelected }: QueryContext,
): ReadonlyMap<string, TroubledObject> {
  const troubled = new Map<string, TroubledObject>();
  if (isOfKubernetes(all.type.group)) return troubled;
  for (const object of all.objects()) {
    if (isRecentlyUnready(object, now) && isSelected(object))
      troubled.set(keyOf(object.metadata), { object, from: object.statusWrite?.at ?? 0 });
  }
  for (const { object, sinceMs } of waits) troubled.set(keyOf(object.metadata), { object, from: sinceMs });
  return troubled;
}

function isRecentlyUnready({ state, work, specWrite, statusWrite }: Digest, now: number): boolean {
  const isUnready = state === "failing" || now - (work?.at ?? now) >= MIN_WORK_MS;
  return isUnready && now - (specWrite?.at ?? statusWrite?.at ?? 0) < RECENT_CHANGE_MS;
}

export function keyOfSubject({ involvedObject }: DeepReadonly<Event>): string {
  const { namespace, name = "" } = involvedObject ?? {};
  return namespace ? `${namespace}/${name}` : name;
}

/**
 * Whether the refused account is the controller's own, rather than a tenant's that it impersonates. If we don't know
 * the controller's account, we assume that one in the object's namespace belongs to a tenant.
 */
export function isOwnRefusal(refusal: ApiRefusal, process: ControllerProcess, object?: Digest): boolean {
  const account = "account" in refusal ? refusal.account : undefined;
  if (account === undefined || account === accountOf(process.workload)) return true;
  const isKnown = accountOf(process.workload) !== undefined && !process.link?.isGuess;
  const namespace = object?.metadata.namespace;
  const isOfTenant = namespace !== undefined && account.startsWith(`${namespace}/`);
  return !isKnown && !isOfTenant;
}
