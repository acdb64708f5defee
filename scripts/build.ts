// Creates dist/ for the package: the library as JavaScript with declarations, and the commands as a bundle, which starts faster and uses
// less memory. Development needs no build: Node strips the types.
import { spawnSync } from "node:child_process";
import { globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join, posix } from "node:path";
import { build, type Plugin } from "vite";
import manifest from "../package.json" with { type: "json" };

const root = join(import.meta.dirname, "..");
const dist = join(root, "dist");

// These packages have no side effects, but do not declare it.
const treeshake = {
  moduleSideEffects: [{ test: /node_modules\/(@kubernetes\/client-node|stream-json|yaml)\//, sideEffects: false }],
};

/** The gRPC exporters load grpc-js in a way that the bundler does not follow. */
const includeGrpc: Plugin = {
  name: "include-grpc",
  transform: {
    filter: { id: /otlp-grpc-exporter-base/ },
    handler: (code) => code.replaceAll('__require("@grpc/grpc-js")', 'require("@grpc/grpc-js")'),
  },
};

rmSync(dist, { recursive: true, force: true });
const { status } = spawnSync(join(root, "node_modules/.bin/tsc"), ["--project", "tsconfig.build.json"], {
  cwd: root,
  stdio: "inherit",
});
if (status !== 0) process.exit(status ?? 1);
await bundlePackages();
await bundleCommands();
await guardEntryPoints();
// What `stalewatch version` tells; where there is no checkout to ask, as in an image's build, COMMIT may say it.
const { stdout } = spawnSync("git", ["rev-parse", "HEAD"], { cwd: root, encoding: "utf8" });
const commit = process.env["COMMIT"] || (stdout ?? "").trim();
writeFileSync(join(dist, "commit"), `${commit}\n`);

/**
 * Copies the used parts of development dependencies into the library's files that import them. Users would otherwise install 62 MB of
 * client-node to read a kubeconfig.
 */
async function bundlePackages(): Promise<void> {
  const bundled = new RegExp(`(?:from |import\\()"(?:${Object.keys(manifest.devDependencies).join("|")})["/]`);
  const files = globSync("**/*.js", { cwd: dist }).filter((file) =>
    bundled.test(readFileSync(join(dist, file), "utf8")),
  );
  await build({
    root,
    configFile: false,
    logLevel: "warn",
    ssr: { noExternal: true },
    plugins: [includeGrpc],
    build: {
      ssr: true,
      outDir: dist,
      emptyOutDir: false,
      target: "es2024",
      minify: false,
      license: { fileName: "licenses.md" },
      rolldownOptions: {
        input: Object.fromEntries(files.map((file) => [file, join(dist, file)])),
        // An application's own SDK must find the same OpenTelemetry API.
        external: (id, importer) => id in manifest.dependencies || (id.startsWith(".") && importer?.startsWith(dist)),
        makeAbsoluteExternalsRelative: false,
        treeshake,
        output: { entryFileNames: "[name]", chunkFileNames: "packages/[name].js", comments: false },
      },
    },
  });
}

/** Makes each entry point check the version of Node before it runs anything else. */
async function guardEntryPoints(): Promise<void> {
  // Node parses all imported files before it runs the check, and versions before 20.10 cannot parse an import of JSON.
  writeFileSync(join(dist, "base/version.js"), `export const version = ${JSON.stringify(manifest.version)};\n`);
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

/** Writes dist/cli/, with the licenses of all bundled packages. */
async function bundleCommands(): Promise<void> {
  await build({
    root,
    configFile: false,
    logLevel: "warn",
    ssr: { noExternal: true, resolve: { conditions: ["stalewatch-source", "node"] } },
    build: {
      ssr: "src/cli/main.ts",
      outDir: join(dist, "cli"),
      target: "es2024", // Node 22 does not support `await using`
      minify: false, // for readable stack traces
      license: { fileName: "licenses.md" },
      rolldownOptions: {
        treeshake,
        output: {
          // An ES module that imports a module of Node calls all its getters, which load fetch and Web Crypto.
          format: "cjs",
          entryFileNames: "main.cjs",
          // As deep as the sources of the commands, which find other files relative to themselves.
          chunkFileNames: "chunks/[name].cjs",
          // Node needs twice the memory for a file with other characters.
          charset: "ascii",
          comments: false,
        },
      },
    },
    plugins: [
      includeGrpc,
      {
        // express and undici load these parts at their start, which takes 6 MB. A call of a missing function throws a TypeError.
        name: "leave-out-unused",
        load: {
          // Parsers of request bodies, which no listener accepts, and the web APIs that Node has too.
          filter: { id: /node_modules\/(body-parser|undici\/lib\/web)\// },
          // undici creates a CacheStorage at its start.
          handler: () => ({ code: "exports.CacheStorage = class {};", moduleType: "js" }),
        },
      },
    ],
  });
}
