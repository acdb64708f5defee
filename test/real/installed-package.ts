import { execFile } from "node:child_process";
import { cp, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { packedProduct } from "./harness/index.ts";

export interface Output {
  stdout: string;
  stderr: string;
}

export const root: string = join(import.meta.dirname, "../..");

/** A folder of a user who has installed the packed package, without development dependencies. */
export class InstalledPackage implements AsyncDisposable {
  readonly folder: string;
  readonly tarball: string;

  private constructor(folder: string, tarball: string) {
    this.folder = folder;
    this.tarball = tarball;
  }

  /** Also installs the named packages from the npm registry. */
  static async create(...others: readonly string[]): Promise<InstalledPackage> {
    const folder = await mkdtemp(join(tmpdir(), "stalewatch-package-"));
    const { tarball } = packedProduct();
    const installed = new InstalledPackage(folder, tarball);
    await installed.install(tarball, ...others);
    return installed;
  }

  /** Copies the installation that all suites share, which is much faster than another one. */
  static async copy(): Promise<InstalledPackage> {
    const folder = await mkdtemp(join(tmpdir(), "stalewatch-package-"));
    const { project, tarball } = packedProduct();
    await cp(project, folder, { recursive: true, verbatimSymlinks: true });
    return new InstalledPackage(folder, tarball);
  }

  /** Rejects if npm has to override a peer dependency, of which it would otherwise only warn. */
  async install(...packages: readonly string[]): Promise<void> {
    const options = ["--prefix", this.folder, "--prefer-offline", "--no-audit", "--no-fund", "--strict-peer-deps"];
    await run("npm", ["install", ...options, ...packages], this.folder);
  }

  async write(name: string, text: string): Promise<void> {
    await writeFile(join(this.folder, name), text);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await rm(this.folder, { recursive: true, force: true });
  }
}

export async function run(command: string, args: readonly string[], cwd: string): Promise<Output> {
  return promisify(execFile)(command, args, { cwd, env: { ...process.env, NO_COLOR: "1" }, maxBuffer: 2 ** 24 });
}
