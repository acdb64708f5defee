import { type Clock, endsWithin, type Env, formatDuration, type Log } from "../base/index.ts";
import { ApiError, compareVersions, resourceName } from "../kube/index.ts";
import type { InformerSource } from "./api.ts";

/** The API server ends a list after 60 s, but client-node 1 waits forever on a dead connection. */
const LIST_TIMEOUT_MS = 70_000;

/** What a consistent list contained. */
interface Listed {
  readonly version: string;
  /** The version of the object that was written last. */
  readonly newest: string;
  readonly uids: ReadonlySet<string | undefined>;
}

/**
 * Stands in for the bookmarks that a client-node informer doesn't receive.
 *
 * Suppose that a create times out, so we don't know whether the Job exists. We list, and get version 900. No Job event
 * may ever carry that version, so waiting for one could take forever. Instead, the informer counts as having reached
 * 900 once it has the list's newest object, and no longer has any older object that the list lacks.
 *
 * All of this is forgotten when the informer relists.
 */
export class LiveList {
  readonly #source: InformerSource;
  readonly #informerVersion: () => string;
  readonly #clock: Clock;
  readonly #log: Log;
  #hasWarned = false;
  /** The last list's version. We reuse it until another write ends with an unknown outcome. */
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

  /**
   * Whether a list came back older than the informer, as after an etcd restore, and the informer hasn't relisted since.
   */
  get isRewound(): boolean {
    return this.#isRewound;
  }

  noteUncertainWrite(): void {
    this.#hasUncertainWrite = true;
  }

  /**
   * Returns a version that covers all writes with an unknown outcome, and isn't older than the informer. Only lists if
   * there's been a new such write.
   */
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

  /** Call this when the informer relists, which supersedes our own list. */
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
