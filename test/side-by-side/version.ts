import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { Stage } from "./stage.ts";
import type { Request, Response } from "./worker.ts";

/** One version of the commands, in a process of its own. A process per command line would take a hundred times as long. */
export class Version implements AsyncDisposable {
  readonly #worker: ChildProcess;
  /** Resolves with the standard error of the process. */
  readonly #ended: Promise<string>;

  /** `folder` has the source of the version. */
  constructor(folder: string, stage: Pick<Stage, "folder" | "env" | "ports">) {
    this.#worker = fork(join(import.meta.dirname, "worker.ts"), [folder, ...stage.ports], {
      cwd: stage.folder,
      env: stage.env,
      execArgv: ["--conditions=stalewatch-source", "--no-warnings"],
      stdio: ["ignore", "ignore", "pipe", "ipc"],
    });
    const { stderr } = this.#worker;
    this.#ended = stderr ? text(stderr) : Promise.resolve("");
  }

  /** Runs one command line at a time. Rejects if the process ends. */
  async run(request: Request): Promise<Response> {
    this.#worker.send(request, () => {}); // `#ended` says why a message cannot be sent
    const result = await Promise.race([once(this.#worker, "message"), this.#ended]);
    if (typeof result === "string") throw new Error(`stalewatch ${request.argv.join(" ")} has crashed: ${result}`);
    return result[0] as Response;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#worker.kill("SIGKILL");
    await this.#ended;
  }
}
