import { isSecret } from "../kube/index.ts";
import type { CacheView } from "./reports.ts";

/** Whether no setting and no longer wait gives the cache a lag. kube-controller-manager always has such a cache. */
export function isUnmeasurable(cache: Pick<CacheView, "state" | "group" | "version" | "resource">): boolean {
  return cache.state === "unknown" && isSecret(cache);
}
