// Adapts client-node 0.x, whose API clients have no HTTP library to replace, and return `{ response, body }`.
//
// When a reconcile calls `createNamespacedJob`, an interceptor sees the request but never the response. So we also wrap
// each method in a proxy, which sees the result, and match the two through the async context. The method only returns
// once the write has been recorded.
import { AsyncLocalStorage } from "node:async_hooks";
import { isRecord } from "../base/index.ts";
import type { HttpRequest } from "./write-request.ts";

/** What an interceptor gets: the options of the package `request`. */
interface RequestOptions {
  readonly method?: string;
  readonly uri: string;
  readonly qs?: Readonly<Record<string, unknown>>;
  readonly body?: unknown;
}

export interface InterceptableClient {
  addInterceptor(interceptor: (options: RequestOptions) => void): void;
}

export interface ClientResponse {
  readonly status: number;
  readonly body: unknown;
}

/**
 * Called before a request is sent. `response` rejects if none arrives. The client's method waits for the returned
 * promise.
 */
type Observer = (request: HttpRequest, response: Promise<ClientResponse>) => Promise<unknown>;

/**
 * One call of an API client method. It can have several requests, because `KubernetesObjectApi` does discovery first.
 */
interface Call {
  readonly observed: Promise<unknown>[];
  last?: PromiseWithResolvers<ClientResponse>;
}

const calls: AsyncLocalStorage<Call> = new AsyncLocalStorage();
const observedClients: WeakSet<object> = new WeakSet();

/** Returns a client that reports each request. An interceptor sees only the request, so the result of the method supplies the response. */
export function observed(client: InterceptableClient, observe: Observer): object {
  if (observedClients.has(client)) return client;
  client.addInterceptor((options) => {
    const call = calls.getStore();
    if (!call) return;
    call.last?.resolve({ status: 200, body: undefined });
    call.last = Promise.withResolvers();
    // The method raises each error itself.
    call.observed.push(call.last.promise.catch(ignore));
    call.observed.push(observe(requestOf(options), call.last.promise).catch(ignore));
  });
  const proxy = new Proxy(client, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== "function" || name === "constructor") return member;
      return (...args: unknown[]): unknown => {
        const call: Call = { observed: [] };
        const result: unknown = calls.run(call, () => Reflect.apply(member, target, args));
        return result instanceof Promise ? ended(call, result) : result;
      };
    },
  });
  observedClients.add(proxy);
  return proxy;
}

async function ended(call: Call, result: Promise<unknown>): Promise<unknown> {
  try {
    const value = await result;
    call.last?.resolve(responseIn(value) ?? { status: 200, body: undefined });
    return value;
  } catch (error) {
    const response = responseIn(error);
    if (response) call.last?.resolve(response);
    else call.last?.reject(error);
    throw error;
  } finally {
    await Promise.all(call.observed);
  }
}

function ignore(): void {}

/** A result and an `HttpError` both have these fields. */
function responseIn(outcome: unknown): ClientResponse | undefined {
  const { response, body } = isRecord(outcome) ? outcome : {};
  const status = isRecord(response) ? response["statusCode"] : undefined;
  return typeof status === "number" ? { status, body } : undefined;
}

function requestOf({ method = "GET", uri, qs, body }: RequestOptions): HttpRequest {
  return {
    getHttpMethod: () => method,
    getUrl: () => (qs?.["dryRun"] ? `${uri}?dryRun=All` : uri),
    getBody: () => (typeof body === "string" ? body : JSON.stringify(body)),
  };
}
