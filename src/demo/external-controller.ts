import {
  type ExchangeRequest,
  type Log,
  resolveEnv,
  sleep,
  systemClock,
  type Transport,
} from "../library/base/index.ts";
import { InformerSet } from "../library/cache/index.ts";
import { Listener, metricsApp } from "../library/server/index.ts";
import { KubeClient, type Resource, resources } from "../library/kube/index.ts";
import { PrometheusMeter } from "../library/telemetry/index.ts";

/** A controller in another process, as far as the sidecar can tell: it caches Jobs and exports the version of its cache. */
export interface ExternalController {
  readonly url: string;
  /** The watch events of its cache. */
  readonly events: DelayedEvents;
  stop(): Promise<void>;
}

export async function startExternalController(
  name: string,
  transport: Transport,
  log: Log,
): Promise<ExternalController> {
  const meter = new PrometheusMeter({ log, processMetrics: false });
  const env = resolveEnv({ log, meter });
  const events = new DelayedEvents(transport);
  const informers = new InformerSet({ client: new KubeClient({ transport: events, env }), name, env });
  const cache = informers.get(resources.jobs);
  // `open` returns undefined only for the address "0".
  const listener = (await Listener.open({
    name,
    setBy: "--metrics-bind-address",
    address: "127.0.0.1:0",
    handler: metricsApp(meter, env),
    log,
  })) as Listener;
  const stopped = new AbortController();
  const running = informers.run({ signal: stopped.signal });
  await cache.whenSynced();
  const stop = async (): Promise<void> => {
    events.resume();
    stopped.abort();
    await running;
    await listener.close(0);
  };
  return { url: listener.url, events, stop };
}

/** A transport that can delay watch events. */
export class DelayedEvents implements Transport {
  readonly exchange: Transport["exchange"];
  #pausedPath = "";
  #slow: { readonly path: string; readonly ms: number } | undefined;
  #resumed: PromiseWithResolvers<void> | undefined;

  constructor(transport: Pick<Transport, "exchange">) {
    this.exchange = async (request) => {
      const response = await transport.exchange(request);
      return isWatch(request) ? { ...response, body: this.#delayed(request.path, response.body) } : response;
    };
  }

  /** Defaults to the watches of all types. */
  pause(type?: Resource): void {
    this.#pausedPath = type ? pathOf(type) : "";
    this.#resumed ??= Promise.withResolvers();
  }

  resume(): void {
    this.#resumed?.resolve();
    this.#resumed = undefined;
  }

  /** From now on, the events of this type arrive `ms` later. */
  slowDown(type: Resource, ms: number): void {
    this.#slow = { path: pathOf(type), ms };
  }

  /** The connections belong to the wrapped transport. */
  close(): Promise<void> {
    return Promise.resolve();
  }

  async *#delayed(path: string, body: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of body) {
      if (path.includes(this.#pausedPath)) await this.#resumed?.promise;
      if (this.#slow && path.includes(this.#slow.path)) await sleep(systemClock, this.#slow.ms);
      yield chunk;
    }
  }
}

/** The part of a request's path that names the type. */
function pathOf({ resource }: Resource): string {
  return `/${resource}?`;
}

function isWatch({ path }: ExchangeRequest): boolean {
  return path.includes("watch=true");
}
