import { countBefore, type HeadView } from "./head-table.ts";

/** The API server sends each watch a bookmark once a minute, so a cache that does not move for this long has missed two. */
export const MISSED_BOOKMARKS_MS = 120_000;

/**
 * Detects whether bookmarks advance the cache versions that one program exports. If they do, even a cache with selectors advances when its
 * type changes. One cache proves it for all, which is needed because the bookmarks of a busy type have the versions of events.
 */
export class BookmarkEvidence {
  #areFollowed = false;

  get areFollowed(): boolean {
    return this.#areFollowed;
  }

  /** Takes a version to which a cache was seen to move. If the head watch has seen no event with it, it came from a bookmark. */
  note({ start, position, points }: HeadView, version: bigint): void {
    if (version <= start || version > position) return;
    const next = points[countBefore(points, ({ last }) => last < version)];
    if (next === undefined || version < next.first) this.#areFollowed = true;
  }
}
