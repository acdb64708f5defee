// Cleans up even if this process is killed with SIGKILL, which no handler can catch.
//
// Suppose that a CI job times out in the middle of a trial. etcd and the operator run in their own sessions, so they'd
// survive. Each therefore has a shell that blocks on a pipe from us. When we die, the pipe closes, and the shell runs
// its script.
import { spawn } from "node:child_process";
import type { Socket } from "node:net";

/** Kills the process group of a leader, and on Linux also the other groups of its session. */
export const KILL_SESSION: string = `kill -KILL "-$TARGET"
for stat in /proc/[0-9]*/stat; do
  read -r line <"$stat" || continue
  set -- \${line##*) }
  [ "$4" = "$TARGET" ] && kill -KILL "\${line%% *}"
done`;

/** Pauses first, so that the processes that write to the folder are gone. */
export const REMOVE_FOLDER = `sleep 1; chmod -R u+w "$TARGET"; rm -rf "$TARGET"`;

/** Starts a shell that runs `script` when this process ends, with `target` in $TARGET. Disposing cancels it. */
export function startWatchdog(script: string, target: string): Disposable {
  const env = { PATH: process.env["PATH"], TARGET: target };
  // Give it its own session, so that it survives a signal to the CI job's process group.
  const shell = spawn("sh", ["-c", `read _; ${script}`], { env, stdio: ["pipe", "ignore", "ignore"], detached: true });
  // Without sh, we only clean up on a normal exit.
  shell.once("error", () => {});
  shell.unref();
  (shell.stdin as Socket | null)?.unref();
  return { [Symbol.dispose]: () => void shell.kill("SIGKILL") };
}
