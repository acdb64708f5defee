import { type Env, type ExchangeRequest, resolveEnv, type Transport } from "../runtime/base/index.ts";
import { InformerSet } from "../runtime/cache/index.ts";
import { Listener, metricsApp } from "../runtime/server/index.ts";
import { KubeClient, resources } from "../runtime/kube/index.ts";
import { PrometheusMeter } from "../runtime/telemetry/index.ts";

/** A controller in another process, as far as the sidecar can tell: it caches Jobs and exports the version of its cache. */
export class ExternalController {
  readonly #events: DelayedEvents;
  readonly #listener: Listener;
  readonly #stop: AbortController = new AbortController();
  readonly #running: Promise<void>;

  private constructor(events: DelayedEvents, informers: InformerSet, listener: Listener) {
    this.#events = events;
    this.#listener = listener;
    this.#running = informers.run({ signal: this.#stop.signal });
  }

  static async start(
    name: string,
    transport: Pick<Transport, "exchange">,
    log: Env["log"],
  ): Promise<ExternalController> {
    const meter = new PrometheusMeter({ log, processMetrics: false });
    const env = resolveEnv({ log, meter });
    const events = new DelayedEvents(transport);
    const informers = new InformerSet({ client: new KubeClient({ transport: events, env }), name, env });
    const cache = informers.get(resources.jobs);
    const listener = await Listener.open({
      name,
      setBy: "--metrics-bind-address",
      address: "127.0.0.1:0",
      handler: metricsApp(meter, env),
      log,
    });
    // `open` returns undefined only for the address "0".
    const controller = new ExternalController(events, informers, listener as Listener);
    await cache.whenSynced();
    return controller;
  }

  get url(): string {
    return this.#listener.url;
  }

  /** From now on, the cache receives no events. */
  pause(): void {
    this.#events.pause();
  }

  /** Delivers the events that arrived in the meantime. */
  resume(): void {
    this.#events.resume();
  }

  async stop(): Promise<void> {
    this.resume();
    this.#stop.abort();
    await this.#running;
    await this.#listener.close(0);
  }
}

/** A transport that can delay watch events. */
export class DelayedEvents implements Transport {
  readonly exchange: Transport["exchange"];
  #resumed: PromiseWithResolvers<void> | undefined;

  constructor(transport: Pick<Transport, "exchange">) {
    this.exchange = async (request) => {
      const response = await transport.exchange(request);
      return isWatch(request) ? { ...response, body: this.#delayed(response.body) } : response;
    };
  }

  pause(): void {
    this.#resumed ??= Promise.withResolvers();
  }

  resume(): void {
    this.#resumed?.resolve();
    this.#resumed = undefined;
  }

  /** The connections belong to the wrapped transport. */
  close(): Promise<void> {
    return Promise.resolve();
  }

  async *#delayed(body: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of body) {
      await this.#resumed?.promise;
      yield chunk;
    }
  }
}

function isWatch({ path }: ExchangeRequest): boolean {
  return path.includes("watch=true");
}
