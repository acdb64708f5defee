import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse, parseAllDocuments } from "yaml";
import { requireTool } from "../real/harness/suites.ts";
import type { Workspace } from "./workspace.ts";

const VALUES = "config/helm-values.yaml";
const MODES: readonly string[] = ["cluster", "namespace", "sidecar"];

interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
}

interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly rules?: readonly Rule[];
}

interface Rule {
  readonly apiGroups?: readonly string[];
  readonly resources?: readonly string[];
  readonly nonResourceURLs?: readonly string[];
  readonly verbs: readonly string[];
}

/** Values in the schema of the chart, the objects that it renders with the values of the release, and which of those reach the objects. */
export async function chart(workspace: Workspace): Promise<readonly string[]> {
  const folder = workspace.product.chart;
  const schema = JSON.parse(readFileSync(join(folder, "values.schema.json"), "utf8")) as Schema;
  const rendered = await workspace.outputOf(requireTool("helm"), ["template", "stalewatch", folder, "-f", VALUES]);
  const manifests = manifestsIn(rendered);
  const used = leavesOf(parse(workspace.read(VALUES)), "").filter(({ text }) => text !== "" && rendered.includes(text));
  return [
    ...valuesIn(schema, "").map((path) => `value ${path}`),
    ...manifests.map(({ kind, metadata }) => `renders ${kind}/${metadata.name}`),
    ...used.map(({ path }) => `uses ${path}`),
  ];
}

/** What the roles of each mode grant with default values, for example `mode namespace: Role may list jobs.batch`. */
export async function permissions(workspace: Workspace): Promise<readonly string[]> {
  const names: string[] = [];
  for (const mode of MODES) {
    const values = `--set=mode=${mode},monitoring.enabled=true,serviceAccount.existing=controller,prometheus.namespace=monitoring`;
    const args = ["template", "stalewatch", workspace.product.chart, values];
    for (const { kind, rules = [] } of manifestsIn(await workspace.outputOf(requireTool("helm"), args))) {
      names.push(...rules.flatMap(grantsOf).map((grant) => `mode ${mode}: ${kind} may ${grant}`));
    }
  }
  return names;
}

function grantsOf({ apiGroups = [], resources = [], nonResourceURLs = [], verbs }: Rule): readonly string[] {
  const types = apiGroups.flatMap((group) => resources.map((resource) => (group ? `${resource}.${group}` : resource)));
  return verbs.flatMap((verb) => [...types, ...nonResourceURLs].map((target) => `${verb} ${target}`));
}

function manifestsIn(rendered: string): readonly Manifest[] {
  return parseAllDocuments(rendered).flatMap((document) => (document.toJS() as Manifest | null) ?? []);
}

function valuesIn({ properties = {} }: Schema, path: string): readonly string[] {
  return Object.entries(properties).flatMap(([key, schema]) => [
    `${path}.${key}`,
    ...valuesIn(schema, `${path}.${key}`),
  ]);
}

/** Strings and numbers. A manifest does not repeat a Boolean. */
function leavesOf(value: unknown, path: string): readonly { readonly path: string; readonly text: string }[] {
  if (typeof value === "number" || typeof value === "string") return [{ path, text: String(value).trim() }];
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, item]) => leavesOf(item, `${path}.${key}`));
}
