/** Returns an object without the undefined properties, for APIs that do not accept undefined. */
export function omitUndefined<T extends object>(options: T): { [K in keyof T]?: Exclude<T[K], undefined> } {
  const entries = Object.entries(options).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries) as { [K in keyof T]?: Exclude<T[K], undefined> };
}

/** Returns an object with a value for each of the keys. */
export function recordOf<K extends string, V>(keys: readonly K[], valueOf: (key: K) => V): Record<K, V> {
  return Object.fromEntries(keys.map((key) => [key, valueOf(key)])) as Record<K, V>;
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

  getOrInsertComputed(key: K, create: () => V): V {
    let value = this.get(key);
    if (value === undefined) this.set(key, (value = create()));
    return value;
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

/** Returns a function that calls `report` only the first time that it gets a key. It keeps all keys. */
export function oncePerKey<K, A extends unknown[]>(report: (key: K, ...rest: A) => void): (key: K, ...rest: A) => void {
  const reported = new Set<K>();
  return (key, ...rest) => {
    if (reported.has(key)) return;
    reported.add(key);
    report(key, ...rest);
  };
}

/** Counts the matching items by binary search. They must come before all others. */
export function countLeading<T>(items: readonly T[], matches: (item: T) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (matches(items[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low;
}
