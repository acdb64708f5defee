import { parser } from "@prometheus-io/lezer-promql";

/** Describes the user's Prometheus. Rules and dashboards need the same values. */
export interface MixinSettings {
  /** Label matchers for the metrics that only the sidecar has, such as `job="stalewatch"`. */
  readonly selector?: string;
  /** Label matchers for the metrics of controllers. */
  readonly controllerSelector?: string;
  /** The label with the name of the cluster, which series need not have. Defaults to `cluster`. */
  readonly clusterLabel?: string;
  /** The label with the namespace of a Job. Defaults to `namespace`. */
  readonly namespaceLabel?: string;
  /** Address of the status page, without a final slash. Without it, there are no links to the page. */
  readonly statusUrl?: string;
}

/** Matches the names of the metrics that only the sidecar has. A program exports the scope and the late writes of its own caches. */
const SIDECAR_METRIC: RegExp =
  /^stalewatch_(?:api_server|stuck|failed|running|finished|finding|object|silenced|check|installed|controller|cronjob|job|cache(?!_(?:scope_info|missing_write|late_write))|head|target|series|scrape|state)_/;

/** Adds the selectors of the settings to PromQL, and renames its labels `cluster` and `object_namespace` (the namespace of a Job). */
export function adaptQuery(query: string, settings: MixinSettings): string {
  let adapted = withoutCopiedKeys(renameLabels(query, settings));
  // A duration of the same length keeps the positions.
  const parsable = adapted.replaceAll(/\$__\w+/g, ({ length }) => "5m".padStart(length));
  for (const { from, to } of nodesOf(parsable, "VectorSelector").toReversed()) {
    const [, name = "", matchers] = /^([\w:]*)(?:\{(.*)\})?$/s.exec(adapted.slice(from, to)) ?? [];
    const selector = SIDECAR_METRIC.test(name) ? settings.selector : settings.controllerSelector;
    const isFromRule = name.includes(":") || name.startsWith("ALERTS");
    // kube-state-metrics is neither a sidecar nor a controller.
    if (selector === undefined || isFromRule || name.startsWith("kube_")) continue;
    adapted = `${adapted.slice(0, from)}${name}{${matchers ? `${matchers}, ` : ""}${selector}}${adapted.slice(to)}`;
  }
  return adapted;
}

/** PromQL cannot copy a label on which it joins. That happens if the label of the cluster is, for example, `namespace`. */
function withoutCopiedKeys(query: string): string {
  return query.replaceAll(/\bon \(([^()]*)\) group_left \(([^()]+)\)/g, (_, keys: string, copied: string) => {
    const others = copied.split(", ").filter((label) => !keys.split(", ").includes(label));
    return `on (${keys}) group_left (${others.join(", ")})`;
  });
}

/** Renames the labels in a query, a legend or an action of a template. Keeps Grafana's variable `$cluster` and the names of rules. */
export function renameLabels(text: string, settings: MixinSettings): string {
  const { clusterLabel = "cluster", namespaceLabel = "namespace" } = settings;
  return text.replaceAll(/(?<!\$)\b(?:cluster|object_namespace)\b(?!:)/g, (label) => {
    return label === "cluster" ? clusterLabel : namespaceLabel;
  });
}

function nodesOf(query: string, name: string): readonly { from: number; to: number }[] {
  const nodes: { from: number; to: number }[] = [];
  parser.parse(query).iterate({
    enter({ type, from, to }) {
      if (type.name === name) nodes.push({ from, to });
    },
  });
  return nodes;
}
