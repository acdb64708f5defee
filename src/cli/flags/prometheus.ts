import { flag, type Flags, text } from "./definition.ts";

export interface PrometheusSettings {
  readonly prometheus?: string;
  /** Without braces. */
  readonly prometheusSelector?: string;
  readonly prometheusTokenFile?: string;
  readonly prometheusCaFile?: string;
}

export const prometheusFlags: Flags<PrometheusSettings> = {
  prometheus: flag("--prometheus URL", "read the metrics of controllers from this Prometheus", text),
  prometheusSelector: flag("--prometheus-selector MATCHERS", 'labels of the controllers, such as job="orders"', {
    parse: (matchers) => text.parse(matchers).replace(/^\{(.*)\}$/, "$1"),
  }),
  prometheusTokenFile: flag("--prometheus-token-file FILE", "bearer token for Prometheus", text),
  prometheusCaFile: flag("--prometheus-ca-file FILE", "CA certificates of Prometheus", text),
};
