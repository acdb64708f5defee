import type { Clock, ExchangeRequest, ExchangeResponse, Transport } from "../../library/base/index.ts";
import type { Cluster } from "../../library/kube/index.ts";
import type { Activity } from "../activity.ts";
import type { ServerRequest, ServerResponse } from "../api/request.ts";
import { connectionReset, idleTimeout } from "../errors.ts";
import type { Replica } from "../watching/replica.ts";

export interface TransportServices {
  readonly clock: Clock;
  readonly activity: Activity;
  /** Rejects if the server is unreachable. */
  handle(request: ServerRequest): Promise<ServerResponse>;
  replica(): Replica;
}

/** Returns a connection for a `Manager`, which then opens no ports by default. */
export function embeddedConnection(transport: Transport, namespace: string): Cluster {
  const close = (): Promise<void> => transport.close();
  const closing = { close, [Symbol.asyncDispose]: close };
  return { server: "embedded", contextName: undefined, namespace, source: "embedded", transport, ...closing };
}

/**
 * Sends requests to the embedded API server without sockets, and runs their timeouts on the cluster's clock.
 *
 * So a test can stall a watch, advance the virtual clock by ten minutes, and see the client time out without any real
 * waiting. Every step is reported to `Activity`, so that `settle` waits for it.
 */
export class InProcessTransport implements Transport {
  readonly #services: TransportServices;
  readonly #closing = new AbortController();
  /** Each named connection sticks to the API server that it first reached, for the life of the transport. */
  readonly #connections: Map<string, Replica> = new Map();

  constructor(services: TransportServices) {
    this.#services = services;
  }

  async exchange(request: ExchangeRequest): Promise<ExchangeResponse> {
    this.#services.activity.note();
    try {
      request.beforeSend?.();
      const asked = { ...request, headers: lowerCase(request.headers), replica: this.#replicaFor(request) };
      const handled = this.#services.handle({ ...asked, body: request.body });
      const response = await this.#waitFor(handled, request);
      return { status: response.status, headers: response.headers, body: this.#body(response, request) };
    } finally {
      this.#services.activity.note();
    }
  }

  close(): Promise<void> {
    this.#closing.abort(connectionReset());
    return Promise.resolve();
  }

  #replicaFor({ connection }: ExchangeRequest): Replica {
    const choose = (): Replica => this.#services.replica();
    return connection === undefined ? choose() : this.#connections.getOrInsertComputed(connection, choose);
  }

  async *#body({ body }: ServerResponse, request: ExchangeRequest): AsyncIterable<Uint8Array> {
    const { activity } = this.#services;
    const chunks = (body instanceof Uint8Array ? single(body) : body)[Symbol.asyncIterator]();
    try {
      for (;;) {
        const { done, value } = await this.#waitFor(chunks.next(), request);
        activity.note();
        if (done) return;
        activity.countReader(1);
        try {
          yield value;
        } finally {
          activity.countReader(-1);
        }
      }
    } finally {
      await chunks.return?.();
      activity.note();
    }
  }

  /** Rejects if the caller cancels the request, the transport closes, or `work` exceeds the idle timeout. */
  #waitFor<T>(work: Promise<T>, { signal, idleTimeoutMs: ms }: ExchangeRequest): Promise<T> {
    const { clock } = this.#services;
    const signals = signal ? [signal, this.#closing.signal] : [this.#closing.signal];
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    const rejectIfAborted = (): void => {
      const aborted = signals.find((each) => each.aborted);
      if (aborted) reject(aborted.reason);
    };
    const timer = ms === undefined ? undefined : clock.setTimer(() => reject(idleTimeout(ms)), ms);
    const finish = (): void => {
      timer?.cancel();
      for (const each of signals) each.removeEventListener("abort", rejectIfAborted);
    };
    for (const each of signals) each.addEventListener("abort", rejectIfAborted);
    rejectIfAborted();
    work.then(resolve, reject);
    promise.then(finish, finish);
    return promise;
  }
}

async function* single(bytes: Uint8Array): AsyncIterable<Uint8Array> {
  if (bytes.length > 0) yield bytes;
}

function lowerCase(headers: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]));
}
