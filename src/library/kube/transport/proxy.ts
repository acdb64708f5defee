import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import { unescape } from "node:querystring";
import { checkServerIdentity, type ConnectionOptions } from "node:tls";
import { buildConnector } from "undici";
import { messageOf, networkErrorsOf } from "../../base/index.ts";
import { TransportFailure } from "./failure.ts";
import { secureOptions, type TlsOptions } from "./trust.ts";

const DEFAULT_PORTS: Readonly<Record<string, number>> = { "http:": 80, "https:": 443 };
const SOCKS_PORT = 1_080;
const LOGIN_REMEDY = "check the username and password in the proxy URL";

/**
 * Opens connections through an HTTP, HTTPS or SOCKS5 proxy. Errors name the proxy, without its password.
 *
 * The proxy agents of undici are not enough: the one for SOCKS5 prints a warning that it is experimental and ignores the limits of a pool,
 * and both send an IP address as a TLS server name, which Node deprecates.
 */
export class ProxyRoute {
  /** For each request to an HTTP proxy. */
  readonly headers: Readonly<Record<string, string>>;
  readonly #url: URL;
  readonly #login: { readonly userId: string; readonly password: string };
  readonly #connector: buildConnector.connector;
  readonly #timeoutMs: number;

  constructor(url: URL, tls: TlsOptions, socket: { readonly timeout: number }) {
    this.#url = url;
    this.#timeoutMs = socket.timeout;
    this.#login = { userId: unescape(url.username), password: unescape(url.password) };
    const login = Buffer.from(`${this.#login.userId}:${this.#login.password}`).toString("base64");
    this.headers = url.username || url.password ? { "proxy-authorization": `Basic ${login}` } : {};
    const secure = url.protocol === "https:" && proxyTls(tls);
    this.#connector = buildConnector({ ...secure, ...socket } as buildConnector.BuildOptions);
  }

  /** Connects to the proxy itself. */
  connect(): Promise<Socket> {
    const { host, port } = addressOf(this.#url);
    const target = { hostname: host, host: this.#url.host, port: String(port), protocol: this.#url.protocol };
    return new Promise((resolve, reject) => {
      this.#connector(target, (error, socket) => (socket ? resolve(socket) : reject(this.#failure(error))));
    });
  }

  /** Returns a connection that the proxy passes on to the server. The proxy resolves the name of the server. */
  async tunnel(server: URL): Promise<Socket> {
    const socket = await this.connect();
    const giveUp = (): void => void socket.destroy(new Error("no response in time"));
    socket.setTimeout(this.#timeoutMs, giveUp);
    try {
      await (this.#url.protocol.startsWith("socks") ? this.#askSocks(socket, server) : this.#askHttp(socket, server));
      return socket.setTimeout(0).off("timeout", giveUp);
    } catch (thrown) {
      socket.destroy();
      throw thrown instanceof TransportFailure ? thrown : this.#failure(thrown, server);
    }
  }

  async #askHttp(socket: Socket, server: URL): Promise<void> {
    const { request } = await import("node:http");
    const path = `${server.hostname}:${addressOf(server).port}`;
    const headers = { host: path, connection: "keep-alive", ...this.headers };
    const asking = request({ method: "CONNECT", path, headers, createConnection: () => socket }).end();
    const [{ statusCode }] = (await once(asking, "connect")) as [IncomingMessage];
    if (statusCode !== 200) throw this.#failure(`it responded with status ${statusCode}`, server, statusCode);
  }

  async #askSocks(socket: Socket, server: URL): Promise<void> {
    const { SocksClient } = await import("socks");
    await SocksClient.createConnection({
      command: "connect",
      proxy: { type: 5, ...addressOf(this.#url), ...this.#login },
      destination: addressOf(server),
      existing_socket: socket,
    });
  }

  /** Has no cause, because the errors of `socks` contain the password. */
  #failure(thrown: unknown, server?: URL, status?: number): TransportFailure {
    const problem = networkErrorsOf(thrown).find((each) => each.problem)?.problem ?? messageOf(thrown);
    const proxy = `proxy ${this.#url.protocol}//${this.#url.host}`;
    const message = server ? `${proxy} did not connect to ${server.host}` : `cannot connect to ${proxy}`;
    const needsLogin = status === 407 || /authentication/i.test(problem);
    const remedy = needsLogin
      ? LOGIN_REMEDY
      : "check proxy-url in the kubeconfig, or HTTPS_PROXY, HTTP_PROXY and NO_PROXY";
    return new TransportFailure("Unreachable", `${message}: ${problem}`, remedy);
  }
}

/** kubectl uses the TLS settings of the cluster for the proxy too. A certificate that is valid without them is accepted as well. */
function proxyTls({ servername, ...tls }: TlsOptions): ConnectionOptions {
  return {
    ...secureOptions(tls, true),
    checkServerIdentity(host, certificate) {
      const error = checkServerIdentity(host, certificate);
      return error && servername ? checkServerIdentity(servername, certificate) : error;
    },
  };
}

function addressOf({ hostname, port, protocol }: URL): { host: string; port: number } {
  return { host: hostname.replace(/^\[(.*)\]$/, "$1"), port: Number(port || (DEFAULT_PORTS[protocol] ?? SOCKS_PORT)) };
}
