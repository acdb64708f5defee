import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { constants, tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { definitionOf, type RACES, TASK } from "../race/controllers.ts";
import { isRunning } from "../race/processes.ts";
import { packedProduct, requireTool, WITH_PACKED_LIBRARY } from "./harness/index.ts";

/** The files that each project has. */
export const TASK_FILES: readonly string[] = ["--crd", "crd.json", "--apply", "task.json"];

/** The folder of the control plane in a project. With ".", envtest would look for etcd in PATH. */
const ASSETS = "assets";

/** Returns the words that run a file of the tests with the installed library. */
export function nodeWith(file: string): readonly string[] {
  return [
    process.execPath,
    "--conditions=stalewatch-source",
    WITH_PACKED_LIBRARY,
    join(import.meta.dirname, "..", file),
  ];
}

export function controller(name: keyof typeof RACES, hasGate: boolean): readonly string[] {
  return [...nodeWith("race/program.ts"), name, String(hasGate)];
}

/** The folder of an operator, in which the installed `stalewatch race` runs. It has its own home and temporary folder. */
export class RaceProject implements AsyncDisposable {
  readonly folder: string = mkdtempSync(join(tmpdir(), "race-project-"));
  stdout = "";
  stderr = "";
  readonly #temporary: string = join(this.folder, "tmp");
  #child: ChildProcess | undefined;
  #closed: Promise<unknown> | undefined;

  constructor() {
    mkdirSync(this.#temporary);
    this.write("crd.json", definitionOf("Task"));
    this.write("task.json", TASK);
  }

  /** Returns the path of the file. */
  write(name: string, content: object): string {
    const path = join(this.folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, JSON.stringify(content));
    return path;
  }

  read(name: string): string {
    return readFileSync(join(this.folder, name), "utf8");
  }

  /** Returns the variable for a real control plane. The harness has its two programs in different folders. */
  assets(): Record<string, string> {
    mkdirSync(join(this.folder, ASSETS));
    for (const tool of ["etcd", "kube-apiserver"] as const)
      symlinkSync(requireTool(tool), join(this.folder, ASSETS, tool));
    return { KUBEBUILDER_ASSETS: ASSETS };
  }

  /** Resolves with the status that a shell would show. */
  async race(args: readonly string[], variables: Readonly<Record<string, string>> = {}): Promise<number> {
    const { bin, project } = packedProduct();
    const env = {
      PATH: process.env["PATH"],
      HOME: this.folder,
      TMPDIR: this.#temporary,
      KUBECONFIG: "/dev/null",
      NODE_COMPILE_CACHE: join(tmpdir(), "node-compile-cache"),
      PACKED_STALEWATCH: project,
      ...variables,
    };
    const child = spawn(process.execPath, [bin, "race", ...args], { cwd: this.folder, env });
    child.stdout.setEncoding("utf8").on("data", (text: string) => (this.stdout += text));
    child.stderr.setEncoding("utf8").on("data", (text: string) => (this.stderr += text));
    this.#child = child;
    this.#closed = once(child, "close");
    await this.#closed;
    return child.exitCode ?? 128 + constants.signals[child.signalCode as NodeJS.Signals];
  }

  signal(signal: NodeJS.Signals): void {
    this.#child?.kill(signal);
  }

  /** As when the reader of a pipe exits. */
  closeOutput(): void {
    this.#child?.stdout?.destroy();
    this.#child?.stderr?.destroy();
  }

  /** Returns the temporary files, and the command lines that name one. Finds processes only on Linux. */
  remains(): readonly string[] {
    const pids = process.platform === "linux" ? readdirSync("/proc").map(Number).filter(isRunning) : [];
    return [
      ...readdirSync(this.#temporary),
      ...pids.map(commandLineOf).filter((line) => line.includes(this.#temporary)),
    ];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.signal("SIGTERM");
    await this.#closed;
    rmSync(this.folder, { recursive: true, force: true });
  }
}

function commandLineOf(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8").replaceAll("\0", " ");
  } catch {
    return ""; // it has ended
  }
}
