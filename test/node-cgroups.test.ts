import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findHierarchies } from "./real/harness/node/cgroups.ts";

const ALL = "cpuset cpu io memory pids";

/** Imitates cgroup v2 with a process in /slice/scope, whose files differ as given. */
function version2(changes: Record<string, string> = {}) {
  const root = mkdtempSync(join(tmpdir(), "stalewatch-cgroups-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, "slice/scope"), { recursive: true });
  writeFileSync(join(root, "slice/cgroup.procs"), "");
  const own = { "cgroup.controllers": ALL, "cgroup.subtree_control": "", "cpu.max": "max 100000", "cpuset.cpus": "" };
  for (const [name, text] of Object.entries({ ...own, ...changes }))
    writeFileSync(join(root, "slice/scope", name), text);
  return { root, files: { cgroup: "0::/slice/scope", mountinfo: `30 24 0:26 / ${root} rw - cgroup2 cgroup2 rw` } };
}

function version1(hierarchies: readonly string[]) {
  return {
    cgroup: hierarchies.map((controllers, index) => `${index + 1}:${controllers}:/docker/a/job`).join("\n"),
    mountinfo: hierarchies.map((name) => `1 1 0:1 /docker/a /cg/${name} rw - cgroup cgroup rw,${name}`).join("\n"),
  };
}

test("with cgroup v1, a node goes below the cgroups of the process, and needs each hierarchy", () => {
  const others = ["cpu,cpuacct", "cpuset", "memory", "devices", "freezer", "pids"];
  expect(findHierarchies(version1([...others, "name=systemd"]))).toContainEqual({
    controllers: "cpu,cpuacct",
    parent: "/cg/cpu,cpuacct/job",
  });
  expect(() => findHierarchies(version1(others))).toThrow("needs the cgroup hierarchies name=systemd");
});

test.for([
  ["beside a cgroup without limits", {}, "slice"],
  ["below a cgroup that passes its controllers on", { "cgroup.subtree_control": ALL }, "slice/scope"],
] as const)("with cgroup v2, a node goes %s", ([, changes, parent]) => {
  const { root, files } = version2(changes);
  expect(findHierarchies(files)).toEqual([{ controllers: "unified", parent: join(root, parent) }]);
});

test.for([
  [{ "memory.max": "1073741824" }, /would escape the limit memory.max .*systemd-run/],
  [{ "cgroup.controllers": "cpu io memory pids" }, /lacks the controllers cpuset: .*systemd-run/],
] as const)("with cgroup v2, a node does not start with %j", ([changes, error]) => {
  expect(() => findHierarchies(version2(changes).files)).toThrow(error);
});
