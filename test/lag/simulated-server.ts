// Simulates etcd and its API servers: when each change was committed, and when watches receive it.
import type { Random } from "../../src/library/base/index.ts";
import { countBefore } from "../../src/lag/index.ts";

export interface Commit {
  readonly version: number;
  readonly at: number;
  /** Has the resource type of the cache. */
  readonly isOfType: boolean;
  /** Selected by the cache. */
  readonly selected: boolean;
  /** When a restore removed it. */
  goneAt: number;
  /** When the head watch received it. */
  headArrival: number;
}

/** An event of a watch, or a bookmark if there is no commit. */
export interface Item {
  readonly version: number;
  readonly at: number;
  readonly commit: Commit | undefined;
}

export interface ServerOptions {
  readonly random: Random;
  /** Approximate time of the first and the last change. */
  readonly from: number;
  readonly to: number;
  readonly isFiltered: boolean;
  /** Time of a restore from a snapshot, or Infinity. */
  readonly restoredAt: number;
  /** Time without writes after the restore. */
  readonly outageMs: number;
}

type Draft = Pick<Commit, "at" | "isOfType" | "selected">;

const MAX_COMMITS = 800;
const FIRST_VERSION = 100;

export class SimulatedServer {
  readonly commits: Commit[] = [];
  readonly #options: ServerOptions;
  /** The restored version. */
  #snapshot = FIRST_VERSION;

  constructor(options: ServerOptions) {
    this.#options = options;
    const drafts = this.#writes();
    this.#number(drafts);
  }

  /** Returns the latest version of any type. */
  versionAt(at: number): number {
    const last = this.commits[countBefore(this.commits, (commit) => commit.at <= at) - 1];
    if (!last) return FIRST_VERSION;
    return last.goneAt > at ? last.version : this.#snapshot;
  }

  firstAbove(version: number, at: number, is: (commit: Commit) => boolean): Commit | undefined {
    return this.commits.find(
      (commit) => commit.version > version && commit.at <= at && commit.goneAt > at && is(commit),
    );
  }

  /** Returns the events and bookmarks that a watch from version `above` receives from an API server with a lag of `lagMs`. */
  watch(begin: number, above: number, bookmarkIntervalMs: number, lagMs: number): Item[] {
    const items: Item[] = this.commits
      .filter((commit) => commit.isOfType && commit.version > above && commit.goneAt > begin)
      .map((commit) => ({ version: commit.version, at: Math.max(commit.at + lagMs, begin), commit }));
    for (let at = begin + bookmarkIntervalMs - 2_000; at < this.#options.to; at += bookmarkIntervalMs) {
      items.push({ version: this.versionAt(this.#horizon(at, lagMs)), at, commit: undefined });
    }
    return items.sort((a, b) => a.at - b.at || a.version - b.version);
  }

  /** Returns up to which time the API server knows the changes. After a restore, it knows no earlier ones. */
  #horizon(at: number, lagMs: number): number {
    const { restoredAt } = this.#options;
    return at >= restoredAt ? Math.max(at - lagMs, restoredAt) : at - lagMs;
  }

  /** Returns changes of a busy or idle type, with bursts, and changes of other types. */
  #writes(): Draft[] {
    const { from, to, isFiltered } = this.#options;
    const typeIntervalMs = this.#pick([50, 2_000, 10_000, 60_000, 10_000_000]);
    const otherIntervalMs = this.#pick([4_000, 15_000]);
    const beginsAt = typeIntervalMs === 50 ? this.#between(-10_000, 200_000) : from;
    const drafts: Draft[] = [];
    for (let at = beginsAt; at < to && drafts.length < MAX_COMMITS;) {
      const isBurst = this.#chance(0.02);
      const isOfType = isBurst || this.#chance(otherIntervalMs / (otherIntervalMs + typeIntervalMs));
      const gap = 1 / (1 / typeIntervalMs + 1 / otherIntervalMs);
      at += isBurst ? 0 : -Math.log(1 - this.#options.random()) * gap;
      for (let left = isBurst ? this.#between(2, 30) : 1; left > 0; left -= 1) {
        const selected = isOfType && (!isFiltered || this.#chance(0.3));
        drafts.push({ at, isOfType, selected });
      }
    }
    return drafts;
  }

  /** Assigns versions. After a restore, some are assigned again. */
  #number(drafts: readonly Draft[]): void {
    const { restoredAt, outageMs, to } = this.#options;
    let version = FIRST_VERSION;
    let isRestored = false;
    for (const draft of drafts) {
      if (draft.at >= restoredAt && !isRestored) {
        isRestored = true;
        this.#restore(version);
        version = this.#snapshot;
      }
      if (draft.at >= restoredAt && draft.at < restoredAt + outageMs + 200) continue;
      version += this.#chance(0.8) ? 1 : this.#between(2, 5);
      this.commits.push({ ...draft, version, goneAt: Infinity, headArrival: Infinity });
    }
    if (!isRestored && restoredAt < to) this.#restore(version);
  }

  #restore(version: number): void {
    this.#snapshot = Math.max(FIRST_VERSION, version - this.#between(1, 80));
    for (const commit of this.commits) if (commit.version > this.#snapshot) commit.goneAt = this.#options.restoredAt;
  }

  #chance(probability: number): boolean {
    return this.#options.random() < probability;
  }

  #between(low: number, high: number): number {
    return Math.floor(low + this.#options.random() * (high - low));
  }

  #pick<T>(values: readonly T[]): T {
    return values[Math.floor(this.#options.random() * values.length)] as T;
  }
}
