import { UsageError } from "../errors.ts";
import { flag, type Flags, inGroup, list, text } from "./definition.ts";
import { splitPairs } from "./lists.ts";

type Header = readonly [name: string, value: string];

export interface PrometheusSettings {
  readonly prometheus?: string;
  /** Without braces. */
  readonly prometheusSelector?: string;
  readonly prometheusTokenFile?: string;
  readonly prometheusUsername?: string;
  readonly prometheusPasswordFile?: string;
  /** Names are in lower case. */
  readonly prometheusHeaders?: readonly Header[];
  readonly prometheusCaFile?: string;
  readonly prometheusCertFile?: string;
  readonly prometheusKeyFile?: string;
}

export const prometheusFlags: Flags<PrometheusSettings> = inGroup("Prometheus", {
  prometheus: flag("--prometheus URL", "read controller metrics from this Prometheus", text),
  prometheusSelector: flag(
    "--prometheus-selector MATCHERS",
    'PromQL label matchers that select your controllers, such as job="orders"',
    {
      parse: (matchers) => text.parse(matchers).replace(/^\{(.*)\}$/, "$1"),
    },
  ),
  prometheusTokenFile: flag("--prometheus-token-file FILE", "file with a bearer token for Prometheus", text),
  prometheusUsername: flag("--prometheus-username NAME", "user for basic authentication to Prometheus", text),
  prometheusPasswordFile: flag(
    "--prometheus-password-file FILE",
    "file with the password for --prometheus-username",
    text,
  ),
  prometheusHeaders: list(
    "--prometheus-header NAME=VALUE",
    "HTTP header for Prometheus, such as the tenant in X-Scope-OrgID=shop",
    { parse: parseHeader, format: ([name]) => name },
    { split: (headers) => (/^[^=]*:/.test(headers) ? [headers] : splitPairs(headers)) },
  ),
  prometheusCaFile: flag("--prometheus-ca-file FILE", "CA certificates for verifying Prometheus", text),
  prometheusCertFile: flag("--prometheus-cert-file FILE", "client certificate for Prometheus", text),
  prometheusKeyFile: flag("--prometheus-key-file FILE", "key for --prometheus-cert-file", text),
});

/** The HTTP client sets these. */
const RESERVED = /^(?:connection|content-length|expect|keep-alive|transfer-encoding|upgrade)$/;

/** Also accepts `Name: value`, as curl does. Never quotes the text, which may contain a key. */
function parseHeader(header: string): Header {
  const [, typed, value] = /^([-\w.!#$%&'*+^`|~]+) *[=:] *([!-~][ -~]*)$/.exec(header.trim()) ?? [];
  if (typed === undefined || value === undefined) {
    throw new UsageError("invalid --prometheus-header", "use NAME=VALUE in ASCII, such as X-Scope-OrgID=shop");
  }
  const name = typed.toLowerCase();
  if (RESERVED.test(name))
    throw new UsageError(`invalid --prometheus-header ${name}`, "remove it, because Stalewatch manages the connection");
  return [name, value];
}
