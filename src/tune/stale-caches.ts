// Names the caches for which a controller has recently waited.
import { oneLine } from "../library/base/index.ts";
import { cacheName, type RecentWaits } from "../library/tuning/index.ts";
import { SKIPPING_CONTROLLERS } from "../lag/targets/index.ts";
import { around, type MetricSelection, type SeriesReader } from "./reader.ts";
import { OVERLOAD_SCRAPES } from "./steps.ts";

/** A healthy cache causes skips too, but far shorter waits. A cache is named if it has this share of the worst one's. */
const NAMED_SHARE = 0.25;

/** Adds the types of the caches to the waits. Only skips name one: the waiting reads of controller-runtime do not. */
export async function withStaleCaches(
  recent: RecentWaits | undefined,
  reader: SeriesReader,
): Promise<RecentWaits | undefined> {
  if (!recent?.skips) return recent;
  const seconds = OVERLOAD_SCRAPES * reader.interval;
  const labels = `${reader.identity.join(", ")}, controller, group, resource`;
  const growth = (counter: MetricSelection): MetricSelection =>
    around(counter, (promql) => `sum by (${labels}) (increase(${promql}[${seconds}s]))`);
  // kube-controller-manager measures no waits.
  const skips = new Map(Object.entries(SKIPPING_CONTROLLERS)).get(reader.controller);
  const measures = [
    growth(reader.controllerMetric("stale_sync_wait_seconds_sum")),
    // A wait for a frozen cache has not ended, and is in no histogram.
    around(
      reader.controllerMetric("stalewatch_longest_stale_sync_wait_seconds"),
      (promql) => `max by (${labels}) (${promql})`,
    ),
    ...(skips ? [growth(reader.processMetric(skips))] : []),
  ];
  const waits = new Map<string, number>();
  for (const selection of measures) {
    for (const { labels: cacheLabels, samples } of await reader.instant(selection)) {
      const { group = "", resource } = cacheLabels;
      if (resource === undefined) continue;
      const name = oneLine(cacheName({ group, resource }));
      waits.set(name, (waits.get(name) ?? 0) + (samples[0]?.[1] ?? 0));
    }
  }
  const least = NAMED_SHARE * Math.max(...waits.values());
  const named = [...waits].filter(([, wait]) => wait > 0 && wait >= least);
  return { ...recent, caches: named.toSorted(([, a], [, b]) => b - a).map(([name]) => name) };
}
