import { parse, parseAllDocuments } from "yaml";
import { requireTool } from "../real/harness/suites.ts";
import type { Workspace } from "./workspace.ts";

const VALUES = "config/helm-values.yaml";

interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string };
}

/** The objects that the chart renders with the values of the release, and which of those reach the objects. */
export async function chart(workspace: Workspace): Promise<readonly string[]> {
  const folder = workspace.product.chart;
  const rendered = await workspace.outputOf(requireTool("helm"), ["template", "stalewatch", folder, "-f", VALUES]);
  const manifests = manifestsIn(rendered);
  const used = leavesOf(parse(workspace.read(VALUES)), "").filter(({ text }) => text !== "" && rendered.includes(text));
  return [
    ...manifests.map(({ kind, metadata }) => `renders ${kind}/${metadata.name}`),
    ...used.map(({ path }) => `uses ${path}`),
  ];
}

function manifestsIn(rendered: string): readonly Manifest[] {
  return parseAllDocuments(rendered).flatMap((document) => (document.toJS() as Manifest | null) ?? []);
}

/** Strings and numbers. A manifest does not repeat a Boolean. */
function leavesOf(value: unknown, path: string): readonly { readonly path: string; readonly text: string }[] {
  if (typeof value === "number" || typeof value === "string") return [{ path, text: String(value).trim() }];
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, item]) => leavesOf(item, `${path}.${key}`));
}
