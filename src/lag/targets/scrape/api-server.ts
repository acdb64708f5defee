import { messageOf, type Transport } from "../../../library/base/index.ts";
import { readBody } from "../../../library/kube/index.ts";
import { responseError, ScrapeError } from "./errors.ts";
import { ExpositionParser, type ScrapeSource, type ScrapeResult } from "./parser.ts";

/**
 * Accepts /metrics and /apis/.../metrics. The request carries our cluster credentials, so this rules out the core
 * group, with its Secrets and proxies, and any encoded path that could lead there.
 */
export function isMetricsPath(path: string): boolean {
  return /^(?:\/apis(?:\/(?!proxy\/|secrets\/)[a-z\d][-.a-z\d]*){3,})?\/metrics$/.test(path);
}

/** Scrapes metrics through the API server, with the credentials of the cluster. The path must satisfy `isMetricsPath`. */
export class ApiServerMetrics implements ScrapeSource {
  readonly #transport: Transport;
  readonly #path: string;

  constructor(transport: Transport, path: string) {
    this.#transport = transport;
    this.#path = path;
  }

  async read({ wanted, signal }: Parameters<ScrapeSource["read"]>[0]): Promise<ScrapeResult> {
    const path = this.#path;
    try {
      const { status, headers, body } = await this.#transport.exchange({
        method: "GET",
        path,
        // An aggregated API negotiates only object formats, even when it returns text, so accept anything.
        headers: { accept: "*/*", "user-agent": "stalewatch" },
        pool: "requests",
        signal,
      });
      const error =
        accessError(status, path) ?? responseError({ statusCode: status, headers }, path, { isAnonymous: false });
      if (error) {
        await readBody(body, 0).catch(() => {}); // releases the connection
        throw error;
      }
      const parser = new ExpositionParser(wanted);
      for await (const chunk of body) parser.push(chunk);
      return parser.end();
    } catch (thrown) {
      signal.throwIfAborted();
      if (thrown instanceof ScrapeError) throw thrown;
      throw new ScrapeError("unreachable", `cannot get ${path}: ${messageOf(thrown)}`, "check the API server", thrown);
    }
  }

  /** Does nothing, because the caller owns the transport. */
  async close(): Promise<void> {}
}

function accessError(status: number, path: string): ScrapeError | undefined {
  if (status === 401) {
    return new ScrapeError("unauthorized", "the API server rejects the credentials (401)", "run stalewatch doctor");
  }
  const [, group, resource] = /^\/apis\/([^/]+)\/[^/]+\/(?:namespaces\/[^/]+\/)?([^/]+)/.exec(path) ?? [];
  if (status !== 403 || group === undefined) return undefined;
  const rule = `{apiGroups: ["${group}"], resources: ["${resource}/metrics"], verbs: ["get"]}`;
  return new ScrapeError("forbidden", `the API server denies ${path} (403)`, `add to a ClusterRole: ${rule}`);
}
