import { type Metric, type MetricValueWithName, Registry } from "prom-client";

/** The Prometheus text format, or OpenMetrics 1.0, which also supports exemplars. */
export type Format = "text" | "openmetrics";

export const contentTypes: Readonly<Record<Format, string>> = {
  text: Registry.PROMETHEUS_CONTENT_TYPE,
  openmetrics: Registry.OPENMETRICS_CONTENT_TYPE,
};

/** The format of a Content-Type; undefined for any other type. */
export function formatOf(contentType: string): Format | undefined {
  const type = /^[^;]*/.exec(contentType)?.[0].trim().toLowerCase();
  if (type === "application/openmetrics-text") return "openmetrics";
  return type === "text/plain" ? "text" : undefined;
}

/**
 * Chooses the format for an Accept header. A wildcard selects text, so that browsers and curl get text. Prometheus gets the
 * format that it prefers (https://prometheus.io/docs/instrumenting/content_negotiation/).
 */
export function negotiateFormat(accept: string | undefined): Format {
  let openmetrics = 0;
  let text = 0;
  for (const range of (accept ?? "").split(",")) {
    const [type = "", ...parameters] = range.split(";").map((part) => part.trim().toLowerCase());
    const named = new Map(parameters.map((parameter) => parameter.split("=", 2) as [string, string | undefined]));
    const quality = Number(named.get("q") ?? 1) || 0;
    const version = named.get("version");
    if (type === "application/openmetrics-text" && (version ?? "1.0.0") === "1.0.0") {
      openmetrics = Math.max(openmetrics, quality);
    } else if (type === "text/plain" || type === "text/*" || type === "*/*") {
      text = Math.max(text, quality);
    }
  }
  return openmetrics > 0 && openmetrics >= text ? "openmetrics" : "text";
}

type SampleValue = MetricValueWithName<string>;

/** A family as prom-client returns it from `getMetricsAsJSON`. */
export interface FamilyValues {
  readonly name: string;
  readonly help: string;
  readonly type: string;
  readonly values: readonly SampleValue[];
}

/** A registry writes one format, and `metrics()` renames its counters for good in OpenMetrics. So empty ones do the writing. */
const writers: Readonly<Record<Format, Registry>> = {
  text: new Registry(),
  openmetrics: new Registry(Registry.OPENMETRICS_CONTENT_TYPE),
};

/** The text of a family. OpenMetrics names a counter without `_total`. */
export async function familyText(family: FamilyValues, format: Format): Promise<string> {
  const name = format === "openmetrics" && family.type === "counter" ? counterName(family.name) : family.name;
  const metric = { get: async (): Promise<FamilyValues> => ({ ...withGoBounds(family), name }) };
  return `${await writers[format].getMetricsAsString(metric as Metric)}\n`;
}

/** The name of a counter without `_total`. */
export function counterName(name: string): string {
  return name.replace(/_total$/, "");
}

/** Writes `le` as Go clients do, as the last label. */
export function withGoBounds(family: FamilyValues): FamilyValues {
  return family.type === "histogram" ? { ...family, values: family.values.map(withGoBound) } : family;
}

function withGoBound(sample: SampleValue): SampleValue {
  const { le, ...labels } = sample.labels;
  if (le === undefined) return sample;
  labels["le"] = boundText(le);
  return { ...sample, labels };
}

/**
 * Formats a bucket's upper bound as Go clients do, so that `sum by (le)` can add our series to those of Go programs. Go uses an
 * exponent of at least two digits below 1e-4 ("1e-05"), where JavaScript prints "0.00001" and "1e-7".
 */
function boundText(bound: number | string): string {
  if (typeof bound === "string" || bound === 0 || Math.abs(bound) >= 1e-4) return `${bound}`;
  return bound.toExponential().replace(/e-(\d)$/, "e-0$1");
}
