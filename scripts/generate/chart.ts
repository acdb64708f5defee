import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, join } from "node:path";
import { parse, stringify } from "yaml";
import { version } from "../../src/library/base/index.ts";
import { type FlagTable, nameOf } from "../../src/cli/flags/definition.ts";
import { runFlags } from "../../src/cli/flags/run.ts";
import { alerts } from "../../src/alerting/index.ts";
import { alertmanagerTemplate, dashboardsTemplate, rulesTemplate, testAlertTemplate } from "./chart-mixin.ts";

const CHART = "charts/stalewatch";
const HEADER = "# Generated: npm run generate. Changes made here are lost.\n";

const chart = {
  apiVersion: "v2",
  name: "stalewatch",
  description: "Finds stuck Jobs and stale controller caches",
  version,
  appVersion: version,
  // Older versions do not label the pods of Jobs. This is below the oldest tested version, because a higher one would make upgrades of
  // existing installations fail. "-0" allows the suffixes of managed clusters.
  kubeVersion: ">=1.27.0-0",
};

const namespace = {
  apiVersion: "v1",
  kind: "Namespace",
  metadata: { name: "stalewatch", labels: { "pod-security.kubernetes.io/enforce": "restricted" } },
};

/** The generated parts of the chart, then the manifests that Helm renders from it. */
export const chartFiles: Readonly<Record<string, () => string>> = {
  [`${CHART}/Chart.yaml`]: () => HEADER + stringify(chart),
  [`${CHART}/values.schema.json`]: () => `${JSON.stringify(valuesSchema(), undefined, 2)}\n`,
  [`${CHART}/templates/generated/_rules.tpl`]: rulesTemplate,
  [`${CHART}/templates/generated/_dashboards.tpl`]: dashboardsTemplate,
  [`${CHART}/templates/generated/_alertmanager.tpl`]: alertmanagerTemplate,
  [`${CHART}/templates/generated/_test-alert.tpl`]: testAlertTemplate,
  "deploy/stalewatch.yaml": () => HEADER + stringify(namespace) + render(),
  "deploy/servicemonitor.yaml": () =>
    HEADER +
    render(
      "--set=monitoring.enabled=true,prometheus.lookup=false",
      "--show-only=templates/scraper.yaml",
      "--show-only=templates/monitor.yaml",
    ),
};

function render(...args: readonly string[]): string {
  const { STALEWATCH_TOOLS: tools = join(homedir(), ".cache/stalewatch"), PATH = "" } = process.env;
  const { error, status, stdout, stderr } = spawnSync(
    "helm",
    ["template", "stalewatch", CHART, "--namespace=stalewatch", ...args],
    { encoding: "utf8", env: { ...process.env, PATH: join(tools, "bin") + delimiter + PATH } },
  );
  if (error) throw new Error("cannot start helm: install Helm 4, or run scripts/ci/build-tools.sh", { cause: error });
  if (status !== 0) throw new Error(`cannot render ${CHART}: ${stderr}`);
  // Versions of Helm differ in the empty lines after an object.
  return stdout.replaceAll(/\n+(?=\n---\n|\n$)/g, "");
}

/** The container's arguments would override these keys of `config`. */
const SET_BY_CHART = new Set([
  "config",
  "state-dir",
  "state-configmap",
  "metrics-bind-address",
  "health-probe-bind-address",
]);

/**
 * Helm reads `20261225` and `true` as a number and a Boolean, which the templates convert back. They could not do that for `1.10`, or
 * for a number that has lost digits.
 */
const TEXT = { type: ["string", "integer", "boolean"], maximum: Number.MAX_SAFE_INTEGER };
/** `null` removes an entry that another file of values has set. */
const TEXTS = { type: "object", additionalProperties: { ...TEXT, type: [...TEXT.type, "null"] } };
const ENTRIES = { type: "array", items: { type: "object", properties: { value: TEXTS.additionalProperties } } };
const LABEL_NAME = { type: "string", pattern: "^[a-zA-Z_]\\w*$", not: { pattern: "^__" } };
const ADDRESS = { type: "string", pattern: "^https?://[^\\s@?#{}]+$" };
const SEVERITY = { enum: ["critical", "warning", "info", "off", false, null] };
/** The flags of `stalewatch rules` that templates/_mixin.tpl applies. */
const MIXIN_CONFIG = closed({
  "cluster-label": LABEL_NAME,
  "namespace-label": LABEL_NAME,
  selector: { type: "string" },
  "controller-selector": { type: "string" },
  "native-histograms": { type: "boolean" },
  ...retired("unused-rules"),
  "keep-firing-for": { type: "boolean" },
  "status-url": ADDRESS,
  "grafana-url": ADDRESS,
  "runbook-url": ADDRESS,
  label: { ...TEXTS, propertyNames: LABEL_NAME, properties: { severity: false } },
  severity: { type: "object", propertyNames: { enum: alerts.map(({ name }) => name) }, additionalProperties: SEVERITY },
});
const OPERATOR_GROUPS = Object.keys(parse(readFileSync(`${CHART}/operator-types.yaml`, "utf8")) as object);
const SCHEMAS: Readonly<Record<string, object>> = {
  config: MIXIN_CONFIG,
  apiGroups: { anyOf: [{ const: "auto" }, { type: "array", items: { enum: OPERATOR_GROUPS } }] },
  namespaces: { type: "array", items: { ...TEXT, minLength: 1 } },
  labels: TEXTS,
  annotations: TEXTS,
  commonLabels: TEXTS,
  pullPolicy: { enum: ["", "Always", "IfNotPresent", "Never"] },
  interval: { type: "string", pattern: "^(\\d+h)?(\\d+m)?(\\d+s)?$" },
  testAlert: { type: "integer", minimum: 0 },
  receiver: { type: "object", propertyNames: { pattern: "Configs$" }, additionalProperties: { type: "array" } },
  podLabels: TEXTS,
  podAnnotations: TEXTS,
  nodeSelector: TEXTS,
  env: ENTRIES,
  tolerations: ENTRIES,
};

/** Accepts keys that stored values may still have. No template reads them, and the sidecar drops them from its settings. */
function retired(...keys: readonly string[]): object {
  return Object.fromEntries(keys.map((key) => [key, { description: "No longer has an effect." }]));
}

/** Allows the keys of values.yaml with the types of their defaults. */
function valuesSchema(): object {
  const flags = Object.values(runFlags as FlagTable).map(nameOf);
  const config = Object.fromEntries(flags.filter((name) => !SET_BY_CHART.has(name)).map((name) => [name, {}]));
  const open = { type: "object" };
  return {
    $schema: "http://json-schema.org/draft-07/schema#",
    ...closed({
      ...propertiesOf(parse(readFileSync(`${CHART}/values.yaml`, "utf8")) as object),
      mode: { enum: ["cluster", "namespace", "sidecar"] },
      config: closed({ ...config, ...retired("concurrency", "feature-gates"), "metrics-secure": { type: "boolean" } }),
      files: { ...open, additionalProperties: TEXT, properties: { "config.yaml": false, patch: false } },
      resources: closed({ requests: open, limits: open }),
      securityContext: open,
      // An umbrella chart passes these to its dependencies.
      global: open,
      enabled: { type: "boolean" },
    }),
  };
}

function closed(properties: object): object {
  return { type: "object", additionalProperties: false, properties };
}

function propertiesOf(defaults: object): object {
  return Object.fromEntries(Object.entries(defaults).map(([key, value]) => [key, SCHEMAS[key] ?? schemaOf(value)]));
}

function schemaOf(value: unknown): object {
  if (Array.isArray(value)) return { type: "array", items: { type: "object" } };
  if (value instanceof Object && Object.keys(value).length > 0) return closed(propertiesOf(value));
  if (value === "auto") return { enum: [true, false, value] };
  if (typeof value === "string") return TEXT;
  return { type: typeof value === "number" ? "integer" : typeof value };
}
