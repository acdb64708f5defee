import { Backoff, type Env, isAbort, pause } from "../../../runtime/base/index.ts";
import {
  ApiError,
  type DeepReadonly,
  isExpired,
  isForbidden,
  isNotFound,
  type KubeObject,
  type ListerWatcher,
  type Resource,
  resourceName,
  type Scope,
} from "../../../runtime/kube/index.ts";

/** As the reflector of an informer. */
const BACKOFF = { baseMs: 800, maxMs: 30_000, jitter: 1, resetAfterMs: 120_000 };
/** The API server ends a watch after this time. */
const WATCH_SECONDS = 300;
/** A watch that ends sooner did not end because of its timeout. */
const SHORT_WATCH_MS = 1_000;
/** Time until a forbidden or missing type is tried again. */
const RETRY_MS = 10 * 60_000;

/** Writes what the list and the watch of one type deliver. Each promise resolves when the file accepts more lines. */
export interface TypeLines {
  /** Returns the part of an object that the file may contain. */
  recorded(object: DeepReadonly<KubeObject>): object;
  /** Each of `pages` is a JSON array of items, and not empty. */
  list(list: ListFields, pages: readonly string[]): Promise<void>;
  event(type: "ADDED" | "MODIFIED" | "DELETED", fields: object): Promise<void>;
  bookmark(resourceVersion: string): Promise<void>;
  /** Without a problem, the watch has ended as watches do. */
  end(reason: string, problem: string | undefined): Promise<void>;
}

interface ListFields {
  readonly sentAt: string;
  readonly resourceVersion: string;
  readonly undecodable: readonly object[] | undefined;
}

export interface TypeOptions {
  readonly client: ListerWatcher;
  readonly resource: Resource;
  readonly scope: Scope;
  readonly lines: TypeLines;
  readonly onObject?: ((object: DeepReadonly<KubeObject>) => void) | undefined;
  /** Receives problems that do not end the recording, one line each. */
  readonly onProblem: (problem: string) => void;
  readonly env: Pick<Env, "clock" | "random">;
}

/** Records one type. Resumes a broken watch if possible, or else lists again. Rejects only with errors of the file. */
export async function recordType(options: TypeOptions, signal: AbortSignal): Promise<void> {
  const { resource, lines, env, onProblem } = options;
  const backoff = new Backoff(BACKOFF, env);
  let resourceVersion: string | undefined;
  while (!signal.aborted) {
    let delayMs = 0;
    let reason = "closed";
    let problem: string | undefined;
    try {
      resourceVersion ??= await recordList(options, signal);
      const startedAt = env.clock.monotonic();
      for await (const version of recordWatch(options, resourceVersion, signal)) resourceVersion = version;
      if (env.clock.monotonic() - startedAt < SHORT_WATCH_MS) delayMs = backoff.next();
    } catch (error) {
      if (isAbort(error, signal)) return;
      if (!(error instanceof ApiError)) throw error;
      const { message } = error;
      reason = error.reason;
      problem = message;
      if (isExpired(error)) resourceVersion = undefined;
      else if (!isNotFound(error)) onProblem(`${resourceName(resource)}: ${message}`);
      delayMs = isForbidden(error) || isNotFound(error) ? RETRY_MS : backoff.next();
    }
    await lines.end(reason, problem);
    if (delayMs > 0) await pause(env.clock, delayMs, signal);
  }
}

/** Writes all pages as one line. Returns the resourceVersion of the list. */
async function recordList(
  { client, resource, scope, lines, onObject, env }: TypeOptions,
  signal: AbortSignal,
): Promise<string> {
  const pages: string[] = [];
  const undecodable: object[] = [];
  const sentAt = new Date(env.clock.now()).toISOString();
  let resourceVersion = "";
  for await (const page of client.list(resource, { ...scope, signal })) {
    // Serializing a whole list at once would block the event loop.
    if (page.items.length > 0) pages.push(JSON.stringify(page.items.map((item) => lines.recorded(item))));
    for (const { object, why } of page.undecodable ?? []) {
      undecodable.push({ why, ...(object && { object: lines.recorded(object) }) });
    }
    if (onObject) page.items.forEach(onObject);
    ({ resourceVersion } = page);
  }
  await lines.list({ sentAt, resourceVersion, undecodable: undecodable.length > 0 ? undecodable : undefined }, pages);
  return resourceVersion;
}

/** Yields the resourceVersion from which to resume. */
async function* recordWatch(
  { client, resource, scope, lines, onObject }: TypeOptions,
  resourceVersion: string,
  signal: AbortSignal,
): AsyncGenerator<string, void, void> {
  const options = { ...scope, resourceVersion, timeoutSeconds: WATCH_SECONDS, signal };
  for await (const events of client.watch(resource, options)) {
    for (const event of events) {
      if (event.type === "BOOKMARK") {
        await lines.bookmark(event.resourceVersion);
        yield event.resourceVersion;
        continue;
      }
      if (event.type !== "UNDECODABLE") {
        await lines.event(event.type, { object: lines.recorded(event.object) });
      } else if (event.change && event.object) {
        await lines.event(event.change, { undecodable: event.why, object: lines.recorded(event.object) });
      }
      if (event.object) onObject?.(event.object);
      if (event.object) yield event.object.metadata.resourceVersion;
    }
  }
}
