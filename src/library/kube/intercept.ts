import type { ExchangeRequest, ExchangeResponse, Transport } from "../base/index.ts";
import type { Cluster } from "./api.ts";

/** Returns a cluster whose requests go to `exchange`, which may pass them on to the transport of the original. Both share connections. */
export function intercepted<C extends Pick<Cluster, "transport">>(
  cluster: C,
  exchange: (request: ExchangeRequest) => Promise<ExchangeResponse>,
): C {
  const { transport: inner } = cluster;
  const transport: Transport = {
    ...(inner.host !== undefined && { host: inner.host }),
    exchange,
    authenticate: async (timeoutMs) => await inner.authenticate?.(timeoutMs),
    close: () => inner.close(),
  };
  return { ...cluster, transport };
}
