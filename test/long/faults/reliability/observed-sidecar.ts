import { join } from "node:path";
import { type ClusterAccess, freePort, Sidecar, type SidecarOptions } from "../../../real/harness/index.ts";
import { serverVersions, type Versions } from "../../../real/jobs.ts";

interface CacheContents {
  /** Path of the list that the cache should equal. */
  readonly list: string;
  readonly versions: Versions;
}

/** `stalewatch run` as a process, whose caches and clock can be accessed. */
export class ObservedSidecar implements AsyncDisposable {
  readonly sidecar: Sidecar;
  readonly #observer: string;

  private constructor(sidecar: Sidecar, observer: string) {
    this.sidecar = sidecar;
    this.#observer = observer;
  }

  static async start(options: SidecarOptions): Promise<ObservedSidecar> {
    const port = await freePort();
    const env = {
      NODE_OPTIONS: `--expose-gc --import=${join(import.meta.dirname, "observer.ts")}`,
      STALEWATCH_TEST_OBSERVER: String(port),
    };
    return new ObservedSidecar(await Sidecar.start({ ...options, env }), `http://127.0.0.1:${port}`);
  }

  /** Sets the clock of the process ahead. Timers are not affected. */
  async setClockAhead(ms: number): Promise<void> {
    await fetch(`${this.#observer}/clock?ahead=${ms}`);
  }

  /** Collects garbage first. */
  async memory(): Promise<NodeJS.MemoryUsage> {
    return (await (await fetch(`${this.#observer}/memory`)).json()) as NodeJS.MemoryUsage;
  }

  /**
   * Compares each cache with a fresh list, by names and versions. Returns what differs. Each item of `requiredTypes` needs a cache of its own.
   * `leases` collects the versions of Leases over the calls of one wait, and each of them counts. The sidecar lists Leases as often as the API
   * server renews its own, so a healthy cache can be one renewal behind nearly all the time.
   */
  async differences(cluster: ClusterAccess, requiredTypes: readonly string[], leases: Set<string>): Promise<string[]> {
    const caches = (await (await fetch(this.#observer)).json()) as readonly CacheContents[];
    const found = [...Map.groupBy(requiredTypes, (type) => type)].flatMap(([type, { length }]) =>
      caches.filter(({ list }) => list.includes(`/${type}?`)).length < length ? `a cache of ${type} is missing` : [],
    );
    for (const { list, versions } of caches) {
      const fresh = await serverVersions(cluster, list);
      const names = new Set([...Object.keys(fresh), ...Object.keys(versions)]);
      if (list.includes("/leases?")) for (const version of Object.values(fresh)) leases.add(version);
      const different = [...names].filter((name) => fresh[name] !== versions[name] && !leases.has(versions[name]));
      if (different.length > 0) found.push(`${list}: ${different.length} of ${names.size} objects differ`);
    }
    return found;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.sidecar[Symbol.asyncDispose]();
  }
}
