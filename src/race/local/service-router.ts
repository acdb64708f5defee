import { hash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { type Duplex, pipeline } from "node:stream";

export const LOOPBACK = "127.0.0.1";
const MAX_PORT = 65_535;

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** Returns where a call goes, or why nothing on this machine serves it. */
export type ServiceRoute = (called: Address) => Address | string;

export const NO_ROUTE = "its Service does not route to the controller";

/**
 * Does the work of kube-proxy for the API server, which has it as its HTTPS_PROXY. So a webhook reaches the program
 * also if the program registers it later, and neither its configuration nor its Service must change.
 */
export class ServiceRouter implements AsyncDisposable {
  /** Each run sets its own. */
  route: ServiceRoute = () => NO_ROUTE;
  readonly #server: Server = createServer((_, outgoing) => outgoing.writeHead(405).end());
  readonly #login: string = `race:${randomBytes(32).toString("hex")}`;
  readonly #clients: Set<Duplex> = new Set();

  static async start(): Promise<ServiceRouter> {
    const router = new ServiceRouter();
    router.#server.on("connect", (request, client) => router.#tunnel(request, client));
    await once(router.#server.listen(0, LOOPBACK), "listening");
    return router;
  }

  /** Has the credentials, without which no other user of the machine gets through. */
  get url(): string {
    return `http://${this.#login}@${LOOPBACK}:${(this.#server.address() as AddressInfo).port}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closed = once(this.#server.close(), "close");
    this.#server.closeAllConnections();
    for (const client of this.#clients) client.destroy();
    await closed;
  }

  #tunnel({ url = "", headers }: IncomingMessage, client: Duplex): void {
    this.#clients.add(client);
    client.on("error", () => {}).once("close", () => this.#clients.delete(client));
    // The API server quotes the reason in its error.
    const refuse = (status: string): void => void client.end(`HTTP/1.1 ${status}\r\n\r\n`);
    if (hash("sha256", headers["proxy-authorization"] ?? "") !== hash("sha256", `Basic ${btoa(this.#login)}`))
      return refuse("407 Proxy Authentication Required");
    const [, host = "", wanted] = /^\[?(.+?)\]?:(\d+)$/.exec(url) ?? [];
    const target = Number(wanted) <= MAX_PORT ? this.route({ host, port: Number(wanted) }) : NO_ROUTE;
    if (typeof target === "string") return refuse(`502 ${target}`);
    const server = connect(target);
    const onError = (): void => refuse(`502 nothing listens on port ${target.port}`);
    client.once("close", () => server.destroy());
    server.once("error", onError).once("connect", () => {
      server.off("error", onError);
      client.write("HTTP/1.1 200 OK\r\n\r\n");
      pipeline(client, server, client, () => client.destroy());
    });
  }
}
