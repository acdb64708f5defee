import { isLoopback } from "../../library/server/index.ts";
import { omitUndefined, oneLine, withoutCredentials } from "../../library/base/index.ts";
import { type Cluster, KubeClient } from "../../library/kube/index.ts";
import {
  ApiServerMetrics,
  isMetricsPath,
  MetricsEndpoint,
  type MetricsEndpointOptions,
  type PodSelection,
  podTargets,
  programIdOfTarget,
  prometheusTargets,
  type Target,
  type TargetGroup,
} from "../../lag/targets/index.ts";
import type { CacheScope } from "../../lag/index.ts";
import { defaults } from "../../sidecar/index.ts";
import { UsageError } from "../errors.ts";
import { connectPrometheus } from "../clients/prometheus.ts";
import { loginOf } from "../clients/prometheus-login.ts";
import { LOOPBACK } from "../clients/query.ts";
import { boolean, duration, flag, type Flags, inGroup, list, oneOf, text, toggle } from "./definition.ts";
import type { PrometheusSettings } from "./prometheus.ts";
import { Entry } from "./yaml.ts";

/** A target as users configure it. */
interface TargetSpec extends Omit<MetricsEndpointOptions, "limits" | "serverName"> {
  readonly name: string;
  readonly scope?: CacheScope;
  /** Replaces the host of the URL. */
  readonly host?: PodSelection | "api-server";
}

type TargetAddress = Pick<TargetSpec, "name" | "url" | "host" | "scope">;

export interface TargetSettings {
  readonly target: readonly TargetAddress[];
  readonly targetIntervalMs: number;
  readonly targetTokenFile?: string;
  readonly targetCaFile?: string;
  readonly targetCertFile?: string;
  readonly targetKeyFile?: string;
  readonly targetInsecureSkipTlsVerify: boolean;
  readonly targetSpecs: readonly TargetSpec[];
}

export const targetFlags: Flags<TargetSettings> = inGroup("Targets", {
  target: list(
    "--target NAME=URL",
    "also measure the caches of another process, called a target, by scraping its metrics, as in " +
      "orders=http://127.0.0.1:8080. Instead of a URL, you can give a path on the API server, " +
      "service/NAMESPACE/SERVICE:PORT or pods/NAMESPACE/LABEL=VALUE:PORT. Write NAME:all=URL if none of the " +
      "process's caches is limited by a namespace or a selector (docs/targets.md)",
    {
      parse: parseTarget,
      format: ({ name }) => name,
    },
  ),
  targetIntervalMs: flag("--target-interval DURATION", "interval between scrapes of a target", duration, {
    default: defaults.targetIntervalMs,
  }),
  targetTokenFile: flag("--target-token-file FILE", "file with a bearer token for every --target", text),
  targetCaFile: flag("--target-ca-file FILE", "CA certificates for verifying every --target", text, {
    defaultHelp: "the CAs that Node.js trusts",
  }),
  targetCertFile: flag("--target-cert-file FILE", "client certificate for every --target", text),
  targetKeyFile: flag("--target-key-file FILE", "key for --target-cert-file", text),
  targetInsecureSkipTlsVerify: toggle(
    "--target-insecure-skip-tls-verify",
    "skip TLS certificate verification for every --target",
  ),
  // Only the configuration file can describe targets with files of their own.
  targetSpecs: list(
    "--targets",
    "list of maps, one per target, with keys such as name, url, token-file and ca-file (docs/targets.md)",
    { parse: specOf },
    { only: "file" },
  ),
});

const SCOPES: readonly CacheScope[] = ["all", "unknown"];
const KEYS = ["name", "url", "scope", "token-file", "ca-file", "cert-file", "key-file", "insecure-skip-tls-verify"];

function specOf(json: string): TargetSpec {
  const entry = new Entry(JSON.parse(json), "targets", KEYS);
  const name = entry.required("name");
  const insecureSkipTlsVerify = entry.parse("insecure-skip-tls-verify", boolean.parse);
  return checked({
    ...nameAndUrl(name, entry.required("url")),
    ...omitUndefined({
      scope: entry.parse("scope", oneOf(...SCOPES).parse),
      tokenFile: entry.text("token-file"),
      caFile: entry.text("ca-file"),
      certFile: entry.text("cert-file"),
      keyFile: entry.text("key-file"),
      insecureSkipTlsVerify,
    }),
  });
}

/** Opens all targets of the flags and of the configuration file. Does not connect yet. */
export function openTargets(
  settings: TargetSettings & PrometheusSettings,
  { transport }: Pick<Cluster, "transport">,
  ownPod?: { readonly namespace: string; readonly name: string },
): readonly (Target | TargetGroup)[] {
  const targets = targetSpecs(settings).map(({ name, scope, host, ...endpoint }) => {
    const common = { name, ...omitUndefined({ scope }) };
    const { href, pathname } = endpoint.url;
    if (host === "api-server")
      return { ...common, address: pathname, source: new ApiServerMetrics(transport, pathname) };
    if (host) return podTargets({ ...common, selection: host, endpoint, client: new KubeClient({ transport }) });
    // A target on the loopback interface runs in the sidecar's own pod.
    const isInPod = ownPod && isLoopback({ host: endpoint.url.hostname.replaceAll(/[[\]]/g, ""), port: 0 });
    const programId = isInPod ? programIdOfTarget({ namespace: ownPod.namespace, pod: ownPod.name }) : undefined;
    return { ...common, address: withoutCredentials(href), source: new MetricsEndpoint(endpoint), programId };
  });
  const { prometheus, prometheusSelector: selector = "" } = settings;
  if (prometheus === undefined) return targets;
  const { url, secret } = loginOf(prometheus, settings);
  const group = prometheusTargets({
    address: url.origin,
    selector,
    connect: (signal) => connectPrometheus({ ...settings, prometheus, signal }),
  });
  if (secret !== undefined) requireTls(group.name, url, secret);
  if (targets.some(({ name }) => name === group.name)) invalid(group.name, "the name is reserved for --prometheus");
  return [...targets, group];
}

export function targetSpecs(settings: TargetSettings): readonly TargetSpec[] {
  const shared = omitUndefined({
    tokenFile: settings.targetTokenFile,
    caFile: settings.targetCaFile,
    certFile: settings.targetCertFile,
    keyFile: settings.targetKeyFile,
    insecureSkipTlsVerify: settings.targetInsecureSkipTlsVerify,
  });
  const specs = [...settings.target.map((target) => checked({ ...target, ...shared })), ...settings.targetSpecs];
  const names = specs.map(({ name }) => name);
  const duplicate = names.find((name, index) => names.indexOf(name) !== index);
  if (duplicate !== undefined) invalid(duplicate, "the name is used twice");
  return specs;
}

function parseTarget(text: string): TargetAddress {
  const at = text.indexOf("=");
  if (at < 1) throw new UsageError("invalid --target", "use NAME=URL, such as kcm=https://127.0.0.1:10257/metrics");
  const [, name = text.slice(0, at), suffix] = /^([^:=]+):(\w*)=/.exec(text) ?? [];
  const target = nameAndUrl(name, text.slice(at + 1));
  if (suffix === undefined) return target;
  const scope = SCOPES.find((known) => known === suffix);
  if (!scope)
    invalid(
      name,
      `use ${name}:all=URL if its caches aren't limited by namespace or selector; otherwise use ${name}=URL`,
    );
  return { ...target, scope };
}

const NAME = /^[A-Za-z0-9](?:[-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$/;
const PODS = /^(?:(https?):)?(service|pods)\/([-a-z\d]+)\/(\w[-\w./=,]*):(\d+)(\/[-\w./]*)?$/;
const FORMS =
  "https://HOST:PORT/metrics, /apis/PATH/metrics, service/NAMESPACE/NAME:PORT or pods/NAMESPACE/LABEL=VALUE:PORT";

function nameAndUrl(name: string, address: string): TargetAddress {
  if (!NAME.test(name)) invalid(name, "use up to 63 letters, digits, -, _ and . for the name");
  if (name === "self") invalid(name, "the name is reserved for this process");
  if (address.startsWith("/")) {
    if (!isMetricsPath(address))
      invalid(name, "use /metrics, or a path below /apis that ends in /metrics and is not a proxy");
    return { name, url: new URL(address, "https://host.invalid"), host: "api-server" };
  }
  const [, scheme = "http", by, namespace = "", match = "", port, path = ""] = PODS.exec(address) ?? [];
  if (by === "pods" || (by === "service" && NAME.test(match))) {
    return { name, url: urlOf(name, `${scheme}://host.invalid:${port}${path}`), host: { by, namespace, match } };
  }
  return { name, url: urlOf(name, address) };
}

function urlOf(name: string, address: string): URL {
  const url = URL.parse(address);
  if (!url || !/^\s*https?:\/\//i.test(address)) invalid(name, `use a URL such as ${FORMS}`);
  if (url.username !== "" || url.password !== "")
    invalid(name, "use --target-token-file instead of credentials in the URL");
  if (url.pathname === "/") url.pathname = "/metrics";
  url.hash = "";
  return url;
}

function checked(spec: TargetSpec): TargetSpec {
  const { name, url, host, insecureSkipTlsVerify, tokenFile, certFile, keyFile } = spec;
  if ((certFile === undefined) !== (keyFile === undefined)) invalid(name, "set both the certificate and its key");
  if (tokenFile === undefined) return spec;
  // Any pod can have a label. Only its certificate proves that it is the controller.
  if (typeof host === "object" && (url.protocol === "http:" || insecureSkipTlsVerify)) {
    invalid(name, "tokens are only sent to verified pods: use https: with --target-ca-file, or a client certificate");
  }
  requireTls(name, url, "token");
  return spec;
}

function requireTls(name: string, { protocol, hostname }: URL, secret: string): void {
  if (protocol === "http:" && !LOOPBACK.test(hostname))
    invalid(name, `use an https:// URL, which protects the ${secret}`);
}

/** Never quotes the URL, which may contain a password. */
function invalid(name: string, remedy: string): never {
  throw new UsageError(`invalid target ${oneLine(name)}`, remedy);
}
