// Packs this checkout, and saves its stored files, names and programs in test/released/NAME. Later releases are tested against them.
// Usage: node scripts/freeze-release.ts NAME. An absolute path instead of a name writes the folder elsewhere.
// It needs Helm, and never overwrites a release.
//
// names.json lists the promised names, and the release itself writes recordings/ and state-dir/. config/ and programs/ are copied from the
// previous release: add new settings to config/, and a program for each new entry point. Only these programs protect options and methods,
// because names.json has no members of types. Their suffix .txt keeps linters and formatters away.
//
// If test/real/released.test.ts fails later, restore the name or add a migration. Edit a frozen folder only to correct a wrong result.
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { installProduct } from "../test/real/harness/packed-product.ts";
import { freeze } from "../test/released/freeze.ts";
import { entryPointsWithoutProgram } from "../test/released/library.ts";
import { readRelease, RELEASES_FOLDER } from "../test/released/releases.ts";
import { productIn } from "../test/released/workspace.ts";

const [name, ...others] = process.argv.slice(2);
if (name === undefined || name.startsWith("-") || others.length > 0) {
  console.error("usage: node scripts/freeze-release.ts NAME");
  process.exit(2);
}
const folder = resolve(RELEASES_FOLDER, name);
if (existsSync(folder)) {
  console.error(`error: ${folder} already exists, and a release never changes: choose another name`);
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
