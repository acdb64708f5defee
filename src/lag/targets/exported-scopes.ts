// Reads the namespace and selectors that a target exports for each cache.
//
// If a controller caches only the pods with `app=web`, changes to other pods aren't lag, so we need a head watch with
// the same selector. That lets a target make us open watches, so we validate its scopes and limit their number. A scope
// frees its slot once it hasn't been exported for `LINGER_MS`.
import { type Clock, pluralize } from "../../library/base/index.ts";
import {
  parseFieldSelector,
  parseLabelSelector,
  type Resource,
  resourceName,
  type Scope,
} from "../../library/kube/index.ts";
import { LINGER_MS } from "../index.ts";

export const SCOPE_INFO = "stalewatch_cache_scope_info";

const NAMESPACE = /^[a-z0-9](?:[-a-z0-9]{0,61}[a-z0-9])?$/;
/** Selectors are part of a URL, which proxies limit to 8 kB. */
const MAX_SELECTOR_LENGTH = 1_024;
/** Limit per target, because each scope with a namespace or a selector costs the API server a watch and periodic reads. */
const MAX_FILTERED_SCOPES = 50;

/** Returns the scope that a series of `SCOPE_INFO` names, or undefined if it is invalid. Prometheus drops empty labels. */
export function parseScope(labels: ReadonlyMap<string, string>): Scope | undefined {
  const namespace = labels.get("cache_namespace") ?? "";
  const labelSelector = labels.get("label_selector") ?? "";
  const fieldSelector = labels.get("field_selector") ?? "";
  if (namespace !== "" && !NAMESPACE.test(namespace)) return undefined;
  if (labelSelector.length + fieldSelector.length > MAX_SELECTOR_LENGTH) return undefined;
  try {
    parseLabelSelector(labelSelector);
    parseFieldSelector(fieldSelector);
  } catch {
    return undefined;
  }
  return {
    ...(namespace && { namespace }),
    ...(labelSelector && { labelSelector }),
    ...(fieldSelector && { fieldSelector }),
  };
}

/** Limits how many head watches one target can cause, even if it exports different scopes at every scrape. */
export class ExportedScopes {
  readonly #clock: Clock;
  /**
   * When each filtered scope was last exported, in monotonic time. Its head watch stays open for `LINGER_MS` longer.
   */
  readonly #usedAt: Map<string, number> = new Map();
  #refused = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Describes what was ignored in the last scrape. */
  get notes(): readonly string[] {
    if (this.#refused === 0) return [];
    return [`ignored the scope of ${pluralize(this.#refused, "cache")}: at most ${MAX_FILTERED_SCOPES} are watched`];
  }

  /** Forgets the scopes whose head watches have ended. Call it once per scrape, before `admit`. */
  begin(): void {
    this.#refused = 0;
    const now = this.#clock.monotonic();
    for (const [key, usedAt] of this.#usedAt) if (now - usedAt > LINGER_MS) this.#usedAt.delete(key);
  }

  /** Returns the scope to watch, or undefined if there are too many. */
  admit(resource: Resource, exported: Scope): Scope | undefined {
    const { namespace: _, ...selectors } = exported;
    const scope = resource.namespaced ? exported : selectors;
    if (Object.keys(scope).length === 0) return scope;
    const key = JSON.stringify([resourceName(resource), scope]);
    if (!this.#usedAt.has(key) && this.#usedAt.size >= MAX_FILTERED_SCOPES) {
      this.#refused += 1;
      return undefined;
    }
    this.#usedAt.set(key, this.#clock.monotonic());
    return scope;
  }
}
