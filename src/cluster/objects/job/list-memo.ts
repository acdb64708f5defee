/** Up to this length, recomputing a value costs less than an entry in a WeakMap, whose value survives until a full garbage collection. */
const SHORT_LIST = 16;

/** Remembers what was computed from a list that does not change. An entry lives only as long as its list. */
export class ListMemo<Item, Value> {
  readonly #byLongList: WeakMap<readonly Item[], Value> = new WeakMap();
  #last: { readonly list: readonly Item[]; readonly value: Value } | undefined;

  get(list: readonly Item[], compute: () => Value): Value {
    if (list.length > SHORT_LIST) return this.#byLongList.getOrInsertComputed(list, compute);
    if (this.#last?.list !== list) this.#last = { list, value: compute() };
    return this.#last.value;
  }
}
