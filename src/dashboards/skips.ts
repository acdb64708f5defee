import { SKIPPING_CONTROLLERS } from "../lag/targets/index.ts";
import { CLUSTER, CONTROLLER, type PanelQuery, type PanelSpec, PER_MINUTE, PROCESS } from "./panels.ts";
import { highestOf, perMinute, rateOf } from "./programs.ts";

const OF_LIBRARY = "stale_sync_skips_total";
const OF_CLUSTER_API = "capi_reconcile_stale_cache_skips_total";

/** kube-controller-manager has the controller in the name of the metric, so only its queue shows whether the user has selected it. */
function ofKubernetes([queue, counter]: readonly [string, string]): PanelQuery {
  const others = `workqueue_adds_total{${CLUSTER}, name="${queue}", name!~"$controller"}`;
  const rates = `${rateOf(counter, PROCESS)} unless on (cluster, job) ${others}`;
  return { expr: `60 * ${highestOf(rates, "resource")}`, legend: `{{resource}} cache of ${queue}` };
}

function recently(counter: string): string {
  return `last_over_time(${counter}{${CLUSTER}}[$__rate_interval])`;
}

/** The skips that the sidecar relays, unless Prometheus scrapes them itself. It scrapes all Kubernetes controllers, or none. */
const RELAYED = `60 * max by (cluster, target, controller, resource) (${rateOf("stalewatch_target_stale_sync_skips_total", CLUSTER)})
  unless on (cluster, controller) (${recently(OF_LIBRARY)} or ${recently(OF_CLUSTER_API)})
  unless on (cluster, target) (stalewatch_target_program_info{${CLUSTER}, program_id="kube-system/kube-controller-manager"}
    and on (cluster) workqueue_adds_total{${CLUSTER}, name="replicaset"})`;

export const skippedReconciles: PanelSpec = {
  type: "graph",
  title: "Skipped reconciles",
  description:
    "Reconciles that waited for a cache to receive the controller's own writes. Shows the ten caches with the most skips. A few skips are normal after a burst of writes, but a high, steady rate isn't. The sidecar fills in for controllers that Prometheus doesn't scrape. If exemplars are stored, dots link to traces.",
  unit: PER_MINUTE,
  softMax: 30,
  quietUpTo: 0,
  noValue: "Needs a controller that exports stale_sync_skips_total",
  queries: [
    {
      expr: perMinute(rateOf(OF_LIBRARY, CONTROLLER, "group, controller"), "resource"),
      legend: "{{resource}} cache",
      exemplars: true,
    },
    {
      expr: perMinute(rateOf(OF_CLUSTER_API, CONTROLLER), "controller, cached_kind"),
      legend: "{{cached_kind}} cache of {{controller}}",
    },
    ...Object.entries(SKIPPING_CONTROLLERS).map(ofKubernetes),
    { expr: RELAYED, legend: "{{resource}} cache of {{controller}}" },
  ],
};
