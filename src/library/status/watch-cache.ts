import type { CacheView } from "./reports.ts";

/** The labels under which the API server appears among the caches. */
export const WATCH_CACHE = { target: "apiserver", name: "watch-cache" } as const;

export function isWatchCache({ target, name }: Pick<CacheView, "target" | "name">): boolean {
  return target === WATCH_CACHE.target && name === WATCH_CACHE.name;
}
