import { type ClusterAccess, eventually, type Json } from "../../../real/harness/index.ts";

/** One version of the Lease or the ConfigMap, in the order of etcd. */
interface Version {
  readonly version: bigint;
  readonly of: "lease" | "target";
  /** The holder of the lease, or the author of the write. */
  readonly who: string;
  /** Wall time at which this process received it, in milliseconds. */
  readonly at: number;
  readonly object: Json;
}

/** Watches a Lease and the ConfigMap that its holder writes to. Uses no code from src/. */
export class ElectionWatcher implements AsyncDisposable {
  readonly #stop = new AbortController();
  readonly #sights: Version[] = [];
  readonly #watching: Promise<unknown>;

  private constructor(access: ClusterAccess, namespace: string, name: string) {
    const from = `fieldSelector=metadata.name=${name}&watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan`;
    const lease = `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases?${from}`;
    const target = `/api/v1/namespaces/${namespace}/configmaps?${from}`;
    this.#watching = Promise.all([
      this.#watch(access, lease, "lease", ({ spec }) => String(spec.holderIdentity ?? "")),
      this.#watch(access, target, "target", ({ data }) => String(data?.by ?? "")),
    ]);
    this.#watching.catch(() => {}); // `stop` reports the error
  }

  /** Creates the ConfigMap. */
  static async start(access: ClusterAccess, namespace: string, name: string): Promise<ElectionWatcher> {
    const target = { apiVersion: "v1", kind: "ConfigMap", metadata: { name } };
    await access.raw.post(`/api/v1/namespaces/${namespace}/configmaps`, target);
    return new ElectionWatcher(access, namespace, name);
  }

  /** Returns all versions so far, sorted by resourceVersion: the order in which etcd stored them. */
  versions(of?: Version["of"]): Version[] {
    const wanted = this.#sights.filter((sight) => of === undefined || sight.of === of);
    return wanted.sort((a, b) => (a.version < b.version ? -1 : 1));
  }

  /** Returns the holders of the lease in order. "" means that it was released. */
  holders(): string[] {
    const all = this.versions("lease").map(({ who }) => who);
    return all.filter((who, nth) => who !== all[nth - 1]);
  }

  get holder(): string | undefined {
    return this.holders().at(-1);
  }

  /** Returns the first and the last version of the lease with this holder. */
  term(who: string): { began: Version; last: Version } | undefined {
    const sights = this.versions("lease").filter((sight) => sight.who === who);
    const [began, last] = [sights[0], sights.at(-1)];
    return began && last && { began, last };
  }

  /** Returns writes by processes that did not hold the lease. Any such write means that the election failed. */
  strayWrites(): string[] {
    let holder = "";
    const stray: string[] = [];
    for (const { of, who, version } of this.versions()) {
      if (of === "lease") holder = who;
      else if (who !== "" && who !== holder) stray.push(`${version}: ${who} wrote while "${holder}" held the lease`);
    }
    return stray;
  }

  writesOf(who: string): number {
    return this.versions("target").filter((sight) => sight.who === who).length;
  }

  /** Waits until a matching candidate leads and has written. */
  async whenLeads(fits: (who: string) => boolean, timeoutMs: number): Promise<string> {
    return eventually(
      "a leader has written",
      () => {
        const { holder = "" } = this;
        return fits(holder) && this.writesOf(holder) > 0 && holder;
      },
      { timeoutMs, everyMs: 20 },
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.#watching;
  }

  async #watch(access: ClusterAccess, path: string, of: Version["of"], who: (object: Json) => string): Promise<void> {
    const { signal } = this.#stop;
    try {
      for await (const { type, object } of access.raw.lines(path, signal)) {
        if (type !== "ADDED" && type !== "MODIFIED") continue;
        const version = BigInt(object.metadata.resourceVersion);
        this.#sights.push({ version, of, who: who(object), at: Date.now(), object });
      }
    } catch (thrown) {
      if (!signal.aborted) throw thrown;
      return;
    }
    if (!signal.aborted) throw new Error(`watch ended: ${path}`);
  }
}
