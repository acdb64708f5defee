import { execFile } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export const root: string = join(import.meta.dirname, "../..");

/** What a user gets. */
export interface Product {
  /** A folder in which the packed package is installed. It is only read. */
  readonly project: string;
  /** The folder of the Helm chart. */
  readonly chart: string;
}

interface Exit {
  /** The exit code, or else the signal or the reason why the program did not start. */
  readonly code: number | string;
  readonly stdout: string;
  readonly stderr: string;
}

export const PACKAGE = "node_modules/stalewatch";
export const BIN = "node_modules/.bin/stalewatch";
export const KUBECONFIG = "kubeconfig";

export const OWNERS: readonly string[] = ["--owners", "config/owners.yaml"];
export const PROFILES: readonly string[] = ["--controllers", "config/profiles.yaml"];
export const THRESHOLDS: readonly string[] = ["--thresholds", "config/thresholds.yaml"];

/** The product with the chart of this checkout. */
export function productIn(project: string): Product {
  return { project, chart: join(root, "charts/stalewatch") };
}

/** A temporary project of a user, with a copy of a release's files and the product under test. Paths are relative to it. */
export class Workspace implements Disposable {
  readonly folder: string = mkdtempSync(join(tmpdir(), "stalewatch-released-"));
  readonly product: Product;
  /** No program finds the cluster, the settings or the collector of the developer. */
  readonly env: NodeJS.ProcessEnv;

  constructor(product: Product, releaseFolder: string) {
    this.product = product;
    cpSync(releaseFolder, this.folder, { recursive: true });
    symlinkSync(join(product.project, "node_modules"), this.path("node_modules"));
    this.write("package.json", JSON.stringify({ private: true, type: "module" }));
    this.write(KUBECONFIG, "");
    const inherited = Object.entries(process.env).filter(([key]) => {
      return !/^(?:STALEWATCH_|OTEL_|KUBERNETES_|NODE_OPTIONS)/.test(key);
    });
    this.env = { ...Object.fromEntries(inherited), KUBECONFIG: this.path(KUBECONFIG), NO_COLOR: "1" };
  }

  path(file: string): string {
    return join(this.folder, file);
  }

  read(file: string): string {
    return readFileSync(this.path(file), "utf8");
  }

  write(file: string, text: string): void {
    writeFileSync(this.path(file), text);
  }

  /** Never rejects. */
  run(program: string, args: readonly string[]): Promise<Exit> {
    const options = { cwd: this.folder, env: this.env, timeout: 300_000, maxBuffer: 2 ** 26 };
    return new Promise((resolve) => {
      execFile(program, args, options, (error, stdout, stderr) => {
        resolve({ code: error ? (error.code ?? error.signal ?? error.message) : 0, stdout, stderr });
      });
    });
  }

  /** Returns the standard output. Rejects if the program fails, or prints an error or a warning. */
  async outputOf(program: string, args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.run(program, args);
    if (code === 0 && !/^(?:error|warning):/m.test(stderr)) return stdout;
    throw new Error(`${[program, ...args].join(" ")} exited with ${code}:\n${stderr}${stdout}`);
  }

  stalewatch(...args: readonly string[]): Promise<Exit> {
    return this.run(process.execPath, [BIN, ...args]);
  }

  stalewatchOutput(...args: readonly string[]): Promise<string> {
    return this.outputOf(process.execPath, [BIN, ...args]);
  }

  [Symbol.dispose](): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
