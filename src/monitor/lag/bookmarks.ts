import { countBefore, type HeadView } from "./head-table.ts";

/** The API server sends each watch a bookmark once a minute, so a cache that does not move for this long has missed two. */
export const MISSED_BOOKMARKS_MS = 120_000;

/**
 * Knows whether the versions that one program exports follow bookmarks. If they do, even a filtered cache moves when its type changes. One
 * cache proves it for all, because the bookmarks of a busy type have the versions of events.
 */
export class BookmarkEvidence {
  #areFollowed = false;

  get areFollowed(): boolean {
    return this.#areFollowed;
  }

  /** Call it with a version to which a cache was seen to move. */
  note({ start, position, points }: HeadView, version: bigint): void {
    if (version <= start || version > position) return;
    const next = points[countBefore(points, ({ last }) => last < version)];
    if (next === undefined || version < next.first) this.#areFollowed = true;
  }
}
