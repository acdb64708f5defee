import { noopLog } from "../../library/base/index.ts";
import type { DeepReadonly, KubeObject } from "../../library/kube/index.ts";
import { lookupResources, type ReadGap } from "../../cluster/objects/index.ts";
import { type Dependency, nameDependency } from "./dependencies.ts";
import { LookupReader, type LookupReaderOptions } from "./lookups.ts";

/**
 * Reads the namespaces that findings are in, and reads them again every minute while they are asked for. Not the reader of the checks: a
 * namespace that cannot be read neither holds back a finding nor makes a report incomplete.
 */
export class NamespaceReader {
  readonly #lookups: LookupReader;
  /** Those that were asked for since the last refresh. */
  readonly #wanted: Set<Dependency> = new Set();

  constructor({ client, env, namespaces = [] }: LookupReaderOptions) {
    // A Role cannot allow reading namespaces, so the refusal is expected.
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
