// Runs one step of a release of the checked-out commit. The Release workflow and its rehearsal both call it: see docs/maintaining.md.
import { spawnSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { type Addresses, deriveAddresses, refusePublishing } from "./addresses.ts";
import { buildExecutable, buildRelease } from "./build.ts";
import { fail, root, run, typedPath, version } from "./files.ts";
import { copySource } from "./source.ts";

const USAGE = `use npm run release -- STEP DIR --repository https://HOST/OWNER/NAME --registry HOST [--rehearse NPM_REGISTRY_URL]
  executable  builds this platform's executable
  build       builds every file, and includes the other platforms' archives that are already in DIR
  publish     publishes them, or with --rehearse, publishes them to stand-ins on 127.0.0.1`;

interface Release {
  readonly step: string;
  readonly folder: string;
  readonly addresses: Addresses;
  /** The npm registry of a rehearsal. */
  readonly rehearse: string | undefined;
}

const release = readArguments();
const refusal = refusePublishing(release.addresses, release.rehearse, process.env["GITHUB_ACTIONS"] === "true");
if (release.step === "publish" && refusal !== undefined) fail(refusal, 2);
if (run("git", "status", "--porcelain", "--untracked-files=no") !== "")
  fail("the checkout has uncommitted changes, which the release wouldn't contain: commit or discard them");
const commit = run("git", "rev-parse", "HEAD").trim();
process.env["COMMIT"] = commit; // the copy has no Git history for `stalewatch version`
const source = copySource(release.addresses);
mkdirSync(release.folder, { recursive: true });
if (release.step === "executable") buildExecutable(source, release.folder);
else if (release.step === "build") buildRelease(source, release.folder, release.addresses);
else publish(release);

function readArguments(): Release {
  const text = { type: "string" } as const;
  try {
    const options = { repository: text, registry: text, rehearse: text };
    const { values, positionals } = parseArgs({ options, allowPositionals: true });
    const [step = "", folder, ...others] = positionals;
    const addresses = deriveAddresses(values.repository ?? "", values.registry ?? "");
    if (!["executable", "build", "publish"].includes(step)) throw new Error(`unknown step "${step}"`);
    if (!folder || others.length > 0) throw new Error("expected one folder");
    if (!addresses) throw new Error("--repository or --registry is missing or invalid");
    return { step, folder: typedPath(folder), addresses, rehearse: values.rehearse };
  } catch (error) {
    return fail(`${(error as Error).message}: ${USAGE}`, 2);
  }
}

function publish({ addresses, folder, rehearse = "" }: Release): void {
  const args = [`v${version}`, commit, addresses.repository, addresses.image, source, folder, rehearse];
  process.exitCode =
    spawnSync(join(import.meta.dirname, "publish.sh"), args, { cwd: root, stdio: "inherit" }).status ?? 1;
}
