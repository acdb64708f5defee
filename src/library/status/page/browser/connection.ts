import type { Layout } from "../layout.ts";
import type { PageState } from "../state.ts";

/** After this much silence, we poll instead. The server normally sends an event every 2 s. */
const POLL_AFTER_MS = 5_000;
/** After this much silence, the state counts as out of date. */
const OLD_AFTER_MS = 15_000;
/** If nothing at all has arrived by then, not even the first poll's response, the page says that it isn't live. */
const NEVER_LIVE_AFTER_MS = 7_000;
/**
 * A hidden tab closes its stream after this long, because a browser only allows six connections per host. It keeps
 * polling, so that its title stays true.
 */
const CLOSE_HIDDEN_AFTER_MS = 60_000;

/**
 * Keeps a copy of the server's state, and merges each event into it.
 *
 * Behind a proxy that buffers responses, the stream stays silent. We then request a single event (`?once`), which gets
 * through because its response ends, and try a new stream after that.
 */
export class Connection {
  state: PageState | undefined;
  readonly #layout: Layout;
  readonly #onUpdate: () => void;
  #stream: EventSource | undefined;
  #poll: EventSource | undefined;
  /** What the page is looking for, and what it was looking for when it last connected. */
  #search: string;
  #requestedSearch = "";
  /**
   * The browser's clock may be wrong, so we only use differences. We can't use the monotonic clock, because it stops
   * while a laptop sleeps.
   */
  #receivedAt: number = Date.now();
  #triedAt: number = Date.now();
  #visibleAt: number = Date.now();

  constructor(layout: Layout, search: string, onUpdate: () => void) {
    this.#search = search;
    this.#layout = layout;
    this.#onUpdate = onUpdate;
    this.#stream = this.#open();
  }

  /** The server's wall time in milliseconds. */
  get now(): number {
    return Date.parse(this.state?.at ?? "") + this.#silentMs;
  }

  get isOld(): boolean {
    return this.#silentMs > (this.state ? OLD_AFTER_MS : NEVER_LIVE_AFTER_MS);
  }

  get #silentMs(): number {
    return Math.abs(Date.now() - this.#receivedAt);
  }

  get #isUnseen(): boolean {
    return document.hidden && Date.now() - this.#visibleAt > CLOSE_HIDDEN_AFTER_MS;
  }

  /** Asks the server for the matches of a search, unless the state has everything anyway. */
  search(search: string): void {
    this.#search = search;
    if (typeof this.state?.cutFor === "string" && search !== this.#requestedSearch) this.retry();
  }

  /** Call it every second. */
  check(): void {
    if (!document.hidden) this.#visibleAt = Date.now();
    if (this.#isUnseen) this.#stream?.close();
    if (Math.min(this.#silentMs, Math.abs(Date.now() - this.#triedAt)) > POLL_AFTER_MS) this.retry();
  }

  /** Polls once. It also replaces the stream, whose buffered events would be older than the poll's response. */
  retry(): void {
    this.#triedAt = Date.now();
    this.#stream?.close();
    this.#poll?.close();
    const poll = (this.#poll = this.#open("once"));
    poll.onerror = () => poll.close();
    poll.addEventListener("message", () => {
      poll.close();
      if (this.#poll === poll && !this.#isUnseen) this.#stream = this.#open();
    });
  }

  #open(mode: "once" | "" = ""): EventSource {
    this.#requestedSearch = this.#search;
    const query = [this.#search, mode].filter(Boolean).join("&");
    const source = new EventSource(`api/v1/events${query && `?${query}`}`);
    source.onmessage = ({ data }: MessageEvent<string>) => {
      const fields = JSON.parse(data) as Partial<PageState>;
      this.state = { ...this.state, ...(this.#layout.findings?.unpack(fields) ?? fields) } as PageState;
      this.#receivedAt = Date.now();
      this.#onUpdate();
      this.search(this.#search);
    };
    return source;
  }
}
