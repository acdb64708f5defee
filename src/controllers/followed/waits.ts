import { isOfKubernetes } from "../../library/kube/index.ts";
import {
  reconciledChangeAt,
  BURST_MS,
  isAcknowledged,
  type Digest,
  type ErrorReport,
  mayWait,
  type AwaitedReconcile,
  awaitedReconcile,
  type ObjectHistory,
  type ObjectArrival,
  PRECISION_MS,
  type ProfiledType,
  type ScheduledRun,
  seenChangeAt,
  type WaitStart,
  waitStartOf,
  type Wait,
  waitsAmong,
} from "../../cluster/profiles/index.ts";
import { ResponseStats } from "./response-stats.ts";

/** A change that the controller hasn't reconciled yet. */
export interface OpenChange extends WaitStart {
  readonly wanted: Digest["wanted"];
}

export interface WaitsListener {
  /** A watch has delivered this change. */
  onChange(change: OpenChange, object: Digest): void;
  /** A watch has delivered the reaction to it. */
  onReconcile(change: OpenChange, object: Digest, at: number): void;
  onRun(run: ScheduledRun, lateMs: number): void;
}

/** What `Waits` needs to know beyond the objects of its own type. */
export interface WaitsContext {
  readonly isOnce: boolean;
  workloadsOf(this: void, object: Digest): readonly Digest[];
  latestReport(): ErrorReport | undefined;
}

interface TrackedObject extends ObjectHistory {
  object: Digest;
  /** Oldest first. */
  changes: readonly OpenChange[];
  skewMs: number;
  activeSinceMs: number;
  changedAt: number;
}

const NONE: readonly OpenChange[] = [];
/** The most open changes that we track per object. Any further ones are covered by the last. */
const MAX_CHANGES = 8;
const NEVER = Number.NEGATIVE_INFINITY;

/**
 * Follows the objects of one type that one controller is responsible for: which of them are waiting, and what the
 * controller has reconciled.
 *
 * Suppose that a user edits a Deployment, so that its generation becomes 5. That opens a change, and the object waits.
 * When `observedGeneration` reaches 5, the change is closed, and we've learned that the controller and its watch work.
 * A write that doesn't react to a change proves less, because it may come from a timer while the watch is dead.
 *
 * An object's open changes end when it no longer needs a reconcile, is paused, or is removed. The times of the
 * controller's last activity never expire. cluster/profiles/rules/ decides which open changes count as waits. All
 * times are wall time in milliseconds.
 */
export class Waits {
  readonly type: ProfiledType;
  /** When we last saw a reconcile happen, and when we last saw a periodic run. */
  lastReconcileAt: number = NEVER;
  lastRunAt: number = NEVER;
  /** The latest reconcile or run, including those that listed objects show. */
  lastTraceAt: number = NEVER;
  /** The latest write that listed objects show. It suggests that the controller is installed, but may come from a timer or a user. */
  lastListedWriteAt: number = NEVER;
  /** Some object has been reconciled. */
  hasReconciled = false;
  /** Some object shows that the type runs once, like a Job. */
  runsOnce = false;
  /** The latest write of any status. */
  lastStatusAt: number = NEVER;
  /** Whether nothing is left that could run the controller. Set each time that its row is built. */
  isUninstalled = false;
  readonly stats: ResponseStats;
  /** The objects whose conditions quote a refusal of the API server, by UID. */
  readonly refused: Map<string, Digest> = new Map();
  readonly #listener: WaitsListener;
  readonly #surroundings: WaitsContext;
  readonly #entries: Map<string, TrackedObject> = new Map();
  /** The time of the newest change that was reconciled, and the due time of the newest run. */
  #reconciledUpTo: number = NEVER;
  #ranUpTo: number = NEVER;
  /** The time of the newest change that the controller has seen, although it has not acknowledged it. */
  #sawUpTo: number = NEVER;
  #usesFinalizer = false;

  constructor(type: ProfiledType, listener: WaitsListener, surroundings: WaitsContext) {
    this.#surroundings = surroundings;
    this.type = type;
    this.stats = new ResponseStats(type);
    this.#listener = listener;
  }

  get #isKnownProgram(): boolean {
    return this.type.policy.hasProfile || isOfKubernetes(this.type.group);
  }

  get size(): number {
    return this.#entries.size;
  }

  get(uid: string): Digest | undefined {
    return this.#entries.get(uid)?.object;
  }

  *objects(): Iterable<Digest> {
    for (const { object } of this.#entries.values()) yield object;
  }

  /** Whether the controller leaves the object alone on purpose. */
  isPaused({ state, isReconciled, hasFinalizer }: Digest): boolean {
    const isReleased =
      this.type.profile.releasesByFinalizer === true && this.#usesFinalizer && isReconciled && !hasFinalizer;
    return state === "paused" || isReleased;
  }

  set(object: Digest, observation: ObjectArrival): void {
    const { uid } = object.metadata;
    const known = this.#entries.get(uid);
    const entry = known ?? { object, changes: NONE, skewMs: 0, activeSinceMs: NEVER, changedAt: observation.at };
    const old = known?.object;
    entry.object = object;
    this.#entries.set(uid, entry);
    this.#noteFacts(object);
    const need = this.isPaused(object) ? undefined : awaitedReconcile(object);
    if (old) this.#compare(entry, old, need, observation);
    if (!observation.isLive) this.#inferPastReconciles(object, need);
    this.hasReconciled ||= object.isReconciled;
    this.lastStatusAt = Math.max(this.lastStatusAt, object.statusWrite?.at ?? NEVER);
    this.#sawUpTo = Math.max(this.#sawUpTo, seenChangeAt(object) ?? NEVER);
    this.stats.observe(object, old === undefined && !observation.isLive);
    if (need) this.#addChange(entry, need, old, observation);
    else entry.changes = NONE;
  }

  /**
   * Forgets an object. Its removal counts as a reaction if it was waiting for its deletion, or has left the profile's
   * field selector. Without `last`, its final state is unknown.
   */
  remove(uid: string, last: Digest | undefined, observation: ObjectArrival): void {
    const entry = this.#entries.get(uid);
    this.#entries.delete(uid);
    this.refused.delete(uid);
    if (!entry || !last) return;
    const { deletedAt, hasFinalizer } = entry.object;
    if (deletedAt !== undefined && hasFinalizer) this.stats.addDeletion(observation.at - deletedAt);
    const hasLeftSelection = this.type.profile.fieldSelector !== undefined && last.deletedAt === undefined;
    if (hasLeftSelection || awaitedReconcile(entry.object) === "DeletionWaiting")
      this.#markHandled(entry, entry.changes.length, observation);
    // A scheduler also reacts when it binds a pod that it had found unschedulable.
    if (hasLeftSelection) this.hasReconciled = true;
  }

  at(now: number): readonly Wait[] {
    const { type, stats, lastReconcileAt, lastRunAt, lastStatusAt, hasReconciled, isUninstalled } = this;
    const progress = { reconciledUpTo: this.#reconciledUpTo, ranUpTo: this.#ranUpTo, sawUpTo: this.#sawUpTo };
    const controller = {
      type,
      stats,
      lastReconcileAt,
      lastRunAt,
      lastStatusAt,
      hasReconciled,
      isUninstalled,
      ...progress,
    };
    const { isOnce, workloadsOf } = this.#surroundings;
    const others = { isOnce, workloadsOf, report: this.#surroundings.latestReport() };
    const entries = this.#entries.values().filter((entry) => mayWait(entry) && !this.isPaused(entry.object));
    return waitsAmong([...entries], this.size, { ...controller, ...others }, now);
  }

  #noteFacts(object: Digest): void {
    const { uid } = object.metadata;
    this.#usesFinalizer ||= object.hasFinalizer;
    this.runsOnce ||= object.showsRun === true;
    if (object.refusal) this.refused.set(uid, object);
    else this.refused.delete(uid);
  }

  #compare(entry: TrackedObject, old: Digest, need: AwaitedReconcile | undefined, observation: ObjectArrival): void {
    const { object, changes } = entry;
    const hasReacted = isReaction(object, old);
    if (hasReacted) {
      const handled = need
        ? changes.findLastIndex(({ wanted }) => isAcknowledged(object.handled, wanted)) + 1
        : changes.length;
      this.#markHandled(entry, handled, observation);
    }
    this.#compareActivity(entry, old, observation.at);
    // A change that isn't reconciled yet must not make an overdue run younger.
    if ((changes.length > 0 && hasReacted) || object.state !== old.state) entry.activeSinceMs = observation.at;
    if (observation.isLive && object.run?.dueAt !== old.run?.dueAt)
      this.#noteRun(entry, old, changes.length === 0, observation.at);
  }

  #compareActivity(entry: TrackedObject, old: Digest, at: number): void {
    const { work, request } = entry.object;
    if (old.request && !request) this.#noteReconcile(old.request.at ?? entry.changedAt, at);
    if (work?.name !== old.work?.name || Boolean(request) !== Boolean(old.request)) entry.changedAt = at;
  }

  /** Closes the object's oldest `count` changes, and records how long the controller took. */
  #markHandled(entry: TrackedObject, count: number, { at, isLive }: ObjectArrival): void {
    const handled = entry.changes.slice(0, count);
    const [first] = handled;
    if (!first) return;
    entry.changes = entry.changes.slice(count);
    const wasQueued = this.lastReconcileAt > first.sinceMs && this.#reconciledUpTo < first.sinceMs + BURST_MS;
    this.#noteReconcile(Math.max(...handled.map(({ sinceMs }) => sinceMs)), at);
    if (!isLive) return;
    if (entry.object.deletedAt === undefined) this.stats.addReconcile(at - first.sinceMs, wasQueued);
    this.#listener.onReconcile(first, entry.object, at);
  }

  #noteReconcile(changedAt: number, at: number): void {
    this.#reconciledUpTo = Math.max(this.#reconciledUpTo, changedAt);
    // Reactions that have waited in the cache arrive in any order.
    this.lastReconcileAt = Math.max(this.lastReconcileAt, at);
    this.lastTraceAt = this.lastReconcileAt;
  }

  #noteRun(entry: TrackedObject, { run: before, wanted }: Digest, isScheduled: boolean, at: number): void {
    const { run, wanted: wantedNow } = entry.object;
    // The due time moved without a run, for example because a user changed the interval.
    if (wanted !== wantedNow || (run?.lastAt !== undefined && run.lastAt === before?.lastAt)) return;
    const provenUntil = (before?.lastAt ?? NEVER) + entry.skewMs;
    entry.skewMs = measureSkew(run, at);
    if (!before || !run) return;
    this.lastRunAt = this.lastTraceAt = at;
    if (this.type.profile.schedule?.provesWatch) this.#reconciledUpTo = Math.max(this.#reconciledUpTo, provenUntil);
    else this.#ranUpTo = Math.max(this.#ranUpTo, Math.min(before.dueAt, at));
    if (isScheduled) this.#listener.onRun(before, Math.max(0, (run.lastAt ?? at) - before.dueAt));
  }

  /**
   * Infers past reactions from a listed object. Its last periodic run doesn't prove that the watch works, because a
   * controller with a dead watch may still have made that one run.
   */
  #inferPastReconciles(object: Digest, need: AwaitedReconcile | undefined): void {
    const changedAt =
      need || object.state !== "active" ? NEVER : (reconciledChangeAt(object, this.#isKnownProgram) ?? NEVER);
    const ranAt = object.run?.lastAt ?? NEVER;
    this.#reconciledUpTo = Math.max(this.#reconciledUpTo, changedAt);
    // Such a run shows that the cache had the run before it, one interval earlier.
    const intervalMs = this.type.profile.schedule?.provesWatch ? (object.run?.dueAt ?? 0) - ranAt : 0;
    const provenAt = ranAt - intervalMs;
    this.#ranUpTo = Math.max(this.#ranUpTo, provenAt);
    this.lastTraceAt = Math.max(this.lastTraceAt, changedAt, ranAt);
    if (object.isReconciled) this.lastListedWriteAt = Math.max(this.lastListedWriteAt, object.otherWrite?.at ?? NEVER);
  }

  #addChange(entry: TrackedObject, need: AwaitedReconcile, old: Digest | undefined, observation: ObjectArrival): void {
    const { object } = entry;
    if (need === "DeletionWaiting" && old?.deletedAt === undefined) entry.changes = NONE;
    const last = entry.changes.at(-1);
    if (last && (last.wanted === object.wanted || need === "DeletionWaiting" || entry.changes.length >= MAX_CHANGES))
      return;
    const known = { isKnown: old !== undefined, mayWriteFirst: !this.type.policy.reactsAtOnce };
    const change = { ...waitStartOf(object, need, observation, known), wanted: object.wanted };
    entry.changes = [...entry.changes, change];
    if (observation.isLive) this.#listener.onChange(change, object);
  }
}

function isReaction(object: Digest, old: Digest): boolean {
  return (
    object.handled !== old.handled ||
    (object.isReconciled && !old.isReconciled) ||
    (object.state === "failing" && old.state === "active") ||
    (old.hasFinalizer && !object.hasFinalizer)
  );
}

/**
 * Returns how far the controller's timestamp for a run is behind our clock. If a watch delivers a run, it has just
 * happened, whatever its timestamp says.
 */
function measureSkew(run: ScheduledRun | undefined, at: number): number {
  const behindMs = at - (run?.lastAt ?? at);
  return behindMs > 2 * PRECISION_MS ? behindMs : 0;
}
