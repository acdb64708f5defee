import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";

interface RequestOptions {
  readonly path: string;
  /** Number of requests in one write. Defaults to 1. */
  readonly count?: number;
  /** Additional headers. */
  readonly headers?: Readonly<Record<string, string>>;
}

/** A client that does what HTTP libraries avoid: it stays idle, pipelines, or does not read responses. */
export class RawClient implements Disposable {
  readonly #socket: Socket;
  readonly #closed: Promise<void>;

  private constructor(socket: Socket) {
    this.#socket = socket;
    this.#closed = new Promise((resolve) => socket.once("close", () => resolve()));
    socket.on("error", () => {}); // The server may reset the connection.
  }

  /** Connects to the listener with this URL, with TLS if it is an HTTPS URL. */
  static async open(url: string): Promise<RawClient> {
    const { protocol, hostname, port } = new URL(url);
    const address = { host: hostname.replace(/^\[|\]$/g, ""), port: Number(port) };
    const isSecure = protocol === "https:";
    const socket = isSecure ? connectTls({ ...address, rejectUnauthorized: false }) : connect(address);
    const client = new RawClient(socket);
    await Promise.race([
      new Promise<void>((resolve) => socket.once(isSecure ? "secureConnect" : "connect", () => resolve())),
      client.#closed,
    ]);
    return client;
  }

  send({ path, count = 1, headers = {} }: RequestOptions): void {
    const lines = Object.entries({ host: "localhost", ...headers }).map(([name, value]) => `${name}: ${value}\r\n`);
    this.write(`GET ${path} HTTP/1.1\r\n${lines.join("")}\r\n`.repeat(count));
  }

  write(text: string): void {
    this.#socket.write(text);
  }

  /** Resolves when a response has started to arrive, which is not read yet, or when the connection is closed. */
  async responding(): Promise<void> {
    await Promise.race([new Promise<void>((resolve) => this.#socket.once("readable", () => resolve())), this.#closed]);
  }

  /** Reads responses until their text ends with `end` or the connection is closed. Returns the text. */
  async read(end?: string): Promise<string> {
    const chunks: Buffer[] = [];
    const found = new Promise<void>((resolve) => {
      this.#socket.on("data", (chunk: Buffer) => {
        chunks.push(chunk);
        if (end !== undefined && chunk.toString("latin1").endsWith(end)) resolve();
      });
    });
    await Promise.race([found, this.#closed]);
    return Buffer.concat(chunks).toString("latin1");
  }

  [Symbol.dispose](): void {
    this.#socket.destroy();
  }
}
