import { readdirSync, readFileSync } from "node:fs";
import { cgroupNames, findHierarchies } from "../harness/node/cgroups.ts";

const SETTINGS = [
  "vm/overcommit_memory",
  "vm/panic_on_oom",
  "kernel/panic",
  "kernel/panic_on_oops",
  "kernel/keys/root_maxkeys",
  "kernel/keys/root_maxbytes",
  "kernel/hostname",
  "net/ipv4/ip_forward",
];

/** Returns what a node must not change. */
export function machineState(): object {
  const settings = SETTINGS.map((setting) => readFileSync(`/proc/sys/${setting}`, "utf8"));
  return { settings, mounts: readFileSync("/proc/self/mounts", "utf8"), interfaces: readdirSync("/sys/class/net") };
}

export function nodesOf(pid: number | undefined): string[] {
  return cgroupNames(findHierarchies()).filter((name) => name.startsWith(`stalewatch-node-${pid}-`));
}
