// Makes sure that a finding doesn't rest on an event that our own watch has lost.
//
// Suppose that a proxy drops the event that says a Job has completed. Later events arrive, so the cache looks current,
// and the Job would be reported as stuck for good. The libraries find that by auditing whole caches, which would make
// the sidecar list every Job and pod. Instead, we only compare the objects that have a finding, one at a time.
import { type Env, messageOf, pauseUntilTick } from "../../library/base/index.ts";
import { compare, type Informer } from "../../library/cache/index.ts";
import { compareVersions, keyOf, type ListerWatcher, resourceName } from "../../library/kube/index.ts";
import type { Findings } from "./open-findings.ts";

/** The time between two reads. It also lets an event that was only on its way reach the cache. */
const READ_EVERY_MS = 30_000;

interface FindingAuditOptions {
  readonly findings: Findings;
  readonly caches: () => readonly Informer[];
  readonly client: ListerWatcher;
  readonly env: Env;
}

/** What is known about one cached version of an object. */
interface Audited {
  readonly cache: Informer;
  readonly key: string;
  readonly version: string;
  /** When it was last read, on the monotonic clock. */
  readAt: number;
  /** If the read differed: the version by which the watch must have delivered that change. */
  dueBy?: string | undefined;
  /** If a list hasn't helped, another one won't. */
  hasRelisted?: true;
}

export class FindingAudit {
  readonly #options: FindingAuditOptions;
  /** By UID. An entry ends with the finding, and starts over when the object changes. */
  #audited: ReadonlyMap<string, Audited> = new Map();

  constructor(options: FindingAuditOptions) {
    this.#options = options;
  }

  /** Resolves after the abort. */
  async run({ signal }: { signal: AbortSignal }): Promise<void> {
    while (await pauseUntilTick(this.#options.env.clock, READ_EVERY_MS, signal)) {
      this.#audited = new Map(this.#withFindings());
      let next: Audited | undefined;
      for (const one of this.#audited.values()) {
        this.#relistIfLost(one);
        if (!next || one.readAt < next.readAt) next = one;
      }
      if (next) await this.#read(next, signal);
    }
  }

  *#withFindings(): Generator<readonly [string, Audited]> {
    const { findings, caches } = this.#options;
    const all = caches();
    const open = findings.filter(({ state }) => state === "stuck" || state === "failed", undefined);
    for (const { object } of open) {
      for (const cache of all) {
        const cached = cache.resource.kind === object.kind ? cache.lister.get(object)?.metadata : undefined;
        if (cached?.uid !== object.uid) continue;
        const { resourceVersion: version } = cached;
        const known = this.#audited.get(object.uid);
        const readAt = known?.readAt ?? Number.NEGATIVE_INFINITY;
        yield [object.uid, known?.version === version ? known : { cache, key: keyOf(cached), version, readAt }];
      }
    }
  }

  /** A cache that hasn't reached the change yet is only late, and `LocalCaches` looks after that. */
  #relistIfLost(one: Audited): void {
    const { cache, key, dueBy, hasRelisted } = one;
    if (dueBy === undefined || hasRelisted) return;
    const { storeVersion, state } = cache.status();
    const order = compareVersions(storeVersion, dueBy);
    if ((order !== 0 && order !== 1) || state === "listing" || !cache.relist("verification")) return;
    one.hasRelisted = true;
    this.#options.env.log.warn("Cache has lost an event", { resource: resourceName(cache.resource), object: key });
  }

  /** A read that fails proves nothing, and the object's turn comes again. */
  async #read(one: Audited, signal: AbortSignal): Promise<void> {
    const { client, env } = this.#options;
    const { cache, key, version } = one;
    const { resource, scope } = cache;
    one.readAt = env.clock.monotonic();
    const snapshot = { version: cache.status().storeVersion, objects: new Map([[key, version]]) };
    try {
      const found = await compare({ client, resource, scope, env }, snapshot, { from: "latest", key }, signal);
      const [difference] = found.differences;
      one.dueBy ??= difference && (difference.listed ?? found.listVersion);
    } catch (error) {
      env.log.debug("Cannot audit cache", { resource: resourceName(resource), error: messageOf(error) });
    }
  }
}
