import { type Clock, Heap, type HeapItem, type Timer } from "../../base/index.ts";
import type { DelayedAdd, Trigger } from "./triggers.ts";

/** State of one key in the queue. Removed once no worker has the key and nothing is pending. */
export interface Item<K> extends HeapItem {
  readonly key: K;
  /** `ready`: must be processed now, or as soon as the current worker is done with it. */
  pending: "none" | "delayed" | "ready";
  running: boolean;
  startedAt: number;
  priority: number;
  triggers: Trigger[];
  moreTriggers: number;
  addedAt: number;
  readyAt: number;
  lastAddedAt: number;
  /** The delayed add that is pending, or that has become due. */
  delayed: DelayedAdd | undefined;
  /** Time at which the item became available to workers, and its neighbors in that order. */
  availableAt: number;
  newer: Item<K> | undefined;
  older: Item<K> | undefined;
}

export function newItem<K>(key: K): Item<K> {
  return {
    key,
    pending: "none",
    running: false,
    startedAt: 0,
    priority: 0,
    triggers: [],
    moreTriggers: 0,
    addedAt: 0,
    readyAt: 0,
    lastAddedAt: 0,
    delayed: undefined,
    order: 0,
    sequence: 0,
    heapIndex: 0,
    availableAt: 0,
    newer: undefined,
    older: undefined,
  };
}

/** Once the oldest key has aged, it gets one turn in this many. The comment on `AvailableItems` says why. */
const AGED_SHARE = 10;

/**
 * The items that a worker could take now. Hands out the highest priority first, then the oldest.
 *
 * **Aging** prevents starvation: once the oldest item has waited for `agingMs`, at least every tenth item handed out is the oldest one.
 * So an aged item with m older ones leaves within 10 (m + 1) steps, whatever is added meanwhile. Aged items do not simply get priority 0:
 * after a start, all objects of the initial list age together, and every change would have to wait behind them. One in ten leaves enough
 * for urgent work at 90 % load, and drains low priorities within seconds under overload (the starvation in
 * https://github.com/kubernetes-sigs/controller-runtime/issues/3496).
 */
export class AvailableItems<K> {
  readonly #agingMs: number;
  readonly #byPriority: Heap<Item<K>> = new Heap();
  /** Both ends of a linked list, so that an item can leave from the middle in constant time. */
  #oldest: Item<K> | undefined;
  #newest: Item<K> | undefined;
  /** How many items have gone ahead of the oldest one since it aged. */
  #passedOver = 0;

  constructor(agingMs: number) {
    this.#agingMs = agingMs;
  }

  get size(): number {
    return this.#byPriority.size;
  }

  get oldest(): Item<K> | undefined {
    return this.#oldest;
  }

  add(item: Item<K>, now: number): void {
    item.availableAt = now;
    this.#byPriority.push(item, -item.priority);
    item.older = this.#newest;
    if (this.#newest) this.#newest.newer = item;
    else this.#oldest = item;
    this.#newest = item;
  }

  /** Call this after raising the item's priority. */
  priorityRaised(item: Item<K>): void {
    this.#byPriority.move(item, -item.priority);
  }

  take(now: number): Item<K> | undefined {
    const item = this.#next(now);
    if (item) this.remove(item);
    return item;
  }

  remove(item: Item<K>): void {
    this.#byPriority.remove(item);
    if (item.older) item.older.newer = item.newer;
    else this.#oldest = item.newer;
    if (item.newer) item.newer.older = item.older;
    else this.#newest = item.older;
    item.older = undefined;
    item.newer = undefined;
  }

  #next(now: number): Item<K> | undefined {
    const urgent = this.#byPriority.first;
    const oldest = this.#oldest;
    if (!oldest || oldest === urgent) {
      this.#passedOver = 0;
      return oldest;
    }
    if (now - oldest.availableAt < this.#agingMs) return urgent;
    this.#passedOver += 1;
    if (this.#passedOver < AGED_SHARE) return urgent;
    this.#passedOver = 0;
    return oldest;
  }
}

/** Items with a delayed add. One timer serves all of them. */
export class DelayedItems<K> {
  readonly #clock: Clock;
  readonly #onDue: (item: Item<K>, now: number) => void;
  #heap: Heap<Item<K>> = new Heap();
  #timer: Timer | undefined;
  #timerAt: number = Number.POSITIVE_INFINITY;

  constructor(clock: Clock, onDue: (item: Item<K>, now: number) => void) {
    this.#clock = clock;
    this.#onDue = onDue;
  }

  get size(): number {
    return this.#heap.size;
  }

  get items(): readonly Item<K>[] {
    return this.#heap.items;
  }

  add(item: Item<K>, dueAt: number): void {
    this.#heap.push(item, dueAt);
    this.#setTimer();
  }

  /** Leaves the timer as it is, so it may fire when nothing is due. */
  remove(item: Item<K>): void {
    this.#heap.remove(item);
  }

  /** Calls `onDue` for every due item. The queue does not rely on the timer alone, because a busy event loop delays timers. */
  release(now: number): void {
    for (let item = this.#heap.first; item && item.order <= now; item = this.#heap.first) {
      this.#heap.remove(item);
      this.#onDue(item, now);
    }
  }

  clear(): void {
    this.#timer?.cancel();
    this.#timerAt = Number.POSITIVE_INFINITY;
    this.#heap = new Heap();
  }

  #setTimer(): void {
    const { first } = this.#heap;
    if (!first || first.order >= this.#timerAt) return;
    this.#timer?.cancel();
    this.#timerAt = first.order;
    this.#timer = this.#clock.setTimer(() => this.#fire(), first.order - this.#clock.monotonic());
  }

  #fire(): void {
    this.#timerAt = Number.POSITIVE_INFINITY;
    this.release(this.#clock.monotonic());
    this.#setTimer();
  }
}
