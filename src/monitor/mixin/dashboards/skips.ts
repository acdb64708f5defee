import { SKIPPING_CONTROLLERS } from "../../targets/index.ts";
import { withLabel } from "../promql.ts";
import { CLUSTER, CONTROLLER, exceptSidecar, type PanelQuery, type PanelSpec, PROCESS, rateOf } from "./panels.ts";

const OF_LIBRARY = "stale_sync_skips_total";
const OF_CLUSTER_API = "capi_reconcile_stale_cache_skips_total";

/** kube-controller-manager has the controller in the name of the metric, so only its queue shows whether the user has selected it. */
function ofKubernetes([queue, counter]: readonly [string, string]): PanelQuery {
  const notSelected = `workqueue_adds_total{${CLUSTER}, name="${queue}", name!~"$controller"}`;
  return {
    legend: `{{job}} ${queue} {{resource}}`,
    expr: `${rateOf(counter, PROCESS, "job, resource")} unless on (cluster, job) ${notSelected}`,
  };
}

/** The controllers whose skips Prometheus scrapes itself. */
const SCRAPED = [
  ...[OF_LIBRARY, OF_CLUSTER_API].map((counter) => `${counter}{${CLUSTER}}`),
  // The sidecar names a controller after its metric.
  ...Object.values(SKIPPING_CONTROLLERS).map((counter) => {
    return withLabel("controller", counter.replace(`_controller_${OF_LIBRARY}`, ""), `${counter}{${CLUSTER}}`);
  }),
].join(" or ");

const RELAYED = `rate(stalewatch_target_stale_sync_skips_total{${CLUSTER}}[$__rate_interval])`;

export const skippedReconciles: PanelSpec = {
  type: "graph",
  title: "Skipped reconciles",
  description:
    "By the cache that did not yet contain the controller's latest writes. Some are normal after many writes, a steady rate is not. The sidecar adds the controllers that Prometheus does not scrape. The dots link to traces of skipped reconciles.",
  unit: "ops",
  noValue: "Needs a program that exports stale_sync_skips_total",
  queries: [
    {
      expr: rateOf(OF_LIBRARY, CONTROLLER, "job, controller, resource", exceptSidecar),
      exemplars: true,
    },
    {
      expr: rateOf(OF_CLUSTER_API, CONTROLLER, "job, controller, cached_kind"),
    },
    ...Object.entries(SKIPPING_CONTROLLERS).map(ofKubernetes),
    {
      expr: `max by (cluster, target, controller, resource) (${RELAYED}) unless on (cluster, controller) (${SCRAPED})`,
    },
  ],
};
