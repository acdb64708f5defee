import { readdirSync, readFileSync } from "node:fs";

interface ProcessStat {
  readonly pid: number;
  readonly parent: number;
  readonly session: number;
}

/**
 * Returns the processes in the session of `leader`, and all that these have started. A process group is not enough: `timeout` and shells
 * with job control start their own. Returns none on a system without /proc.
 */
export function descendantsOf(leader: number): readonly number[] {
  const all = processes();
  const found = new Set(all.filter(({ session }) => session === leader).map(({ pid }) => pid));
  // The loop also visits what it adds.
  for (const known of found) {
    for (const { pid, parent } of all) if (parent === known) found.add(pid);
  }
  return [...found];
}

/** Returns the first word of the command line of each child of a process. Returns none on a system without /proc. */
export function programsStartedBy(parent: number): readonly string[] {
  const children = processes().filter((stat) => stat.parent === parent);
  return children.flatMap(({ pid }) => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, "utf8").split("\0", 1);
    } catch {
      return []; // it has ended
    }
  });
}

function processes(): readonly ProcessStat[] {
  try {
    return readdirSync("/proc")
      .filter((name) => /^\d+$/.test(name))
      .flatMap((name) => readStat(Number(name)) ?? []);
  } catch {
    return [];
  }
}

function readStat(pid: number): ProcessStat | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    // The name before these fields may contain spaces and parentheses.
    const [, parent, , session] = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    return { pid, parent: Number(parent), session: Number(session) };
  } catch {
    return undefined; // it has ended
  }
}
