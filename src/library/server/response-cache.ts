import type { Request, Response } from "express";
import { pipeline } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { promisify } from "node:util";
import { brotliCompress, type BrotliOptions, constants, gzip } from "node:zlib";
import { sleep } from "../base/index.ts";
import type { AppEnv, Page } from "./api.ts";
import { ClosedConnections } from "./closed-connections.ts";
import { sendError } from "./express.ts";

interface EncodedPage extends Page {
  readonly encoding: "br" | "gzip" | undefined;
}

const compress: (data: Buffer, options: { level: number }) => Promise<Buffer> = promisify(gzip);
const compressBrotli: (data: Buffer, options: BrotliOptions) => Promise<Buffer> = promisify(brotliCompress);

/** Bytes. Smaller responses do not benefit from compression. */
const MIN_COMPRESSED = 1_024;
/** Higher levels need much more CPU and save little for metrics. */
const COMPRESSION_LEVEL = 3;
/** The status page is small, and a phone may load it over a slow network. */
const PAGE_COMPRESSION_LEVEL = 6;
/** Bytes. The first screen is below this, and worth a slower compression. A list of all problems may not be. */
const MAX_SMALL_PAGE = 65_536;
/** The script and styles never change, so we compress them once at the highest quality, and keep the result. */
const ASSET_TYPES = /^text\/(css|javascript)/;
const compressedAssets: Map<string, Promise<Buffer>> = new Map();
const PAGE_TYPES = /^text\/(html|css|javascript)/;
/** With this many different pages waiting to be rendered, requests for another one get a 503. */
const MAX_RENDERING = 16;
/**
 * After each page, rendering pauses for as long as that page took, which leaves half of the time for everything else.
 * The pause is capped, because a slow page may only have been waiting for an attached registry.
 */
const MAX_PAUSE_MS = 1_000;
/** Bytes per write. We keep writes small, because TLS copies each one. */
const CHUNK = 65_536;
/** The most bytes that we hold for pages that clients are still reading, unless a single page is larger. */
const MAX_SENDING = 32 * 1_024 * 1_024;

/**
 * Renders and sends a listener's pages, so that clients can't use up our memory or starve other work.
 *
 * Suppose that two Prometheus replicas scrape a large /metrics page at the same moment. They share one rendering, which
 * we drop once both have read it, so a later scrape never gets old data. Different pages are rendered one at a time,
 * with pauses, and sent in chunks so that other requests get a turn. If unread pages take up too much memory, we
 * disconnect the readers of the oldest.
 */
export class Pages {
  readonly #rendering: Map<string, Promise<EncodedPage>> = new Map();
  #last: Promise<unknown> = Promise.resolve();
  /** The readers of each page, oldest page first. */
  readonly #readers: Map<EncodedPage, Set<Response>> = new Map();
  readonly #clock: AppEnv["clock"];
  readonly #closed: ClosedConnections;
  /** The monotonic time before which the next page must not be rendered. */
  #pausedUntil = 0;

  constructor(listener: string, env: AppEnv) {
    this.#clock = env.clock;
    this.#closed = new ClosedConnections(listener, env);
  }

  /** Sends the page that `render` returns, compressed if the client accepts that. Requests with the same `key` may share the page. */
  async send(request: Request, response: Response, key: string, render: () => Page | Promise<Page>): Promise<void> {
    const encoding = chooseEncoding(request);
    const id = `${key} ${encoding}`;
    if (!this.#rendering.has(id) && this.#rendering.size >= MAX_RENDERING) {
      response.setHeader("retry-after", "1");
      return sendError(response, 503, "BUSY", "too many requests: try again");
    }
    const page = await (this.#rendering.get(id) ?? this.#render(id, encoding, render));
    response.setHeader("content-type", page.contentType);
    response.vary("accept-encoding");
    if (page.encoding) response.setHeader("content-encoding", page.encoding);
    response.setHeader("content-length", page.body.length);
    if (request.method === "HEAD") response.end();
    else this.#write(page, response);
  }

  #render(id: string, encoding: EncodedPage["encoding"], render: () => Page | Promise<Page>): Promise<EncodedPage> {
    const page = this.#last.then(() => this.#renderNow(encoding, render)).finally(() => this.#rendering.delete(id));
    this.#rendering.set(id, page);
    this.#last = page.catch(() => {}); // `send` rejects too
    return page;
  }

  async #renderNow(accepted: EncodedPage["encoding"], render: () => Page | Promise<Page>): Promise<EncodedPage> {
    const pauseMs = this.#pausedUntil - this.#clock.monotonic();
    await (pauseMs > 0 ? sleep(this.#clock, pauseMs) : setImmediate()); // Requests that arrive together share the page.
    const start = this.#clock.monotonic();
    try {
      return await encode(await render(), accepted);
    } finally {
      const end = this.#clock.monotonic();
      this.#pausedUntil = end + Math.min(end - start, MAX_PAUSE_MS);
    }
  }

  #write(page: EncodedPage, response: Response): void {
    const readers = this.#readers.get(page) ?? new Set();
    this.#readers.set(page, readers.add(response));
    this.#closeSlowReaders(page);
    // A client that disconnects is not an error.
    pipeline(chunksOf(page.body), response, () => {
      readers.delete(response);
      if (readers.size === 0) this.#readers.delete(page);
    });
  }

  #closeSlowReaders(newest: EncodedPage): void {
    let bytes = 0;
    for (const { body } of this.#readers.keys()) bytes += body.length;
    for (const [page, readers] of this.#readers) {
      if (bytes <= MAX_SENDING || page === newest) return;
      bytes -= page.body.length;
      this.#readers.delete(page);
      for (const response of readers) {
        response.destroy();
        this.#closed.add("client reads too slowly");
      }
    }
  }
}

/** Every browser that accepts Brotli accepts gzip too. */
function chooseEncoding(request: Request): EncodedPage["encoding"] {
  if (request.acceptsEncodings("gzip", "identity") !== "gzip") return undefined;
  return request.acceptsEncodings("br") ? "br" : "gzip";
}

/** Only the status page uses Brotli. */
async function encode({ contentType, body }: Page, accepted: EncodedPage["encoding"]): Promise<EncodedPage> {
  if (!accepted || body.length < MIN_COMPRESSED) return { contentType, body, encoding: undefined };
  if (ASSET_TYPES.test(contentType) && accepted === "br") {
    const compressed = compressedAssets.getOrInsertComputed(body.toString(), () => compressBrotli(body, {}));
    return { contentType, body: await compressed, encoding: "br" };
  }
  const isPage = PAGE_TYPES.test(contentType);
  if (isPage && accepted === "br") {
    const quality = body.length <= MAX_SMALL_PAGE ? 11 : 5;
    const params = { [constants.BROTLI_PARAM_QUALITY]: quality, [constants.BROTLI_PARAM_LGWIN]: 17 };
    return { contentType, body: await compressBrotli(body, { params }), encoding: "br" };
  }
  const level = isPage ? PAGE_COMPRESSION_LEVEL : COMPRESSION_LEVEL;
  return { contentType, body: await compress(body, { level }), encoding: "gzip" };
}

async function* chunksOf(body: Buffer): AsyncGenerator<Buffer> {
  for (let start = 0; start < body.length; start += CHUNK) {
    yield body.subarray(start, start + CHUNK);
    await setImmediate();
  }
}
