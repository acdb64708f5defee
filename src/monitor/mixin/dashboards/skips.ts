import { SKIPPING_CONTROLLERS } from "../../targets/index.ts";
import { withLabel } from "../promql.ts";
import { queueAsController } from "../rules/programs.ts";
import { CLUSTER, exceptSidecar, type PanelSpec, PROCESS } from "./panels.ts";

function rate(counter: string, selector: string): string {
  return `rate(${counter}{${selector}}[$__rate_interval])`;
}

/** The skips of the processes that Prometheus scrapes. kube-controller-manager has the controller in the name of the metric. */
function scrapedSkips(selector: string): string {
  return [
    exceptSidecar(rate("stale_sync_skips_total", selector)),
    `label_replace(${rate("capi_reconcile_stale_cache_skips_total", selector)}, "resource", "$1", "cached_kind", "(.+)")`,
    ...Object.entries(SKIPPING_CONTROLLERS).map(([queue, counter]) =>
      withLabel("controller", queue, rate(counter, selector)),
    ),
  ].join(" or ");
}

/** The controllers that the user has not selected, found by their queues, because no matcher can select a label that a query adds. */
const NOT_SELECTED = queueAsController(`workqueue_adds_total{${PROCESS}, name!~"$controller"}`);

/** The skips that the sidecar has scraped. It names a controller after its metric, which differs from the queue for the autoscaler. */
const RELAYED = `label_replace(${rate("stalewatch_target_stale_sync_skips_total", CLUSTER)}, "controller", "horizontalpodautoscaler", "controller", "horizontal_pod_autoscaler")`;

export const skippedReconciles: PanelSpec = {
  type: "graph",
  title: "Skipped reconciles",
  description:
    "By the cache that did not yet contain the controller's latest writes. Some are normal after many writes, a steady rate is not. The sidecar adds the controllers that Prometheus does not scrape. The dots link to traces of skipped reconciles.",
  unit: "ops",
  queries: [
    {
      expr: `sum by (cluster, job, controller, resource) ((${scrapedSkips(PROCESS)}) unless on (cluster, job, controller) ${NOT_SELECTED})`,
      exemplars: true,
    },
    {
      expr: `max by (cluster, target, controller, resource) (${RELAYED} unless on (cluster, controller, resource) (${scrapedSkips(CLUSTER)}))`,
    },
  ],
};
