import { isRecord, messageOf, oneLine, StalewatchError } from "../../runtime/base/index.ts";
import { UsageError } from "../errors.ts";

/** 50,000 findings are smaller. */
const MAX_RESPONSE_BYTES = 256 << 20;

interface SidecarQuery {
  /** Address of the status listener. May have a path, as behind a proxy. */
  readonly url: string;
  /** Defaults to 30 s. */
  readonly requestTimeoutMs?: number;
  readonly signal?: AbortSignal;
}

/**
 * Queries the API of a running sidecar. `list` is a property that the answer must have; the command only prints the rest.
 * Rejects with `USAGE`, `SIDECAR_UNREACHABLE` or `SIDECAR_RESPONSE`.
 */
export async function querySidecar<T>(path: string, list: keyof T & string, query: SidecarQuery): Promise<T> {
  const { requestTimeoutMs = 30_000, signal } = query;
  const url = addressOf(query.url, path, { flag: "--sidecar", port: 8083 });
  const timeout = AbortSignal.timeout(requestTimeoutMs);
  try {
    const response = await fetch(url, {
      redirect: "error",
      signal: signal ? AbortSignal.any([signal, timeout]) : timeout,
    });
    const text = await bodyOf(response);
    if (!response.ok) throw invalidResponse(url, `status ${response.status}: ${oneLine(text.slice(0, 200))}`);
    const answer = parseJson(text);
    if (isRecord(answer) && Array.isArray(answer[list])) return answer as T;
    throw invalidResponse(url, `no ${list} in the response`);
  } catch (error) {
    if (error instanceof StalewatchError || signal?.aborted) throw error;
    const why = timeout.aborted ? `no answer within ${requestTimeoutMs / 1_000}s` : messageOf(error);
    const remedy = "check the address (--status-bind-address of the sidecar)";
    throw new StalewatchError("SIDECAR_UNREACHABLE", `cannot query ${url.origin}: ${why}`, remedy);
  }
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

async function bodyOf(response: Response): Promise<string> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of response.body ?? []) {
    size += chunk.length;
    if (size > MAX_RESPONSE_BYTES) throw new Error(`the response is larger than ${MAX_RESPONSE_BYTES >> 20} MiB`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}

/** Returns undefined for any other text. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function invalidResponse(url: URL, why: string): StalewatchError {
  return new StalewatchError(
    "SIDECAR_RESPONSE",
    `${url.origin} is not a Stalewatch sidecar: ${why}`,
    "check --sidecar",
  );
}
