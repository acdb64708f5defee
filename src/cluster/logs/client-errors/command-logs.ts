import type { Transport } from "../../../library/base/index.ts";
import type { NoLog } from "../../findings/index.ts";
import {
  type ControllerLogs,
  keyOfRun,
  LOOK_BACK_MS,
  type WantedLog,
  type ProgramLog,
  wantedByRun,
} from "./controller-logs.ts";
import { forEachLimited } from "../reading/for-each-limited.ts";
import { type LineRange, LogScan, newestLines } from "./log-scan.ts";
import { copyLog, type LogFiles, type LogReadOptions, type LogSink, requestLog } from "../read-log.ts";
import { MAX_LINES } from "../excerpt/tail.ts";

/** docs/reference/controllers.md states these limits. */
const MAX_BYTES = 8 * 2 ** 20;
/** The logs of healthy programs share these. */
const HEALTHY_BYTES = 48 * 2 ** 20;
const CONCURRENT_READS = 10;

const LAST_LINES: LineRange = { count: MAX_LINES, query: { tailLines: `${MAX_LINES}`, timestamps: "true" } };

interface CommandLogOptions extends LogReadOptions {
  /** The wall time of the report. */
  readonly now: number;
}

type ClusterLogOptions = CommandLogOptions & LogReadOptions<Transport>;

interface LinesRead {
  readonly result: ProgramLog | NoLog;
  /** The mean length of a line, if the log has more than was read. */
  readonly lineBytes?: number;
}

/** Reads the logs of controllers once, for a command, from a cluster or a dump. Troubled programs come first and get more bytes. */
export class CommandLogs implements ControllerLogs {
  readonly #logs: Map<string, ProgramLog | NoLog> = new Map();
  #hasRead = false;

  logOf(wanted: WantedLog): ProgramLog | NoLog | undefined {
    return this.#hasRead ? (this.#logs.get(keyOfRun(wanted)) ?? "Skipped") : undefined;
  }

  /** Reads the logs for `logOf`. `timeoutMs` is for all of them together. Never rejects. */
  async read(logs: readonly WantedLog[], options: CommandLogOptions): Promise<void> {
    const all = [...wantedByRun(logs).values()];
    const troubled = all.filter(({ isTroubled }) => isTroubled);
    const wantedLogs = [...troubled, ...all.filter(({ isTroubled }) => !isTroubled)];
    const { transport, now } = options;
    if ("copyLog" in transport) await Promise.all(wantedLogs.map((wanted) => this.#readFile(wanted, transport, now)));
    else await this.#readCluster(wantedLogs, { ...options, transport });
    this.#hasRead = true;
  }

  async #readFile(wanted: WantedLog, files: LogFiles, now: number): Promise<void> {
    const end = new LastBytes();
    const noLog = await copyLog(wanted, end, files);
    this.#logs.set(keyOfRun(wanted), noLog ?? end.scan(wanted, now));
  }

  /** The last lines of all logs come first, so that each has them if the time does not suffice for more. */
  async #readCluster(wantedLogs: readonly WantedLog[], options: ClusterLogOptions): Promise<void> {
    const { clock, now } = options;
    const deadline = clock.monotonic() + options.timeoutMs;
    const inTime = (): ClusterLogOptions => ({ ...options, timeoutMs: deadline - clock.monotonic() });
    const healthyBytes = Math.min(MAX_BYTES, Math.floor(HEALTHY_BYTES / wantedLogs.length));
    const bytesFor = ({ isTroubled }: WantedLog): number => (isTroubled ? MAX_BYTES : healthyBytes);
    const lineBytesOf = new Map<WantedLog, number>();
    await forEachLimited(wantedLogs, CONCURRENT_READS, async (wanted) => {
      const { result, lineBytes } = await readLines(wanted, LAST_LINES, bytesFor(wanted), inTime());
      this.#logs.set(keyOfRun(wanted), result);
      if (lineBytes !== undefined && needsMore(wanted, result, now)) lineBytesOf.set(wanted, lineBytes);
    });
    await forEachLimited(wantedLogs, CONCURRENT_READS, async (wanted) => {
      const lineBytes = lineBytesOf.get(wanted);
      if (lineBytes === undefined) return;
      const range = newestLines(bytesFor(wanted), lineBytes, wanted.isTroubled ? undefined : now - LOOK_BACK_MS);
      const { result } = await readLines(wanted, range, bytesFor(wanted), inTime());
      if (typeof result === "object") this.#logs.set(keyOfRun(wanted), result);
    });
  }
}

/** Whether to read further back. For a troubled program always, because the line that explains it may be of any age. */
function needsMore({ isTroubled }: WantedLog, result: ProgramLog | NoLog, now: number): boolean {
  return isTroubled || typeof result === "string" || (result.coveredFrom ?? 0) > now - LOOK_BACK_MS;
}

async function readLines(
  wanted: WantedLog,
  range: LineRange,
  maxBytes: number,
  options: ClusterLogOptions,
): Promise<LinesRead> {
  if (options.timeoutMs <= 0) return { result: "Skipped" };
  const scan = new LogScan(wanted, options.now);
  const { bytes, noLog } = await requestLog({ ...wanted, query: range.query, maxBytes }, scan, options);
  if (noLog === undefined) scan.end();
  const hasMore = noLog === undefined ? scan.lineCount >= range.count : bytes >= maxBytes;
  const result = noLog ?? scan.result(!hasMore && !("sinceTime" in range.query));
  return hasMore ? { result, lineBytes: bytes / Math.max(1, scan.lineCount) } : { result };
}

/** Keeps the last `MAX_BYTES` of a file, and up to a chunk more. */
class LastBytes implements LogSink {
  readonly #chunks: Uint8Array[] = [];
  #bytes = 0;
  #isWhole = true;
  #hasStart = true;

  add(bytes: Uint8Array): void {
    this.#chunks.push(bytes);
    this.#bytes += bytes.length;
    while (this.#bytes - (this.#chunks[0]?.length ?? 0) >= MAX_BYTES) {
      this.#bytes -= this.#chunks.shift()?.length ?? 0;
      this.#isWhole = false;
    }
  }

  lacksStart(): void {
    this.#hasStart = false;
  }

  scan(wanted: WantedLog, now: number): ProgramLog {
    const scan = new LogScan(wanted, now);
    const bytes = Buffer.concat(this.#chunks);
    // Half a line may have half a credential.
    scan.add(this.#isWhole ? bytes : bytes.subarray(bytes.indexOf("\n") + 1));
    scan.end();
    return scan.result(this.#isWhole && this.#hasStart);
  }
}
