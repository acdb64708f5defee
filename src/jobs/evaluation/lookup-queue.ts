import type { Resource } from "../../library/kube/index.ts";

/**
 * A request for objects that a check needs and no cache holds: those with a name or a label, the Events about one UID, the Events of the
 * Jobs and pods whose names have one stem, or all objects of a type.
 */
export interface Lookup {
  readonly resource: Resource;
  /** Undefined for cluster-scoped types. */
  readonly namespace: string | undefined;
  readonly by: "name" | "label" | "about" | "stem" | "type";
  readonly label?: string;
  readonly value: string;
}

/** Lookups that one list can serve. They differ only in their values and namespaces. */
export interface LookupBatch {
  readonly lookups: readonly [Lookup, ...Lookup[]];
  /** The namespace to list. Undefined lists all. */
  readonly namespace: string | undefined;
  /** The page limit. A longer list needs more requests than it saves. */
  readonly maxPages: number;
}

/** From this many similar lookups on, one list of a namespace is cheaper than a list for each. */
const BATCH_FROM = 9;
/** From this many lists of namespaces on, one list of the cluster is cheaper. */
const CLUSTER_FROM = 50;
/** A namespace's list may always have this many pages: 10,000 objects. */
const MIN_PAGES = 20;

/**
 * Queues the lookups of one type, and merges similar ones into one list.
 *
 * Suppose that 200 pods in a namespace are stuck, and each needs its Events. One list of the namespace's Events is
 * cheaper than 200 filtered ones, unless the namespace has a huge number. So a merged list gets a page limit, and if it
 * exceeds that, its lookups are put back and sent separately. We remember that until the queue is empty.
 *
 * Lookups that differ only in `value` are a "family". Families take turns, so that a large one can't starve the others.
 */
export class LookupQueue {
  readonly #mayListCluster: boolean;
  readonly #families: Map<string, Set<Lookup>> = new Map();
  /** For each family whose merged list was too long, how many lookups it takes to justify another try. */
  readonly #needed: Map<string, number> = new Map();

  constructor(mayListCluster: boolean) {
    this.#mayListCluster = mayListCluster;
  }

  add(lookup: Lookup): void {
    this.#families.getOrInsertComputed(familyOf(lookup), () => new Set()).add(lookup);
  }

  /** Queues a batch again whose list exceeded `maxPages`. Its lookups then get narrower lists. */
  putBack({ lookups, namespace, maxPages }: LookupBatch): void {
    this.#needed.set(familyOf({ ...lookups[0], namespace }), 2 * maxPages);
    for (const lookup of lookups) this.add(lookup);
  }

  /** Returns one lookup, a family if it is large enough, or the families of all namespaces if they are many. */
  take(): LookupBatch | undefined {
    const [next] = this.#families;
    const [first] = next?.[1] ?? [];
    if (!next || !first) {
      this.#needed.clear();
      return undefined;
    }
    const [family, lookups] = next;
    const clusterLookups = this.#takeCluster(first);
    if (clusterLookups) return clusterLookups;
    const { namespace } = first;
    this.#families.delete(family);
    lookups.delete(first);
    if (this.#isBatch(first, family, lookups.size + 1)) {
      return { lookups: [first, ...lookups], namespace, maxPages: Math.max(MIN_PAGES, lookups.size + 1) };
    }
    if (lookups.size > 0) this.#families.set(family, lookups);
    return { lookups: [first], namespace, maxPages: Number.POSITIVE_INFINITY };
  }

  /** Lookups by stem are always merged, because each needs the same list. */
  #isBatch({ by }: Lookup, family: string, size: number): boolean {
    return by === "stem" || size >= (this.#needed.get(family) ?? BATCH_FROM);
  }

  #takeCluster(first: Lookup): LookupBatch | undefined {
    if (!this.#mayListCluster || this.#families.size === 1) return undefined;
    const cluster = familyOf({ ...first, namespace: undefined });
    const families = [...this.#families].filter(([family]) => family.endsWith(cluster));
    const lists = families.reduce(
      (sum, [family, { size }]) => sum + (this.#isBatch(first, family, size) ? 1 : size),
      0,
    );
    if (lists < (this.#needed.get(cluster) ?? CLUSTER_FROM)) return undefined;
    for (const [family] of families) this.#families.delete(family);
    const others = families.flatMap(([, lookups]) => [...lookups]).filter((lookup) => lookup !== first);
    return { lookups: [first, ...others], namespace: undefined, maxPages: lists };
  }
}

function familyOf({ namespace = "", by, label = "" }: Lookup): string {
  return `${namespace} ${by} ${label}`;
}
