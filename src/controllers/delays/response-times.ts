import type { Env, SpanContext } from "../../library/base/index.ts";
import type { HeadWatch } from "../../lag/index.ts";
import { type Digest, PRECISION_MS, type ProfiledType } from "../../cluster/profiles/index.ts";
import { responseSeconds, runLatenessSeconds } from "../metrics.ts";
import type { OpenChange, WaitsListener } from "../followed/waits.ts";
import { type CommitBounds, commitBoundsOf } from "./commit-bounds.ts";
import { DelayAccount, type DelayBounds } from "./delay-account.ts";

export interface ResponseTimesOptions {
  /** Returns the tracker of the type's latest resourceVersion, if there is one. It bounds a commit even if Stalewatch's watch lags. */
  readonly headOf?: (type: ProfiledType, object: Digest) => Pick<HeadWatch, "table" | "unreliableReason"> | undefined;
  /** Receives the delay of each acknowledged generation, and returns its exemplar. */
  readonly onGeneration?: (type: ProfiledType, object: Digest, measured: DelayBounds) => SpanContext | undefined;
  readonly env: Pick<Env, "meter" | "clock">;
}

/**
 * Measures how long each controller takes to reconcile a change, and how late its periodic runs are, each with a lower
 * and an upper bound.
 *
 * Suppose that we receive a spec change, and the matching `observedGeneration` two seconds later. If our own watch was
 * lagging, that difference says little. So where a head table exists, we bound the commit time of both writes instead
 * (see commit-bounds.ts). The totals for a controller are kept for the life of the process.
 */
export class ResponseTimes {
  readonly #options: ResponseTimesOptions;
  readonly #responses: Map<string, DelayAccount> = new Map();
  readonly #lateness: Map<string, Map<string, DelayAccount>> = new Map();
  /** When each change was committed. Null if `headOf` has no tracker for it. Changes that cannot be measured have no entry. */
  readonly #committed: WeakMap<OpenChange, CommitBounds | null> = new WeakMap();

  constructor(options: ResponseTimesOptions) {
    this.#options = options;
  }

  responsesOf(controller: string): DelayAccount | undefined {
    return this.#responses.get(controller);
  }

  /** Returns the lateness of the controller's runs, by the name of their interval. */
  latenessOf(controller: string): ReadonlyMap<string, DelayAccount> {
    return this.#lateness.get(controller) ?? new Map();
  }

  /** Returns the listener that measures one type. `counts` is false while the type has never acknowledged anything. */
  listenerFor(type: ProfiledType, nameOf: () => string, counts: () => boolean): WaitsListener {
    const { headOf, onGeneration, env } = this.#options;
    return {
      onChange: (change, object) => {
        const head = headOf?.(type, object);
        const committed = head ? commitBoundsOf(head, object, env.clock.monotonic()) : null;
        if (committed !== undefined && counts()) this.#committed.set(change, committed);
      },
      onReconcile: (change, object, at) => {
        const measured = this.#measure(type, change, object, at);
        if (!measured) return;
        const controller = nameOf();
        const exemplar = typeof change.wanted === "number" ? onGeneration?.(type, object, measured) : undefined;
        const create = (): DelayAccount =>
          new DelayAccount(env.meter.histogram(responseSeconds).labels({ controller }));
        this.#responses
          .getOrInsertComputed(controller, create)
          .add({ ...measured, observedMs: at - change.sinceMs }, exemplar);
      },
      onRun: ({ name: interval }, lateMs) => {
        const controller = nameOf();
        const create = (): DelayAccount =>
          new DelayAccount(env.meter.histogram(runLatenessSeconds).labels({ controller, interval }));
        const accounts = this.#lateness.getOrInsertComputed(controller, () => new Map());
        const bounds = { lowerBoundMs: Math.max(0, lateMs - PRECISION_MS), upperBoundMs: lateMs + PRECISION_MS };
        accounts.getOrInsertComputed(interval, create).add(bounds, undefined);
      },
    };
  }

  #measure(type: ProfiledType, change: OpenChange, object: Digest, at: number): DelayBounds | undefined {
    const { headOf, env } = this.#options;
    const start = this.#committed.get(change);
    if (start === undefined) return undefined;
    if (start === null) return boundsByArrival(change, at);
    const head = headOf?.(type, object);
    const end = head && commitBoundsOf(head, object, env.clock.monotonic());
    if (!end || end.rewinds !== start.rewinds) return undefined;
    return { lowerBoundMs: Math.max(0, end.after - start.by), upperBoundMs: Math.max(0, end.by - start.after) };
  }
}

/** Assumes that Stalewatch's own watch delivers each event within a second. */
function boundsByArrival({ sinceMs }: OpenChange, at: number): DelayBounds {
  return { lowerBoundMs: Math.max(0, at - sinceMs - PRECISION_MS), upperBoundMs: at - sinceMs + PRECISION_MS };
}
