// Writes the files of a release into a folder, from the copy that source.ts makes. Publishes nothing.
import { copyFileSync, globSync, renameSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { Addresses } from "./addresses.ts";
import { archiveName, run, runIn, thisPlatform, version, workFolder } from "./files.ts";
import { goGetPage } from "./go-get-page.ts";
import { writeManifests } from "./manifests.ts";

/** For users who don't install the chart. */
const PLAIN_FILES: readonly string[] = ["deploy/{stalewatch,servicemonitor}.yaml", "alerts/*.yaml"];

/** Writes this platform's archive, and the executable itself. */
export function buildExecutable(source: string, out: string): void {
  runIn(source, process.execPath, "scripts/release/executable.ts", out);
}

/** Includes the archives of other platforms that are already in `out`. */
export function buildRelease(source: string, out: string, { repository }: Addresses): void {
  const work = workFolder();
  buildExecutable(source, work);
  copyFileSync(join(work, archiveName(thisPlatform)), join(out, archiveName(thisPlatform)));

  // Helm gives its archive the same name as npm does.
  run("helm", "package", join(source, "charts/stalewatch"), "--destination", out);
  renameSync(join(out, `stalewatch-${version}.tgz`), join(out, `stalewatch-chart-${version}.tgz`));
  runIn(source, "npm", "pack", "--pack-destination", out);
  // Includes development dependencies, because the bundled commands contain some of them.
  const sbom = runIn(source, "npm", "sbom", "--sbom-format", "spdx", "--package-lock-only");
  writeFileSync(join(out, `stalewatch-${version}.spdx.json`), sbom);

  for (const path of globSync(PLAIN_FILES, { cwd: source }))
    copyFileSync(join(source, path), join(out, basename(path)));
  writeFileSync(join(out, "go-get.html"), goGetPage(repository));
  for (const name of writeManifests(out, repository))
    console.warn(`warning: ${name} wasn't built, so the release leaves it out`);
}
