import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer as createHttpServer, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer as createHttpsServer } from "node:https";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { text } from "node:stream/consumers";
import type { TLSSocket } from "node:tls";
import { fileURLToPath } from "node:url";
import { key, sendJson } from "./loopback-server.ts";

/** `root` has signed `intermediate`, which has signed `issued` for 127.0.0.1, 0.0.0.0 and api.test. It has the key of `server`. */
export function tlsFile(name: `${"root" | "intermediate" | "issued" | "server"}.crt` | "server.key"): string {
  return fileURLToPath(new URL(`tls/${name}`, import.meta.url));
}

/** How a request has arrived at the API server, and as whom. */
export interface Arrival {
  authorization?: string;
  /** Common name of the client certificate. */
  certificate?: string;
  /** The values of the `Impersonate-` headers. */
  as?: Record<string, string[]>;
  /** The kind of the proxy, and the login that it has received. */
  proxy?: string;
}

export function idToken(subject: string, expiresAtMs: number): string {
  const claims = Buffer.from(JSON.stringify({ sub: subject, exp: Math.floor(expiresAtMs / 1_000) }));
  return `e30.${claims.toString("base64url")}.c2lnbmF0dXJl`;
}

export const REFRESHED_ID_TOKEN: string = idToken("refreshed", Date.UTC(2200, 0));

type Name = "api" | "plainApi" | "issuer" | "http" | "https" | "socks5";

/** API servers without objects, an OIDC provider and proxies, all on 127.0.0.1. The proxies connect only to that address. */
export class LoopbackNetwork implements AsyncDisposable {
  readonly arrivals: Arrival[] = [];
  /** What the proxies were asked to connect to. */
  readonly destinations: string[] = [];
  /** The provider accepts each refresh token once. */
  refreshToken = "refresh-0";
  /** What the provider issues. */
  idToken: string = REFRESHED_ID_TOKEN;
  /** How the provider wants to get the ID and the secret of the client. */
  clientLogin: "header" | "form" = "header";
  /** Replaces the token endpoint that the provider publishes. */
  tokenEndpoint: string | undefined;
  /** Runs before the provider responds to a request for tokens. */
  onRefresh: () => void = () => {};
  /** The proxies reject each connection. */
  refusesLogin = false;
  readonly #servers: Readonly<Record<Name, Server>>;
  readonly #sockets: Set<Socket> = new Set();
  /** By the local port of a connection that a proxy has opened. */
  readonly #proxies: Map<number | undefined, string> = new Map();

  private constructor() {
    const cert = readFileSync(tlsFile("issued.crt"), "utf8") + readFileSync(tlsFile("intermediate.crt"), "utf8");
    const api = this.#respond.bind(this);
    this.#servers = {
      api: createHttpsServer({ cert, key, requestCert: true, rejectUnauthorized: false }, api),
      plainApi: createHttpServer(api),
      issuer: createHttpsServer({ cert, key }, (request, response) => void this.#issue(request, response)),
      http: createHttpServer(api).on("connect", this.#tunnel.bind(this, "http")),
      https: createHttpsServer({ cert, key }).on("connect", this.#tunnel.bind(this, "https")),
      socks5: createServer((socket) => void this.#socks(socket).catch(() => socket.destroy())),
    };
  }

  static async start(): Promise<LoopbackNetwork> {
    const network = new LoopbackNetwork();
    for (const server of Object.values(network.#servers)) {
      server.on("connection", (socket) => network.#sockets.add(socket.on("error", () => {})));
      await once(server.listen(0, "127.0.0.1"), "listening");
    }
    return network;
  }

  /** `host` may start with a login. */
  url(name: Name, host = "127.0.0.1"): string {
    const scheme = { api: "https", plainApi: "http", issuer: "https" }[name as string] ?? name;
    return `${scheme}://${host}:${(this.#servers[name].address() as AddressInfo).port}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closed = Object.values(this.#servers).map((server) => once(server.close(), "close"));
    for (const socket of this.#sockets) socket.destroy();
    await Promise.all(closed);
  }

  #respond({ url = "", headers, headersDistinct, socket }: IncomingMessage, response: ServerResponse): void {
    const certificate = (socket as Partial<TLSSocket>).getPeerCertificate?.().subject?.CN;
    const as = Object.entries(headersDistinct).flatMap(([name, values = []]) => {
      const texts = values.map((value) => Buffer.from(value, "latin1").toString());
      return name.startsWith("impersonate-") ? [[decodeURIComponent(name.slice(12)), texts] as const] : [];
    });
    const proxy = url.startsWith("http:") ? `http${loginIn(headers)}` : this.#proxies.get(socket.remotePort);
    this.arrivals.push({
      ...(headers.authorization && { authorization: headers.authorization }),
      ...(certificate && { certificate: String(certificate) }),
      ...(as.length > 0 && { as: Object.fromEntries(as) }),
      ...(proxy && { proxy }),
    });
    sendJson(response, { gitVersion: "v1.37.0", metadata: { resourceVersion: "1" }, items: [] });
  }

  async #issue(request: IncomingMessage, response: ServerResponse): Promise<void> {
    // Like a web application firewall.
    if (!request.headers["user-agent"]) return sendJson(response, {}, 403);
    const discovery = "/.well-known/openid-configuration";
    if (request.url === `/moved${discovery}`) return void response.writeHead(301, { location: discovery }).end();
    const endpoint = this.tokenEndpoint ?? `${this.url("issuer")}/token`;
    if (request.url === discovery) return sendJson(response, { token_endpoint: endpoint });
    this.onRefresh();
    const form = new URLSearchParams(await text(request));
    const client =
      this.clientLogin === "header"
        ? decodeURIComponent(basicIn(request.headers.authorization))
        : `${form.get("client_id")}:${form.get("client_secret")}`;
    if (client !== "app:s3cret/+") return sendJson(response, { error: "invalid_client" }, 401);
    const given = form.get("refresh_token");
    if (given !== this.refreshToken)
      return sendJson(response, { error: "invalid_grant", error_description: given }, 400);
    this.refreshToken = `refresh-${Number(given.slice(8)) + 1}`;
    sendJson(response, { access_token: "unused", id_token: this.idToken, refresh_token: this.refreshToken });
  }

  #tunnel(kind: string, { url = "", headers }: IncomingMessage, socket: Socket): void {
    if (this.refusesLogin) socket.end("HTTP/1.1 407 Proxy Authentication Required\r\n\r\n");
    else this.#pass(socket, url, `${kind}${loginIn(headers)}`, "HTTP/1.1 200 OK\r\n\r\n");
  }

  /** RFC 1928 and RFC 1929. A client waits for each response, so each read is one message. */
  async #socks(socket: Socket): Promise<void> {
    const read = async (): Promise<Buffer> => ((await once(socket, "data")) as [Buffer])[0];
    const hasLogin = (await read()).subarray(2).includes(2);
    socket.write(Buffer.from([5, hasLogin ? 2 : 0]));
    let login = "";
    if (hasLogin) {
      const message = await read();
      const end = 2 + message.readUInt8(1);
      login = ` ${message.toString("utf8", 2, end)}:${message.toString("utf8", end + 1)}`;
      socket.write(Buffer.from([1, this.refusesLogin ? 1 : 0]));
    }
    const message = await read();
    const host = message[3] === 3 ? message.subarray(5, -2).toString() : message.subarray(4, -2).join(".");
    const reply = Buffer.from([5, 0, 0, 1, 0, 0, 0, 0, 0, 0]);
    this.#pass(socket, `${host}:${message.readUInt16BE(message.length - 2)}`, `socks5${login}`, reply);
  }

  #pass(socket: Socket, destination: string, proxy: string, reply: string | Buffer): void {
    this.destinations.push(destination);
    const upstream = connect(Number(destination.split(":").at(-1)), "127.0.0.1", () => {
      this.#proxies.set(upstream.localPort, proxy);
      socket.write(reply);
      socket.pipe(upstream).pipe(socket);
    });
    for (const each of [socket, upstream]) this.#sockets.add(each.on("error", () => {}));
  }
}

function basicIn(header = ""): string {
  return Buffer.from(header.replace("Basic ", ""), "base64").toString();
}

function loginIn(headers: IncomingMessage["headers"]): string {
  return ` ${basicIn(headers["proxy-authorization"])}`.trimEnd();
}
