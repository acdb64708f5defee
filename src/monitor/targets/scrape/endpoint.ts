import { readFile } from "node:fs/promises";
import { Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { Agent, type Dispatcher, request } from "undici";
import { fileProblem, omitUndefined } from "../../../runtime/base/index.ts";
import { responseError, ScrapeError, scrapeFailure } from "./errors.ts";
import { type ExpositionLimits, ExpositionParser, type Scrape, type MetricsSource } from "./parser.ts";

export interface MetricsEndpointOptions {
  /** http or https, without credentials. */
  readonly url: URL;
  /** Bearer token. This and the other files are read at every scrape, because they may be rotated. */
  readonly tokenFile?: string;
  /** CA certificates. Defaults to those of Node. */
  readonly caFile?: string;
  readonly certFile?: string;
  readonly keyFile?: string;
  /** Name that the certificate must have. Defaults to the host of the URL. */
  readonly serverName?: string;
  readonly insecureSkipTlsVerify?: boolean;
  readonly limits?: ExpositionLimits;
}

interface Credentials {
  readonly token: string | undefined;
  readonly ca: string | undefined;
  readonly cert: string | undefined;
  readonly key: string | undefined;
}

/** Longer than the interval between scrapes, so that they share a connection. */
const KEEP_ALIVE_MS = 90_000;
const CONNECT_TIMEOUT_MS = 5_000;

/** Scrapes a URL. Keeps one connection while the certificates stay the same. */
export class MetricsEndpoint implements MetricsSource {
  readonly #options: MetricsEndpointOptions;
  #agent: Agent | undefined;
  #agentCertificates = "";

  constructor(options: MetricsEndpointOptions) {
    this.#options = options;
  }

  async read({ wanted, signal }: Parameters<MetricsSource["read"]>[0]): Promise<Scrape> {
    const { url, limits } = this.#options;
    const credentials = await this.#readCredentials();
    try {
      const response = await this.#request(credentials, signal);
      const parser = new ExpositionParser(wanted, limits);
      for await (const chunk of decompress(response)) parser.push(chunk);
      return parser.end();
    } catch (thrown) {
      signal.throwIfAborted();
      throw scrapeFailure(thrown, url.origin);
    }
  }

  async close(): Promise<void> {
    await this.#agent?.destroy();
  }

  async #request(credentials: Credentials, signal: AbortSignal): Promise<Dispatcher.ResponseData> {
    const { url } = this.#options;
    const response = await request(url, {
      dispatcher: this.#agentFor(credentials),
      signal,
      // The signal limits the time of the whole scrape.
      headersTimeout: 0,
      bodyTimeout: 0,
      headers: {
        accept: "text/plain;version=0.0.4",
        // Targets are usually close. Compression would cost them more CPU than it saves.
        "accept-encoding": "identity",
        "user-agent": "stalewatch",
        ...(credentials.token === undefined ? {} : { authorization: `Bearer ${credentials.token}` }),
      },
    });
    const error = responseError(response, url.origin);
    if (!error) return response;
    response.body.on("error", () => {}); // destroy() causes one
    response.body.destroy();
    throw error;
  }

  async #readCredentials(): Promise<Credentials> {
    const { tokenFile, caFile, certFile, keyFile } = this.#options;
    const [token, ca, cert, key] = await Promise.all([tokenFile, caFile, certFile, keyFile].map(readIfSet));
    if (token !== undefined && !/^[\x21-\x7e]+$/.test(token.trim())) {
      throw new ScrapeError("credentials", `${tokenFile} does not contain a token`, "write only the token to it");
    }
    return { token: token?.trim(), ca, cert, key };
  }

  #agentFor({ ca, cert, key }: Credentials): Agent {
    const certificates = JSON.stringify([ca, cert, key]);
    if (this.#agent && this.#agentCertificates === certificates) return this.#agent;
    void this.#agent?.close(); // idle, because scrapes do not overlap
    this.#agentCertificates = certificates;
    this.#agent = new Agent({
      connections: 1,
      keepAliveTimeout: KEEP_ALIVE_MS,
      keepAliveMaxTimeout: KEEP_ALIVE_MS,
      allowH2: false,
      connect: {
        ...(ca === undefined ? {} : { ca }),
        ...(cert === undefined ? {} : { cert }),
        ...(key === undefined ? {} : { key }),
        ...omitUndefined({ servername: this.#options.serverName }),
        rejectUnauthorized: this.#options.insecureSkipTlsVerify !== true,
        timeout: CONNECT_TIMEOUT_MS,
      },
    });
    return this.#agent;
  }
}

/** A proxy may compress the response although the request does not allow it. */
function decompress({ headers, body }: Dispatcher.ResponseData): AsyncIterable<Uint8Array> {
  if (headers["content-encoding"] !== "gzip") return body;
  const unzip = createGunzip();
  body.on("error", (error) => unzip.destroy(error));
  unzip.on("close", () => body.destroy());
  return Readable.from(body).pipe(unzip);
}

async function readIfSet(path: string | undefined): Promise<string | undefined> {
  if (path === undefined) return undefined;
  return await readFile(path, "utf8").catch((error: unknown) => {
    throw new ScrapeError("credentials", `cannot read ${path}: ${fileProblem(error)}`, "check the file", error);
  });
}
