import { execFile } from "node:child_process";
import { globSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";

/** The package as a user has it: packed, and installed without development dependencies. All suites share it, so none may change it. */
export interface PackedProduct {
  readonly tarball: string;
  /** The folder whose node_modules contains the package. */
  readonly project: string;
  /** Path of the installed stalewatch.js. */
  readonly bin: string;
}

export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Names the project folder. Workers and child processes inherit it. */
const VARIABLE = "PACKED_STALEWATCH";
const root = join(import.meta.dirname, "../../..");
const exec = promisify(execFile);

export function packedProduct(): PackedProduct {
  const project = process.env[VARIABLE];
  if (project === undefined) throw new Error("the package is not installed: use npm run test:real or test:long");
  const [tarball = ""] = globSync("*.tgz", { cwd: project });
  return { project, tarball: join(project, tarball), bin: join(project, "node_modules/stalewatch/bin/stalewatch.js") };
}

/** Packs this checkout into an empty folder, and installs it there. */
export async function installProduct(project: string): Promise<void> {
  await exec("npm", ["pack", "--pack-destination", project], { cwd: root });
  writeFileSync(join(project, "package.json"), '{ "private": true }\n');
  const tarballs = globSync(join(project, "*.tgz"));
  const options = ["--prefer-offline", "--no-audit", "--no-fund", "--strict-peer-deps"];
  await exec("npm", ["install", ...options, ...tarballs], { cwd: project });
}

/** A global setup of Vitest. Installs the package, unless the process that started Vitest has done that. */
export async function setup(): Promise<() => void> {
  if (process.env[VARIABLE] !== undefined) return () => undefined;
  const project = mkdtempSync(join(tmpdir(), "stalewatch-packed-"));
  await installProduct(project);
  process.env[VARIABLE] = project;
  return () => rmSync(project, { recursive: true, force: true });
}

/** Runs the installed command until it exits. It does not see the settings or the kubeconfig of the user. */
export function stalewatch(...args: readonly string[]): Promise<CommandResult> {
  return stalewatchWith({}, args);
}

/** As `stalewatch`, with these variables. */
export function stalewatchWith(variables: NodeJS.ProcessEnv, args: readonly string[]): Promise<CommandResult> {
  const options = { env: { KUBECONFIG: "/dev/null", ...variables }, maxBuffer: 64 << 20 };
  return new Promise((resolve, reject) => {
    execFile(process.execPath, [packedProduct().bin, ...args], options, (error, stdout, stderr) => {
      const code = error ? error.code : 0;
      if (typeof code === "number") resolve({ code, stdout, stderr });
      else reject(new Error(`stalewatch ${args.join(" ")} did not exit by itself: ${stderr}`, { cause: error }));
    });
  });
}
