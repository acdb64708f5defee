// Packs this checkout, and saves its stored files in test/released/NAME. Later releases are tested against them.
// Usage: node scripts/freeze-release.ts NAME. An absolute path instead of a name writes into a copy of test/released.
// It needs Helm, and never overwrites a release.
//
// The release itself writes recordings/, state-dir/ and expected.json. Before you run this, put any changed settings into NAME/config/.
// The other files in that folder are copied from the latest release.
//
// If test/real/released.test.ts fails later, add a migration. Edit a frozen folder only to correct a wrong result.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { installProduct } from "../test/real/harness/packed-product.ts";
import { freeze } from "../test/released/freeze.ts";
import { releases, RELEASES_FOLDER } from "../test/released/releases.ts";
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
