// Packs this checkout, and saves its stored files and programs in test/released/NAME. Later releases are tested against them.
// Usage: node scripts/freeze-release.ts NAME. An absolute path instead of a name writes into a copy of test/released.
// It needs Helm and promtool, and never overwrites a release.
//
// Its names and declarations join test/released/names.json, and the release itself writes recordings/ and state-dir/. Before you run this, put
// new settings into NAME/config/, and a program for each new entry point into NAME/programs/. The other files of these two folders are
// links to earlier releases. The suffix .txt of programs keeps linters and formatters away. scripts/ci/check-go.sh compiles those in Go.
//
// If test/real/released.test.ts fails later, restore the name or add a migration. Edit a frozen folder only to correct a wrong result.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { installProduct } from "../test/real/harness/packed-product.ts";
import { freeze } from "../test/released/freeze.ts";
import { entryPointsWithoutProgram } from "../test/released/library.ts";
import { readRelease, releases, RELEASES_FOLDER } from "../test/released/releases.ts";
import { productIn } from "../test/released/workspace.ts";

const [name, ...others] = process.argv.slice(2);
if (name === undefined || name.startsWith("-") || others.length > 0) {
  console.error("usage: node scripts/freeze-release.ts NAME");
  process.exit(2);
}
const folder = resolve(RELEASES_FOLDER, name);
if (releases(dirname(folder)).some((release) => release.folder === folder)) {
  console.error(`error: the release ${folder} already exists, and a release never changes: choose another name`);
  process.exit(1);
}

const project = mkdtempSync(join(tmpdir(), "stalewatch-freeze-"));
try {
  await installProduct(project);
  await freeze(productIn(project), folder);
} finally {
  rmSync(project, { recursive: true, force: true });
}
console.log(`Created ${folder}`);
for (const entry of entryPointsWithoutProgram(readRelease(folder))) {
  console.log(`note: no program imports ${entry}: add one to ${join(folder, "programs")}`);
}
