import { SKIPPING_CONTROLLERS } from "../../targets/index.ts";
import { queueAsController } from "../definitions.ts";
import { withLabel } from "../promql.ts";
import { CLUSTER, CONTROLLER, type PanelSpec, PER_MINUTE } from "./panels.ts";
import { labeled, perMinute, rateOf } from "./programs.ts";

const OF_LIBRARY = "stale_sync_skips_total";
const OF_CLUSTER_API = "capi_reconcile_stale_cache_skips_total";

/** kube-controller-manager has the controller in the name of the metric, so only its queue shows whether the user has selected it. */
const NOT_SELECTED = queueAsController(`workqueue_adds_total{${CLUSTER}, name!~"$controller"}`);
const OF_KUBERNETES = labeled(
  "controller",
  Object.fromEntries(Object.entries(SKIPPING_CONTROLLERS).map(([queue, counter]) => [queue, rateOf(counter, CLUSTER)])),
);

/** A failed scrape ends a series at once, but not its rate. */
function recent(counter: string): string {
  return `last_over_time(${counter}{${CLUSTER}}[$__rate_interval])`;
}

/** The controllers whose skips Prometheus scrapes itself. */
const SCRAPED = [
  ...[OF_LIBRARY, OF_CLUSTER_API].map(recent),
  // The sidecar names a controller after its metric.
  ...Object.values(SKIPPING_CONTROLLERS).map((counter) => {
    return withLabel("controller", counter.replace(`_controller_${OF_LIBRARY}`, ""), recent(counter));
  }),
].join(" or ");

const RELAYED = `rate(stalewatch_target_stale_sync_skips_total{${CLUSTER}}[$__rate_interval])`;

export const skippedReconciles: PanelSpec = {
  type: "graph",
  title: "Skipped reconciles",
  description:
    "By the cache that did not yet contain the controller's latest writes. Some are normal after many writes, a steady rate is not. The sidecar adds the controllers that Prometheus does not scrape. The legend omits controllers without skips. If exemplars are stored, dots link to traces of skipped reconciles.",
  unit: PER_MINUTE,
  quietUpTo: 0,
  noValue: "Needs a program that exports stale_sync_skips_total",
  queries: [
    { expr: perMinute(rateOf(OF_LIBRARY, CONTROLLER, "group"), "controller, resource"), exemplars: true },
    { expr: perMinute(rateOf(OF_CLUSTER_API, CONTROLLER), "controller, cached_kind") },
    {
      expr: perMinute(
        `(${OF_KUBERNETES}) unless on (cluster, job, controller) ${NOT_SELECTED}`,
        "controller, resource",
      ),
    },
    {
      expr: `60 * max by (cluster, target, controller, resource) (${RELAYED}) unless on (cluster, controller) (${SCRAPED})`,
    },
  ],
};
