// Packs this checkout into an empty folder and installs it there, so that several runs of the real suites can share it.
import { installProduct } from "../../test/real/harness/packed-product.ts";

const [folder] = process.argv.slice(2);
if (folder === undefined) throw new Error("usage: node scripts/ci/install-product.ts FOLDER");
await installProduct(folder);
