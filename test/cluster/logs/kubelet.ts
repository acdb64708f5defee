import { Readable } from "node:stream";
import type { LogFiles } from "../../../src/cluster/logs/index.ts";
import type { ExchangeRequest, Transport } from "../../../src/library/base/index.ts";

/** The text "hangs" means that no response comes. */
export type LogReply = string | number | Iterable<Uint8Array>;

export interface Logs extends Transport {
  /** The paths of the requests for logs. */
  readonly paths: string[];
}

/** Responds to requests for logs with a text or a status, and passes the others on. */
export function withLogs(respond: (pod: string, path: string) => LogReply, others?: Transport): Logs {
  const paths: string[] = [];
  return {
    paths,
    async exchange(request) {
      const pod = /\/pods\/([^/]+)\/log\?/.exec(request.path)?.[1];
      if (pod === undefined) return await (others as Transport).exchange(request);
      paths.push(request.path);
      const given = respond(pod, request.path);
      if (given === "hangs") return await untilAborted(request);
      if (typeof given === "number") return { status: given, headers: {}, body: Readable.from([]) };
      const chunks = typeof given === "string" ? [Buffer.from(given)] : given;
      return { status: 200, headers: {}, body: Readable.from(chunks) };
    },
    close: async () => await others?.close(),
  };
}

/** Stands for a dump in which each log has these chunks. */
export function inFile(...chunks: readonly string[]): LogFiles {
  return {
    async copyLog(_namespace, _log, sink) {
      for (const chunk of chunks) sink.add(Buffer.from(chunk));
      return true;
    },
  };
}

function untilAborted({ signal }: ExchangeRequest): Promise<never> {
  return new Promise((_, reject) => signal?.addEventListener("abort", () => reject(signal.reason as Error)));
}
