// Lists and watches one resource type, and writes the results to a recording.
//
// It uses the same reflector as a cache, but with a file as the sink. If the watch expires, for example, the file gets
// a line for the end of the watch and then a new list. A list is held in memory until its last page has arrived, so
// that the file never contains half of one.
import { type Env, resolveEnv, Supervisor } from "../../../library/base/index.ts";
import { type Draft, Reflector, type Sink } from "../../../library/cache/index.ts";
import {
  ApiError,
  type DeepReadonly,
  isExpired,
  isNotFound,
  type KubeObject,
  type ListerWatcher,
  type Resource,
  resourceName,
  type Scope,
  type WatchEvent,
} from "../../../library/kube/index.ts";

/** How long to wait before retrying a type that's forbidden or not served. */
const RETRY_MS = 10 * 60_000;

/** Writes what the list and the watch of one type deliver. Each promise resolves when the file accepts more lines. */
export interface TypeLines {
  /** Returns the part of an object that the file may contain. */
  recorded(object: DeepReadonly<KubeObject>): object;
  /** Called before the first page of each list. */
  startList?(): void;
  /** Writes a complete list. Each of `pages` is a JSON array of items, and not empty. */
  list(list: ListFields, pages: readonly string[]): Promise<void>;
  event(type: "ADDED" | "MODIFIED" | "DELETED", fields: object): Promise<void>;
  bookmark(resourceVersion: string): Promise<void>;
  /** Writes that a watch has ended. `problem` is undefined if it has ended normally. */
  end(reason: string, problem: string | undefined): Promise<void>;
}

interface ListFields {
  readonly sentAt: string;
  readonly resourceVersion: string;
  readonly undecodable: readonly object[] | undefined;
}

export interface RecordTypeOptions {
  readonly client: ListerWatcher;
  readonly resource: Resource;
  readonly scope: Scope;
  readonly lines: TypeLines;
  readonly onObject?: ((object: DeepReadonly<KubeObject>, isDeleted: boolean) => void) | undefined;
  /** Receives problems that do not end the recording, one line each. */
  readonly onProblem: (problem: string) => void;
  readonly env: Pick<Env, "clock" | "random">;
}

/** Lists and watches one type into a recording. Rejects with errors of the file, and with any other that is not the API server's. */
export async function recordType(options: RecordTypeOptions, signal: AbortSignal): Promise<void> {
  const { client, resource, scope, lines, onProblem, env } = options;
  const tasks = new Supervisor(signal);
  const sink: Sink<KubeObject> = {
    draft: () => listLine(options),
    async push(events) {
      await Promise.all(events.flatMap((event) => writeEvent(options, event) ?? []));
    },
    interrupted: (thrown) =>
      tasks.start(async () => {
        if (thrown === undefined) return lines.end("closed", undefined);
        if (!(thrown instanceof ApiError)) throw thrown as Error;
        const { reason, message } = thrown;
        if (!isExpired(thrown) && !isNotFound(thrown)) onProblem(`${resourceName(resource)}: ${message}`);
        return lines.end(reason, message);
      }),
  };
  const source = { client, resource, scope, usesWatchList: false, refusedDelayMs: RETRY_MS };
  tasks.start((stop) => new Reflector({ ...source, sink, env: resolveEnv(env) }).run(stop));
  await tasks.ended();
}

/** Collects the pages of a list as text, and writes them as one line. */
function listLine({ lines, onObject, env }: RecordTypeOptions): Draft<KubeObject> {
  lines.startList?.();
  const pages: string[] = [];
  const undecodable: object[] = [];
  const sentAt = new Date(env.clock.now()).toISOString();
  return {
    add(events) {
      const items: object[] = [];
      for (const event of events) {
        if (event.type === "UNDECODABLE") {
          undecodable.push({ why: event.why, ...(event.object && { object: lines.recorded(event.object) }) });
        } else if (event.type === "ADDED") {
          items.push(lines.recorded(event.object));
          onObject?.(event.object, false);
        }
      }
      // Serializing a whole list at once would block the event loop.
      if (items.length > 0) pages.push(JSON.stringify(items));
    },
    commit: (resourceVersion) =>
      lines.list({ sentAt, resourceVersion, undecodable: undecodable.length > 0 ? undecodable : undefined }, pages),
  };
}

function writeEvent({ lines, onObject }: RecordTypeOptions, event: WatchEvent<KubeObject>): Promise<void> | undefined {
  if (event.type === "BOOKMARK") return lines.bookmark(event.resourceVersion);
  if (!event.object) return undefined;
  onObject?.(event.object, (event.type === "UNDECODABLE" ? event.change : event.type) === "DELETED");
  const object = lines.recorded(event.object);
  if (event.type !== "UNDECODABLE") return lines.event(event.type, { object });
  return event.change && lines.event(event.change, { undecodable: event.why, object });
}
