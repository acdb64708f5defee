// Builds the single executable for this machine, and its archive: npm run executable [-- DIR]. It contains the Node that runs this script.
// Each platform builds its own, because only macOS can sign one for macOS, and so that each has run before it is published.
import { copyFileSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "vite";
import { archiveName, fail, root, run, thisPlatform, typedPath, workFolder } from "./files.ts";

const [folder = join(root, "release"), ...others] = process.argv.slice(2);
if (folder.startsWith("-") || others.length > 0) fail("unknown arguments: use npm run executable [-- DIR]", 2);
const out = typedPath(folder);
const work = workFolder();
const executable = join(work, "stalewatch");

run(process.execPath, "scripts/build.ts");
await writeExecutable();
run(executable, "version");

copyFileSync(join(root, "LICENSE"), join(work, "LICENSE"));
const licenses = [join(process.execPath, "../../LICENSE"), join(root, "dist/cli/licenses.md")];
writeFileSync(join(work, "LICENSE-THIRD-PARTY"), licenses.map((file) => readFileSync(file, "utf8")).join("\n"));
const [archive, target] = [join(out, archiveName(thisPlatform)), join(out, "stalewatch")];
mkdirSync(out, { recursive: true });
run("tar", "-czf", archive, "-C", work, "stalewatch", "LICENSE", "LICENSE-THIRD-PARTY");
rmSync(target, { force: true }); // a running program cannot be overwritten
copyFileSync(executable, target);
console.log(`Created ${target}\nCreated ${archive}`);

async function writeExecutable(): Promise<void> {
  const output = { format: "cjs", entryFileNames: "main.cjs" } as const;
  await build({
    root,
    configFile: false,
    logLevel: "warn",
    build: { ssr: "bin/executable.js", outDir: work, emptyOutDir: false, rolldownOptions: { output } },
  });
  const assets = globSync(["dist/cli/**/*.cjs", "dist/commit", "docs/runbooks/*.md"], { cwd: root });
  const config = {
    main: join(work, output.entryFileNames),
    output: executable,
    assets: Object.fromEntries(assets.map((path) => [path, path])),
    disableExperimentalSEAWarning: true,
  };
  writeFileSync(join(work, "config.json"), JSON.stringify(config));
  run(process.execPath, "--build-sea", join(work, "config.json"));
  if (process.platform === "darwin") run("codesign", "--sign", "-", executable);
}
