// Cleans up after this process has been killed with SIGKILL, which no handler sees.
import { spawn } from "node:child_process";
import type { Socket } from "node:net";

/** Kills the process group of a leader, and on Linux also the other groups of its session. */
export const KILL_SESSION: string = `kill -KILL "-$TARGET"
for stat in /proc/[0-9]*/stat; do
  read -r line <"$stat" || continue
  set -- \${line##*) }
  [ "$4" = "$TARGET" ] && kill -KILL "\${line%% *}"
done`;

/** The pause lets the processes that write there end first. */
export const REMOVE_FOLDER = `sleep 1; chmod -R u+w "$TARGET"; rm -rf "$TARGET"`;

/** Starts a shell that waits for its standard input to close, which happens when this process ends, and then runs a script. Disposing cancels that. */
export function startWatchdog(script: string, target: string): Disposable {
  const env = { PATH: process.env["PATH"], TARGET: target };
  // In a session of its own, it survives a signal to the process group of a CI job.
  const shell = spawn("sh", ["-c", `read _; ${script}`], { env, stdio: ["pipe", "ignore", "ignore"], detached: true });
  // A system without sh has only the cleanup at a normal exit.
  shell.once("error", () => {});
  shell.unref();
  (shell.stdin as Socket | null)?.unref();
  return { [Symbol.dispose]: () => void shell.kill("SIGKILL") };
}
