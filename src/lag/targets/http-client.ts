import { pipeline } from "node:stream";
import { createGunzip } from "node:zlib";
import { Agent, type Dispatcher, getGlobalDispatcher, request } from "undici";
import { fileProblem, omitUndefined, oneLine, readText } from "../../library/base/index.ts";

export interface CredentialFiles {
  /** Bearer token. */
  readonly tokenFile?: string | undefined;
  /** CA certificates. Defaults to those of Node. */
  readonly caFile?: string | undefined;
  readonly certFile?: string | undefined;
  readonly keyFile?: string | undefined;
}

type HttpCredentials = Readonly<Partial<Record<"token" | "ca" | "cert" | "key", string>>>;

/** Generous: even a bundle of all public CAs is only about a quarter of a MiB. */
const MAX_FILE_BYTES = 16 << 20;

/** Reads the files. Rejects with the result of `errorOf` if one is unreadable, or if the token is malformed. */
export async function readCredentials(
  { tokenFile, caFile, certFile, keyFile }: CredentialFiles,
  errorOf: (what: string, remedy?: string, cause?: unknown) => Error,
): Promise<HttpCredentials> {
  const read = (path: string): Promise<string> =>
    readText(path, MAX_FILE_BYTES).catch((error: unknown) => {
      throw errorOf(`cannot read ${oneLine(path)}: ${fileProblem(error)}`, undefined, error);
    });
  const [token, ca, cert, key] = await Promise.all(
    [tokenFile, caFile, certFile, keyFile].map(async (path) => (path === undefined ? path : (await read(path)).trim())),
  );
  if (token === undefined || /^[!-~]+$/.test(token)) return omitUndefined({ token, ca, cert, key });
  throw errorOf(`${oneLine(tokenFile ?? "")} does not contain a token`, "put only the token in the file");
}

interface ConnectOptions {
  /** Name that the certificate must have. Defaults to the host of the URL. */
  readonly servername?: string;
  /** Defaults to true, unless NODE_TLS_REJECT_UNAUTHORIZED is 0. */
  readonly rejectUnauthorized?: boolean;
  /** Milliseconds for opening a connection. Defaults to 10 s. */
  readonly timeout?: number;
  /** Replaces the direct connection and the other options, such as for a proxy. */
  readonly createAgent?: ((certificates: Omit<HttpCredentials, "token">) => Dispatcher) | undefined;
}

export interface HttpGetRequest {
  readonly url: URL;
  readonly credentials?: HttpCredentials;
  readonly headers?: Readonly<Record<string, string>>;
  /** The only timeout that applies to the response. */
  readonly signal: AbortSignal;
}

interface HttpGetResponse extends Pick<Dispatcher.ResponseData, "statusCode" | "headers"> {
  /** Decompressed, if the server or a proxy has used gzip. */
  readonly body: AsyncIterable<Uint8Array>;
}

/** Longer than the interval between scrapes, so that they share a connection. */
const KEEP_ALIVE_MS = 90_000;

/**
 * The HTTP client for everything but the API server: targets, Prometheus and sidecars.
 *
 * It keeps one connection per server. When a request brings different certificates, as after a rotation, we open a new
 * connection and let the old one finish its requests. Redirects aren't followed, so that credentials only go where the
 * user sends them.
 */
export class HttpClient implements AsyncDisposable {
  readonly #connect: ConnectOptions | "global";
  #agent: Dispatcher | undefined;
  #agentCertificates = "";

  /** "global" shares the connections of `fetch`, and so its proxy (NODE_USE_ENV_PROXY). It cannot use certificate files. */
  constructor(connect: ConnectOptions | "global" = {}) {
    this.#connect = connect;
  }

  /**
   * Sends a GET, and discards any of the body that `read` doesn't consume. Rejects with the error from Node, undici or
   * `read`, or with the signal's reason.
   */
  async get<T>(options: HttpGetRequest, read: (response: HttpGetResponse) => Promise<T>): Promise<T> {
    const { url, signal, credentials: { token, ...certificates } = {} } = options;
    const { statusCode, headers, body } = await request(url, {
      dispatcher: this.#agentFor(certificates),
      signal,
      headersTimeout: 0,
      bodyTimeout: 0,
      headers: { "user-agent": "stalewatch", ...(token && { authorization: `Bearer ${token}` }), ...options.headers },
    });
    body.on("error", () => {}); // destroy() causes one
    try {
      const isGzip = headers["content-encoding"] === "gzip";
      return await read({ statusCode, headers, body: isGzip ? pipeline(body, createGunzip(), () => {}) : body });
    } finally {
      body.destroy();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#agent?.destroy();
  }

  #agentFor(certificates: Omit<HttpCredentials, "token">): Dispatcher {
    if (this.#connect === "global") return getGlobalDispatcher();
    const text = JSON.stringify(certificates);
    if (this.#agent && this.#agentCertificates === text) return this.#agent;
    void this.#agent?.close(); // waits for its requests
    this.#agentCertificates = text;
    const { createAgent, ...connect } = this.#connect;
    this.#agent =
      createAgent?.(certificates) ??
      new Agent({
        connections: 1,
        keepAliveTimeout: KEEP_ALIVE_MS,
        keepAliveMaxTimeout: KEEP_ALIVE_MS,
        allowH2: false,
        connect: { ...connect, ...certificates },
      });
    return this.#agent;
  }
}
