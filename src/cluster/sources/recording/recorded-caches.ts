import { isRecord, type Json, type Sample } from "../../../library/base/index.ts";
import { groupVersionOf } from "../../../library/kube/index.ts";
import { CacheLag, HeadTable, type RemoteCacheStatus } from "../../../lag/index.ts";
import { knownScope, parseTargetMetrics, ThrottlingDetector } from "../../../lag/targets/index.ts";
import { itemTypeOf } from "../dump/format.ts";
import type { ScrapedProcess } from "../source.ts";
import type { RecordedLine } from "./format.ts";

/** The history of the latest resourceVersion of one type, from the recorded lists and watch events. */
interface TypeHead {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  readonly table: HeadTable;
  /** Whether only some namespaces were recorded, so that changes in the others are unknown. */
  isPartial: boolean;
}

const EMPTY = new HeadTable();

interface RecordedCache {
  readonly lag: CacheLag;
  readonly labels: Omit<RemoteCacheStatus, "lag" | "storeVersion">;
  storeVersion: string;
}

interface RecordedScrape extends Pick<ScrapedProcess, "queues"> {
  readonly at: number;
  /**
   * A failed scrape isn't recorded, so we assume that the target is down if there's no new one within two intervals.
   */
  readonly validUntil: number;
  readonly isLeader: boolean | undefined;
  readonly throttling: ThrottlingDetector;
}

/** The scrape interval to assume until a target's second scrape shows the real one. */
const FIRST_INTERVAL_MS = 30_000;

/**
 * Computes the cache lag of the targets in a replay.
 *
 * Suppose that the recording has a Job event with resourceVersion 120 at 09:00:00, and a scrape at 09:00:30 in which
 * the target's Job cache is still at 100. That cache is then at least 30 s behind. An upper bound also needs a list
 * with `sentAt`. Types, caches and targets are remembered until the replay ends.
 *
 * Unlike a live sidecar, this doesn't recognize a standby replica's caches, restarts, several processes behind one
 * address, or irregular plurals.
 */
export class RecordedCaches {
  readonly #heads: Map<string, TypeHead> = new Map();
  readonly #caches: Map<string, RecordedCache> = new Map();
  readonly #scrapes: Map<string, RecordedScrape> = new Map();
  #now = 0;

  apply(line: RecordedLine): void {
    this.#now = line.at;
    if (line.type === "LISTED") this.#addList(line.object, line);
    if (line.type === "ADDED" || line.type === "MODIFIED" || line.type === "DELETED") {
      this.#headOf(line.object)?.table.event(resourceVersionIn(line.object), line.at);
    }
    if (line.type === "BOOKMARK") this.#headOf(line.object)?.table.bookmark(resourceVersionIn(line.object));
    if (line.type === "TARGET") this.#addScrape(line.target, line.samples, line.sentAt ?? line.at);
  }

  statuses(): readonly RemoteCacheStatus[] {
    return [...this.#caches.values()].map(({ labels, storeVersion, lag }) => ({
      ...labels,
      storeVersion,
      lag: lag.status(),
    }));
  }

  processes(now: number): readonly ScrapedProcess[] {
    return [...this.#scrapes].flatMap(([name, { validUntil, isLeader, queues, throttling }]) => {
      if (now > validUntil || isLeader === false) return [];
      const own = [...this.#caches.values()].filter(({ labels }) => labels.target === name);
      return {
        name,
        queues,
        isThrottled: throttling.isThrottled,
        caches: own.map(({ labels, lag }) => ({ ...labels, state: lag.status().state })),
      };
    });
  }

  #addList(
    list: Json,
    { sentAt = Number.NEGATIVE_INFINITY, namespace }: { sentAt?: number | undefined; namespace?: string },
  ): void {
    const head = this.#headOf(itemTypeOf(list) ?? {});
    if (!head) return;
    const { table } = head;
    if (namespace !== undefined) head.isPartial = true;
    const [version, respondedAt] = [resourceVersionIn(list), this.#now];
    const outcome = table.read({ version, sentAt, respondedAt, source: "list", newestBefore: table.newest });
    // Events between the end of the watch and this list are unknown.
    if (outcome === "kept") table.skipTo(version, respondedAt);
  }

  #headOf({ apiVersion, kind }: Json): TypeHead | undefined {
    if (typeof apiVersion !== "string" || typeof kind !== "string") return undefined;
    const create = (): TypeHead => ({ ...groupVersionOf(apiVersion), kind, table: new HeadTable(), isPartial: false });
    return this.#heads.getOrInsertComputed(`${apiVersion} ${kind}`, create);
  }

  #addScrape(target: string, samples: readonly Sample[], sentAt: number): void {
    const metrics = parseTargetMetrics({ samples, types: new Map(), duplicates: 0, malformed: 0 });
    const at = this.#now;
    const intervalMs = at - (this.#scrapes.get(target)?.at ?? at - FIRST_INTERVAL_MS);
    const throttling = this.#scrapes.get(target)?.throttling ?? new ThrottlingDetector();
    throttling.observe(metrics);
    this.#scrapes.set(target, {
      throttling,
      at,
      validUntil: at + 2 * intervalMs,
      isLeader: metrics.isLeader,
      queues: metrics.queues,
    });
    for (const { storeVersion, ...exported } of metrics.caches) {
      const labels = { target, ...exported };
      const key = [target, labels.name, labels.group, labels.version, labels.resource].join("\n");
      const cache = this.#caches.getOrInsertComputed(key, () => ({ lag: this.#lagOf(labels), labels, storeVersion }));
      cache.storeVersion = storeVersion;
      cache.lag.observe({ version: storeVersion, sentAt, receivedAt: this.#now });
    }
  }

  #lagOf(labels: RecordedCache["labels"]): CacheLag {
    const now = (): number => this.#now;
    const head = (): TypeHead | undefined => this.#headNamed(labels);
    const known = knownScope(labels.name, labels);
    return new CacheLag({
      head: {
        get table() {
          return head()?.table ?? EMPTY;
        },
        get unreliableReason() {
          if (head()?.isPartial) return "the recording contains only some namespaces";
          return head() ? undefined : "the recording contains no list of this type";
        },
        // A recording cannot be queried.
        probe: () => {},
        cover: () => {},
      },
      // The recorded events are unfiltered, so they may include changes that a filtered cache never receives.
      scope: known && known.fieldSelector === undefined ? "all" : "unknown",
      isTruncated: true,
      clock: { now, monotonic: now, setTimer: () => ({ cancel: () => {} }) },
    });
  }

  /** Finds the head by the labels of a metric. For `resource`, client-go uses the kind in lower case plus "s". */
  #headNamed({ group, version, resource }: RecordedCache["labels"]): TypeHead | undefined {
    return [...this.#heads.values()].find((head) => {
      return head.group === group && head.version === version && `${head.kind.toLowerCase()}s` === resource;
    });
  }
}

function resourceVersionIn({ metadata }: Json): string {
  const version = isRecord(metadata) ? metadata["resourceVersion"] : undefined;
  return typeof version === "string" ? version : "";
}
