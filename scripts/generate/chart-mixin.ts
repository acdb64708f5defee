// Helm cannot run `stalewatch rules`. So this runs it for each combination of the settings that change the structure, with placeholders
// for the texts, and merges the results into one template. test/real/chart.test.ts compares the chart with the commands.
import { isDeepStrictEqual } from "node:util";
import {
  operatorAlertmanagerConfig,
  ruleComments,
  ruleFile,
  type RuleSettings,
  testAlertGroup,
} from "../../src/alerting/index.ts";
import { dashboardFiles, SELECTOR_VARIABLES, USES_VARIABLE } from "../../src/dashboards/index.ts";

/** Stands for this key of the template `stalewatch.mixinSettings`, and is also a valid name of a label. */
const placeholder = (key: string): string => `HELM_${key}_VALUE`;
const PLACEHOLDER = String.raw`HELM_([a-zA-Z]+)_VALUE`;
const OWNER_LABEL = "OWNER_LABEL";

const ALWAYS: RuleSettings = {
  clusterLabel: placeholder("clusterLabel"),
  namespaceLabel: placeholder("namespaceLabel"),
  selector: placeholder("selector"),
  controllerSelector: placeholder("controllerSelector"),
};

/** By the key of `stalewatch.mixinSettings` that turns them on. */
type Switches = Readonly<Record<string, RuleSettings>>;

const SHARED: Switches = {
  statusUrl: { statusUrl: placeholder("statusUrl") },
};
const OF_RULES: Switches = {
  ownerLabels: { ownerLabels: [OWNER_LABEL] },
  noNativeHistograms: { nativeHistograms: false },
  noKeepFiringFor: { keepFiringFor: false },
  grafanaUrl: { grafanaUrl: placeholder("grafanaUrl") },
  runbookUrl: { runbookUrl: placeholder("runbookUrl") },
};

export function rulesTemplate(): string {
  const comments = template("ruleComments", {}, () => Object.fromEntries(ruleComments()));
  return template("rules", { ...OF_RULES, ...SHARED }, ruleFile) + comments;
}

export function dashboardsTemplate(): string {
  let merged = template("dashboards", SHARED, (settings) =>
    Object.fromEntries(Object.entries(dashboardFiles(settings)).map(([name, text]) => [name, JSON.parse(text)])),
  );
  // A selector that uses a Grafana variable goes into each query, and any other one into a constant.
  for (const [key, name] of SELECTOR_VARIABLES) {
    const isInline = `regexMatch \`${USES_VARIABLE.source}\` $.${key}`;
    const use = `\${${name}:raw}`;
    const constant = new RegExp(String.raw`\{"type":"constant","name":"${name}".*`, "g");
    merged = merged
      .replaceAll(`, ${use}`, () => `{{ with $.${key} }}, {{ ternary . "${use}" (${isInline}) }}{{ end }}`)
      .replaceAll(constant, (line) => `{{ if and $.${key} (not (${isInline})) }}${line}{{ end }}`);
  }
  return merged;
}

export function testAlertTemplate(): string {
  return template("testAlert", {}, (settings) => testAlertGroup(placeholder("requestedAt"), settings));
}

export function alertmanagerTemplate(): string {
  const owners = placeholder("ownerLabels");
  const specOf = (settings: RuleSettings): unknown =>
    (operatorAlertmanagerConfig({ ...settings, ownerLabels: [owners] }) as { spec: object }).spec;
  return template("alertmanager", {}, specOf)
    .replaceAll('"{{ $.ownerLabels }}",', "{{ range $.ownerLabels }}{{ quote . }},{{ end }}")
    .replaceAll(',"{{ $.ownerLabels }}"', "{{ range $.ownerLabels }},{{ quote . }}{{ end }}");
}

/** The template yields YAML that looks like JSON, but has a comma after each entry, so that any entry can be left out. */
function template(name: string, switches: Switches, make: (settings: RuleSettings) => unknown): string {
  const combinations = [ALWAYS];
  for (const on of Object.values(switches).toReversed()) {
    combinations.push(...combinations.map((settings) => ({ ...settings, ...on })));
  }
  const variants = combinations.map((settings) => JSON.parse(JSON.stringify(make(settings))) as unknown);
  const source = name === "dashboards" ? "src/dashboards" : "src/alerting";
  return [
    `{{/* Generated from ${source}: npm run generate. Changes made here are lost. */}}`,
    `{{- define "stalewatch.generated.${name}" -}}`,
    ...merge("generated: ", variants, Object.keys(switches), ""),
    "{{- end }}\n",
  ].join("\n");
}

/** Returns the lines of one entry. In the first half of the variants the first switch is off, and so on within each half. */
function merge(key: string, variants: readonly unknown[], switches: readonly string[], end = ","): readonly string[] {
  const [first] = variants;
  if (variants.every((variant) => isDeepStrictEqual(variant, first)) && !isLarge(first)) {
    return first === undefined ? [] : [repeatOwnerLabel(escape(`${key}${JSON.stringify(first)}${end}`))];
  }
  if (variants.every((variant) => variant instanceof Object) && new Set(variants.map(lengthOf)).size === 1) {
    const isList = Array.isArray(first);
    const entries = [...new Set(variants.flatMap((variant) => Object.keys(variant)))].flatMap((name) => {
      const values = variants.map((variant) => (variant as Record<string, unknown>)[name]);
      return merge(isList ? "" : `${JSON.stringify(name)}: `, values, switches);
    });
    return [escape(key) + (isList ? "[" : "{"), ...entries.map((line) => `  ${line}`), (isList ? "]" : "}") + end];
  }
  const [name, ...others] = switches;
  const off = merge(key, variants.slice(0, variants.length / 2), others);
  const on = merge(key, variants.slice(variants.length / 2), others);
  if (isDeepStrictEqual(off, on)) return on;
  if (on.length === 0) return [`{{- if not $.${name} }}`, ...off, "{{- end }}"];
  return [`{{- if $.${name} }}`, ...on, ...(off.length > 0 ? ["{{- else }}", ...off] : []), "{{- end }}"];
}

function lengthOf(value: unknown): number | undefined {
  return Array.isArray(value) ? value.length : undefined;
}

function isLarge(value: unknown): boolean {
  return value instanceof Object && JSON.stringify(value).length > 200;
}

const SELECTOR = String.raw`HELM_(selector|controllerSelector)_VALUE`;
const SPECIAL = new RegExp(String.raw`\{${SELECTOR}\}|, ${SELECTOR}|${PLACEHOLDER}|\{+(?=HELM_)|\{\{+`, "g");

/** Replaces the placeholders, and keeps Helm from reading the templates of Prometheus and Grafana. */
function escape(text: string): string {
  return text.replaceAll(SPECIAL, (braces, alone?: string, last?: string, key?: string) => {
    if (alone) return `{{ with $.${alone} }}{{ printf "{%s}" . }}{{ end }}`;
    if (last) return `{{ with $.${last} }}, {{ . }}{{ end }}`;
    return key ? `{{ $.${key} }}` : `{{ "${braces}" }}`;
  });
}

/** Extends a query from one owner label to all. It lists them, and an alert renames each with a call of `label_replace`. */
function repeatOwnerLabel(line: string): string {
  const call = new RegExp(String.raw`(?<=max without \(label_${OWNER_LABEL}\) \()label_replace\(`);
  const step = new RegExp(String.raw`,\\n *\\"${OWNER_LABEL}\\", [^)]*\)\\"\)`);
  const repeated = (text: string): string =>
    `{{ range $name := $.ownerLabels }}${text.replaceAll(OWNER_LABEL, "{{ $name }}")}{{ end }}`;
  return line
    .replace(call, repeated)
    .replace(step, repeated)
    .replace(`, ${OWNER_LABEL})`, () => `${repeated(`, ${OWNER_LABEL}`)})`)
    .replaceAll(OWNER_LABEL, '{{ join ", label_" $.ownerLabels }}');
}
