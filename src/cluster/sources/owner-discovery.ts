import { type Clock, type Log, messageOf } from "../../library/base/index.ts";
import {
  type DeepReadonly,
  deniedVerbs,
  describeMissingPermission,
  type DiscoveredResource,
  type Discovery,
  discoveryErrorOf,
  isWatchable,
  type Job,
  type KubeClient,
  type ServedTypes,
} from "../../library/kube/index.ts";
import {
  genericOwner,
  MAX_DISCOVERED_TYPES,
  type OwnerRules,
  type OwnerType,
  ownerTypeOf,
  typeKey,
} from "../objects/index.ts";

export interface OwnerDiscoveryOptions {
  readonly client: Pick<KubeClient, "review">;
  readonly discovery: Discovery;
  /** The namespace of the observed Jobs. Undefined means all. */
  readonly namespace: string | undefined;
  /** Types that are evaluated anyway. */
  readonly known: readonly OwnerRules[];
  /** Whether another cache of the type has the name that its own would get. Defaults to never. */
  readonly isCacheNameTaken?: (type: DiscoveredResource) => boolean;
  /** Called once for each type that can be evaluated. */
  readonly onFound: (rules: OwnerRules) => void;
  readonly env: { readonly clock: Clock; readonly log: Log };
}

/** The time until an unusable type is tried again: a permission may be granted at any time, but each access review costs requests. */
const REVIEW_AGAIN_MS = 9 * 60_000;
const MAX_WANTED = 100;

/**
 * Finds custom resources that control Jobs, by the owner references of observed Jobs. Finds at most 20 types; `notes` names the others, and
 * those that are forbidden or not served.
 */
export class OwnerDiscovery {
  readonly #options: OwnerDiscoveryOptions;
  readonly #evaluated: Set<string>;
  readonly #wanted: Map<string, OwnerType> = new Map();
  readonly #problems: Map<string, string> = new Map();
  /** When a served type was last found unusable, on the monotonic clock. */
  readonly #unusableAt: Map<string, number> = new Map();
  /** The keys in `#wanted` that `discover` has not tried yet. */
  readonly #new: Set<string> = new Set();
  #discovered = 0;
  #isDiscovering = false;
  #wake: () => void = () => {};

  constructor(options: OwnerDiscoveryOptions) {
    this.#options = options;
    this.#evaluated = new Set(options.known.map(({ resource }) => typeKey(resource)));
  }

  /** False if every type of the observed Jobs is either evaluated or in `notes`. */
  get isBusy(): boolean {
    return this.#isDiscovering || this.#new.size > 0;
  }

  observe(job: DeepReadonly<Job>): void {
    const kind = ownerTypeOf(job);
    if (!kind) return;
    const key = typeKey(kind);
    if (this.#evaluated.has(key) || this.#wanted.has(key) || this.#wanted.size >= MAX_WANTED) return;
    this.#wanted.set(key, kind);
    this.#new.add(key);
    this.#wake();
  }

  /** Returns one line for each type that is not evaluated, with the reason. */
  notes(): readonly string[] {
    return [...this.#problems.values()];
  }

  /** Calls `discover` whenever a Job names a new type or API discovery has run again. Resolves after the abort. */
  async run({ signal }: { signal: AbortSignal }): Promise<void> {
    const { discovery } = this.#options;
    for (let served = await discovery.next(signal); served; served = await discovery.next(signal)) {
      const { types } = served;
      const isMissing = [...this.#new].some((key) => !types.some((type) => typeKey(type) === key));
      if (isMissing) served = (await discovery.readAgain(signal)) ?? served;
      await this.discover(served, signal);
      if (this.#new.size === 0) await this.#wait(served, signal);
    }
  }

  /** Waits until a Job names a new type, or for the next API discovery. */
  async #wait(served: ServedTypes, signal: AbortSignal): Promise<void> {
    const woken = new AbortController();
    this.#wake = () => woken.abort();
    await this.#options.discovery.next(AbortSignal.any([signal, woken.signal]), served);
    this.#wake = () => {};
  }

  /** Calls `onFound` for each new owner type that is served and may be listed and watched. Never rejects. */
  async discover(served: ServedTypes, signal: AbortSignal): Promise<void> {
    const kinds = [...this.#wanted];
    this.#isDiscovering = true;
    this.#new.clear();
    for (const [key, kind] of kinds) {
      if (signal.aborted) break;
      await this.#tryType(key, kind, served, signal).catch((error: unknown) => {
        if (!signal.aborted) this.#skip(key, `discovery failed: ${messageOf(error)}`);
      });
    }
    this.#isDiscovering = false;
  }

  async #tryType(key: string, kind: OwnerType, served: ServedTypes, signal: AbortSignal): Promise<void> {
    const now = this.#options.env.clock.monotonic();
    if (now - (this.#unusableAt.get(key) ?? Number.NEGATIVE_INFINITY) < REVIEW_AGAIN_MS) return;
    const versions = served.types.filter((other) => typeKey(other) === key && isWatchable(other));
    // The API server may no longer serve the version that the Job names.
    const resource = versions.find(({ version }) => version === kind.version) ?? versions[0];
    if (!resource) {
      const error = discoveryErrorOf(served, kind.group);
      const why = error === undefined ? "the API server does not serve it" : `discovery failed: ${messageOf(error)}`;
      return this.#skip(key, why);
    }
    const problem = await this.#whyUnusable(resource, signal);
    if (signal.aborted) return;
    if (problem !== undefined) {
      this.#unusableAt.set(key, now);
      return this.#skip(key, problem);
    }
    this.#wanted.delete(key);
    this.#problems.delete(key);
    this.#evaluated.add(key);
    this.#discovered += 1;
    const { group, version, kind: name, resource: plural, namespaced } = resource;
    this.#options.env.log.info("Evaluating owner type", { type: key });
    this.#options.onFound(genericOwner({ group, version, kind: name, resource: plural, namespaced }));
  }

  async #whyUnusable(found: DiscoveredResource, signal: AbortSignal): Promise<string | undefined> {
    const { client, namespace } = this.#options;
    if (this.#discovered >= MAX_DISCOVERED_TYPES) {
      return `${MAX_DISCOVERED_TYPES} other types are already evaluated: name the types that matter in a file for --owners`;
    }
    if (!found.namespaced && namespace !== undefined) {
      return "it is cluster-scoped, and its Jobs may be in namespaces that are not watched";
    }
    if (this.#options.isCacheNameTaken?.(found)) {
      return "its cache would have the same name as a --watch-resource cache: name the type in a file for --owners";
    }
    const { group, resource } = found;
    const verbs = await deniedVerbs(client, { group, resource, verbs: ["list", "watch"], namespace }, signal);
    return verbs.length === 0 ? undefined : describeMissingPermission({ group, resource, verbs, namespace });
  }

  /** Logs each problem once. */
  #skip(key: string, problem: string): void {
    const note = `${key} controls Jobs but is not evaluated: ${problem}`;
    if (this.#problems.get(key) === note) return;
    this.#problems.set(key, note);
    this.#options.env.log.warn("Skipping owner type", { type: key, reason: problem });
  }
}
