import { readFileSync } from "node:fs";

/** Needs Linux. A process that has ended stays listed until its parent asks for it, which the first process of a container may never do. */
export function isRunning(pid: number): boolean {
  try {
    return !/\) [ZX] /.test(readFileSync(`/proc/${pid}/stat`, "utf8"));
  } catch {
    return false;
  }
}
