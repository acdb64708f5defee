import { SKIPPING_CONTROLLERS } from "../lag/targets/index.ts";
import { jobAsName, withLabel } from "../alerting/index.ts";
import { CLUSTER, CONTROLLER, type PanelQuery, type PanelSpec, PER_MINUTE, PROCESS } from "./panels.ts";
import { rateOf } from "./programs.ts";
import { staleFirst } from "./stale-caches.ts";
import { eachMinute, everSeen, highestEver, worstLines, worstOf } from "./worst-lines.ts";

const OF_LIBRARY = "stale_sync_skips_total";
const OF_CLUSTER_API = "capi_reconcile_stale_cache_skips_total";

const SKIPS = rateOf(OF_LIBRARY, CONTROLLER, "group, controller");

/** kube-controller-manager has the controller in the name of the metric, so only its queue shows whether the user has selected it. */
function ofKubernetes([queue, counter]: readonly [string, string]): PanelQuery {
  const others = `workqueue_adds_total{${CLUSTER}, name="${queue}", name!~"$controller"}`;
  const rates = `${withLabel("controller", queue, rateOf(counter, PROCESS))} unless on (cluster, job) ${others}`;
  return {
    expr: `60 * max by (cluster, namespace, program, controller, resource) (${jobAsName(rates)})`,
    legend: "{{resource}} cache of {{controller}}",
  };
}

/** The skips per second that the libraries and kube-controller-manager count. A process has one series for each `counter`. */
export const SKIPS_OF_PROCESSES: string = [
  rateOf(OF_LIBRARY, CONTROLLER, "controller, group, resource"),
  ...Object.entries(SKIPPING_CONTROLLERS).map(([queue, counter]) =>
    withLabel("counter", queue, rateOf(counter, PROCESS, "group, resource")),
  ),
].join(" or ");

const OF_TARGET = "cluster, target, controller, resource";
const RELAYED = worstOf(rateOf("stalewatch_target_stale_sync_skips_total", CLUSTER), OF_TARGET);

/** The controllers whose skips Prometheus scrapes itself. The sidecar names a Kubernetes controller after its metric. */
const SCRAPED = [
  ...[OF_LIBRARY, OF_CLUSTER_API].map((counter) => everSeen(`${counter}{${CLUSTER}}`)),
  ...Object.values(SKIPPING_CONTROLLERS).map((counter) => {
    return withLabel(
      "controller",
      counter.replace(`_controller_${OF_LIBRARY}`, ""),
      everSeen(`${counter}{${CLUSTER}}`),
    );
  }),
].join(" or ");

export const skippedReconciles: PanelSpec = {
  type: "graph",
  title: "Skipped reconciles",
  description:
    "Reconciles that waited for a cache to receive the controller's own writes. Shows stale caches, plus the ten caches with the most skips. A few skips are normal after a burst of writes, but a high, steady rate isn't. The sidecar fills in for controllers that Prometheus doesn't scrape. If exemplars are stored, dots link to traces.",
  unit: PER_MINUTE,
  softMax: 30,
  quietUpTo: 0,
  noValue: "Needs a controller that exports stale_sync_skips_total",
  queries: [
    {
      ...eachMinute(
        worstLines({
          series: SKIPS,
          by: "resource",
          replicas: "sum",
          scores: staleFirst(highestEver(SKIPS)),
        }),
      ),
      legend: "{{resource}} cache",
      exemplars: true,
    },
    {
      ...eachMinute(
        worstLines({ series: rateOf(OF_CLUSTER_API, CONTROLLER), by: "controller, cached_kind", replicas: "sum" }),
      ),
      legend: "{{cached_kind}} cache of {{controller}}",
    },
    ...Object.entries(SKIPPING_CONTROLLERS).map(ofKubernetes),
    {
      expr: `60 * max by (${OF_TARGET}) (${RELAYED}) unless on (cluster, controller) group by (cluster, controller) (${SCRAPED})`,
      legend: "{{resource}} cache of {{controller}}",
      isBounded: true,
    },
  ],
};
