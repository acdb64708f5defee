import { type Clock, type Transport, withTimeout } from "../../runtime/base/index.ts";
import { type ContainerLog, masked, type NoLog, shortened } from "../findings/index.ts";
import { clientErrorsIn, keptErrors, type TimedLine } from "./client-errors.ts";
import type { LogWish, ProgramLog } from "./controller-logs.ts";
import { MAX_LINES, Tail } from "./tail.ts";
import { tellingLine } from "./telling-line.ts";

const SHOWN_LINES = 20;
const MAX_SHOWN_LENGTH = 1_000;
/** It must fit into a sentence. */
const MAX_TELLING_LENGTH = 300;

/** The logs in a dump. */
export interface LogFiles {
  /** The lines come from a `Tail`, which masks them. They may start with their time. */
  linesOf(namespace: string, log: ContainerLog): Promise<readonly string[] | NoLog>;
}

export type LogSource = Transport | LogFiles;

export interface LogOptions {
  readonly transport: LogSource;
  readonly clock: Clock;
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

/** Returns the log with its masked `lines` and `line`, or why that is impossible. Never rejects. */
export async function readLog(
  namespace: string,
  log: ContainerLog,
  options: LogOptions,
): Promise<ContainerLog | NoLog> {
  const { transport } = options;
  if ("linesOf" in transport) {
    const read = await readProgramLog(
      { namespace, log, startedAt: undefined, changes: [], isTroubled: true },
      { ...options, now: 0 },
    );
    return typeof read === "string" ? read : read.log;
  }
  const lines = await readLines(pathOf(namespace, log), transport, options);
  return typeof lines === "string" ? lines : withText(log, lines);
}

/** Like `readLog`, and finds the errors of its Kubernetes client. */
export async function readProgramLog(
  { namespace, log }: LogWish,
  options: LogOptions & { readonly now: number },
): Promise<ProgramLog | NoLog> {
  const { transport } = options;
  const stamped =
    "linesOf" in transport
      ? await transport.linesOf(namespace, log)
      : await readLines(`${pathOf(namespace, log)}&timestamps=true`, transport, options);
  if (typeof stamped === "string") return stamped;
  const lines = timedLines(stamped);
  const errors = keptErrors(clientErrorsIn(lines)).map((error) => ({
    ...error,
    text: asQuote(error.text),
  }));
  const texts = lines.map(({ text }) => text);
  const endsAt = lines.at(-1)?.at ?? 0;
  const from = lines.length < MAX_LINES ? 0 : lines[0]?.at;
  const coveredFrom = endsAt === 0 && lines.length > 0 ? undefined : from;
  return { log: withText(log, texts), errors, endsAt, readAt: options.now, coveredFrom, mentioned: [] };
}

/** The kubelet puts the time before each line. A line that has lost it gets that of the line before. */
function timedLines(stamped: readonly string[]): readonly TimedLine[] {
  let at = 0;
  return stamped.map((line) => {
    const [stamp = ""] = /^\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:\d\d)(?: |$)/.exec(line) ?? [];
    at = Date.parse(stamp.trim()) || at;
    return { at, text: line.slice(stamp.length) };
  });
}

async function readLines(
  path: string,
  transport: Transport,
  { clock, timeoutMs: ms, signal }: LogOptions,
): Promise<readonly string[] | NoLog> {
  try {
    return await withTimeout({ clock, ms, signal, timeoutError }, async (limited) => {
      const response = await transport.exchange({
        method: "GET",
        path,
        headers: {},
        pool: "requests",
        signal: limited,
      });
      const tail = new Tail();
      for await (const bytes of response.body) tail.add(bytes);
      const lines = tail.end();
      return whyMissing(response.status, lines) ?? lines;
    });
  } catch {
    // The part that has arrived is not the end of the log.
    return "Unavailable";
  }
}

function timeoutError(): Error {
  return new Error("the log has not arrived in time");
}

/** `limitBytes` would cut off the end. */
function pathOf(namespace: string, { pod, container, previous }: ContainerLog): string {
  const query = new URLSearchParams({ container, previous: `${previous}`, tailLines: `${MAX_LINES}` });
  return `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${encodeURIComponent(pod)}/log?${query.toString()}`;
}

/** The kubelet has sent status 200 when it finds that the container or its file is gone. */
const REMOVED = /^(?:unable to retrieve container logs for |failed to try resolving symlinks in path )/;

function whyMissing(status: number, lines: readonly string[]): NoLog | undefined {
  if (status === 401 || status === 403) return "Forbidden";
  if (status === 400 && lines.some((line) => line.includes("is waiting to start"))) return "NotStarted";
  if (status === 400 || status === 404) return "Deleted";
  if (status >= 300) return "Unavailable";
  return lines.length === 1 && REMOVED.test(lines[0] ?? "") ? "Deleted" : undefined;
}

function withText(log: ContainerLog, all: readonly string[]): ContainerLog {
  const lines = all.slice(-SHOWN_LINES).map((line) => shortened(line, MAX_SHOWN_LENGTH));
  const telling = tellingLine(all, log.isUnfinished !== true);
  if (!telling) return { ...log, lines };
  return { ...log, lines, line: { ...telling, text: asQuote(telling.text) } };
}

/** Decoding JSON or joining two lines can reveal a credential that the masked lines did not show as one. */
function asQuote(text: string): string {
  return shortened(masked(text), MAX_TELLING_LENGTH);
}
