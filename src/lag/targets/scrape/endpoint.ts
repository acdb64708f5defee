import { omitUndefined } from "../../../library/base/index.ts";
import { type CredentialFiles, HttpClient, readCredentials } from "../http-client.ts";
import { responseError, ScrapeError, scrapeFailure } from "./errors.ts";
import { type ExpositionLimits, ExpositionParser, type ScrapeResult, type ScrapeSource } from "./parser.ts";

/** The files with credentials are read at every scrape, because they may be rotated. */
export interface MetricsEndpointOptions extends CredentialFiles {
  /** http or https, without credentials. */
  readonly url: URL;
  /** Name that the certificate must have. Defaults to the host of the URL. */
  readonly serverName?: string;
  readonly insecureSkipTlsVerify?: boolean;
  readonly limits?: ExpositionLimits;
}

const CONNECT_TIMEOUT_MS = 5_000;
/** Targets are usually close. Compression would cost them more CPU than it saves. */
const HEADERS = { accept: "text/plain;version=0.0.4", "accept-encoding": "identity" };

/** Scrapes a /metrics URL directly, over HTTP or HTTPS. Rejects with a `ScrapeError` that has a remedy, or with the signal's reason. */
export class MetricsEndpoint implements ScrapeSource {
  readonly #options: MetricsEndpointOptions;
  readonly #client: HttpClient;

  constructor(options: MetricsEndpointOptions) {
    this.#options = options;
    this.#client = new HttpClient({
      ...omitUndefined({ servername: options.serverName }),
      rejectUnauthorized: options.insecureSkipTlsVerify !== true,
      timeout: CONNECT_TIMEOUT_MS,
    });
  }

  async read({ wanted, signal }: Parameters<ScrapeSource["read"]>[0]): Promise<ScrapeResult> {
    const { url, limits } = this.#options;
    const credentials = await readCredentials(
      this.#options,
      (what, remedy = "check the file", cause) => new ScrapeError("credentials", what, remedy, cause),
    );
    const isAnonymous = credentials.token === undefined && credentials.cert === undefined;
    try {
      return await this.#client.get({ url, credentials, headers: HEADERS, signal }, async (response) => {
        const error = responseError(response, url.origin, { isAnonymous });
        if (error) throw error;
        const parser = new ExpositionParser(wanted, limits);
        for await (const chunk of response.body) parser.push(chunk);
        return parser.end();
      });
    } catch (thrown) {
      signal.throwIfAborted();
      throw scrapeFailure(thrown, url.origin);
    }
  }

  close(): Promise<void> {
    return this.#client[Symbol.asyncDispose]();
  }
}
