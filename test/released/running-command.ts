import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { BIN, type Workspace } from "./workspace.ts";

const WAIT_MS = 60_000;

/** A command of the product that runs until it is disposed. */
export class RunningCommand implements AsyncDisposable {
  readonly #child: ChildProcess;
  readonly #closed: Promise<unknown>;
  #log = "";

  constructor({ folder, env }: Workspace, args: readonly string[]) {
    this.#child = spawn(process.execPath, [BIN, ...args], { cwd: folder, env, stdio: ["ignore", "ignore", "pipe"] });
    this.#child.stderr?.on("data", (bytes: Buffer) => (this.#log += bytes.toString()));
    this.#closed = once(this.#child, "close");
  }

  /** Returns the first truthy result. Rejects with the log if the command exits first, or if it takes too long. */
  async until<T>(what: string, attempt: () => T | Promise<T>): Promise<NonNullable<T>> {
    for (const deadline = Date.now() + WAIT_MS; Date.now() < deadline; await sleep(100)) {
      if (this.#child.exitCode !== null) {
        await this.#closed;
        throw new Error(`stalewatch exited with ${this.#child.exitCode}:\n${this.#log}`);
      }
      const result = await attempt();
      if (result) return result;
    }
    throw new Error(`timed out waiting for ${what}:\n${this.#log}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill();
    const timer = setTimeout(() => this.#child.kill("SIGKILL"), WAIT_MS);
    await this.#closed;
    clearTimeout(timer);
  }
}
