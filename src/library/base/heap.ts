/** The position of an item in the one heap that contains it. Only that heap changes it. */
export interface HeapItem {
  order: number;
  sequence: number;
  heapIndex: number;
}

/**
 * A binary heap: the lowest `order` first, equal items in the order in which they were pushed. Items store their own position, so that
 * any item can be moved or removed without a lookup. An item can be in one heap at a time.
 */
export class Heap<T extends HeapItem> {
  readonly #items: T[] = [];
  #sequence = 0;

  get size(): number {
    return this.#items.length;
  }

  get items(): readonly T[] {
    return this.#items;
  }

  get first(): T | undefined {
    return this.#items[0];
  }

  push(item: T, order: number): void {
    item.order = order;
    item.sequence = this.#sequence++;
    this.#items.push(item);
    this.#rise(item, this.#items.length - 1);
  }

  /** The item keeps its place among equals. */
  move(item: T, order: number): void {
    item.order = order;
    this.#settle(item, item.heapIndex);
  }

  remove(item: T): void {
    const last = this.#items.pop();
    if (last && last !== item) this.#settle(last, item.heapIndex);
  }

  #settle(item: T, from: number): void {
    this.#rise(item, from);
    if (item.heapIndex === from) this.#sink(item, from);
  }

  #rise(item: T, from: number): void {
    let at = from;
    while (at > 0) {
      const up = (at - 1) >> 1;
      const parent = this.#items[up] as T;
      if (!isBefore(item, parent)) break;
      this.#put(parent, at);
      at = up;
    }
    this.#put(item, at);
  }

  #sink(item: T, from: number): void {
    let at = from;
    for (;;) {
      const left = 2 * at + 1;
      if (left >= this.#items.length) break;
      let down = this.#items[left] as T;
      const right = this.#items[left + 1];
      if (right && isBefore(right, down)) down = right;
      if (!isBefore(down, item)) break;
      const next = down.heapIndex;
      this.#put(down, at);
      at = next;
    }
    this.#put(item, at);
  }

  #put(item: T, at: number): void {
    this.#items[at] = item;
    item.heapIndex = at;
  }
}

function isBefore(a: HeapItem, b: HeapItem): boolean {
  return a.order < b.order || (a.order === b.order && a.sequence < b.sequence);
}

interface KeyedItem<K> extends HeapItem {
  readonly key: K;
}

/** A `Heap` of keys, for values that cannot store their position. Has each key at most once. */
export class KeyedHeap<K> {
  readonly #heap: Heap<KeyedItem<K>> = new Heap();
  readonly #items: Map<K, KeyedItem<K>> = new Map();

  get size(): number {
    return this.#items.size;
  }

  has(key: K): boolean {
    return this.#items.has(key);
  }

  peek(): { key: K; order: number } | undefined {
    return this.#heap.first;
  }

  /** Adds or moves a key. */
  set(key: K, order: number): void {
    const known = this.#items.get(key);
    if (known) return this.#heap.move(known, order);
    const item = { key, order, sequence: 0, heapIndex: 0 };
    this.#items.set(key, item);
    this.#heap.push(item, order);
  }

  pop(): { key: K; order: number } | undefined {
    const { first } = this.#heap;
    if (first) this.delete(first.key);
    return first;
  }

  delete(key: K): boolean {
    const item = this.#items.get(key);
    if (item) this.#heap.remove(item);
    return this.#items.delete(key);
  }
}
