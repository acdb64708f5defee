import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { alertLabels } from "./alerts.ts";
import { checks, monitoring, reference } from "./catalogs.ts";
import { chart, permissions } from "./chart.ts";
import { commands, exitCodes } from "./commands.ts";
import { declarations } from "./declarations.ts";
import { dumps } from "./dumps.ts";
import { goPackage } from "./go-package.ts";
import { exported, PROGRAMS, programs } from "./library.ts";
import { recordedControllers, recordings } from "./recordings.ts";
import type { Release } from "./releases.ts";
import { controllers, routes, settings } from "./sidecar.ts";
import { type Product, Workspace } from "./workspace.ts";

/** Returns what one part of the product offers. Rejects if it cannot use a file or run a program of the release. */
type Observer = (workspace: Workspace, promised: readonly string[]) => readonly string[] | Promise<readonly string[]>;

/** The keys are those of `names` in a release. A release has none for the parts that were added after it. */
const OBSERVERS: Readonly<Record<string, Observer>> = {
  programs,
  exports: exported,
  declarations,
  commands,
  exitCodes,
  checks,
  monitoring,
  reference,
  routes,
  settings,
  controllers,
  recordings,
  recordedControllers,
  dumps,
  chart,
  permissions,
  alertLabels,
  goPackage,
};

/** Their observers read no file of a release, so one observation serves all releases. */
export const PARTS_WITHOUT_FILES: readonly string[] = [
  "exports",
  "declarations",
  "commands",
  "exitCodes",
  "checks",
  "monitoring",
  "reference",
  "permissions",
  "alertLabels",
  "goPackage",
];

/** The files of a release that these slow observers read. Later releases often have copies of them. */
const INPUTS: Readonly<Record<string, string>> = {
  programs: PROGRAMS,
  routes: "config/{targets.yaml,thresholds.yaml,token}",
  controllers: "config/!(helm-values.yaml)",
};

/** Whether a later release has the same files for a part and promises all their results, so that only it needs a test. */
export function repeatsPart(later: Release, earlier: Release, part: string): boolean {
  const pattern = INPUTS[part];
  if (pattern === undefined) return false;
  const inputsAndResults = ({ folder, names }: Release): ReadonlySet<string> => {
    const files = globSync(pattern, { cwd: folder });
    const inputs = files.map((file) => `${file}\n${readFileSync(join(folder, file), "utf8")}`);
    return new Set([...inputs, ...(names[part] ?? [])]);
  };
  return inputsAndResults(later).isSupersetOf(inputsAndResults(earlier));
}

export const PARTS: readonly string[] = Object.keys(OBSERVERS);

/** Returns the sorted names that a part of the product offers to a user with the files in the folder. */
export async function observe(
  product: Product,
  folder: string,
  part: string,
  promised: readonly string[] = [],
): Promise<readonly string[]> {
  const observer = OBSERVERS[part];
  if (!observer) throw new Error(`${folder} has names for the unknown part ${part}`);
  using workspace = new Workspace(product, folder);
  return [...new Set(await observer(workspace, promised))].toSorted();
}

/** Returns the names of a release that a part of the product has lost. Additions never count. */
export async function lostNames(product: Product, release: Release, part: string): Promise<readonly string[]> {
  const promised = release.names[part] ?? [];
  const offered = new Set(await observe(product, release.folder, part, promised));
  return promised.filter((name) => !offered.has(name));
}
