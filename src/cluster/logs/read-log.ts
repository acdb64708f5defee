// Reads a container's log from a cluster or a dump, or says why it's unavailable.
//
// The status code isn't enough for that. If the container has been removed, for example, the kubelet responds with 200
// and sends its error as the log. So we also compare the start of every log with the kubelet's known errors.
import { type Clock, type Transport, withTimeout } from "../../library/base/index.ts";
import type { ContainerLog, NoLog } from "../findings/index.ts";
import { withoutKubeletTime } from "./reading/line-times.ts";
import { MAX_LINES, Tail, withText } from "./excerpt/tail.ts";

/** Takes the bytes of a log. */
export interface LogSink {
  add(bytes: Uint8Array): void;
  /** Called before `add` if the first lines are missing. */
  lacksStart?(): void;
}

/** The logs in a dump. */
export interface LogFiles {
  /** Resolves with false if the dump lacks the log, or its end. Never rejects. */
  copyLog(namespace: string, log: ContainerLog, sink: LogSink): Promise<boolean>;
}

export type LogSource = Transport | LogFiles;

export interface LogReadOptions<Source extends LogSource = LogSource> {
  readonly transport: Source;
  readonly clock: Clock;
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

/** Reads the end of a log from a cluster or a dump. Returns its masked `lines`, `excerpt` and `line`, or why it cannot. Never rejects. */
export async function readLog(
  namespace: string,
  log: ContainerLog,
  options: LogReadOptions,
): Promise<ContainerLog | NoLog> {
  const { transport } = options;
  const tail = new Tail();
  if ("copyLog" in transport) {
    const noLog = await copyLog({ namespace, log }, tail, transport);
    return noLog ?? withText(log, tail.end(withoutKubeletTime));
  }
  // `limitBytes` would cut off the end.
  const request = { namespace, log, query: { tailLines: `${MAX_LINES}` }, maxBytes: Number.POSITIVE_INFINITY };
  const { noLog } = await requestLog(request, tail, { ...options, transport });
  return noLog ?? withText(log, tail.end());
}

export interface PodLogRequest {
  readonly namespace: string;
  readonly log: ContainerLog;
  readonly query: Readonly<Record<string, string>>;
  /** The sink gets no more than this. */
  readonly maxBytes: number;
}

interface ReceivedLog {
  readonly bytes: number;
  /** Set unless the sink has got the end of the log. */
  readonly noLog: NoLog | undefined;
}

/** How much of a log's start to keep for recognizing an error. Kubelet and API server errors are shorter than this. */
const MAX_ERROR_BYTES = 4_096;

/** Copies a log from a dump into `sink`. Resolves with undefined, or with why the log is missing. Never rejects. */
export async function copyLog(
  { namespace, log }: Pick<PodLogRequest, "namespace" | "log">,
  sink: LogSink,
  files: LogFiles,
): Promise<NoLog | undefined> {
  let start = "";
  const add = (bytes: Uint8Array): void => {
    start = withStartOf(start, bytes);
    sink.add(bytes);
  };
  const lacksStart = (): void => sink.lacksStart?.();
  // A collector saves whatever the kubelet sends with status 200.
  return (await files.copyLog(namespace, log, { add, lacksStart })) ? kubeletErrorIn(start) : "NotInDump";
}

function withStartOf(start: string, bytes: Uint8Array): string {
  return start.length < MAX_ERROR_BYTES ? start + Buffer.from(bytes.subarray(0, MAX_ERROR_BYTES)).toString() : start;
}

/** Sends one request for a log, and passes the text on as it arrives. Never rejects. */
export async function requestLog(
  request: PodLogRequest,
  sink: LogSink,
  { transport, clock, timeoutMs: ms, signal }: LogReadOptions<Transport>,
): Promise<ReceivedLog> {
  let bytes = 0;
  const receive = async (limited: AbortSignal): Promise<NoLog | undefined> => {
    const path = logPath(request);
    const response = await transport.exchange({ method: "GET", path, headers: {}, pool: "requests", signal: limited });
    let start = "";
    for await (const whole of response.body) {
      const chunk = whole.subarray(0, request.maxBytes - bytes);
      start = withStartOf(start, chunk);
      bytes += chunk.length;
      if (response.status < 300) sink.add(chunk);
      if (bytes >= request.maxBytes) return whyMissing(response.status, start) ?? "Unavailable";
    }
    return whyMissing(response.status, start);
  };
  const noLog = await withTimeout({ clock, ms, signal, timeoutError }, receive).catch((): NoLog => "Unavailable");
  return { bytes, noLog };
}

function logPath({ namespace, log: { pod, container, previous }, query }: PodLogRequest): string {
  const parameters = new URLSearchParams({ container, previous: `${previous}`, ...query });
  return `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${encodeURIComponent(pod)}/log?${parameters.toString()}`;
}

/** The kubelet sends these errors as the log, with status 200, if the container or its file is gone. */
const REMOVED = /^(?:unable to retrieve container logs for |failed to try resolving symlinks in path ).*\n*$/;
/** The same for a file that it cannot read. A program may have a log file of its own, but not one with the kubelet's name. */
const UNREADABLE =
  /^failed to (?:get parse function: unsupported log format: |(?:open|read) log file "[^"]+\/\d+\.log").*\n*$/;
/** The API server adds this to a response of the kubelet that it passes on. */
const PASSED_ON = "( pods/log ";

function kubeletErrorIn(start: string): NoLog | undefined {
  if (REMOVED.test(start)) return "Deleted";
  return UNREADABLE.test(start) ? "Unavailable" : undefined;
}

function whyMissing(status: number, start: string): NoLog | undefined {
  // If it's the kubelet that rejects the API server, granting the user a permission wouldn't help.
  if (status === 401 || status === 403) return start.includes(PASSED_ON) ? "Unavailable" : "Forbidden";
  if (status === 400 && start.includes("is waiting to start")) return "NotStarted";
  if (status === 400 || status === 404) return "Deleted";
  if (status >= 300) return "Unavailable";
  return kubeletErrorIn(start);
}

function timeoutError(): Error {
  return new Error("the log has not arrived in time");
}
