import { chart } from "./chart.ts";
import { evaluation } from "./evaluation.ts";
import { recordedControllers, recordings } from "./recordings.ts";
import type { Release } from "./releases.ts";
import { settings, targets } from "./sidecar.ts";
import { type Product, Workspace } from "./workspace.ts";

/** Returns what one part of the product concludes from the files of a release. Rejects if it cannot use one of them. */
type Observer = (workspace: Workspace) => Promise<readonly string[]>;

/** The keys are those of `expected` in a release. A release has none for the parts that were added after it. */
const OBSERVERS: Readonly<Record<string, Observer>> = {
  recordings,
  recordedControllers,
  settings,
  targets,
  chart,
  evaluation,
};

export const PARTS: readonly string[] = Object.keys(OBSERVERS);

/** Returns the sorted results of a part of the product for the files in the folder. */
export async function observe(product: Product, folder: string, part: string): Promise<readonly string[]> {
  const observer = OBSERVERS[part];
  if (!observer) throw new Error(`${folder} has results for the unknown part ${part}`);
  using workspace = new Workspace(product, folder);
  return [...new Set(await observer(workspace))].toSorted();
}

/** Returns the results of a release that a part of the product no longer gives. Additions never count. */
export async function lostResults(product: Product, release: Release, part: string): Promise<readonly string[]> {
  const results = new Set(await observe(product, release.folder, part));
  return (release.expected[part] ?? []).filter((result) => !results.has(result));
}
