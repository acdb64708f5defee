import type { HttpClient, HttpGetRequest } from "../../lag/targets/index.ts";
import { oneLine } from "../../library/base/index.ts";
import { readBody } from "../../library/kube/index.ts";
import { UsageError } from "../errors.ts";

/** A command may run in the sidecar's container, and reading a response takes over three times its size. */
export const MAX_RESPONSE_BYTES: number = 64 << 20;

export interface QueryResponse {
  readonly url: URL;
  readonly status: number;
  readonly headers: Readonly<Record<string, unknown>>;
  /** Empty if `isTooLarge`. */
  readonly text: string;
  readonly isTooLarge: boolean;
}

/** The connection broke after the headers had arrived, so the address and the TLS settings are right. */
export class CutResponse extends Error {}

/** Rejects like `HttpClient.get`, or with a `CutResponse`. */
export function getResponse(client: HttpClient, request: HttpGetRequest): Promise<QueryResponse> {
  return client.get(request, async ({ statusCode: status, headers, body }) => {
    const bytes = await readBody(body, MAX_RESPONSE_BYTES + 1).catch((error: unknown) => {
      throw request.signal?.aborted ? error : new CutResponse("the response was cut off", { cause: error });
    });
    const isTooLarge = bytes.length > MAX_RESPONSE_BYTES;
    return { url: request.url, status, headers, text: isTooLarge ? "" : bytes.toString(), isTooLarge };
  });
}

export const LOOPBACK: RegExp = /^(localhost|127\.[\d.]+|\[::1\])$/;

interface AddressFlag {
  readonly flag: string;
  /** For the example in errors. */
  readonly port: number;
  /** Whether the URL may have a user and a password. */
  readonly allowsUser?: boolean;
}

/** Only a loopback address may lack its scheme, because a guess of http could send credentials in the clear. Throws `USAGE`. */
export function parseAddress(text: string, { flag, port, allowsUser }: AddressFlag): URL {
  const lacksScheme = !/^\s*https?:|:\/\//i.test(text);
  const url = URL.parse(lacksScheme ? `http://${text.trim()}` : text);
  // An @ after the host is the end of a password with an unescaped # or /.
  const isMisread = url !== null && (url.hash.includes("@") || (url.username !== "" && url.pathname.includes("@")));
  const invalid = (remedy: string): UsageError => {
    // Does not quote credentials.
    const shown = url && !isMisread ? url.host : text.replace(/^.*@|\?.*/gs, "");
    return new UsageError(`invalid ${flag} ${oneLine(shown || "address")}`, remedy);
  };
  const example = `use a URL such as http://127.0.0.1:${port}`;
  if (!url || isMisread || !/^https?:$/.test(url.protocol)) {
    throw invalid(allowsUser && text.includes("@") ? `${example}, and percent-encode the password` : example);
  }
  if (!allowsUser && url.username + url.password !== "") throw invalid(`${example}, without a user`);
  if (lacksScheme && !LOOPBACK.test(url.hostname)) throw invalid("start the URL with https:// or http://");
  return url;
}

/** Returns the URL of a path under /api/v1/, without credentials. Keeps the path and the query of the address. */
export function apiUrl({ origin, pathname, search }: URL, path: string): URL {
  const url = new URL(`${origin}${pathname.replace(/\/+$/, "")}/api/v1/${path}`);
  url.search = [search.slice(1), url.search.slice(1)].filter(Boolean).join("&");
  return url;
}
