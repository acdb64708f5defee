// Creates dist/ for the package: the library as JavaScript with declarations, and the commands as a bundle, which starts faster and uses
// less memory. Development needs no build: Node strips the types.
import { execFileSync, spawnSync } from "node:child_process";
import { globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join, posix, resolve } from "node:path";
import { build, type Plugin } from "vite";
import manifest from "../package.json" with { type: "json" };

const root = join(import.meta.dirname, "..");
const dist = join(root, "dist");
const tsc = join(root, "node_modules/.bin/tsc");

rmSync(dist, { recursive: true, force: true });
const { status } = spawnSync(tsc, ["--project", "tsconfig.build.json"], {
  cwd: root,
  stdio: "inherit",
});
if (status !== 0) process.exit(status ?? 1);
await bundleCommands();
await writePageAssets();
await guardEntryPoints();
removeUnusedDeclarations();
// What `stalewatch version` tells; where there is no checkout to ask, as in an image's build, COMMIT may say it.
const { stdout } = spawnSync("git", ["rev-parse", "HEAD"], { cwd: root, encoding: "utf8" });
const commit = process.env["COMMIT"] || (stdout ?? "").trim();
writeFileSync(join(dist, "commit"), `${commit}\n`);

/** A clone bundles the status page at its first request. Returns the code that takes the place of such a page-assets.ts. */
async function builtPageAssets(file: string): Promise<string> {
  const { pageAssets } = (await import(file)) as { pageAssets: () => Promise<unknown> };
  return `export const pageAssets = async () => (${JSON.stringify(await pageAssets())});\n`;
}

async function writePageAssets(): Promise<void> {
  const folder = "library/status";
  writeFileSync(
    join(dist, folder, "page-assets.js"),
    await builtPageAssets(join(root, "src", folder, "page-assets.ts")),
  );
  for (const suffix of ["js", "d.ts"]) rmSync(join(dist, folder, `bundle-page.${suffix}`));
}

/** Makes each entry point check the version of Node before it runs anything else. */
async function guardEntryPoints(): Promise<void> {
  // Node parses all imported files before it runs the check, and versions before 20.10 cannot parse an import of JSON.
  writeFileSync(join(dist, "library/base/version.js"), `export const version = ${JSON.stringify(manifest.version)};\n`);
  await build({
    root,
    configFile: false,
    logLevel: "warn",
    build: {
      ssr: "src/check-node.ts",
      outDir: dist,
      emptyOutDir: false,
      target: "es2022",
      minify: false,
      rolldownOptions: {
        // If an imported CommonJS file throws, Node 20 exits even if the caller catches the error.
        output: [
          { format: "es", entryFileNames: "check-node.js", comments: false },
          { format: "cjs", entryFileNames: "check-node.cjs", comments: false },
        ],
      },
    },
  });
  for (const entry of Object.values(manifest.exports)) {
    if (typeof entry === "string") continue;
    const check = `./${posix.relative(dirname(entry.default), "dist/check-node")}`;
    const file = join(root, entry.default);
    writeFileSync(file, `import "${check}.js";\n${readFileSync(file, "utf8")}`);
    // An old Node cannot require an ES module, and would report only that.
    const forwarder = `require("${check}.cjs");\nmodule.exports = require("./${basename(file)}");\n`;
    writeFileSync(join(root, entry.require.default), forwarder);
    writeFileSync(join(root, entry.require.types), `export * from "./${basename(file)}";\n`);
  }
}

/** No entry point imports the declarations of many internal modules, and installed, they would take almost a megabyte. */
function removeUnusedDeclarations(): void {
  const entries = Object.values(manifest.exports).flatMap((entry) => (typeof entry === "string" ? [] : entry.types));
  const args = ["--ignoreConfig", "--listFilesOnly", "--module", "nodenext", ...entries];
  const listed = execFileSync(tsc, args, { cwd: root, encoding: "utf8" });
  const used = new Set(listed.split(/\r?\n/).map((file) => resolve(root, file)));
  for (const file of globSync("**/*.d.ts", { cwd: dist })) if (!used.has(join(dist, file))) rmSync(join(dist, file));
}

/** Writes dist/cli/, with the licenses of all bundled packages. */
async function bundleCommands(): Promise<void> {
  const pageAssets: Plugin = {
    name: "page-assets",
    load: {
      filter: { id: /\/src\/(library\/status|sidecar\/page)\/page-assets\.ts$/ },
      handler: builtPageAssets,
    },
  };
  await build({
    plugins: [pageAssets],
    root,
    configFile: false,
    logLevel: "warn",
    // As ES modules, the gRPC exporters load grpc-js in a way that no bundler follows. Their CommonJS files require it.
    ssr: { noExternal: true, resolve: { conditions: ["node", "require"] } },
    build: {
      ssr: "src/cli/main.ts",
      outDir: join(dist, "cli"),
      target: "node26",
      minify: false, // for readable stack traces
      license: { fileName: "licenses.md" },
      rolldownOptions: {
        output: {
          // An ES module that imports a module of Node calls all its getters, which load fetch and Web Crypto.
          format: "cjs",
          entryFileNames: "main.cjs",
          dynamicImportInCjs: false, // the single executable has only `require`
          // As deep as the sources of the commands, which find other files relative to themselves.
          chunkFileNames: "chunks/[name].cjs",
          // Every command needs these, and one file loads faster than several.
          codeSplitting: { groups: [{ name: "base", test: /src\/library\/base\/(?:duration|errors|text|time)\.ts$/ }] },
          // Node needs twice the memory for a file with other characters.
          charset: "ascii",
          comments: false,
        },
      },
    },
  });
}
