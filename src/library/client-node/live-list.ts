import { type Clock, endsWithin, type Env, formatDuration, type Log } from "../base/index.ts";
import { ApiError, compareVersions, resourceName } from "../kube/index.ts";
import type { InformerSource } from "./api.ts";

/** The API server ends a list after 60 s, but the clients of client-node 1 wait forever on a dead connection. */
const LIST_TIMEOUT_MS = 70_000;

/** What a consistent list contained. */
interface Listed {
  readonly version: string;
  /** The version of the object that was written last. */
  readonly newest: string;
  readonly uids: ReadonlySet<string | undefined>;
}

/**
 * Replaces the bookmarks that an informer of client-node does not receive. A list has a version that no event may ever have. The informer
 * has reached that version when it has the last write in the list, and no older object that the list lacks.
 */
export class LiveList {
  readonly #source: InformerSource;
  readonly #informerVersion: () => string;
  readonly #clock: Clock;
  readonly #log: Log;
  #hasWarned = false;
  /** The last list, as long as no write has ended with an unknown outcome since it was sent. */
  #current: Promise<string> | undefined;
  #hasUncertainWrite = false;
  /** The last list, until the informer has reached it. */
  #awaited: Listed | undefined;
  #reached: string | undefined;
  #isRewound = false;

  constructor(source: InformerSource, informerVersion: () => string, { clock, log }: Pick<Env, "clock" | "log">) {
    this.#log = log;
    this.#clock = clock;
    this.#source = source;
    this.#informerVersion = informerVersion;
  }

  /** A list was older than the informer, which has not listed since. */
  get isRewound(): boolean {
    return this.#isRewound;
  }

  noteUncertainWrite(): void {
    this.#hasUncertainWrite = true;
  }

  /** Returns a version that includes all writes whose outcome is unknown, and is not older than the informer. Lists only if there is a new such write. */
  async version(): Promise<string> {
    if (this.#hasUncertainWrite) {
      this.#hasUncertainWrite = false;
      this.#current = this.#list();
      this.#current.catch(() => this.noteUncertainWrite());
    }
    const [listed, informer] = [await this.#current, this.#informerVersion()];
    return listed && compareVersions(listed, informer) !== -1 ? listed : informer;
  }

  /** Returns the version of the last list that the informer has reached. */
  reachedVersion(): string | undefined {
    const listed = this.#awaited;
    if (listed && this.#hasReached(listed)) [this.#reached, this.#awaited] = [listed.version, undefined];
    return this.#reached;
  }

  /** Call it when the informer lists. That list is newer, unless etcd was restored. */
  forget(): void {
    this.#current = this.#awaited = this.#reached = undefined;
    this.#isRewound = false;
  }

  /** Calls the list function. */
  async read(): ReturnType<InformerSource["list"]> {
    const before = this.#informerVersion();
    const listing = this.#source.list();
    if (!(await endsWithin(listing, LIST_TIMEOUT_MS, this.#clock))) {
      const message = `the list function of ${this.#source.resource.resource} has not returned in ${formatDuration(LIST_TIMEOUT_MS)}`;
      throw new ApiError({ status: 0, reason: "IdleTimeout", message });
    }
    const list = await listing;
    const isOlder = compareVersions(list.metadata?.resourceVersion ?? "", before) === -1;
    this.#isRewound ||= isOlder && this.#informerVersion() === before;
    return list;
  }

  async #list(): Promise<string> {
    const { items, metadata } = await this.read();
    const versions = items.map((item) => item.metadata?.resourceVersion ?? "0");
    const newest = versions.reduce((a, b) => (compareVersions(b, a) === 1 ? b : a), "1");
    if (!metadata?.resourceVersion) this.#warnOfMissingVersion();
    const version = metadata?.resourceVersion || newest;
    const isOutdated = this.#awaited && compareVersions(version, this.#awaited.version) === -1;
    if (!isOutdated) this.#awaited = { version, newest, uids: new Set(items.map((item) => item.metadata?.uid)) };
    return version;
  }

  #warnOfMissingVersion(): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    this.#log.error("List function returns no resourceVersion, so reconciles may not start, or not wait for deletes", {
      resource: resourceName(this.#source.resource),
      remedy: "return the whole response, with its metadata",
    });
  }

  #hasReached({ version, newest, uids }: Listed): boolean {
    const at = this.#informerVersion();
    if (at === "" || compareVersions(at, newest) === -1) return false;
    return this.#source.informer
      .list()
      .every(
        ({ metadata }) => uids.has(metadata?.uid) || compareVersions(metadata?.resourceVersion ?? "", version) === 1,
      );
  }
}
