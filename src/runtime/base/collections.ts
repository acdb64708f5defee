/** Returns an object without the undefined properties, for APIs that do not accept undefined. */
export function omitUndefined<T extends object>(options: T): { [K in keyof T]?: Exclude<T[K], undefined> } {
  const entries = Object.entries(options).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries) as { [K in keyof T]?: Exclude<T[K], undefined> };
}

/** Returns an object with a value for each of the keys. */
export function recordOf<K extends string, V>(keys: readonly K[], valueOf: (key: K) => V): Record<K, V> {
  return Object.fromEntries(keys.map((key) => [key, valueOf(key)])) as Record<K, V>;
}

/** Returns the value of a key in a map. Creates and stores it if it is missing. */
export function getOrCreate<K, V>(map: Pick<BoundedMap<K, V>, "get" | "set">, key: K, create: () => NoInfer<V>): V {
  let value = map.get(key);
  if (value === undefined) map.set(key, (value = create()));
  return value;
}

/** A map with a maximum size that removes the least recently used entry. */
export class BoundedMap<K, V> {
  readonly #capacity: number;
  readonly #entries: Map<K, V> = new Map();

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  get(key: K): V | undefined {
    const value = this.#entries.get(key);
    if (value === undefined) return undefined;
    this.#entries.delete(key);
    this.#entries.set(key, value);
    return value;
  }

  set(key: K, value: V): void {
    this.#entries.delete(key);
    this.#entries.set(key, value);
    if (this.#entries.size <= this.#capacity) return;
    for (const oldest of this.#entries.keys()) {
      this.#entries.delete(oldest);
      return;
    }
  }

  delete(key: K): void {
    this.#entries.delete(key);
  }

  /** Does not count as use. */
  peek(key: K): V | undefined {
    return this.#entries.get(key);
  }

  /** Does not count as use. */
  values(): MapIterator<V> {
    return this.#entries.values();
  }
}

/** A binary min-heap with at most one entry per key. Entries can be changed and deleted in O(log n). Equal entries keep their order. */
export class KeyedHeap<K> {
  readonly #entries: HeapEntry<K>[] = [];
  readonly #positions: Map<K, number> = new Map();
  #sequence = 0;

  get size(): number {
    return this.#entries.length;
  }

  has(key: K): boolean {
    return this.#positions.has(key);
  }

  peek(): { key: K; order: number } | undefined {
    return this.#entries[0];
  }

  /** Adds or moves a key. */
  set(key: K, order: number): void {
    const at = this.#positions.get(key);
    if (at === undefined) {
      this.#entries.push({ key, order, sequence: this.#sequence++ });
      this.#positions.set(key, this.#entries.length - 1);
      this.#rise(this.#entries.length - 1);
      return;
    }
    this.#at(at).order = order;
    this.#rise(at);
    this.#sink(this.#positions.get(key) ?? at);
  }

  pop(): { key: K; order: number } | undefined {
    const first = this.#entries[0];
    if (first) this.delete(first.key);
    return first;
  }

  delete(key: K): boolean {
    const at = this.#positions.get(key);
    if (at === undefined) return false;
    const last = this.#entries.pop();
    this.#positions.delete(key);
    if (last && at < this.#entries.length) {
      this.#entries[at] = last;
      this.#positions.set(last.key, at);
      this.#rise(at);
      this.#sink(this.#positions.get(last.key) ?? at);
    }
    return true;
  }

  #rise(from: number): void {
    let at = from;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (!this.#before(at, parent)) return;
      this.#swap(at, parent);
      at = parent;
    }
  }

  #sink(from: number): void {
    let at = from;
    for (;;) {
      const left = 2 * at + 1;
      const right = left + 1;
      let least = at;
      if (left < this.#entries.length && this.#before(left, least)) least = left;
      if (right < this.#entries.length && this.#before(right, least)) least = right;
      if (least === at) return;
      this.#swap(at, least);
      at = least;
    }
  }

  #before(a: number, b: number): boolean {
    const x = this.#at(a);
    const y = this.#at(b);
    return x.order < y.order || (x.order === y.order && x.sequence < y.sequence);
  }

  #swap(a: number, b: number): void {
    const x = this.#at(a);
    const y = this.#at(b);
    this.#entries[a] = y;
    this.#entries[b] = x;
    this.#positions.set(x.key, b);
    this.#positions.set(y.key, a);
  }

  #at(index: number): HeapEntry<K> {
    return this.#entries[index] as HeapEntry<K>;
  }
}

interface HeapEntry<K> {
  readonly key: K;
  order: number;
  readonly sequence: number;
}
