import type { Socket } from "node:net";
import { Agent, buildConnector, type Dispatcher } from "undici";
import { ProxyRoute } from "./proxy.ts";
import { secureOptions, type TlsOptions } from "./trust.ts";

/** The API server closes idle connections after 90 s. Discovery uses its connections once a minute. */
const KEEP_ALIVE_MS = 80_000;
const CONNECT_TIMEOUT_MS = 10_000;
/** Also keeps idle watches alive in the tables of NATs and load balancers. Node closes a connection after ten more seconds without a response. */
const TCP_KEEP_ALIVE_MS = 15_000;

export interface AgentOptions {
  readonly server: URL;
  readonly proxy: URL | undefined;
  readonly tls: TlsOptions;
  /** Null means no limit. */
  readonly connections: number | null;
  /** Called with each new connection, before its first request. */
  readonly onConnected?: (socket: Socket) => void;
}

/** Creates a pool of HTTP/1.1 connections to one server, directly or through a proxy. Throws if the client certificate is invalid. */
export function createAgent({ server, proxy, tls, connections, onConnected }: AgentOptions): Dispatcher {
  const pool = { connections, keepAliveTimeout: KEEP_ALIVE_MS, keepAliveMaxTimeout: KEEP_ALIVE_MS, allowH2: false };
  const socket = {
    allowH2: false,
    timeout: CONNECT_TIMEOUT_MS,
    keepAlive: true,
    keepAliveInitialDelay: TCP_KEEP_ALIVE_MS,
  };
  const isTls = server.protocol === "https:";
  const toServer = buildConnector({ ...(isTls && secureOptions(tls)), ...socket } as buildConnector.BuildOptions);
  const reporting =
    (callback: buildConnector.Callback): buildConnector.Callback =>
    (...result) => {
      if (result[1]) onConnected?.(result[1]);
      callback(...result);
    };
  if (!proxy) return new Agent({ ...pool, connect: (target, callback) => toServer(target, reporting(callback)) });
  // An HTTP proxy forwards plain requests itself.
  const forwards = !isTls && proxy.protocol.startsWith("http");
  const route = new ProxyRoute(proxy, tls, socket);
  const connect = async (...[target, callback]: Parameters<buildConnector.connector>): Promise<void> => {
    try {
      const httpSocket = await (forwards ? route.connect() : route.tunnel(server));
      if (isTls) toServer({ ...target, httpSocket }, callback);
      else callback(null, httpSocket);
    } catch (error) {
      callback(error as Error, null);
    }
  };
  const agent = new Agent({ ...pool, connect: (target, callback) => void connect(target, reporting(callback)) });
  if (!forwards) return agent;
  return agent.compose((dispatch) => (request, handler) => {
    const headers = { ...(request.headers as Record<string, string>), ...route.headers };
    return dispatch({ ...request, path: `${server.origin}${request.path}`, headers }, handler);
  });
}
