import type { ExchangeRequest, ExchangeResponse, Transport } from "../../../src/library/base/index.ts";

export interface ScriptedResponse {
  status?: number;
  headers?: Record<string, string>;
  /** Chunks of the body. An Error breaks the connection. */
  body?: readonly (string | Uint8Array | Error)[];
}

/** Sends scripted responses and records the requests. */
export class ScriptedTransport implements Transport {
  readonly host = "server.test:6443";
  readonly requests: ExchangeRequest[] = [];
  readonly #script: (ScriptedResponse | Error)[];

  constructor(...script: (ScriptedResponse | Error)[]) {
    this.#script = script;
  }

  exchange(request: ExchangeRequest): Promise<ExchangeResponse> {
    this.requests.push(request);
    const response = this.#script.shift();
    if (response === undefined) return Promise.reject(new Error(`no scripted response for ${request.path}`));
    if (response instanceof Error) return Promise.reject(response);
    const { status = 200, headers = {}, body = [] } = response;
    return Promise.resolve({
      status,
      headers: { "content-type": "application/json", ...headers },
      body: chunks(body, Boolean(request.readIntervalMs)),
    });
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}

async function* chunks(
  body: readonly (string | Uint8Array | Error)[],
  overwrites: boolean,
): AsyncGenerator<Uint8Array, void, void> {
  for (const chunk of body) {
    if (chunk instanceof Error) throw chunk;
    const bytes = Buffer.from(chunk);
    yield bytes;
    if (overwrites) bytes.fill(0); // as the real transport may
  }
}

export function json(body: unknown, status = 200, headers: Record<string, string> = {}): ScriptedResponse {
  return { status, headers, body: [JSON.stringify(body)] };
}

/** The same as `json`, for transports without a script. */
export function responseWith(body: object, status = 200): ExchangeResponse {
  return { status, headers: { "content-type": "application/json" }, body: chunks([JSON.stringify(body)], false) };
}
