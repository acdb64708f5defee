// Splits the reconciles that count as changes by the event behind them. go/stalewatch/internal/triggers/origin.go follows the same rules.
import type { Counter, Meter, MetricDefinition } from "../../base/index.ts";
import type { InformerEvent } from "../../cache/index.ts";
import type { KubeObject, Resource } from "../../kube/index.ts";

/** `spec`: the reconciled object was created or deleted, or got a new generation. `event`: any other change by another client. */
const origins = ["own_write", "spec", "event"] as const;
export type ChangeOrigin = (typeof origins)[number];

type OriginMetric = MetricDefinition<"controller" | "origin" | "group" | "resource">;

function originMetric(name: string, help: string): OriginMetric {
  const labels = { controller: "open", origin: origins, group: "open", resource: "open" } as const;
  return { name, type: "counter", help, labels, stability: "ALPHA" };
}

const changeReconciles: OriginMetric = originMetric(
  "stalewatch_change_reconciles_total",
  "Total reconciles triggered by a watch event, by resource type and by whether the controller's own write caused it.",
);
const changeSeconds: OriginMetric = originMetric(
  "stalewatch_change_seconds_total",
  "Total worker time spent on the reconciles counted in stalewatch_change_reconciles_total.",
);

export const originMetrics: readonly MetricDefinition[] = [changeReconciles, changeSeconds];

/** The event that is blamed for a reconcile. */
export interface BlamedEvent {
  readonly resource: Resource;
  readonly version: string;
  readonly isSpec: boolean;
}

/** The reconciles since the start for one origin and resource type. */
export interface OriginAccount {
  readonly origin: ChangeOrigin;
  readonly resource: Resource;
  readonly count: number;
  readonly ms: number;
}

interface Series {
  readonly account: { -readonly [K in keyof OriginAccount]: OriginAccount[K] };
  readonly reconciles: Counter;
  readonly seconds: Counter;
}

/**
 * We keep two generations of written versions, each up to this size. So a write is recognized until at least this many
 * others have followed it.
 */
const REMEMBERED_WRITES = 8_192;

/**
 * Attributes each reconcile to one event, so that `tune` can tell real changes from work that the controller causes
 * itself.
 *
 * Suppose that a reconcile updates the status, and a user edits the spec before the next one starts. Both events
 * enqueue the key, but the edit would have caused a reconcile anyway, so it gets the blame. In general, we blame the
 * first event that the controller didn't cause, or else its own last write. A key's event is forgotten when its
 * reconcile starts.
 */
export class ChangeOrigins {
  readonly #controller: string;
  readonly #meter: Meter;
  readonly #blamed: Map<string, BlamedEvent> = new Map();
  readonly #series: Map<Resource, Partial<Record<ChangeOrigin, Series>>> = new Map();
  #written: Set<string> = new Set();
  #writtenEarlier: Set<string> = new Set();

  constructor(controller: string, meter: Meter) {
    this.#controller = controller;
    this.#meter = meter;
  }

  /** A write of a reconcile has changed an object, which now has this version. */
  wrote(version: string): void {
    if (this.#written.size >= REMEMBERED_WRITES) {
      this.#writtenEarlier = this.#written;
      this.#written = new Set();
    }
    this.#written.add(version);
  }

  /** `isOfKey` says that the event is about the reconciled object itself. */
  enqueued(key: string, resource: Resource, event: InformerEvent<KubeObject>, isOfKey: boolean): void {
    const earlier = this.#blamed.get(key);
    if (earlier && !this.#isOwn(earlier)) return;
    const { generation, resourceVersion: version } = event.object.metadata;
    const isSpec = isOfKey && (event.type !== "update" || !generation || generation !== event.old.metadata.generation);
    this.#blamed.set(key, { resource, version, isSpec });
  }

  /** Call it when a reconcile starts. Later events belong to the next one. */
  take(key: string): BlamedEvent | undefined {
    const event = this.#blamed.get(key);
    if (event) this.#blamed.delete(key);
    return event;
  }

  /** Passes the event of a skipped reconcile on to the next one. */
  putBack(key: string, event: BlamedEvent): void {
    if (!this.#isOwn(event) || !this.#blamed.has(key)) this.#blamed.set(key, event);
  }

  /** An event often arrives before the response to its write, so its origin is only known once the reconcile has ended. */
  count(event: BlamedEvent, ms: number): ChangeOrigin {
    const origin = this.#isOwn(event) ? "own_write" : event.isSpec ? "spec" : "event";
    const series = this.#series.getOrInsertComputed(event.resource, () => ({}));
    const { account, reconciles, seconds } = (series[origin] ??= this.#createSeries(origin, event.resource));
    account.count += 1;
    account.ms += ms;
    reconciles.inc();
    seconds.inc(ms / 1_000);
    return origin;
  }

  accounts(): readonly OriginAccount[] {
    return [...this.#series.values()].flatMap((series) => Object.values(series).map(({ account }) => ({ ...account })));
  }

  #isOwn({ version }: BlamedEvent): boolean {
    return this.#written.has(version) || this.#writtenEarlier.has(version);
  }

  #createSeries(origin: ChangeOrigin, resource: Resource): Series {
    const labels = { controller: this.#controller, origin, group: resource.group, resource: resource.resource };
    return {
      account: { origin, resource, count: 0, ms: 0 },
      reconciles: this.#meter.counter(changeReconciles).labels(labels),
      seconds: this.#meter.counter(changeSeconds).labels(labels),
    };
  }
}
