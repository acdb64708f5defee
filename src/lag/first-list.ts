import { type Clock, formatDuration, whenAborted, withTimeout } from "../library/base/index.ts";
import {
  defineResource,
  isTransient,
  type KubeObject,
  type ListerWatcher,
  metadataOf,
  NO_OBJECTS,
  type Resource,
  resourceName,
} from "../library/kube/index.ts";
import type { LagStatus } from "./lag-status.ts";

/** How long a first list may take if we can't see its progress. It matches controller-runtime's CacheSyncTimeout. */
const FIRST_LIST_TIMEOUT_MS = 120_000;

/**
 * Returns the state of a cache without a first list. A large list takes time, so the state is "never_synced" only if a problem is known, or
 * after two minutes if the progress of the cache cannot be observed.
 */
export function unsyncedStatus(
  unsyncedMs: number,
  { problem, showsProgress }: { readonly problem: string | undefined; readonly showsProgress: boolean },
): Pick<LagStatus, "state" | "message" | "unsyncedMs"> {
  const duration = formatDuration(unsyncedMs);
  const hasTimedOut = !showsProgress && unsyncedMs >= FIRST_LIST_TIMEOUT_MS;
  if (problem === undefined && !hasTimedOut) {
    return { state: "unknown", unsyncedMs, message: `the first list has taken ${duration} so far` };
  }
  const reason = problem ?? "check the process's log and permissions";
  return { state: "never_synced", unsyncedMs, message: `no first list for at least ${duration}: ${reason}` };
}

interface APIService extends KubeObject {
  readonly spec?: {
    readonly group?: string;
    readonly version?: string;
    /** Unset if kube-apiserver serves the API itself. */
    readonly service?: { readonly namespace?: string; readonly name?: string };
  };
}

export const apiServices: Resource<APIService> = defineResource<APIService>({
  group: "apiregistration.k8s.io",
  version: "v1",
  kind: "APIService",
  resource: "apiservices",
  namespaced: false,
  keep: ["spec.group", "spec.version", "spec.service"],
});

/** One version of an API group that kube-apiserver forwards to another server. */
export interface AggregatedApi {
  readonly group: string;
  readonly version: string;
  /** `APIService v1.example.com (Service shop/api)` */
  readonly title: string;
}

export async function listAggregatedApis(
  client: Pick<ListerWatcher, "list">,
  signal: AbortSignal,
): Promise<readonly AggregatedApi[]> {
  const found: AggregatedApi[] = [];
  for await (const { items } of client.list(apiServices, { signal })) {
    for (const { metadata, spec: { group = "", version = "", service } = {} } of items) {
      if (!service) continue;
      const title = `APIService ${metadata.name} (Service ${service.namespace}/${service.name})`;
      found.push({ group, version, title });
    }
  }
  return found;
}

export const NEVER_ENDS = "does not end the initial events of a watch (WatchList)";

/** How long the initial events may take. client-go logs a warning after the same time. */
const TEST_TIMEOUT_MS = 10_000;
/** The test selects no objects, so more than this many means that the server is ignoring the field selector. */
const MAX_OBJECTS = 10;

/**
 * Starts a watch as informers do since client-go 1.35 (WatchList), and returns whether the initial events end within 10 s. If not,
 * informers wait forever. The watch selects no objects. Rejects if the API server rejects the watch: informers then list instead.
 */
export async function endsInitialEvents(
  client: Pick<ListerWatcher, "watch">,
  type: Parameters<typeof metadataOf>[0],
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): Promise<boolean> {
  const timeout = new Error("timeout");
  const limit = { clock, ms: TEST_TIMEOUT_MS, signal, timeoutError: () => timeout };
  try {
    return await withTimeout(limit, async (limited) => {
      const watch = client.watch(metadataOf(type), {
        fieldSelector: NO_OBJECTS,
        resourceVersion: "",
        sendInitialEvents: true,
        timeoutSeconds: (2 * TEST_TIMEOUT_MS) / 1_000,
        signal: limited,
      });
      let objects = 0;
      for await (const events of watch) {
        if (events.some((event) => event.type === "BOOKMARK" && event.initialEventsEnd)) return true;
        objects += events.length;
        if (objects > MAX_OBJECTS) throw new Error(`${resourceName(type)} ignore field selectors`);
      }
      return false;
    });
  } catch (thrown) {
    if (thrown === timeout) return false;
    throw thrown;
  }
}

/** How long a test result is used before the type is tested again. */
const REPEAT_AFTER_MS = 300_000;

interface TestedType {
  readonly testedAt: number;
  problem: string | undefined;
}

/**
 * Finds out why an informer never syncs.
 *
 * Suppose that an aggregated API server accepts a WatchList request, but never sends the bookmark that ends the initial
 * events. The informer then waits forever without an error. We send the same kind of request in the background, and
 * name the APIService if it hangs too. A result stands until the next test of that type replaces it.
 */
export class InitialEventTests {
  readonly #client: ListerWatcher;
  readonly #clock: Clock;
  readonly #types: Map<string, TestedType> = new Map();
  readonly #running: Set<Promise<void>> = new Set();
  #signal: AbortSignal | undefined;

  constructor(client: ListerWatcher, clock: Clock) {
    this.#client = client;
    this.#clock = clock;
  }

  /** Resolves after the abort, when all tests have ended. */
  async run({ signal }: { signal: AbortSignal }): Promise<void> {
    this.#signal = signal;
    await whenAborted(signal);
    await Promise.all(this.#running);
  }

  /**
   * Returns why informers of this type never sync. Returns undefined if the API is correct, cannot be tested or has not been tested yet.
   * The first call starts a test, and later calls repeat it every five minutes.
   */
  syncProblem(resource: Resource): string | undefined {
    const name = resourceName(resource);
    const known = this.#types.get(name);
    const now = this.#clock.monotonic();
    if (!this.#signal || this.#signal.aborted || (known && now - known.testedAt < REPEAT_AFTER_MS))
      return known?.problem;
    const type: TestedType = { testedAt: now, problem: known?.problem };
    this.#types.set(name, type);
    const test = this.#findProblem(resource, this.#signal).then((problem) => {
      type.problem = problem;
      this.#running.delete(test);
    });
    this.#running.add(test);
    return type.problem;
  }

  async #findProblem(resource: Resource, signal: AbortSignal): Promise<string | undefined> {
    const failure = await endsInitialEvents(this.#client, resource, { clock: this.#clock, signal }).then(
      (isCorrect) => (isCorrect ? undefined : NEVER_ENDS),
      (thrown: unknown) => (isTransient(thrown) ? "does not respond" : undefined), // for example without permission
    );
    if (failure === undefined) return undefined;
    const apis = await listAggregatedApis(this.#client, signal).catch(() => []); // without permission, it has no name
    const api = apis.find(({ group, version }) => group === resource.group && version === resource.version);
    if (api) return `${api.title} ${failure}`;
    return failure === NEVER_ENDS ? `the API server ${failure}` : undefined;
  }
}
