import { type Clock, sleep } from "../../src/library/base/index.ts";
import { ExpositionParser, type ScrapeSource, type ScrapeResult, type Target } from "../../src/lag/targets/index.ts";
import type { CacheScope } from "../../src/lag/index.ts";

/** A cache in the metrics of the target. */
export interface FakeStore {
  readonly name?: string;
  readonly group?: string;
  readonly version?: string;
  readonly resource: string;
  value: string | number;
}

/** A target without a network connection. Tests set its metrics. */
export class FakeTarget implements ScrapeSource {
  readonly clock: Clock;
  readonly stores: FakeStore[] = [];
  /** Unix time in seconds. Undefined if the target does not export it. */
  startedAt: number | undefined = 1_700_000_000;
  /** More lines of its metrics. */
  more = "";
  /** Makes scrapes fail. */
  failure: Error | undefined;
  /** Delay of the response. */
  delayMs = 0;
  reads = 0;
  closed = false;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Adds a cache, by default of kube-controller-manager. */
  store(store: FakeStore): FakeStore {
    this.stores.push(store);
    return store;
  }

  as(name: string, scope?: CacheScope): Target {
    return { name, address: `http://${name}.test/metrics`, source: this, ...(scope ? { scope } : {}) };
  }

  async read({ wanted, signal }: Parameters<ScrapeSource["read"]>[0]): Promise<ScrapeResult> {
    this.reads += 1;
    await sleep(this.clock, this.delayMs, signal);
    if (this.failure) throw this.failure;
    const parser = new ExpositionParser(wanted);
    parser.push(Buffer.from(this.#page()));
    return parser.end();
  }

  close(): Promise<void> {
    this.closed = true;
    return Promise.resolve();
  }

  #page(): string {
    const started = this.startedAt === undefined ? "" : `process_start_time_seconds ${this.startedAt}\n`;
    const stores = this.stores.map(
      ({ name = "kube-controller-manager", group = "", version = "v1", resource, value }) =>
        `informer_store_resource_version{name="${name}",group="${group}",version="${version}",resource="${resource}"} ${value}\n`,
    );
    return started + stores.join("") + this.more;
  }
}
