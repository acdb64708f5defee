import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { eventually } from "../daemon.ts";

/** A cgroup hierarchy, and the cgroup in it below which nodes get theirs. */
export interface Hierarchy {
  /** As in /proc/self/cgroup, such as `cpu,cpuacct` or `name=systemd`. `unified` stands for cgroup v2. */
  readonly controllers: string;
  readonly parent: string;
}

/** The texts of /proc/self/cgroup and /proc/self/mountinfo. */
export interface ProcessFiles {
  readonly cgroup: string;
  readonly mountinfo: string;
}

const NEEDED_IN_V1 = ["cpu", "cpuacct", "cpuset", "memory", "devices", "freezer", "pids", "name=systemd"];
const NEEDED_IN_V2 = ["cpu", "cpuset", "memory", "pids"];
const LIMITS_IN_V2 = ["cpu.max", "cpuset.cpus", "memory.max", "memory.high", "pids.max", "io.max"];
const DELEGATE = "run the command with: systemd-run --scope -p Delegate=yes -p TasksMax=infinity";

/** Returns where the cgroups of a node go, so that the limits of this process hold for it. Throws if the kubelet could not use them. */
export function findHierarchies(files: ProcessFiles = ownFiles()): Hierarchy[] {
  const mounted = mountedHierarchies(files);
  const version1 = mounted.filter(({ controllers }) => controllers !== "unified");
  const present = new Set(version1.flatMap(({ controllers }) => controllers.split(",")));
  const unified = mounted.find(({ controllers }) => controllers === "unified");
  if (unified && !present.has("memory")) return [{ ...unified, parent: parentInV2(unified.parent) }];
  const missing = NEEDED_IN_V1.filter((controller) => !present.has(controller));
  if (missing.length > 0) throw new Error(`the kubelet needs the cgroup hierarchies ${missing.join(", ")}: mount them`);
  return version1;
}

function ownFiles(): ProcessFiles {
  return { cgroup: read("/proc/self", "cgroup"), mountinfo: read("/proc/self", "mountinfo") };
}

/** The parent of each is the cgroup of the process itself. */
function mountedHierarchies({ cgroup, mountinfo }: ProcessFiles): Hierarchy[] {
  const mounts = mountinfo.split("\n").map((line) => {
    const [place = "", source = ""] = line.split(" - ");
    const [root = "", point = ""] = place.split(" ").slice(3);
    const [type, , options = ""] = source.split(" ");
    return { root, point, type, options: options.split(",") };
  });
  return cgroup.split("\n").flatMap((line) => {
    const [, controllers, path = ""] = /^\d+:([^:]*):(.*)$/.exec(line) ?? [];
    if (controllers === undefined) return [];
    const mount = mounts.findLast(({ type, options }) => {
      if (controllers === "") return type === "cgroup2";
      return type === "cgroup" && controllers.split(",").every((controller) => options.includes(controller));
    });
    if (!mount) return [];
    return [{ controllers: controllers || "unified", parent: join(mount.point, relative(mount.root, path)) }];
  });
}

/**
 * In cgroup v2, only the root can both contain processes and pass controllers to its children. Elsewhere the node goes beside the cgroup
 * of this process, which keeps all limits only if that cgroup has none of its own.
 */
function parentInV2(own: string): string {
  const missingIn = (file: string): string[] => {
    const present = read(own, file).split(" ");
    return NEEDED_IN_V2.filter((controller) => !present.includes(controller));
  };
  if (missingIn("cgroup.subtree_control").length === 0) return own;
  const missing = missingIn("cgroup.controllers");
  if (missing.length > 0) throw new Error(`the cgroup ${own} lacks the controllers ${missing.join(", ")}: ${DELEGATE}`);
  if (!existsSync(join(dirname(own), "cgroup.procs"))) {
    throw new Error(
      `the cgroup ${own} passes no controllers to children: in a container, run scripts/ci/nest-cgroup.sh`,
    );
  }
  const limit = LIMITS_IN_V2.find((file) => existsSync(join(own, file)) && !/^(max|$)/.test(read(own, file)));
  if (limit) throw new Error(`a node would escape the limit ${limit} of the cgroup ${own}: ${DELEGATE}`);
  return dirname(own);
}

/** Creates the cgroup with this name in each hierarchy. */
export function createCgroups(hierarchies: readonly Hierarchy[], name: string): void {
  for (const { controllers, parent } of hierarchies) {
    const cgroup = join(parent, name);
    try {
      mkdirSync(cgroup);
    } catch (cause) {
      const { code } = cause as NodeJS.ErrnoException;
      throw new Error(`cannot create a cgroup in ${parent} (${code}): a container must be privileged`, { cause });
    }
    const own = controllers.split(",");
    // By default, all processes of the node together would get as much CPU time as one process beside them.
    if (own.includes("cpu")) writeFileSync(join(cgroup, "cpu.shares"), "8192");
    if (own.includes("unified")) writeFileSync(join(cgroup, "cpu.weight"), "800");
    if (!own.includes("cpuset")) continue;
    for (const file of ["cpuset.cpus", "cpuset.mems"]) writeFileSync(join(cgroup, file), read(parent, file));
  }
}

/** Kills all processes in the cgroups with this name, and removes them. */
export async function removeCgroups(hierarchies: readonly Hierarchy[], name: string): Promise<void> {
  const remove = (): true => {
    for (const pid of processesIn(hierarchies, name)) process.kill(pid, "SIGKILL");
    for (const cgroup of cgroupsOf(hierarchies, name)) rmdirSync(cgroup);
    return true;
  };
  // An attempt fails while processes are ending.
  await eventually(`the cgroups ${name} are removed`, remove, { timeoutMs: 120_000 });
}

/** Returns the process IDs as this process knows them. */
export function processesIn(hierarchies: readonly Hierarchy[], name: string): number[] {
  const lines = cgroupsOf(hierarchies, name).flatMap((cgroup) => read(cgroup, "cgroup.procs").split("\n"));
  // The kernel writes 0 for a process in a namespace that this process cannot see.
  return [...new Set(lines.map(Number))].filter((pid) => pid > 0);
}

/** Returns the names of the cgroups below the parents. */
export function cgroupNames(hierarchies: readonly Hierarchy[]): string[] {
  return [...new Set(hierarchies.flatMap(({ parent }) => childrenOf(parent)))];
}

/** Children come before their parent. */
function cgroupsOf(hierarchies: readonly Hierarchy[], name: string): string[] {
  return hierarchies.flatMap(({ parent }) => treeOf(join(parent, name)));
}

function treeOf(cgroup: string): string[] {
  if (!existsSync(cgroup)) return [];
  return [...childrenOf(cgroup).flatMap((child) => treeOf(join(cgroup, child))), cgroup];
}

function childrenOf(cgroup: string): string[] {
  const entries = readdirSync(cgroup, { withFileTypes: true });
  return entries.filter((entry) => entry.isDirectory()).map((entry) => entry.name);
}

function read(folder: string, file: string): string {
  return readFileSync(join(folder, file), "utf8").trim();
}
