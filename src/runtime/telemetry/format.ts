import { Registry } from "prom-client";
import { oneLine } from "../base/index.ts";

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

/** The HELP and TYPE lines of a family. OpenMetrics names a counter without `_total`. */
export function headerText(format: Format, { name, type }: { name: string; type: string }, help: string): string {
  const shown = format === "openmetrics" && type === "counter" ? counterName(name) : name;
  return `# HELP ${shown} ${help.replaceAll("\\", "\\\\").replaceAll("\n", "\\n")}\n# TYPE ${shown} ${type}\n`;
}

/** The name of a counter without `_total`. */
export function counterName(name: string): string {
  return name.replace(/_total$/, "");
}

/**
 * Formats a sample's value as both formats require: the shortest decimal that parses to the same number, `+Inf`, `-Inf` or `NaN`
 * (https://prometheus.io/docs/instrumenting/exposition_formats/).
 */
export function valueText(value: number): string {
  if (value === Number.POSITIVE_INFINITY) return "+Inf";
  if (value === Number.NEGATIVE_INFINITY) return "-Inf";
  return `${value}`;
}

/**
 * Formats a bucket's upper bound as Go clients do, so that `sum by (le)` can add our series to those of Go programs. Go uses an
 * exponent of at least two digits below 1e-4 ("1e-05"), where JavaScript prints "0.00001" and "1e-7".
 */
export function boundText(bound: number): string {
  if (bound === Number.POSITIVE_INFINITY) return "+Inf";
  const text = Math.abs(bound) < 1e-4 && bound !== 0 ? bound.toExponential() : `${bound}`;
  return text.replace(/e([+-])(\d)$/, "e$10$2");
}

/** ASCII letters, digits and other characters that need no escapes. */
const PLAIN = /^[ !#-[\]-~]*$/;

/**
 * Both formats allow every character in a label. But people read /metrics on a terminal, so characters that it obeys or hides become text,
 * such as `\x1b`.
 */
function escapeLabel(value: string): string {
  if (PLAIN.test(value)) return value;
  const visible = value.split("\n").map(oneLine).join("\n");
  return visible.replaceAll("\\", "\\\\").replaceAll('"', '\\"').replaceAll("\n", "\\n");
}

/** `a="b",c="d"`: the text between the braces of a sample. */
export function labelText(labels: Readonly<Record<string, string>>): string {
  return Object.entries(labels)
    .map(([label, value]) => `${label}="${escapeLabel(value)}"`)
    .join(",");
}
