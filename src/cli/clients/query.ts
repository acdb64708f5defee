import type { HttpClient, HttpRequest } from "../../monitor/targets/index.ts";
import { oneLine } from "../../runtime/base/index.ts";
import { readBody } from "../../runtime/kube/index.ts";
import { UsageError } from "../errors.ts";

/** 50,000 findings are smaller. */
export const MAX_RESPONSE_BYTES: number = 256 << 20;

export interface Answer {
  readonly url: URL;
  readonly status: number;
  /** Incomplete if `isTooLarge`. */
  readonly text: string;
  readonly isTooLarge: boolean;
}

/** Rejects like `HttpClient.get`. */
export function getAnswer(client: HttpClient, request: HttpRequest): Promise<Answer> {
  return client.get(request, async ({ statusCode: status, body }) => {
    const bytes = await readBody(body, MAX_RESPONSE_BYTES + 1);
    return { url: request.url, status, text: bytes.toString(), isTooLarge: bytes.length > MAX_RESPONSE_BYTES };
  });
}

/** Returns the address of a path under /api/v1/. Throws `USAGE`. */
export function addressOf(text: string, path: string, { flag, port }: { flag: string; port: number }): URL {
  const base = URL.parse(text.endsWith("/") ? text : `${text}/`);
  if (base && /^https?:$/.test(base.protocol) && base.username === "" && base.password === "") {
    return new URL(`api/v1/${path}`, base);
  }
  // Does not quote credentials.
  throw new UsageError(`invalid ${flag} ${oneLine(base?.host ?? text)}`, `use a URL such as http://127.0.0.1:${port}`);
}
