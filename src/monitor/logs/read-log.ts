import { type Clock, type Transport, withTimeout } from "../../runtime/base/index.ts";
import { type ContainerLog, type NoLog, shortened } from "../findings/index.ts";
import { masked } from "./mask.ts";
import { MAX_LINES, Tail } from "./tail.ts";
import { tellingLine } from "./telling-line.ts";

const SHOWN_LINES = 20;
const MAX_SHOWN_LENGTH = 1_000;
/** It must fit into a sentence. */
const MAX_TELLING_LENGTH = 300;

export interface LogOptions {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

/** Returns the log with its masked `lines` and `line`, or why that is impossible. Never rejects. */
export async function readLog(
  namespace: string,
  log: ContainerLog,
  { transport, clock, timeoutMs: ms, signal }: LogOptions,
): Promise<ContainerLog | NoLog> {
  try {
    return await withTimeout({ clock, ms, signal, timeoutError }, async (limited) => {
      const path = pathOf(namespace, log);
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
      return whyMissing(response.status, lines) ?? withText(log, lines);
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
  const lines = all.slice(-SHOWN_LINES).map((line) => shortened(masked(line), MAX_SHOWN_LENGTH));
  const telling = tellingLine(all, log.isUnfinished !== true);
  if (!telling) return { ...log, lines };
  return { ...log, lines, line: { ...telling, text: shortened(masked(telling.text), MAX_TELLING_LENGTH) } };
}
