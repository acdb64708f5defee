// Names that the product lists itself, in the output of a command or in its packed reference.
import { globSync } from "node:fs";
import { parse } from "yaml";
import { matchesIn, namesAfter } from "./names-in.ts";
import { PACKAGE, type Workspace } from "./workspace.ts";

interface RuleFile {
  readonly groups: readonly { readonly rules: readonly { readonly alert?: string; readonly record?: string }[] }[];
}

/** Ids of the checks. Tries promised ids that are not listed, because they may be deprecated. */
export async function checks(workspace: Workspace, promised: readonly string[]): Promise<readonly string[]> {
  const listed = JSON.parse(await workspace.stalewatchOutput("explain", "-o", "json")) as { checks: string[] };
  const ids = listed.checks;
  for (const id of namesAfter("check ", promised)) {
    if (!ids.includes(id) && (await workspace.stalewatch("explain", id)).code === 0) ids.push(id);
  }
  return ids.map((id) => `check ${id}`);
}

/** Alerts, recording rules and the UIDs of dashboards. Internal rules are not promised. */
export async function monitoring(workspace: Workspace): Promise<readonly string[]> {
  const { groups } = parse(await workspace.stalewatchOutput("rules")) as RuleFile;
  const rules = groups
    .flatMap((group) => group.rules)
    .filter(({ record }) => !record?.includes("stalewatch_internal_"));
  const dashboards = packedTexts(workspace, "dashboards/*.json").map((text) => JSON.parse(text) as { uid: string });
  return [
    ...rules.map(({ alert, record }) => (alert === undefined ? `recording rule ${record}` : `alert ${alert}`)),
    ...dashboards.map(({ uid }) => `dashboard ${uid}`),
  ];
}

/** All metrics, with types and labels, and all error codes. No single run shows them all, so they come from the reference and the code. */
export function reference(workspace: Workspace): readonly string[] {
  const words = new Set(packedTexts(workspace, "dist/**/*.{js,cjs}").flatMap((code) => code.match(/\w+/g) ?? []));
  const rows = workspace
    .read(`${PACKAGE}/docs/reference/metrics.md`)
    .matchAll(/^\| `(\w+)` \| (gauge|counter|histogram)[^|]*\|([^|]*)/gm);
  const metrics = [...rows].flatMap(([, name = "", type, labels = ""]) => [
    `documented metric ${name} ${type}`,
    ...matchesIn(labels, /[*`](\w+)[*`]/g).map((label) => `documented metric ${name}{${label}}`),
    ...(words.has(name) ? [`metric ${name}`] : []),
  ]);
  const cells = matchesIn(workspace.read(`${PACKAGE}/docs/reference/errors.md`), /^\| (`[^|]*`) \|/gm);
  const codes = matchesIn(cells.join(), /`([A-Z][A-Z\d_]*)`/g);
  return [...metrics, ...codes.filter((code) => words.has(code)).map((code) => `error code ${code}`)];
}

function packedTexts(workspace: Workspace, pattern: string): readonly string[] {
  return globSync(pattern, { cwd: workspace.path(PACKAGE) }).map((file) => workspace.read(`${PACKAGE}/${file}`));
}
