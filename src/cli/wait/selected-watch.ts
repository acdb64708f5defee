import { type Env, omitUndefined, Supervisor, version, whenAborted } from "../../library/base/index.ts";
import { AUDIT_EVERY_MS, Informer, type InformerEvent, type InformerHandler } from "../../library/cache/index.ts";
import {
  type Cluster,
  type DeepReadonly,
  isFinishedJob,
  isUndecodable,
  type Job,
  JOB_NAME_LABEL,
  KubeClient,
  type KubeObject,
  type Pod,
  type Resource,
  resources,
  type Scope,
} from "../../library/kube/index.ts";
import { cacheTransformOf, skipUndecodable } from "../../cluster/sources/index.ts";
import type { JobSelection } from "./awaited-jobs.ts";

/** Each watch has its own connection. Beyond this many of one type, watching the whole namespace is the smaller burden. */
const MAX_WATCHES = 20;
/** Keeps the URL of a pod watch within the limits of proxies. */
const NAMES_PER_WATCH = 50;
/** A longer name can't be a label's value, so its Job has a manual selector. */
const MAX_LABEL_LENGTH = 63;

interface SelectedWatchOptions extends JobSelection {
  readonly namespace: string;
  readonly cluster: Pick<Cluster, "transport">;
  readonly env: Env;
  readonly onJob: InformerHandler<Job>;
  readonly onPod: InformerHandler<Pod>;
}

/**
 * Whether the API server can filter for this selection. A field selector matches only one name, so each name takes a watch.
 * A command may give the label to an older Job, which would look like a new one to a filtered watch.
 */
export function isFilterable({ names, selector }: JobSelection, isAroundCommand: boolean): boolean {
  return names.length > 0 ? names.length <= MAX_WATCHES : selector !== undefined && !isAroundCommand;
}

/**
 * Watches only the selected Jobs and their pods, so that its cost doesn't depend on the size of the namespace.
 *
 * It doesn't explain anything. If a watch fails, for example, it just becomes `isInadequate`. The caller then lists the
 * whole namespace, and calls `handOver`.
 */
export class SelectedWatch {
  readonly #options: SelectedWatchOptions;
  readonly #client: KubeClient;
  readonly #stop: AbortController = new AbortController();
  readonly #tasks: Supervisor = new Supervisor(this.#stop.signal);
  readonly #jobs: readonly Informer<Job>[];
  readonly #pods: Informer<Pod>[] = [];
  /** The cache that has a Job's pods, by the Job's name. */
  readonly #podsByJob: Map<string, Informer<Pod>> = new Map();
  /** The last event of each Job, by name. */
  readonly #lastEvents: Map<string, InformerEvent<Job>> = new Map();
  #isInadequate = false;
  /** How many events it has received. */
  events = 0;

  constructor(options: SelectedWatchOptions) {
    const { names, selector: labelSelector, cluster, env } = options;
    this.#options = options;
    this.#client = new KubeClient({ transport: cluster.transport, userAgent: `stalewatch/${version}`, env });
    const byName = names.map((name) => ({ fieldSelector: `metadata.name=${name}` }));
    const scopes = names.length > 0 ? byName : [omitUndefined({ labelSelector })];
    this.#jobs = scopes.map((scope) => this.#watch(resources.jobs, scope, (event) => this.#onJob(event)));
  }

  /** Ends the watches, which start at once, when the signal aborts. */
  async run({ signal }: { readonly signal: AbortSignal }): Promise<void> {
    await whenAborted(AbortSignal.any([signal, this.#tasks.signal]));
    this.#stop.abort();
    await this.#tasks.ended();
  }

  #watch<T extends KubeObject>(resource: Resource<T>, selectors: Scope, handler: InformerHandler<T>): Informer<T> {
    const { namespace, env } = this.#options;
    const transform = omitUndefined({ transform: cacheTransformOf(resource) });
    const scope = { ...selectors, namespace };
    const informer = new Informer({ client: this.#client, resource, scope, env, ...transform });
    informer.superviseWatches(AUDIT_EVERY_MS);
    informer.addHandler((event) => {
      if (this.#stop.signal.aborted) return;
      this.events += 1;
      this.#isInadequate ||= isUndecodable(event.object);
      skipUndecodable(handler)(event);
    });
    this.#tasks.start((signal) => informer.run({ signal }));
    return informer;
  }

  #onJob(event: InformerEvent<Job>): void {
    const { name, uid } = event.object.metadata;
    const last = this.#lastEvents.get(name);
    if (last && last.object.metadata.uid !== uid && this.#isAmbiguous(last)) this.#options.onJob(last);
    this.#lastEvents.set(name, event);
    if (this.#isAmbiguous(event)) this.#isInadequate = true;
    else this.#options.onJob(event);
  }

  /** A Job that loses its label looks deleted to a filtered watch. We hold such an event back until `handOver`. */
  #isAmbiguous({ type, object }: InformerEvent<Job>): boolean {
    return type === "delete" && this.#options.names.length === 0 && (isUndecodable(object) || !isFinishedJob(object));
  }

  /** Starts watching the pods of the Jobs with these names, unless it does already. */
  watchPods(jobs: readonly string[]): void {
    const names = jobs.filter((name) => !this.#podsByJob.has(name) && name.length <= MAX_LABEL_LENGTH);
    this.#isInadequate ||=
      this.#pods.length + names.length / NAMES_PER_WATCH > MAX_WATCHES ||
      jobs.some((name) => name.length > MAX_LABEL_LENGTH);
    while (names.length > 0 && !this.#isInadequate) {
      const batch = names.splice(0, NAMES_PER_WATCH);
      const labelSelector = `${JOB_NAME_LABEL} in (${batch.join(",")})`;
      const informer = this.#watch(resources.pods, { labelSelector }, this.#options.onPod);
      this.#pods.push(informer);
      for (const name of batch) this.#podsByJob.set(name, informer);
    }
  }

  /** Whether following the Jobs takes a view of the whole namespace. */
  get isInadequate(): boolean {
    return this.#isInadequate || this.isFailing;
  }

  get isFailing(): boolean {
    return this.#caches().some((cache) => cache.status().lastError !== undefined);
  }

  /** Whether each watch has delivered its first list. */
  get isSettled(): boolean {
    return this.#caches().every(hasDelivered);
  }

  #caches(): readonly Pick<Informer, "status" | "hasSynced" | "isDelivering">[] {
    return [...this.#jobs, ...this.#pods];
  }

  hasListed(): boolean {
    return this.#jobs.every(hasDelivered);
  }

  knowsPodsOf(job: string): boolean {
    return this.#podsByJob.get(job)?.hasSynced() === true;
  }

  podsOf(uid: string): readonly DeepReadonly<Pod>[] {
    const metadata = { uid, namespace: this.#options.namespace };
    return this.#pods.flatMap(({ lister }) => lister.ownedBy({ metadata })).filter((pod) => !isUndecodable(pod));
  }

  /** Whether another cache has exactly the Jobs that exist according to this watch, among those that this one has seen. */
  agreesWith(jobs: readonly DeepReadonly<Job>[]): boolean {
    const uids = new Set(jobs.map(({ metadata }) => metadata.uid));
    return this.#lastEvents.values().every(({ type, object }) => uids.has(object.metadata.uid) === (type !== "delete"));
  }

  /** Stops watching, and reports the `jobs` of another cache as a relist would. The caller follows that cache from now on. */
  handOver(jobs: readonly DeepReadonly<Job>[]): void {
    const { onJob } = this.#options;
    const uids = new Set(jobs.map(({ metadata }) => metadata.uid));
    this.#stop.abort();
    for (const event of this.#lastEvents.values()) {
      const { type, object, cause } = event;
      if (uids.has(object.metadata.uid)) continue;
      if (type !== "delete") onJob({ type: "delete", object, tombstone: true, cause });
      else if (this.#isAmbiguous(event)) onJob(event);
    }
    for (const object of jobs) if (!isUndecodable(object)) onJob({ type: "add", object, cause: "list" });
  }
}

function hasDelivered(cache: Pick<Informer, "hasSynced" | "isDelivering">): boolean {
  return cache.hasSynced() && !cache.isDelivering();
}
