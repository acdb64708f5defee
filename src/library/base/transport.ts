/** An HTTP request of the API client. */
export interface ExchangeRequest {
  method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  /** Path and query, such as `/apis/batch/v1/jobs?limit=500`. */
  path: string;
  headers: Readonly<Record<string, string>>;
  body?: string | Uint8Array;
  /** Connection pool. Separate pools keep slow watches from delaying requests, and both from delaying lease renewals. */
  pool: "requests" | "watches" | "election";
  /**
   * Requests with the same name use one connection of their own, one after the other, for as long as it stays open. Behind a TCP load
   * balancer, they then reach the same API server.
   */
  connection?: string;
  /** The request fails if no data arrives for this long. */
  idleTimeoutMs?: number;
  /**
   * Time between two chunks of the response body, or less while megabytes arrive. Data that arrives in between is returned together, which
   * costs less CPU time than each small event alone. Data that arrives later is returned immediately. With an interval, each chunk may
   * overwrite the bytes of the previous one: copy what you keep. Defaults to 0.
   */
  readIntervalMs?: number;
  /** Called when a connection is available. If it throws, the request is not sent and rejects with that error. */
  beforeSend?: () => void;
  signal?: AbortSignal;
}

export interface ExchangeResponse {
  status: number;
  /** Names are in lower case. */
  headers: Readonly<Record<string, string>>;
  /** A slow reader slows the server down. If the reader stops early or the signal aborts, the connection closes. */
  body: AsyncIterable<Uint8Array>;
}

/**
 * Sends HTTP requests to one API server. If the connection breaks, `body` ends with an error. Does not retry or interpret responses.
 * kube/ implements it with sockets, testing/ in memory.
 */
export interface Transport {
  /** `host:port` of the server, for metrics. */
  readonly host?: string;
  exchange(request: ExchangeRequest): Promise<ExchangeResponse>;
  /**
   * Gets the credentials now instead of for the first request, because a login in a browser takes longer than a request may. `timeoutMs`
   * limits the time of a credential plugin.
   */
  authenticate?(timeoutMs?: number): Promise<void>;
  /** Closes all connections. Requests in progress fail. */
  close(): Promise<void>;
}
