import { type ChildProcess, spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { closeSync, openSync, readFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";

export interface DaemonOptions {
  name: string;
  command: string;
  args: readonly string[];
  /** Folder of the log NAME.log. Restarts append to it. */
  directory: string;
  env?: Readonly<Record<string, string>>;
}

const alive = new Set<ChildProcess>();
process.on("exit", () => {
  for (const child of alive) child.kill("SIGKILL");
});

let exitHandler: ((daemon: Daemon) => void) | undefined;

/** Calls the handler whenever a daemon of this process exits. */
export function onDaemonExit(handler: (daemon: Daemon) => void): void {
  exitHandler = handler;
}

/** A background process that ends with the test run at the latest. Its output goes to a log file. */
export class Daemon implements AsyncDisposable {
  readonly log: string;
  readonly #child: ChildProcess;
  readonly #exit: Promise<unknown>;

  constructor(options: DaemonOptions) {
    this.log = join(options.directory, `${options.name}.log`);
    const output = openSync(this.log, "a");
    this.#child = spawn(options.command, options.args, {
      cwd: options.directory,
      env: { ...process.env, ...options.env },
      stdio: ["ignore", output, output],
    });
    closeSync(output);
    alive.add(this.#child);
    this.#child.on("exit", () => exitHandler?.(this));
    this.#exit = once(this.#child, "exit").finally(() => alive.delete(this.#child));
    this.#exit.catch(() => undefined); // `running` is false if the command could not start
  }

  get running(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null && this.#child.pid !== undefined;
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** The exit code, or null after a signal. */
  get exitCode(): number | null {
    return this.#child.exitCode;
  }

  /** Sends a signal and waits until the process has exited. */
  async kill(signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    if (!this.running) return;
    this.#child.kill(signal);
    await this.#exit;
  }

  /** Returns the end of the log for an error message. */
  tail(lines = 20): string {
    return readFileSync(this.log, "utf8").trimEnd().split("\n").slice(-lines).join("\n");
  }

  /** Polls until `ready` returns true. Throws if the process exits first. */
  async whenReady(ready: () => Promise<boolean>, timeoutMs = 60_000): Promise<void> {
    const deadline = performance.now() + timeoutMs;
    while (!(await ready().catch(() => false))) {
      if (!this.running) throw new Error(`${this.log}: the process exited before it was ready\n${this.tail()}`);
      if (performance.now() > deadline) throw new Error(`${this.log}: not ready in ${timeoutMs} ms\n${this.tail()}`);
      await pause(100);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
  }
}

/** Waits in real time. Only for external processes, which have no virtual clock. */
export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => {
    setTimeout(resolve, ms);
  });
}

/**
 * Polls until `check` returns a value other than undefined or false. If it never does, the error contains the last failure as its cause.
 */
export async function eventually<T>(
  what: string,
  check: () => Promise<T | undefined | false> | T | undefined | false,
  options: { timeoutMs?: number; everyMs?: number } = {},
): Promise<T> {
  const { timeoutMs = 30_000, everyMs = 100 } = options;
  const deadline = performance.now() + timeoutMs;
  let cause: unknown;
  do {
    try {
      const value = await check();
      if (value !== undefined && value !== false) return value;
    } catch (thrown) {
      cause = thrown; // reported below if all later attempts fail
    }
    await pause(everyMs);
  } while (performance.now() < deadline);
  throw new Error(`timed out after ${timeoutMs} ms: ${what}`, { cause });
}

/** Below the ports that Linux and macOS assign to connections and to listeners on port 0. */
const PORTS = { from: 20_000, below: 32_768 };

/**
 * Returns a TCP port on 127.0.0.1 that stays free until the caller uses it, also between restarts of a program. A UDP socket with the same
 * number reserves it against other calls, in any process, until this process ends.
 */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = randomInt(PORTS.from, PORTS.below);
    const reservation = createSocket("udp4").unref();
    try {
      await once(reservation.bind(port, "127.0.0.1"), "listening");
      const server = createServer().listen(port, "127.0.0.1");
      await once(server, "listening");
      await once(server.close(), "close");
      return port;
    } catch (thrown) {
      reservation.close();
      if ((thrown as NodeJS.ErrnoException).code !== "EADDRINUSE") throw thrown;
    }
  }
}
