// Runs other programs, for a machine whose Node is not supported. Must work with Node 20.
import { spawn } from "node:child_process";
import { constants } from "node:os";
import { isatty } from "node:tty";

const FORWARDED = ["SIGINT", "SIGTERM", "SIGHUP"];

/**
 * Runs a program in place of this process. Before Node 22.15, which cannot do that, runs it as a child and exits as it does.
 *
 * @param {string} path
 * @param {readonly string[]} args
 * @returns {Promise<never>}
 */
export async function replaceProcess(path, args) {
  process.execve?.(path, [path, ...args], process.env);
  const { code, signal } = await runChild(path, args, { stdio: "inherit" });
  return signal ? exitWithSignal(signal) : process.exit(code);
}

/**
 * Runs a program and forwards signals to it. Rejects if it does not start.
 *
 * @param {string} command
 * @param {readonly string[]} args
 * @param {import("node:child_process").SpawnOptions} options With `killSignal`, the child gets that signal instead.
 * @returns {Promise<{ code: number | null, signal: string | null, received: string | undefined, stdout: string }>} `received` is the last
 * signal that this process got.
 */
export function runChild(command, args, options) {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, options).on("error", reject);
    if (child.pid === undefined) return;
    let stdout = "";
    let received;
    const forward = (signal) => {
      received = signal;
      // Ctrl-C already reaches the child, and a second signal would end it without a graceful shutdown.
      const isFromTerminal = signal === "SIGINT" && [0, 1, 2].some((descriptor) => isatty(descriptor));
      if (options.killSignal || !isFromTerminal) child.kill(options.killSignal ?? signal);
    };
    for (const name of FORWARDED) process.on(name, forward);
    child.stdout?.on("data", (text) => (stdout += text));
    child.on("close", (code, signal) => {
      for (const name of FORWARDED) process.off(name, forward);
      resolve({ code, signal, received, stdout });
    });
  });
}

/**
 * Ends this process with a signal, so that the caller sees the same as from the child.
 *
 * @param {string} signal
 * @returns {never}
 */
export function exitWithSignal(signal) {
  process.kill(process.pid, signal);
  return process.exit(128 + constants.signals[signal]); // Node ignores some signals
}
