// Names the caches for which a controller has recently waited.
import { oneLine } from "../../runtime/base/index.ts";
import { cacheName, type RecentWaits } from "../../runtime/tuning/index.ts";
import { type PromSeries, SKIPPING_CONTROLLERS } from "../targets/index.ts";
import type { Selectors } from "./series.ts";
import { OVERLOAD_SCRAPES } from "./steps.ts";

/** A healthy cache causes skips too, but far shorter waits. A cache is named if it has this share of the worst one's. */
const NAMED_SHARE = 0.25;

interface Scraped {
  readonly controller: string;
  readonly selectors: Selectors;
  readonly interval: number;
}

/** Adds the types of the caches to the waits. Only skips name one: the waiting reads of controller-runtime do not. */
export async function withStaleCaches(
  recent: RecentWaits | undefined,
  query: (promql: string) => Promise<readonly PromSeries[]>,
  { controller, selectors: { ofController, ofProcess }, interval }: Scraped,
): Promise<RecentWaits | undefined> {
  if (!recent?.skips) return recent;
  const seconds = OVERLOAD_SCRAPES * interval;
  const growth = (counter: string): string => `sum by (group, resource) (increase(${counter}[${seconds}s]))`;
  // kube-controller-manager measures no waits.
  const skips = new Map(Object.entries(SKIPPING_CONTROLLERS)).get(controller);
  const measures = [
    growth(ofController("stale_sync_wait_seconds_sum")),
    // A wait for a frozen cache has not ended, and is in no histogram.
    `max by (group, resource) (${ofController("stalewatch_longest_stale_sync_wait_seconds")})`,
    ...(skips ? [growth(ofProcess(skips))] : []),
  ];
  const waits = new Map<string, number>();
  for (const promql of measures) {
    for (const { labels, samples } of await query(promql)) {
      const { group = "", resource } = labels;
      if (resource === undefined) continue;
      const name = oneLine(cacheName({ group, resource }));
      waits.set(name, (waits.get(name) ?? 0) + (samples[0]?.[1] ?? 0));
    }
  }
  const least = NAMED_SHARE * Math.max(...waits.values());
  const named = [...waits].filter(([, wait]) => wait > 0 && wait >= least);
  return { ...recent, caches: named.toSorted(([, a], [, b]) => b - a).map(([name]) => name) };
}
