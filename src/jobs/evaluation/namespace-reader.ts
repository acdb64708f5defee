import { noopLog } from "../../library/base/index.ts";
import type { DeepReadonly, KubeObject } from "../../library/kube/index.ts";
import { lookupResources, type ReadGap } from "../../cluster/objects/index.ts";
import { type Dependency, nameDependency } from "./dependencies.ts";
import { LookupReader, type LookupReaderOptions } from "./lookups.ts";

/**
 * Reads the Namespace objects that findings are in. Each is refreshed every minute, for as long as someone has asked
 * for it since the previous refresh.
 *
 * This is separate from the checks' own reader, so that an unreadable namespace doesn't delay a finding or make a
 * report incomplete.
 */
export class NamespaceReader {
  readonly #lookups: LookupReader;
  /** The namespaces that were asked for since their last refresh. The refresh removes the entry. */
  readonly #wanted: Set<Dependency> = new Set();

  constructor({ client, env, namespaces = [] }: LookupReaderOptions) {
    // With only Roles, we expect to be denied access to namespaces, so don't log it.
    this.#lookups = new LookupReader({
      client,
      namespaces,
      env: namespaces.length > 0 ? { ...env, log: noopLog } : env,
    });
    this.#lookups.addUser({ hasSuspect: (dependency) => this.#wanted.delete(dependency), changed() {} });
  }

  run(options: { signal: AbortSignal }): Promise<void> {
    return this.#lookups.run(options);
  }

  /** Returns null if the namespace does not exist. */
  read(name: string): DeepReadonly<KubeObject> | null | "pending" | "unreadable" {
    const resource = lookupResources.namespaces;
    this.#wanted.add(nameDependency(resource, { name }));
    const gaps: ReadGap[] = [];
    const found = this.#lookups.read({ resource, namespace: undefined, by: "name", value: name }, gaps);
    if (found) return found[0] ?? null;
    return gaps.some(({ waitUntil }) => waitUntil !== undefined) ? "pending" : "unreadable";
  }
}
