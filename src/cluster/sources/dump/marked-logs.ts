// Reads the container logs that `kubectl cluster-info dump` prints between START and END marks: after its Lists, or in a file per pod.
import type { LogSink } from "../../logs/index.ts";

const START = "==== START logs for container ";
const END = "==== END logs for container ";
const TITLE = /^(?<container>\S+) of pod (?<namespace>[^\s/]+)\/(?<pod>\S+) ====$/;
/** kubectl or the kubelet prints this instead of a log. */
const NO_LOG = /^(?:Request log error: |unable to retrieve container logs for )/;

interface LogName {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
}

/** Takes the text of one log. */
export interface LogWriter {
  add(text: string): void;
  /** Called at the END mark. Not called for a log that is cut, or that kubectl could not get. */
  end(): void;
}

/** Returns the writer for a log, or undefined if the log is not needed. */
export type OpenLog = (name: LogName) => LogWriter | undefined;

export class MarkedLogs {
  readonly #open: OpenLog;
  /** The mark that ends the current log. A log may quote the marks of other logs. */
  #end: string | undefined;
  #writer: LogWriter | undefined;
  #isFirstLine = false;

  constructor(open: OpenLog) {
    this.#open = open;
  }

  get isInLog(): boolean {
    return this.#end !== undefined;
  }

  /** Takes a line including its "\n", or part of a line. Returns false if it is neither a mark nor part of a log. */
  add(piece: string): boolean {
    if (this.#end !== undefined) this.#addText(piece, piece.indexOf(this.#end));
    else if (piece.startsWith(START)) this.#start(piece.slice(START.length).trimEnd());
    else return false;
    return true;
  }

  #start(title: string): void {
    const name = TITLE.exec(title)?.groups as LogName | undefined;
    this.#end = name ? END + title : END;
    this.#writer = name && this.#open(name);
    this.#isFirstLine = true;
  }

  /** Adds a piece of the current log. If the log has no final newline, the END mark is on the same line. */
  #addText(piece: string, markAt: number): void {
    if (this.#isFirstLine && NO_LOG.test(piece)) this.#writer = undefined;
    this.#isFirstLine = false;
    if (markAt !== 0) this.#writer?.add(markAt < 0 ? piece : piece.slice(0, markAt));
    if (markAt < 0) return;
    this.#writer?.end();
    this.#end = undefined;
  }
}

/** The total memory for the ends of all logs. */
const MAX_BYTES = 32 << 20;
/** The estimated memory per log, apart from its text. It limits how many logs are kept. */
const OVERHEAD_BYTES = 256;
const NEWLINE = 10;

interface LogEnd {
  readonly bytes: Buffer;
  readonly isWhole: boolean;
}

/**
 * Keeps the ends of logs that can't be read a second time, such as those from a pipe.
 *
 * Each log may use a quarter of `maxBytes` at first. Whenever the total is exceeded, that allowance is halved and all
 * logs are trimmed to it, so the longest ones lose their first lines and short ones stay whole.
 */
export class LogEnds {
  readonly #maxBytes: number;
  readonly #ends: Map<string, LogEnd> = new Map();
  #bytes = 0;
  #bytesPerLog: number;

  constructor(maxBytes: number = MAX_BYTES) {
    this.#maxBytes = maxBytes;
    this.#bytesPerLog = maxBytes / 4;
  }

  get size(): number {
    return this.#ends.size;
  }

  open(key: string): LogWriter | undefined {
    if (this.#ends.has(key) || this.#ends.size * OVERHEAD_BYTES >= this.#maxBytes) return undefined;
    let end: LogEnd = { bytes: Buffer.alloc(0), isWhole: true };
    let text = "";
    const flush = (): void => {
      end = cut({ ...end, bytes: Buffer.concat([end.bytes, Buffer.from(text)]) }, this.#bytesPerLog);
      text = "";
    };
    return {
      add: (piece) => {
        text += piece;
        if (text.length > this.#bytesPerLog / 4) flush();
      },
      end: () => {
        flush();
        this.#keep(key, end);
      },
    };
  }

  /** Copies what was kept of a log to the sink. Returns false if nothing is left of it. */
  copy(key: string, sink: LogSink): boolean {
    const end = this.#ends.get(key);
    if (!end) return false;
    const { bytes, isWhole } = end;
    // Drop a partial first line, because the masking wouldn't recognize half of a credential.
    const lines = isWhole ? bytes : bytes.subarray(bytes.indexOf(NEWLINE) + 1 || bytes.length);
    if (!isWhole && lines.length === 0) return false;
    if (!isWhole) sink.lacksStart?.();
    sink.add(lines);
    return true;
  }

  #keep(key: string, end: LogEnd): void {
    this.#ends.set(key, end);
    this.#bytes += end.bytes.length;
    while (this.#bytes > this.#maxBytes) {
      this.#bytesPerLog = Math.floor(this.#bytesPerLog / 2);
      for (const [each, longer] of this.#ends) this.#ends.set(each, cut(longer, this.#bytesPerLog));
      this.#bytes = this.#ends.values().reduce((sum, { bytes }) => sum + bytes.length, 0);
    }
  }
}

/** Copies the end, because a view would keep all bytes in memory. */
function cut(end: LogEnd, maxBytes: number): LogEnd {
  const excess = end.bytes.length - maxBytes;
  return excess <= 0 ? end : { bytes: Buffer.from(end.bytes.subarray(excess)), isWhole: false };
}
