import { countBefore, type HeadView } from "./head-table.ts";

/** The API server sends each watch a bookmark once a minute, so a cache that does not move for this long has missed two. */
export const MISSED_BOOKMARKS_MS = 120_000;

/**
 * Detects whether bookmarks advance the cache versions that one program exports.
 *
 * Suppose that a cache's version stands still while its type changes. Its watch may be dead, or its selectors may just
 * exclude those objects. If bookmarks advance its version, only the first explanation is left. One cache proves that
 * for the whole program, and for good. We need that shortcut because a busy type's bookmarks carry the versions of
 * events, so they can't be recognized.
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
