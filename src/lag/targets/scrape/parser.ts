// A streaming parser for /metrics responses.
//
// A target may export megabytes of histograms, of which we need a few dozen lines. So we read only the name of each
// line from the raw bytes, and decode the rest only if it's wanted. Use a new parser for each scrape.
import { parseSeries, type Sample, TYPE_LINE } from "../../../library/base/index.ts";
import { ScrapeError } from "./errors.ts";

/** The samples of one scrape that the caller wants. */
export interface ScrapeResult {
  /** In their original order, without duplicate series. */
  readonly samples: readonly Sample[];
  /** Types by metric name, as declared by `# TYPE`. */
  readonly types: ReadonlyMap<string, string>;
  /** Number of ignored duplicate series. */
  readonly duplicates: number;
  /** Number of ignored malformed lines. */
  readonly malformed: number;
  /** Set if Prometheus has scraped the samples earlier. */
  readonly times?: ScrapeTimes;
  /** Why the time of that earlier scrape is unknown. */
  readonly timeProblem?: string;
}

/** The target produced the samples at some time between these two (monotonic milliseconds). */
export interface ScrapeTimes {
  readonly sentAt: number;
  readonly receivedAt: number;
}

export interface ScrapeSource {
  /** Scrapes once. Keeps only samples whose name is `wanted`. Rejects with a `ScrapeError` or the signal's reason. */
  read(options: { wanted: (name: string) => boolean; signal: AbortSignal }): Promise<ScrapeResult>;
  close(): Promise<void>;
}

export interface ExpositionLimits {
  /** Size of the response after decompression. Defaults to 64 MiB. */
  readonly maxBytes?: number;
  /** A longer line counts as malformed. Defaults to 16 KiB. */
  readonly maxLineBytes?: number;
  /** Number of wanted samples. Defaults to 50 000. */
  readonly maxSamples?: number;
}

/** Limits the total size of the lines that we keep, because the limit on samples doesn't bound their labels. */
const MAX_KEPT_BYTES = 8 * 1024 * 1024;

const NEWLINE = 0x0a;
const HASH = 0x23;
const BRACE = 0x7b;
const BLANK = new Set([0x20, 0x09, 0x0d]);

/** Whether a byte may be part of a name: letters, digits, `_` and `:`. */
const NAME_BYTES: readonly boolean[] = Array.from({ length: 256 }, (_, byte) =>
  /[\w:]/.test(String.fromCharCode(byte)),
);

/**
 * Parses the Prometheus text format (https://prometheus.io/docs/instrumenting/exposition_formats/) and OpenMetrics in chunks.
 *
 * Keeps only wanted samples and the current line in memory, unlike the parsers on npm, which need the whole text.
 * parse-prometheus-text-format also merges the series of a histogram, and drops their labels. Ignores and counts
 * malformed lines. Does not check that samples match their type.
 */
export class ExpositionParser {
  readonly #wanted: (name: string) => boolean;
  readonly #limits: Required<ExpositionLimits>;
  readonly #samples: Sample[] = [];
  readonly #seen: Set<string> = new Set();
  readonly #types: Map<string, string> = new Map();
  #bytes = 0;
  #keptBytes = 0;
  #duplicates = 0;
  #malformed = 0;
  /** The start of a line that continues in the next chunk. */
  #partial: Buffer[] = [];
  #partialBytes = 0;

  constructor(wanted: (name: string) => boolean, limits: ExpositionLimits = {}) {
    this.#wanted = wanted;
    const { maxBytes = 64 * 1024 * 1024, maxLineBytes = 16 * 1024, maxSamples = 50_000 } = limits;
    this.#limits = { maxBytes, maxLineBytes, maxSamples };
  }

  /** Parses the next chunk. Throws `SCRAPE_TOO_LARGE` or `SCRAPE_TOO_MANY_SAMPLES`. */
  push(chunk: Uint8Array): void {
    const { maxBytes } = this.#limits;
    this.#bytes += chunk.length;
    if (this.#bytes > maxBytes) {
      throw new ScrapeError(
        "too_large",
        `the response exceeds ${Math.round(maxBytes / 1_048_576)} MiB`,
        "check that the URL is a /metrics endpoint",
      );
    }
    const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
    let start = 0;
    for (let end = bytes.indexOf(NEWLINE); end >= 0; end = bytes.indexOf(NEWLINE, start)) {
      if (this.#partialBytes > 0) this.#finishPartial(bytes.subarray(start, end));
      else this.#line(bytes, start, end);
      start = end + 1;
    }
    if (start < bytes.length) this.#addPartial(bytes.subarray(start));
  }

  /** Returns the result. Call it after the last chunk. */
  end(): ScrapeResult {
    if (this.#partialBytes > 0) this.#finishPartial(Buffer.alloc(0));
    return {
      samples: this.#samples,
      types: this.#types,
      duplicates: this.#duplicates,
      malformed: this.#malformed,
    };
  }

  #addPartial(bytes: Buffer): void {
    this.#partialBytes += bytes.length;
    if (this.#partialBytes <= this.#limits.maxLineBytes) this.#partial.push(Buffer.from(bytes));
    else this.#partial = [];
  }

  #finishPartial(bytes: Buffer): void {
    const length = this.#partialBytes + bytes.length;
    if (length > this.#limits.maxLineBytes) this.#malformed += 1;
    else this.#line(Buffer.concat([...this.#partial, bytes], length), 0, length);
    this.#partial = [];
    this.#partialBytes = 0;
  }

  #line(bytes: Buffer, from: number, end: number): void {
    let start = from;
    while (start < end && BLANK.has(bytes[start] ?? 0)) start += 1;
    if (start === end) return;
    if (bytes[start] === HASH) return this.#comment(bytes, start, end);
    // This line has a quoted UTF-8 name inside the braces. None of the metrics that we want is written that way.
    if (bytes[start] === BRACE) return;
    const at = endOfName(bytes, start, end);
    if (at === undefined || end - start > this.#limits.maxLineBytes) this.#malformed += 1;
    else this.#named(bytes.toString("latin1", start, at), bytes, at, end);
  }

  #named(name: string, bytes: Buffer, at: number, end: number): void {
    if (!this.#wanted(name)) return;
    const series = parseSeries(bytes.toString("utf8", at, end));
    if (!series) {
      this.#malformed += 1;
      return;
    }
    const key = name + series.labelText;
    if (this.#seen.has(key)) {
      this.#duplicates += 1;
      return;
    }
    if (this.#samples.length >= this.#limits.maxSamples) {
      throw new ScrapeError(
        "too_many_samples",
        `the target exports more than ${this.#limits.maxSamples} series for its caches and queues`,
        "check which metric has so many series",
      );
    }
    // Count the whole line, because the labels are substrings that keep all of it in memory.
    this.#keep(name.length + end - at);
    this.#seen.add(key);
    this.#samples.push({ name, labels: series.labels, value: series.value });
  }

  #comment(bytes: Buffer, start: number, end: number): void {
    if (bytes.toString("latin1", start, start + 7) !== "# TYPE " || end - start > this.#limits.maxLineBytes) return;
    const [, name = "", type = ""] = TYPE_LINE.exec(bytes.toString("latin1", start, end)) ?? [];
    if (name === "" || !this.#wanted(name) || this.#types.size >= this.#limits.maxSamples) return;
    this.#keep(end - start);
    this.#types.set(name, type);
  }

  #keep(bytes: number): void {
    this.#keptBytes += bytes;
    if (this.#keptBytes <= MAX_KEPT_BYTES) return;
    throw new ScrapeError(
      "too_large",
      `the series for caches and queues exceed ${Math.round(MAX_KEPT_BYTES / 1_048_576)} MiB`,
      "check which metric has such long labels",
    );
  }
}

/** Returns undefined if there is no name, or if neither labels nor a value follow it. */
function endOfName(bytes: Buffer, start: number, end: number): number | undefined {
  let at = start;
  while (at < end && NAME_BYTES[bytes[at] ?? 0]) at += 1;
  if (at === start || at === end) return undefined;
  return bytes[at] === BRACE || BLANK.has(bytes[at] ?? 0) ? at : undefined;
}
