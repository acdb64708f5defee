// Intercepts the requests of client-node's API clients, so that reconciles can wait for their own writes.
//
// When a reconcile calls `createNamespacedJob`, we read the response first, report the Job's resourceVersion through
// attribution.ts, and hand the client an equivalent response. From client-node 1 on, we wrap the configuration's
// `httpApi`. Version 0.x has none, so version-0.ts uses its interceptors instead.
import { type Env, isRecord, parseJson } from "../base/index.ts";
import type { ForeignWrite } from "../controller/index.ts";
import { requestDurationSeconds, requestsTotal, traceResponse, traceUrl } from "../kube/index.ts";
import { envOfContext, type Recorder, recorderOf } from "./attribution.ts";
import { rejectionOf } from "./rejection.ts";
import { type ClientResponse, type InterceptableClient, observed } from "./version-0.ts";
import { unsupportedVersion } from "./versions.ts";
import { type HttpRequest, writeOf } from "./write-request.ts";

/** The types of client-node's `Configuration`. */
interface HttpResponse {
  readonly httpStatusCode: number;
  body: { text(): Promise<string>; binary(): Promise<Buffer> };
}

interface Observable<T> {
  toPromise(): Promise<T>;
  pipe<S>(map: (value: T) => S | Promise<S>): Observable<S>;
}

interface HttpLibrary {
  send(request: HttpRequest): Observable<HttpResponse>;
}

interface Configuration {
  readonly httpApi: HttpLibrary;
}

/**
 * A fake API client that captures what a KubeConfig passes to its constructor. In client-node 0.x, that's the API
 * server's URL.
 */
class Configured {
  readonly configuration: Configuration | string | undefined;

  constructor(configuration: Configuration | string | undefined) {
    this.configuration = configuration;
  }

  /** Called by client-node 0.x. */
  setDefaultAuthentication(): void {}

  /** Called by a 0.x KubeConfig that's already wrapped by `recordWrites`. */
  addInterceptor(): void {}
}

const recordingLibraries: WeakSet<HttpLibrary> = new WeakSet();
let isRecording = false;

/** Whether this process has created an API client from the result of `recordWrites`. */
export function hasRecordingClients(): boolean {
  return isRecording;
}

/**
 * Returns a `KubeConfig` of client-node whose API clients report each write to the reconcile that sends it. Outside of a reconcile, they
 * work as before. The argument is not changed. It and its `makeApiClient` throw `UNSUPPORTED_VERSION`.
 */
export function recordWrites<C extends { makeApiClient(type: never): unknown }>(kubeConfig: C): C {
  if (typeof kubeConfig?.makeApiClient !== "function")
    throw unsupportedVersion("the argument of recordWrites is not a KubeConfig with makeApiClient");
  function makeApiClient(this: C, type: new (configuration: Configuration) => unknown): unknown {
    const { configuration } = kubeConfig.makeApiClient.call(this, Configured as never) as Configured;
    isRecording = true;
    if (typeof configuration === "string") return intercepted(kubeConfig.makeApiClient.call(this, type as never));
    if (!configuration?.httpApi)
      throw unsupportedVersion(`cannot record the writes of ${type.name}, whose configuration has no httpApi`);
    // We wrap `httpApi` instead of adding middleware, which wouldn't see failed requests, and which a call's options
    // can replace.
    return new type({ ...configuration, httpApi: recording(configuration.httpApi) });
  }
  return Object.assign(Object.create(kubeConfig) as C, { makeApiClient });
}

/** A client-node 0.x client sends the request itself, so our stand-in HTTP library only waits for the response. */
function intercepted(client: unknown): object {
  if (!isRecord(client) || typeof client["addInterceptor"] !== "function")
    throw unsupportedVersion("cannot record the writes of an API client without addInterceptor");
  return observed(client as unknown as InterceptableClient, (request, response) =>
    recording({ send: () => observable(response.then(responseOf)) })
      .send(request)
      .toPromise(),
  );
}

function responseOf({ status, body }: ClientResponse): HttpResponse {
  return { httpStatusCode: status, body: bodyOf(() => JSON.stringify(body) ?? "") };
}

function bodyOf(text: () => string): HttpResponse["body"] {
  return { text: () => Promise.resolve(text()), binary: () => Promise.resolve(Buffer.from(text())) };
}

function recording(http: HttpLibrary): HttpLibrary {
  if (recordingLibraries.has(http)) return http;
  const library: HttpLibrary = {
    send(request) {
      const write = writeOf(request);
      const recorder = write && recorderOf({ ...write, body: parseJson(String(request.getBody())) });
      const env = recorder?.env ?? envOfContext();
      if (!recorder && !env) return http.send(request);
      const send = (): Promise<HttpResponse> => (env ? measured(http, request, env) : http.send(request).toPromise());
      return observable(write && recorder ? record(recorder, write, send) : send());
    },
  };
  recordingLibraries.add(library);
  return library;
}

function observable<T>(promise: Promise<T>): Observable<T> {
  return { toPromise: () => promise, pipe: (map) => observable(promise.then(map)) };
}

async function measured(http: HttpLibrary, request: HttpRequest, { clock, meter }: Env): Promise<HttpResponse> {
  const method = request.getHttpMethod();
  const url = new URL(request.getUrl());
  const { host } = url;
  const startedAt = clock.monotonic();
  traceUrl(url, url.pathname);
  let code = "<error>";
  try {
    const response = await http.send(request).toPromise();
    code = String(response.httpStatusCode);
    return response;
  } finally {
    traceResponse(method, code);
    meter.counter(requestsTotal).labels({ code, method, host }).inc();
    meter
      .histogram(requestDurationSeconds)
      .labels({ verb: method, host })
      .observe((clock.monotonic() - startedAt) / 1_000);
  }
}

/** Settles as `send` does, so that the API client raises its own errors. */
async function record(
  recorder: Recorder,
  write: ForeignWrite,
  send: () => Promise<HttpResponse>,
): Promise<HttpResponse> {
  const responses: HttpResponse[] = [];
  try {
    await recorder.record(async () => {
      const response = await send();
      // A body can be read only once.
      const text = await response.body.text();
      response.body = bodyOf(() => text);
      responses.push(response);
      if (response.httpStatusCode >= 300) throw rejectionOf(write, response.httpStatusCode, [text]);
      return parseJson(text);
    });
  } catch (error) {
    if (responses.length === 0) throw error;
  }
  return responses[0] as HttpResponse;
}
