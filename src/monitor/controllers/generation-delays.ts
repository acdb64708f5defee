import type { InformerEvent } from "../../runtime/cache/index.ts";
import { type DeepReadonly, isComparableVersion, type KubeObject } from "../../runtime/kube/index.ts";
import { countBefore, type HeadView, type HeadWatch } from "../lag/index.ts";
import type { DelayBounds } from "./delay-account.ts";

/** An object whose controller reports the latest generation of the spec that it has seen. */
export interface ObservedObject extends KubeObject {
  status?: { observedGeneration?: number };
}

export interface GenerationDelaysOptions {
  /** Watches the same type and scope as the cache. */
  readonly head: Pick<HeadWatch, "table" | "doubt">;
  /** Monotonic time in milliseconds. */
  readonly now: () => number;
  readonly onDelay: (object: DeepReadonly<ObservedObject>, measured: DelayBounds) => void;
}

interface PendingChange {
  readonly generation: number;
  readonly committed: CommitBounds;
  /** Number of resourceVersion regressions before the change. */
  readonly rewinds: number;
}

/**
 * Measures how long a controller takes to observe a change of an object's spec. The API has no timestamps for this, so the head's probes
 * and watch events bound both times; changes without such bounds are not measured. Measures one change per object at a time.
 */
export class GenerationDelays {
  readonly #options: GenerationDelaysOptions;
  /** Changes that the controller has not observed, by the object's UID. */
  readonly #pending: Map<string, PendingChange> = new Map();
  /** Whether any object of the type has an observedGeneration. */
  #isObserved = false;

  constructor(options: GenerationDelaysOptions) {
    this.#options = options;
  }

  onEvent(event: InformerEvent<ObservedObject>): void {
    const { object, type, cause } = event;
    const { uid, generation = 0 } = object.metadata;
    if (type === "delete") return void this.#pending.delete(uid);
    const observed = object.status?.observedGeneration;
    this.#isObserved ||= observed !== undefined;
    this.#settle(event, observed ?? 0);
    const before = event.type === "update" ? (event.old.metadata.generation ?? 0) : 0;
    const isChange = cause === "watch" && generation > before && generation > (observed ?? 0);
    if (!isChange || !this.#isObserved || this.#pending.has(uid)) return;
    const committed = this.#commitBounds(object);
    const { rewinds } = this.#options.head.table;
    if (committed) this.#pending.set(uid, { generation, committed, rewinds });
  }

  #settle({ object, cause }: InformerEvent<ObservedObject>, observed: number): void {
    const { uid } = object.metadata;
    const pending = this.#pending.get(uid);
    if (!pending || observed < pending.generation) return;
    this.#pending.delete(uid);
    // The state in a list can have any age.
    const end = cause === "watch" ? this.#commitBounds(object) : undefined;
    if (!end || pending.rewinds !== this.#options.head.table.rewinds) return;
    const start = pending.committed;
    this.#options.onDelay(object, {
      lowerBoundMs: Math.max(0, end.after - start.by),
      upperBoundMs: Math.max(0, end.by - start.after),
    });
  }

  #commitBounds({ metadata: { resourceVersion } }: DeepReadonly<ObservedObject>): CommitBounds | undefined {
    const { head, now } = this.#options;
    const view = head.table.view();
    if (!view || head.doubt !== undefined || !isComparableVersion(resourceVersion)) return undefined;
    return commitBounds(view, BigInt(resourceVersion), now());
  }
}

/** A change was committed after one time, and by the other. Monotonic milliseconds. */
interface CommitBounds {
  readonly after: number;
  readonly by: number;
}

/**
 * The change was committed after the last read without it was sent, and before it arrived or a read with it was answered. Returns
 * undefined if there is no read without it, or if it is older than the table.
 */
function commitBounds(
  { start, points, reads }: HeadView,
  version: bigint,
  arrivedAt: number,
): CommitBounds | undefined {
  const without = countBefore(reads, (read) => read.version < version);
  const after = reads[without - 1]?.sentAt;
  if (after === undefined || version <= start) return undefined;
  const point = points[countBefore(points, ({ last }) => last < version)];
  const headArrival = point?.first === version ? point.firstArrival : Number.POSITIVE_INFINITY;
  const by = Math.min(arrivedAt, headArrival, reads[without]?.answeredAt ?? Number.POSITIVE_INFINITY);
  return { after, by };
}
