import {
  Backoff,
  type Env,
  isAbort,
  type Log,
  messageOf,
  noopLog,
  sleep,
  Supervisor,
  whenAborted,
} from "../../../runtime/base/index.ts";
import {
  ApiError,
  apiVersionOf,
  type DeepReadonly,
  isExpired,
  isForbidden,
  isNotFound,
  type Job,
  type KubeClient,
  type KubeObject,
  type ListerWatcher,
  type Pod,
  type Resource,
  resourceName,
  resources,
  type Scope,
} from "../../../runtime/kube/index.ts";
import { currentTargets, scrapeTarget, type Target, type TargetGroup } from "../../targets/index.ts";
import { annotationNames, type OwnerOptions, ownerResource, type OwnerRules } from "../../objects/index.ts";
import { OwnerDiscovery, recordedTypes } from "../../evaluation/index.ts";
import { RecordingFile } from "./format.ts";

export interface RecordOptions extends OwnerOptions {
  readonly client: ListerWatcher & Pick<KubeClient, "discover" | "review">;
  /** Empty means all. */
  readonly namespaces: readonly string[];
  readonly targets: readonly (Target | TargetGroup)[];
  readonly targetIntervalMs: number;
  readonly path: string;
  /** Receives problems that do not end the recording, one line each. */
  readonly onProblem: (problem: string) => void;
  readonly env: Pick<Env, "clock" | "random">;
}

/**
 * Writes the lists and watch events that a sidecar would receive, and the caches of targets, until the signal aborts. Resolves when the
 * file is complete. Skips forbidden types. Rejects with `FILE_UNWRITABLE`.
 */
export async function record(options: RecordOptions, signal: AbortSignal): Promise<void> {
  const { namespaces, targets, path, env } = options;
  const file = await RecordingFile.create(path, env.clock);
  const parts = new Supervisor(signal);
  const startType = (resource: Resource, namespace: string | undefined, onObject?: TypeOptions["onObject"]): void => {
    const scope = resource.namespaced && namespace !== undefined ? { namespace } : {};
    parts.start((stop) => recordType({ ...options, resource, scope, file, onObject }, stop));
  };
  for (const resource of recordedTypes(options)) {
    for (const namespace of resource.namespaced && namespaces.length > 0 ? namespaces : [undefined]) {
      if (resource !== resources.jobs || !options.discoverOwners) {
        startType(resource, namespace);
        continue;
      }
      const discovery = discoveryFor(options, namespace, (found) => startType(found, namespace));
      parts.start((stop) => discovery.run({ signal: stop }));
      startType(resource, namespace, (job) => discovery.observe(job as DeepReadonly<Job>));
    }
  }
  for (const target of targets) parts.start((stop) => recordTarget(target, file, options, stop));
  await whenAborted(parts.signal);
  try {
    await parts.ended();
  } finally {
    await file.close();
  }
}

function discoveryFor(
  { client, ownerRules: known, onProblem, env: { clock } }: RecordOptions,
  namespace: string | undefined,
  onType: (resource: Resource) => void,
): OwnerDiscovery {
  const warn: Log["warn"] = (_event, { type, reason } = {}) => onProblem(`${String(type)}: ${String(reason)}`);
  const onFound = (rules: OwnerRules): void => onType(ownerResource(rules));
  return new OwnerDiscovery({ client, namespace, known, onFound, env: { clock, log: { ...noopLog, warn } } });
}

/** As the reflector of an informer. */
const BACKOFF = { baseMs: 800, maxMs: 30_000, jitter: 1, resetAfterMs: 120_000 };
/** The API server ends a watch after this time. */
const WATCH_SECONDS = 300;
/** A watch that ends sooner did not end because of its timeout. */
const SHORT_WATCH_MS = 1_000;
/** Time until a forbidden or missing type is tried again. */
const RETRY_MS = 10 * 60_000;

interface TypeOptions extends Pick<RecordOptions, "client" | "onProblem" | "env"> {
  readonly resource: Resource;
  readonly scope: Scope;
  readonly file: RecordingFile;
  readonly onObject: ((object: DeepReadonly<KubeObject>) => void) | undefined;
}

/** Records one type. Resumes a broken watch if possible, or else lists again. Rejects only with errors of the file. */
async function recordType(options: TypeOptions, signal: AbortSignal): Promise<void> {
  const { resource, file, env, onProblem } = options;
  const backoff = new Backoff(BACKOFF, env);
  let resourceVersion: string | undefined;
  while (!signal.aborted) {
    let delayMs = 0;
    let reason = "closed";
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
      if (isExpired(error)) resourceVersion = undefined;
      else if (!isNotFound(error)) onProblem(`${resourceName(resource)}: ${message}`);
      delayMs = isForbidden(error) || isNotFound(error) ? RETRY_MS : backoff.next();
    }
    await file.write("WATCH_ENDED", { ...typeOf(resource), reason });
    if (delayMs > 0) await sleep(env.clock, delayMs, signal).catch(() => {}); // aborted: the loop ends
  }
}

/** Writes all pages as one line. Returns the resourceVersion of the list. */
async function recordList(
  { client, resource, scope, file, onObject, env }: TypeOptions,
  signal: AbortSignal,
): Promise<string> {
  const { apiVersion, kind } = typeOf(resource);
  const pages: string[] = [];
  const undecodable: object[] = [];
  const sentAt = new Date(env.clock.now()).toISOString();
  let resourceVersion = "";
  for await (const page of client.list(resource, { ...scope, signal })) {
    // Serializing a whole list at once would block the event loop.
    if (page.items.length > 0) pages.push(JSON.stringify(page.items.map((item) => recorded(resource, item))));
    for (const { object, why } of page.undecodable ?? []) {
      undecodable.push({ why, ...(object && { object: recorded(resource, object) }) });
    }
    if (onObject) page.items.forEach(onObject);
    ({ resourceVersion } = page);
  }
  const object = { apiVersion, kind: `${kind}List`, metadata: { resourceVersion } };
  await file.writeList({ sentAt, ...scope, ...(undecodable.length > 0 && { undecodable }), object }, pages);
  return resourceVersion;
}

/** Yields the resourceVersion from which to resume. */
async function* recordWatch(
  { client, resource, scope, file, onObject }: TypeOptions,
  resourceVersion: string,
  signal: AbortSignal,
): AsyncGenerator<string, void, void> {
  const options = { ...scope, resourceVersion, timeoutSeconds: WATCH_SECONDS, signal };
  for await (const events of client.watch(resource, options)) {
    for (const event of events) {
      if (event.type === "BOOKMARK") {
        const metadata = { resourceVersion: event.resourceVersion };
        await file.write("BOOKMARK", { object: { ...typeOf(resource), metadata } });
        yield event.resourceVersion;
        continue;
      }
      if (event.type !== "UNDECODABLE") {
        await file.write(event.type, { object: recorded(resource, event.object) });
      } else if (event.change && event.object) {
        await file.write(event.change, { undecodable: event.why, object: recorded(resource, event.object) });
      }
      if (event.object) onObject?.(event.object);
      if (event.object) yield event.object.metadata.resourceVersion;
    }
  }
}

function typeOf(resource: Resource): { apiVersion: string; kind: string } {
  return { apiVersion: apiVersionOf(resource), kind: resource.kind };
}

/** Leaves out what no check reads and may contain a secret: other annotations, and messages that containers write when they terminate. */
function recorded(resource: Resource, object: DeepReadonly<KubeObject>): object {
  const copy = structuredClone(object) as KubeObject;
  const { metadata } = copy;
  for (const name of Object.keys(metadata.annotations ?? {})) if (!READ.has(name)) delete metadata.annotations?.[name];
  if (resource === resources.pods) {
    const { containerStatuses = [], initContainerStatuses = [] } = (copy as Pod).status;
    for (const { state, lastState } of [...containerStatuses, ...initContainerStatuses]) {
      delete state?.terminated?.message;
      delete lastState?.terminated?.message;
    }
  }
  return { ...typeOf(resource), ...copy };
}

const READ: ReadonlySet<string> = new Set(Object.values(annotationNames));

/** Records the metrics of a target that describe its caches. Rejects only with errors of the file. */
async function recordTarget(
  configured: Target | TargetGroup,
  file: RecordingFile,
  { targetIntervalMs, onProblem, env: { clock } }: RecordOptions,
  signal: AbortSignal,
): Promise<void> {
  try {
    while (!signal.aborted) {
      for (const target of await currentTargets(configured, clock, signal)) {
        const sentAt = new Date(clock.now()).toISOString();
        const page = await scrapeTarget(target, clock, signal).catch((error: unknown) => {
          if (!signal.aborted) onProblem(`target ${target.name}: ${messageOf(error)}`);
          return undefined;
        });
        if (!page) continue;
        const samples = page.samples
          // JSON has no NaN and no Infinity.
          .filter(({ value }) => Number.isFinite(value))
          .map(({ name, labels, value }) => ({ name, labels: Object.fromEntries(labels), value }));
        await file.write("TARGET", { sentAt, target: target.name, samples });
      }
      await sleep(clock, targetIntervalMs, signal).catch(() => {}); // aborted: the loop ends
    }
  } finally {
    if ("source" in configured) await configured.source.close();
  }
}
