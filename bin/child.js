// Runs a program in place of this process, as far as that is possible without exec, which Node 20 lacks.
import { spawn } from "node:child_process";
import { constants } from "node:os";

const FORWARDED = ["SIGINT", "SIGTERM", "SIGHUP"];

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
    let witness = startWitness(child.pid);
    let forwarded = Promise.resolve();
    const sentToGroup = new Set();
    const forward = (signal) => {
      received = signal;
      if (options.killSignal) child.kill(options.killSignal);
      const stopped = witness.stop();
      witness = startWitness(child.pid);
      // Ctrl-C already reaches the child, and a second signal would end it without a graceful shutdown.
      forwarded = forwarded.then(async () => {
        sentToGroup.add(await stopped); // Node may report two signals in any order
        if (!sentToGroup.delete(signal)) child.kill(signal);
      });
    };
    for (const name of FORWARDED) process.on(name, forward);
    child.stdout?.on("data", (text) => (stdout += text));
    child.on("close", (code, signal) => {
      for (const name of FORWARDED) process.off(name, forward);
      void witness.stop().then(() => resolve({ code, signal, received, stdout }));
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

/**
 * Starts a shell that only waits. If a signal ends it, that signal went to the whole process group. If this process is killed, the shell
 * kills the child.
 *
 * @param {number} pid
 * @returns {{ stop(): Promise<string | null> }} `stop` resolves with the signal that had ended the shell.
 */
function startWitness(pid) {
  const shell = spawn("/bin/sh", ["-c", `read -r line || kill -KILL ${pid}`], { stdio: ["pipe", "ignore", "ignore"] });
  const ended = new Promise((resolve) => {
    shell.on("exit", (_, signal) => resolve(signal)).on("error", () => resolve(null));
  });
  shell.stdin.on("error", () => {}); // the shell has already ended
  return {
    stop() {
      shell.stdin.end("\n");
      return ended;
    },
  };
}
