import { type ChildProcess, spawn } from "node:child_process";
import { endsWithin, fileProblem, systemClock } from "../../library/base/index.ts";
import type { OutputLine, StartedProgram } from "../trial/index.ts";
import { descendantsOf } from "./descendants.ts";
import { ProcessOutput } from "./output.ts";
import type { EnvVars } from "./variables.ts";
import { KILL_SESSION, startWatchdog } from "./watchdog.ts";

/** How long we wait for the pipes to close after the exit. A process that left the group may hold them open forever. */
const LAST_OUTPUT_MS = 1_000;

type ProcessEnd = NonNullable<StartedProgram["end"]>;

/**
 * Runs a program in its own session, so that we can kill it together with everything that it started.
 *
 * With `go run ./cmd`, for example, the operator is our grandchild, and killing only `go` would leave it running into
 * the next run. We kill the whole session on disposal and when we exit. If we're killed ourselves, a watchdog does it.
 */
export class Subprocess implements StartedProgram {
  end: StartedProgram["end"];
  readonly #ending: PromiseWithResolvers<ProcessEnd> = Promise.withResolvers();
  readonly #child: ChildProcess | undefined;
  readonly #closed: Promise<void> = Promise.resolve();
  readonly #watchdog: Disposable | undefined;
  readonly #output: ProcessOutput;

  /** `secret` never appears in the log, and neither does what `mask` hides. */
  constructor(
    [program = "", ...args]: readonly string[],
    env: EnvVars,
    secret: string,
    mask?: (text: string) => string,
  ) {
    this.#output = new ProcessOutput(secret, mask);
    try {
      this.#child = spawn(program, args, { env, stdio: ["ignore", "pipe", "pipe"], detached: true });
    } catch (error) {
      // Node throws some spawn errors, such as for a binary built for another system, and emits the rest.
      this.#noteFailure(error);
      return;
    }
    if (this.#child.pid !== undefined) this.#watchdog = startWatchdog(KILL_SESSION, String(this.#child.pid));
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream?.setEncoding("utf8").on("data", (text: string) => this.#output.add(stream, text, systemClock.monotonic()));
    }
    this.#closed = new Promise((resolve) => this.#child?.once("close", () => resolve()));
    this.#child.once("error", (error) => this.#noteFailure(error));
    this.#child.once("exit", (code, signal) => {
      const end = { isSuccess: code === 0, text: signal ? `was killed by ${signal}` : `exited with code ${code}` };
      void endsWithin(this.#closed, LAST_OUTPUT_MS, systemClock).then(() => this.#noteEnd(end));
    });
    // Prepend the listener, so that processes are killed before their folders are removed.
    process.prependListener("exit", this.#kill);
  }

  get ended(): Promise<ProcessEnd> {
    return this.#ending.promise;
  }

  /** Calls the listener with each line of the output, which is not masked. */
  onLine(listener: (line: string) => void): void {
    this.#output.onLine = listener;
  }

  log(): readonly string[] {
    return this.#output.tail();
  }

  output(): readonly OutputLine[] {
    return this.#output.all();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#kill();
    process.off("exit", this.#kill);
    await endsWithin(this.#closed, 10 * LAST_OUTPUT_MS, systemClock);
    this.#child?.stdout?.destroy();
    this.#child?.stderr?.destroy();
  }

  #noteFailure(error: unknown): void {
    this.#noteEnd({ isSuccess: false, text: `cannot be run (${fileProblem(error)})` });
  }

  #noteEnd(end: ProcessEnd): void {
    this.end = end;
    this.#ending.resolve(end);
  }

  readonly #kill = (): void => {
    const leader = this.#child?.pid;
    if (leader === undefined) return;
    for (const pid of [-leader, ...descendantsOf(leader)]) {
      try {
        process.kill(pid, "SIGKILL");
      } catch {
        // The process has ended already, or the system has no groups.
      }
    }
    this.#child?.kill("SIGKILL");
    this.#watchdog?.[Symbol.dispose]();
  };
}
