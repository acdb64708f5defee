import { type Clock, type Log, messageOf, pause } from "../../runtime/base/index.ts";
import {
  type DeepReadonly,
  deniedVerbs,
  describeMissingPermission,
  type DiscoveredResource,
  isWatchable,
  type Job,
  type KubeClient,
} from "../../runtime/kube/index.ts";
import {
  genericOwner,
  MAX_DISCOVERED_TYPES,
  type OwnerRules,
  type OwnerType,
  ownerTypeOf,
  typeKey,
} from "../objects/index.ts";

export interface OwnerDiscoveryOptions {
  readonly client: Pick<KubeClient, "discover" | "review">;
  /** Namespace of the observed Jobs. Undefined means all. */
  readonly namespace: string | undefined;
  /** Types that are evaluated anyway. */
  readonly known: readonly OwnerRules[];
  /** Called once for each type that can be evaluated. */
  readonly onFound: (rules: OwnerRules) => void;
  readonly env: { readonly clock: Clock; readonly log: Log };
}

/** A type that is forbidden or not installed may become available. */
const POLL_MS = 10 * 60_000;
/** Delay after failed discovery. */
const RETRY_MS = 30_000;
/** Pause between discovery requests: each Job may name a new type. */
const PAUSE_MS = 1_000;
const MAX_WANTED = 100;

/**
 * Finds custom resources that control Jobs, by the owner references of observed Jobs. Finds at most 20 types; `notes` names the others, and
 * those that are forbidden or not served.
 */
export class OwnerDiscovery {
  readonly #options: OwnerDiscoveryOptions;
  /** Evaluated types, by `typeKey`. */
  readonly #evaluated: Set<string>;
  readonly #wanted: Map<string, OwnerType> = new Map();
  readonly #problems: Map<string, string> = new Map();
  /** Wanted types that no discovery has looked for. */
  #new = 0;
  #found = 0;
  #isDiscovering = false;
  #wake: () => void = () => {};

  constructor(options: OwnerDiscoveryOptions) {
    this.#options = options;
    this.#evaluated = new Set(options.known.map(({ resource }) => typeKey(resource)));
  }

  /** False if every type of the observed Jobs is either evaluated or in `notes`. */
  get isBusy(): boolean {
    return this.#isDiscovering || this.#new > 0;
  }

  observe(job: DeepReadonly<Job>): void {
    const kind = ownerTypeOf(job);
    if (!kind) return;
    const key = typeKey(kind);
    if (this.#evaluated.has(key) || this.#wanted.has(key) || this.#wanted.size >= MAX_WANTED) return;
    this.#wanted.set(key, kind);
    this.#new += 1;
    this.#wake();
  }

  /** Why some types are not evaluated: one line each. */
  notes(): readonly string[] {
    return [...this.#problems.values()];
  }

  /** Resolves after the abort. */
  async run({ signal }: { signal: AbortSignal }): Promise<void> {
    const { clock } = this.#options.env;
    while (!signal.aborted) {
      let delayMs = POLL_MS;
      if (this.#wanted.size > 0) {
        if (!(await this.discover(signal))) delayMs = RETRY_MS;
        await pause(clock, PAUSE_MS, signal);
      }
      if (this.#new === 0) await this.#wait(delayMs, signal);
    }
  }

  /** Until a Job names a new type, at most this long. */
  async #wait(ms: number, signal: AbortSignal): Promise<void> {
    const woken = new AbortController();
    this.#wake = () => woken.abort();
    await pause(this.#options.env.clock, ms, AbortSignal.any([signal, woken.signal]));
    this.#wake = () => {};
  }

  /** Looks for the types of all observed Jobs. Returns false if discovery failed. */
  async discover(signal: AbortSignal): Promise<boolean> {
    const kinds = [...this.#wanted];
    this.#isDiscovering = true;
    this.#new = 0;
    try {
      const served = await this.#options.client.discover(signal);
      for (const [key, kind] of kinds) await this.#settle(key, kind, served, signal);
      return true;
    } catch (error) {
      if (signal.aborted) return false;
      for (const [key] of kinds) {
        if (this.#wanted.has(key)) this.#skip(key, `discovery failed: ${messageOf(error)}`);
      }
      return false;
    } finally {
      this.#isDiscovering = false;
    }
  }

  async #settle(
    key: string,
    kind: OwnerType,
    served: readonly DiscoveredResource[],
    signal: AbortSignal,
  ): Promise<void> {
    const versions = served.filter((other) => typeKey(other) === key && isWatchable(other));
    // The API server may no longer serve the version that the Job names.
    const resource = versions.find(({ version }) => version === kind.version) ?? versions[0];
    const problem = resource ? await this.#problemOf(resource, signal) : "the API server does not serve it";
    if (signal.aborted) return;
    if (problem !== undefined || !resource) return this.#skip(key, `${problem}`);
    this.#wanted.delete(key);
    this.#problems.delete(key);
    this.#evaluated.add(key);
    this.#found += 1;
    const { group, version, kind: name, resource: plural, namespaced } = resource;
    this.#options.env.log.info("Evaluating owner type", { type: key });
    this.#options.onFound(genericOwner({ group, version, kind: name, resource: plural, namespaced }));
  }

  async #problemOf(found: DiscoveredResource, signal: AbortSignal): Promise<string | undefined> {
    const { client, namespace } = this.#options;
    if (this.#found >= MAX_DISCOVERED_TYPES) {
      return `${MAX_DISCOVERED_TYPES} other types are already evaluated: name the types that matter in a file for --owners`;
    }
    if (!found.namespaced && namespace !== undefined) {
      return "it is cluster-scoped, and its Jobs may be in namespaces that are not watched";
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
