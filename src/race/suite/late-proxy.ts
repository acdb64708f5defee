// A proxy that delays one type's watch events for an envtest suite, without any change to the tests.
//
// envtest prepares a port and a certificate for kube-apiserver. The proxy takes both, and the real API server listens
// on another port (see stand-in.ts). When a test creates a Job, the request passes through at once, as the same user,
// but the Job's watch event is held back for the delay. A proxy lives as long as its API server.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { Agent, createServer, request, type Server } from "node:https";
import { type AddressInfo, createServer as createProbe } from "node:net";
import { resolve } from "node:path";
import type { Duplex } from "node:stream";
import { pipeline } from "node:stream/promises";
import { connect, type ConnectionOptions, type TLSSocket } from "node:tls";
import { type Clock, messageOf, StalewatchError } from "../../library/base/index.ts";
import { ClientAuthority } from "../../library/server/index.ts";
import { addSecretValues, type SecretValues } from "../local/index.ts";
import {
  type ApiPath,
  type Delay,
  delayed,
  EVENT_VERBS,
  EventReader,
  inJson,
  isObject,
  isWatch,
  parsePath,
  typeName,
} from "../trial/index.ts";

/** An API server that the tests have started. */
export interface SuiteServer {
  /** The folder of the Go package whose tests started it. */
  readonly folder: string;
  /** Infinity while it runs. */
  endedAt: number;
}

/** A change that a watch has delivered. Times are wall times, as in the output of the tests. */
export interface SuiteEvent {
  readonly server: SuiteServer;
  readonly resource: string;
  readonly name: string;
  readonly verb: string;
  readonly arrivedAt: number;
  readonly deliveredAt: number;
}

export interface LateProxyOptions {
  /** The working folder and the flags with which envtest has started the server. */
  readonly folder: string;
  readonly flags: readonly string[];
  readonly server: SuiteServer;
  readonly delay: Delay | undefined;
  /** The names of objects whose events aren't delayed. They still queue behind earlier events on the same watch. */
  readonly onTime: ReadonlySet<string> | undefined;
  /** The proxy appends every change to this array. */
  readonly events: SuiteEvent[];
  /** Gets the values of each Secret in a watch, and the names of all objects. */
  readonly secrets: SecretValues;
  readonly clock: Clock;
}

export class LateProxy implements AsyncDisposable {
  /** Where the real server must listen. */
  readonly serverPort: number;
  /**
   * The CAs that the real API server must trust. envtest keeps its CA key in memory, so the proxy needs a CA of its own
   * to issue a certificate for each user.
   */
  readonly clientAuthorities: string;
  readonly #options: LateProxyOptions;
  readonly #host: string;
  readonly #certificate: string;
  readonly #authority: ClientAuthority;
  readonly #server: Server;
  readonly #sockets: Set<Duplex> = new Set();
  /** By the subject of the client's certificate. */
  readonly #agents: Map<string, Agent> = new Map();

  private constructor(options: LateProxyOptions, host: string, serverPort: number) {
    const read = (flag: string, nameInCertDir: string): string => readFileOfFlag(options, flag, nameInCertDir);
    const ca = read("client-ca-file", "client-cert-auth-ca.crt");
    this.serverPort = serverPort;
    this.#options = options;
    this.#host = host;
    this.#certificate = read("tls-cert-file", "apiserver.crt");
    this.#authority = new ClientAuthority(options.clock.now());
    this.clientAuthorities = `${ca}\n${this.#authority.cert}`;
    const tls = { cert: this.#certificate, key: read("tls-private-key-file", "apiserver.key"), ca };
    // Never close idle connections, because a client can't safely retry a write that it sent just as we closed one.
    this.#server = createServer({ ...tls, requestCert: true, rejectUnauthorized: false, keepAliveTimeout: 0 })
      .on("connection", (socket: Duplex) => this.#sockets.add(socket.once("close", () => this.#sockets.delete(socket))))
      .on("request", (incoming, outgoing) => void this.#pass(incoming, outgoing).catch(() => outgoing.destroy()))
      .on("upgrade", (incoming, socket, head) => this.#passUpgrade(incoming, socket, head));
  }

  /** Rejects with `RACE_CLUSTER`. */
  static async start(options: LateProxyOptions): Promise<LateProxy> {
    const host = valueOf("bind-address", options.flags) ?? "127.0.0.1";
    const port = Number(valueOf("secure-port", options.flags));
    try {
      const proxy = new LateProxy(options, host, await freePort(host));
      await once(proxy.#server.listen(port, host), "listening");
      return proxy;
    } catch (error) {
      const message = `cannot replace the tests' API server on port ${port}: ${messageOf(error)}`;
      throw new StalewatchError("RACE_CLUSTER", message, "let envtest choose its port and its certificates");
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closed = once(this.#server.close(), "close");
    for (const socket of this.#sockets) socket.destroy();
    for (const agent of this.#agents.values()) agent.destroy();
    await closed;
  }

  async #pass(incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
    const { method, url = "/" } = incoming;
    const path = parsePath(url);
    const watched = method === "GET" && path && isWatch(path) ? path : undefined;
    const gone = new AbortController();
    outgoing.once("close", () => outgoing.writableFinished || gone.abort());
    const accept = { accept: incoming.headers.accept ?? "application/json" };
    const asJson = watched && inJson({ method: "GET", path: url, headers: accept, pool: "watches" }).headers;
    // Headers that repeat, such as the groups of an impersonation, must not be joined.
    const headers = { ...incoming.headersDistinct, ...asJson, host: incoming.headers.host };
    const upstream = request({ agent: this.#agentFor(incoming), method, path: url, headers, signal: gone.signal });
    incoming.pipe(upstream.on("error", () => outgoing.destroy()));
    const [reply] = (await once(upstream, "response")) as [IncomingMessage];
    // Flush the headers, or the client of a quiet watch would wait for them until the first event.
    outgoing.writeHead(reply.statusCode ?? 502, reply.rawHeaders).flushHeaders();
    await pipeline(watched && reply.statusCode === 200 ? this.#late(reply, watched, gone.signal) : reply, outgoing);
  }

  #late(body: AsyncIterable<Uint8Array>, path: ApiPath, signal: AbortSignal): AsyncIterable<Uint8Array> {
    const { server, delay, onTime, events, secrets, clock } = this.#options;
    const resource = typeName(path);
    const reader = new EventReader();
    // Since client-go 0.35, the first list comes through the watch, and ends with a bookmark.
    let isListing = path.query.get("sendInitialEvents") === "true";
    let deliveredAt = 0;
    const delayMs = (chunk: Uint8Array | undefined): number => {
      const arrivedAt = clock.now();
      deliveredAt = Math.max(deliveredAt, arrivedAt);
      for (const { type, object } of chunk ? reader.read(chunk) : []) {
        const verb = EVENT_VERBS[String(type)];
        if (type === "BOOKMARK") isListing = false;
        if (verb === undefined || !isObject(object)) continue;
        if (resource === "secrets") addSecretValues(object, secrets);
        secrets.addNames(resource, object.metadata);
        if (isListing) continue;
        const { name } = object.metadata;
        if (delay?.resource === resource && !onTime?.has(name)) deliveredAt = arrivedAt + delay.ms;
        events.push({ server, resource, name, verb, arrivedAt, deliveredAt });
      }
      return deliveredAt - arrivedAt;
    };
    return delayed(body, { clock, delayMs, signal });
  }

  /** Passes the bytes of an `exec` or a WebSocket in both directions. */
  #passUpgrade(incoming: IncomingMessage, socket: Duplex, head: Buffer): void {
    const headers = incoming.rawHeaders.map((text, index) => (index % 2 === 0 ? `${text}: ` : `${text}\r\n`));
    const upstream = connect(this.#agentFor(incoming).options as ConnectionOptions);
    upstream.write(`${incoming.method} ${incoming.url} HTTP/1.1\r\n${headers.join("")}\r\n`);
    upstream.write(head);
    pipeline(socket, upstream, socket).catch(() => upstream.destroy());
  }

  /**
   * Returns the agent that connects as the same user. A client without a valid certificate gets none upstream either,
   * but may still have a token.
   */
  #agentFor({ socket }: IncomingMessage): Agent {
    const client = socket as TLSSocket;
    const { CN: user = "", O: groups = [] } = client.authorized ? client.getPeerCertificate().subject : {};
    return this.#agents.getOrInsertComputed(JSON.stringify([client.authorized, user, groups]), () => {
      const identity = client.authorized && this.#authority.issue(String(user), [groups].flat());
      // The server's certificate is pinned, whatever names it has.
      const trust = {
        ca: this.#certificate,
        allowPartialTrustChain: true,
        checkServerIdentity: (): undefined => undefined,
      };
      return new Agent({ host: this.#host, port: this.serverPort, keepAlive: true, ...trust, ...identity });
    });
  }
}

/** Returns a flag's value. If the flag is repeated, the last one wins. */
function valueOf(name: string, flags: readonly string[]): string | undefined {
  return flags.findLast((flag) => flag.startsWith(`--${name}=`))?.slice(`--${name}=`.length);
}

function readFileOfFlag({ folder, flags }: LateProxyOptions, flag: string, nameInCertDir: string): string {
  const named = valueOf(flag, flags);
  const path =
    named === undefined ? resolve(folder, valueOf("cert-dir", flags) ?? "", nameInCertDir) : resolve(folder, named);
  return readFileSync(path, "utf8");
}

async function freePort(host: string): Promise<number> {
  const probe = createProbe();
  await once(probe.listen(0, host), "listening");
  const { port } = probe.address() as AddressInfo;
  await once(probe.close(), "close");
  return port;
}
