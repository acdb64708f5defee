import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { pathToFileURL } from "node:url";

export interface Result {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

const root = join(import.meta.dirname, "../../../..");

/** A user's shell in one folder. It finds no program of this checkout except Node. */
export class Shell {
  readonly folder: string;
  readonly #env: NodeJS.ProcessEnv;

  constructor(folder: string, env: NodeJS.ProcessEnv) {
    this.folder = folder;
    this.#env = env;
  }

  with(env: NodeJS.ProcessEnv): Shell {
    return new Shell(this.folder, { ...this.#env, ...env });
  }

  /** Returns a shell that prefers the programs in this folder. */
  withPath(folder: string): Shell {
    return this.with({ PATH: `${folder}${delimiter}${this.#env["PATH"]}` });
  }

  /** Resolves when the command and all others that share its output have exited. */
  async run(command: string, ...args: readonly string[]): Promise<Result> {
    const child = spawn(command, args, { cwd: this.folder, env: this.#env });
    const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "close")]);
    return { code: child.exitCode, stdout, stderr };
  }

  /** Returns the standard output of a command that must succeed. */
  async output(command: string, ...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.run(command, ...args);
    if (code !== 0) throw new Error(`${command} ${args.join(" ")} exited with ${code}: ${stdout}${stderr}`);
    return stdout;
  }
}

/** A temporary folder for installations. */
export class Machine implements Disposable {
  readonly #folder = mkdtempSync(join(tmpdir(), "stalewatch-install-"));
  readonly #env: NodeJS.ProcessEnv = {
    ...process.env,
    PATH: [
      dirname(process.execPath),
      ...(process.env["PATH"] ?? "").split(delimiter).filter((folder) => !folder.includes("node_modules")),
    ].join(delimiter),
    XDG_CACHE_HOME: join(this.#folder, "cache"),
    KUBECONFIG: "/dev/null",
    NO_COLOR: "1",
    npm_config_audit: "false",
    npm_config_prefer_offline: "true",
  };

  emptyFolder(): string {
    return mkdtempSync(join(this.#folder, "folder-"));
  }

  shell(folder: string = this.emptyFolder()): Shell {
    return new Shell(folder, this.#env);
  }

  /** Returns a shell in a new project. Without a package.json, npm would look for one in the parent folders. */
  project(): Shell {
    const shell = this.shell();
    writeFileSync(join(shell.folder, "package.json"), '{ "private": true }\n');
    return shell;
  }

  /** Returns the folder that contains this version of Node. */
  async installNode(version: string): Promise<string> {
    const shell = this.project();
    const name = `node-linux-${process.arch}`;
    await shell.output("npm", "install", `${name}@${version}`);
    return join(shell.folder, "node_modules", name, "bin");
  }

  /** Returns the URL of a new repository with the files of this checkout, including uncommitted changes. */
  async gitUrl(): Promise<string> {
    const repository = join(this.emptyFolder(), "stalewatch.git");
    mkdirSync(repository);
    await this.shell(repository).output("git", "init", "--bare");
    const shell = this.shell(root).with({ GIT_DIR: repository, GIT_WORK_TREE: root, GIT_CONFIG_GLOBAL: "/dev/null" });
    await shell.output("git", "add", "--all");
    await shell.output("git", "-c", "user.name=Test", "-c", "user.email=test@example.com", "commit", "-qm", "Test");
    return `git+${pathToFileURL(repository).href}`;
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
