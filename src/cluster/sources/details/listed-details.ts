import { Deadline, omitUndefined } from "../../../library/base/index.ts";
import {
  type DeepReadonly,
  type Event,
  isFinishedPod,
  isForbidden,
  type KubeObject,
  type ListerWatcher,
  type Pod,
  type Resource,
  resources,
  type Scope,
  whyFailed,
} from "../../../library/kube/index.ts";
import { noResponse } from "../discovered/exclusions.ts";
import { eachNamespace, type QuietListOptions } from "../scopes.ts";
import { type DetailList, type DetailReader, type EventSubject, isEventAbout } from "./details.ts";

/** A list is repeated at most this often, because listing Events scans etcd. */
const FRESH_MS = 60_000;
/** The budget for lists that a problem needs. */
const MAX_LISTS_PER_MINUTE = 20;
/** Routine lists of healthy controllers' pods have their own budget, so that they don't delay the others. */
const MAX_ROUTINE_LISTS_PER_MINUTE = 60;
/**
 * How long a routine list of steady pods stays fresh. It can be long, because following a pod's log tells us sooner
 * when the pod is gone or has restarted (see `invalidatePod`).
 */
const ROUTINE_FRESH_MS = 10 * 60_000;
/** A list that nobody has asked for in this long is dropped. */
const FORGET_AFTER_MS = 5 * 60_000;
const TIMEOUT_MS = 10_000;
/**
 * We stop paging after this many items. Each namespace still gets its first page, so that a busy one doesn't hide the
 * others.
 */
const MAX_ITEMS = 2_000;

/** A requested list and its last result. Times are monotonic. */
interface CachedList {
  readonly resource: Resource;
  readonly scopes: readonly Scope[];
  detail: DetailList<KubeObject>;
  askedAt: number;
  /** When it was last requested for a problem, and not as routine. */
  neededAt: number;
  readAt: number;
  wasRoutine: boolean;
  /** The last list is not expected to change. */
  isSteady: boolean;
}

/**
 * Looks up the Events and pods that explain a controller's problem, without watching them.
 *
 * Evaluation is synchronous, so it can't wait for a list. When an operator stops responding, the first call of `pods`
 * returns "not listed yet" and notes the request. `refresh` then sends it within a budget, and a later evaluation gets
 * the result. A list is only repeated while someone keeps asking, and is dropped after `FORGET_AFTER_MS`.
 */
export class ListedDetails implements DetailReader {
  readonly #options: QuietListOptions;
  readonly #lists: Map<string, CachedList> = new Map();
  #client: ListerWatcher | undefined;

  constructor(options: QuietListOptions) {
    this.#options = options;
  }

  events(subject: EventSubject): DetailList<Event> {
    const { kind, namespace, name } = subject;
    const fieldSelector = `involvedObject.kind=${kind}${name === undefined ? "" : `,involvedObject.name=${name}`}`;
    const namespaces = namespace === undefined ? this.#options.namespaces : [namespace];
    const scopes = eachNamespace(namespaces).map((one) => omitUndefined({ namespace: one, fieldSelector }));
    const detail = this.#get(resources.events, scopes);
    return { ...detail, items: detail.items.filter((event) => isEventAbout(event, subject)) };
  }

  pods(namespace: string, labelSelector: string, isRoutine: boolean = false): DetailList<Pod> {
    return this.#get(resources.pods, [{ namespace, labelSelector }], isRoutine);
  }

  /** Makes the lists that contain this pod due again, at most once a minute. */
  invalidatePod(namespace: string, name: string): void {
    for (const list of this.#lists.values()) {
      const hasPod = list.detail.items.some(
        ({ metadata }) => metadata.name === name && metadata.namespace === namespace,
      );
      if (hasPod) list.isSteady = false;
    }
  }

  /** Whether `refresh` would list something for the first time. */
  get hasNewRequests(): boolean {
    return this.#due().some(({ readAt }) => readAt === Number.NEGATIVE_INFINITY);
  }

  /** Lists what is due, the oldest first. Never rejects. */
  async refresh(signal: AbortSignal): Promise<void> {
    const now = this.#options.env.clock.monotonic();
    for (const [key, { askedAt }] of this.#lists) if (now - askedAt > FORGET_AFTER_MS) this.#lists.delete(key);
    await Promise.all(this.#due().map((list) => this.#read(list, signal)));
  }

  #due(): readonly CachedList[] {
    const now = this.#options.env.clock.monotonic();
    const all = [...this.#lists.values()];
    const fresh = all.filter(({ readAt }) => now - readAt < FRESH_MS);
    const due = all.filter((list) => !fresh.includes(list) && list.askedAt > list.readAt);
    const oldestFirst = due.toSorted((a, b) => a.readAt - b.readAt || 0);
    const needed = oldestFirst.filter(isNeeded);
    const routine = oldestFirst.filter(
      (one) => !isNeeded(one) && (!one.isSteady || now - one.readAt >= ROUTINE_FRESH_MS),
    );
    const routineLists = fresh.filter(({ wasRoutine }) => wasRoutine).length;
    return [
      ...needed.slice(0, Math.max(0, MAX_LISTS_PER_MINUTE - (fresh.length - routineLists))),
      ...routine.slice(0, Math.max(0, MAX_ROUTINE_LISTS_PER_MINUTE - routineLists)),
    ];
  }

  #get<T extends KubeObject>(
    resource: Resource<T>,
    scopes: readonly Scope[],
    isRoutine: boolean = false,
  ): DetailList<T> {
    const list = this.#lists.getOrInsertComputed(JSON.stringify([resource.resource, scopes]), () => {
      const detail = { items: [], problem: "they have not been listed yet" };
      const never = Number.NEGATIVE_INFINITY;
      return {
        resource,
        scopes,
        detail,
        askedAt: 0,
        neededAt: never,
        readAt: never,
        wasRoutine: false,
        isSteady: false,
      };
    });
    list.askedAt = this.#options.env.clock.monotonic();
    if (!isRoutine) list.neededAt = list.askedAt;
    return list.detail as DetailList<T>;
  }

  async #read(list: CachedList, stop: AbortSignal): Promise<void> {
    const { clock } = this.#options.env;
    using deadline = new Deadline(clock, stop).set(TIMEOUT_MS, () => noResponse(TIMEOUT_MS));
    list.wasRoutine = !isNeeded(list);
    list.readAt = clock.monotonic();
    this.#client ??= this.#options.client.quiet();
    const items: DeepReadonly<KubeObject>[] = [];
    try {
      for (const scope of list.scopes) {
        for await (const page of this.#client.list(list.resource, { ...scope, signal: deadline.signal })) {
          items.push(...page.items.slice(0, MAX_ITEMS));
          if (items.length >= MAX_ITEMS) break;
        }
      }
      list.detail = { items };
      // A list of all pods in a namespace is large and always changing, so don't repeat it just because one is
      // starting.
      const hasAllPods = list.scopes.every(({ labelSelector }) => labelSelector === "");
      list.isSteady = list.resource === resources.pods && (hasAllPods || areSteady(items));
    } catch (error) {
      const problem = isForbidden(error) ? "listing them is forbidden" : `listing them fails: ${whyFailed(error)}`;
      list.detail = { items: [], problem };
      list.isSteady = isForbidden(error);
    }
  }
}

function isNeeded({ neededAt, readAt }: CachedList): boolean {
  return neededAt > readAt;
}

/** Whether there are pods, and none starts, crashes or leaves. */
function areSteady(pods: readonly DeepReadonly<KubeObject>[]): boolean {
  const active = (pods as readonly DeepReadonly<Pod>[]).filter((pod) => !isFinishedPod(pod));
  return active.length > 0 && active.every(isRunning);
}

function isRunning({ metadata, status }: DeepReadonly<Pod>): boolean {
  const areRunning = status.containerStatuses?.every(({ state }) => state?.running) ?? false;
  return areRunning && metadata.deletionTimestamp === undefined;
}
