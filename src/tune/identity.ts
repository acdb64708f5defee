// Tells controllers of the same name apart. A shared Prometheus may hold `orders` from prod and from staging, with the same namespace,
// job and even instance, and merging the two would hide an overload in one of them.
import { oneLine } from "../library/base/index.ts";
import { type PromSeries, workloadOfPod, workloadOfTarget } from "../lag/targets/index.ts";

type Labels = PromSeries["labels"];

/** Hosted backends use names such as `k8s_cluster_name` and `cluster_id`. Splitting by one label too many only costs a row. */
export function isClusterLabel(name: string): boolean {
  return /(^|_)cluster(_?(name|id))?$/i.test(name);
}

/** The names of the labels that distinguish the controllers in `series`. Replicas of one controller have the same values. */
export function identityNames(series: readonly PromSeries[], clusterLabel = "cluster"): readonly string[] {
  const found = series.flatMap(({ labels }) => Object.keys(labels).filter(isClusterLabel));
  return [...new Set([clusterLabel, ...found.toSorted(), "namespace", "job"])];
}

/** Those of the labels that identify a controller, and as `program` its workload, its Service or its job, as in the alerts. */
export function identityLabels(series: PromSeries, clusterLabel: string | undefined): Labels {
  const { labels } = series;
  const program = workloadOfTarget(labels) ?? labels["job"];
  const own = identityNames([series], clusterLabel).flatMap((name) => (labels[name] ? [[name, labels[name]]] : []));
  return { ...Object.fromEntries(own), ...(program && { program }) };
}

/**
 * Returns a function that gives the matchers for the controller of one of these series. They only name its workload if another
 * one in the same scrape job has a queue of that name, as happens when one job scrapes all annotated pods.
 */
export function controllerMatchers(all: readonly PromSeries[], names: readonly string[]): (one: PromSeries) => string {
  const queueOf = ({ labels }: PromSeries): string => matchersOf([...names, "name"], labels);
  const namesakes = Map.groupBy(all, queueOf);
  return (one) => {
    const workloads = new Set(namesakes.get(queueOf(one))?.map(({ labels }) => workloadOfTarget(labels)));
    const own = workloads.size > 1 ? workloadMatcher(one.labels) : "";
    return [matchersOf(names, one.labels), own].filter(Boolean).join(",");
  };
}

/** A pod's name has as many parts after the workload as those of its other pods, which keeps "orders" from matching "orders-eu". */
function workloadMatcher(labels: Labels): string {
  const { pod = "" } = labels;
  const workload = workloadOfPod(pod);
  if (workload === undefined) return matchersOf([labels["service"] ? "service" : "pod"], labels);
  const ending = pod.slice(workload.length).replaceAll(/[^-]+/g, "[^-]+");
  return `pod=~${JSON.stringify(workload.replaceAll(".", "[.]") + ending)}`;
}

export function matchersOf(names: readonly string[], labels: Labels): string {
  return names.map((name) => `${name}=${JSON.stringify(labels[name] ?? "")}`).join(",");
}

/** Labels in which replicas, or the copies from two Prometheus servers, normally differ. */
const REPLICA_LABEL = /instance|pod|node|host|replica|container|endpoint|service|uid|hash|version|prometheus|scrape/i;

/** A label that may name a cluster, such as `site`, because the series differ in it although they look like replicas. */
function findUnknownLabel(replicas: readonly PromSeries[]): string | undefined {
  const names = new Set(replicas.flatMap(({ labels }) => Object.keys(labels)));
  const found = [...names].find(
    (name) => !REPLICA_LABEL.test(name) && new Set(replicas.map(({ labels }) => labels[name])).size > 1,
  );
  return found && oneLine(found);
}

/** Processes with their own addresses are measured one by one, so a wrong guess about them only needs a remark. */
export function notesOnReplicas(replicas: readonly PromSeries[]): readonly string[] {
  const label = findUnknownLabel(replicas);
  if (label === undefined) return [];
  return [
    `Its processes differ in the ${label} label, and this result describes the busiest one. If they run in different clusters, set --cluster-label ${label}.`,
  ];
}

/** Series with the same instance are taken for copies and merged, which must not happen to two clusters. Returns the label that tells them apart. */
export function findAmbiguity(replicas: readonly PromSeries[]): string | undefined {
  const copies = Map.groupBy(replicas, ({ labels }) => labels["instance"]);
  return [...copies.values()].map(findUnknownLabel).find(Boolean);
}
