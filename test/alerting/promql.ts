// It has peer dependencies: @lezer/lr and @lezer/highlight.
import { parser } from "@prometheus-io/lezer-promql";
import type { MetricDefinition } from "../../src/library/base/index.ts";
import { PrometheusMeter } from "../../src/library/telemetry/index.ts";
import { catalog } from "../../src/sidecar/index.ts";

/** Labels that Prometheus adds to every target. */
const TARGET_LABELS = ["cluster", "namespace", "job", "instance", "pod", "service"];

interface Selector {
  readonly metric: string;
  readonly matchers: readonly { label: string; operator: string; value: string }[];
}

interface ParsedQuery {
  readonly errors: readonly string[];
  readonly selectors: readonly Selector[];
  /** Labels named by `by`, `without`, `on`, `ignoring` and `group_left`. */
  readonly grouping: readonly string[];
}

/** Parses a query without Grafana variables. */
export function parseQuery(query: string): ParsedQuery {
  const errors: string[] = [];
  const grouping: string[] = [];
  const selectors: { metric: string; matchers: { label: string; operator: string; value: string }[] }[] = [];
  const cursor = parser.parse(query).cursor();
  do {
    const text = query.slice(cursor.from, cursor.to);
    if (cursor.type.isError) errors.push(`cannot be parsed at ${cursor.from}: ${query}`);
    if (cursor.name === "VectorSelector") selectors.push({ metric: /^[\w:]*/.exec(text)?.[0] ?? "", matchers: [] });
    if (cursor.name === "UnquotedLabelMatcher") {
      const [, label = "", operator = "", value = ""] = /^(\w+)\s*([=!~]+)\s*"(.*)"$/s.exec(text) ?? [];
      selectors.at(-1)?.matchers.push({ label, operator, value });
    }
    if (cursor.name === "LabelName" && cursor.node.parent?.name === "GroupingLabels") grouping.push(text);
  } while (cursor.next());
  return { errors, selectors, grouping };
}

/** The arguments of `label_replace`, with either kind of quotes, or those of `label_join`. */
const ADDED_LABEL = /,\s*["'](\w+)["'], ?(?:"[^"]*"|'[^']*'), ?["']\w*["'], ?(?:"[^"]*"|'[^']*')(?:, "\w+")*\)/g;

/** Returns the unknown metrics, labels and values of closed labels in a query. */
export function unknownIn(query: string, families: ReadonlyMap<string, MetricDefinition["labels"]>): string[] {
  const { errors, selectors, grouping } = parseQuery(query);
  const unknown = [...errors];
  const added = Array.from(query.matchAll(ADDED_LABEL), ([, label]) => label);
  const known = new Set([...TARGET_LABELS, ...added]);
  for (const { metric, matchers } of selectors) {
    const labels = families.get(metric);
    if (!labels) unknown.push(`metric ${metric}`);
    for (const label of Object.keys(labels ?? {})) known.add(label);
    for (const { label, operator, value } of matchers) {
      const values = labels?.[label] ?? (TARGET_LABELS.includes(label) ? "open" : undefined);
      if (values === undefined) unknown.push(`label ${label} of ${metric}`);
      if (values === undefined || values === "open" || !/^[a-z_<>.|\d]+$/i.test(value)) continue;
      const asked = operator.includes("~") ? value.split("|") : [value];
      unknown.push(
        ...asked.filter((one) => !values.includes(one)).map((one) => `value ${label}="${one}" of ${metric}`),
      );
    }
  }
  unknown.push(...grouping.filter((label) => !known.has(label)).map((label) => `label ${label}`));
  return unknown;
}

/** Returns the labels of each metric that Stalewatch exports. */
export async function exportedFamilies(): Promise<ReadonlyMap<string, MetricDefinition["labels"]>> {
  const families = new Map<string, MetricDefinition["labels"]>([["up", {}]]); // Prometheus adds it
  const page = (await new PrometheusMeter().scrape()).body.toString();
  for (const [, name = ""] of page.matchAll(/^# TYPE (\S+) /gm)) families.set(name, {});
  for (const { name, type, labels, buckets = [] } of catalog) {
    families.set(name, labels); // also the native form of a histogram
    if (type === "histogram") {
      const le = [...buckets.map(String), ...buckets.map((bound) => bound.toFixed(1)), "+Inf"];
      families.set(`${name}_bucket`, { ...labels, le });
      for (const part of ["sum", "count"]) families.set(`${name}_${part}`, labels);
    }
  }
  return families;
}

const WAITS = "controller_runtime_client_consistency_wait_duration_seconds";
const SERVED = { group: "open", resource: "open" } as const;

/** The metrics that only other programs have, as in Kubernetes 1.37, controller-runtime 0.25 and Cluster API 1.14. */
export const foreignFamilies: readonly (readonly [string, MetricDefinition["labels"]])[] = [
  ...["daemonset", "horizontal_pod_autoscaler", "job", "replicaset", "statefulset"].map((name) => {
    return [`${name}_controller_stale_sync_skips_total`, SERVED] as const;
  }),
  // Only go/stalewatch exports these three.
  ["stalewatch_stale_sync_timeouts_total", { ...SERVED, controller: "open", write: ["missing", "in_doubt"] }],
  ["stalewatch_sync_period_estimated_objects", { controller: "open" }],
  ["stalewatch_sync_period_estimated_reconcile_seconds", { controller: "open" }],
  ["capi_reconcile_stale_cache_skips_total", { controller: "open", cached_kind: "open" }],
  ...["", "_sum", "_count"].map((part) => [WAITS + part, { operation: "open", result: "open" }] as const),
  [`${WAITS}_bucket`, { operation: "open", result: "open", le: ["0.005", "1", "1.0", "10", "10.0"] }],
  [
    "apiserver_watch_cache_consistent_read_total",
    { ...SERVED, success: "open", fallback: ["true", "false", "skipped"] },
  ],
  ...["spec_replicas", "status_replicas_available"].map(
    (name) => [`kube_deployment_${name}`, { deployment: "open" }] as const,
  ),
  ...["replicas", "status_replicas_ready"].map(
    (name) => [`kube_statefulset_${name}`, { statefulset: "open" }] as const,
  ),
  ["apiserver_storage_consistency_checks_total", { ...SERVED, status: ["success", "failure", "error"] }],
];

/** Replaces the Grafana variables of a query. */
export function filledIn(query: string, range = "5m"): string {
  return query
    .replaceAll(/\$__(?:rate_interval|range)\b/g, range)
    .replaceAll("$__interval", "1m")
    .replaceAll(/"\$[a-z]+\|?"/g, '".*"');
}

/** Returns the PromQL that selects the values of a Grafana variable. */
export function variableQuery(definition = ""): string {
  return filledIn(definition)
    .replace(/^label_values\((.*), (\w+)\)$/, "group by ($2) ($1)")
    .replace(/^query_result\((.*)\)$/, "$1");
}
