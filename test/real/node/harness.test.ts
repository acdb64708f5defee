import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { run } from "../chart/tools.ts";
import { eventually } from "../harness/index.ts";
import { cgroupNames, findHierarchies, processesIn } from "../harness/node/cgroups.ts";
import { RealNode, REGISTRIES, useNode } from "../harness/node/index.ts";
import { NodeNamespace, PATIENCE } from "./node-namespace.ts";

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

function machine(): object {
  const settings = SETTINGS.map((setting) => readFileSync(`/proc/sys/${setting}`, "utf8"));
  return { settings, mounts: readFileSync("/proc/self/mounts", "utf8"), interfaces: readdirSync("/sys/class/net") };
}

function nodesOf(pid: number | undefined): string[] {
  return cgroupNames(findHierarchies()).filter((name) => name.startsWith(`stalewatch-node-${pid}-`));
}

/** Returns the network namespaces of these processes. One without a process and a mount no longer exists. */
function networksOf(pids: readonly (number | string)[]): string[] {
  return pids.flatMap((pid) => {
    try {
      return readlinkSync(`/proc/${pid}/ns/net`);
    } catch {
      return []; // not a process, or it has ended
    }
  });
}

const before = machine();

describe("a real node", () => {
  const node = useNode();

  test("has no route out, and changes nothing on the machine", async () => {
    const routes = (await node().runInNetwork("ip", "route")).trim().split("\n");
    expect(routes.map((route) => route.split(" ")[0])).toEqual(["10.96.0.0/16", "10.200.0.0/24"]);
    expect(machine()).toEqual(before);
  });

  test("starts no pod while its kubelet is paused, and keeps pulling from a registry that hangs", async () => {
    const namespace = await NodeNamespace.create(node(), "paused");
    const reasons = async (): Promise<string[]> => (await namespace.events()).map((event) => event["reason"]);
    {
      using _paused = await node().pauseKubelet();
      await namespace.createJob("hangs", { main: { image: `${REGISTRIES.hanging}/app:v1` } });
      await eventually("the pod has its node", async () => (await reasons()).includes("Scheduled"), PATIENCE);
      expect(readFileSync(`/proc/${await node().pidOf("kubelet")}/status`, "utf8")).toMatch(/^State:\s+T/m);
      expect((await namespace.podIn("Pending"))["status"].containerStatuses).toBeUndefined();
    }
    await eventually("the pull begins", async () => (await reasons()).includes("Pulling"), PATIENCE);
    await namespace.createJob("succeeds");
    await namespace.podIn("Succeeded");
    expect(await reasons()).not.toContain("Failed");
  });
});

test("a component that exits ends the start with its last lines, and leaves nothing", async () => {
  const programs = mkdtempSync(join(tmpdir(), "stalewatch-programs-"));
  onTestFinished(() => rmSync(programs, { recursive: true }));
  writeFileSync(join(programs, "containerd"), "#!/bin/sh\necho 'no snapshotter works'\nexit 1\n", { mode: 0o755 });
  await expect(RealNode.start({ programs })).rejects.toThrow(/containerd has exited.*\nno snapshotter works/);
  expect(nodesOf(process.pid)).toEqual([]);
});

test("after a SIGKILL of its owner and the clean-up, nothing of a node is left", async () => {
  const program = `
    import { RealNode } from "./test/real/harness/node/real-node.ts";
    import { NodeNamespace, WORKS } from "./test/real/node/node-namespace.ts";
    const namespace = await NodeNamespace.create(await RealNode.start(), "killed");
    await namespace.createJob("work", { script: WORKS });
    await namespace.podIn("Running");
    console.log("running");`;
  const owner = spawn(process.execPath, ["--input-type=module", "-e", program], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  onTestFinished(() => void owner.kill("SIGKILL"));
  const exit = once(owner, "exit");
  await Promise.race([once(owner.stdout, "data"), exit]);
  expect(nodesOf(owner.pid)).toHaveLength(1);
  const [name = ""] = nodesOf(owner.pid);
  const networks = new Set(networksOf(processesIn(findHierarchies(), name)));
  expect(networks.size).toBe(2); // of the node and of the pod

  owner.kill("SIGKILL");
  await exit;
  expect(await run(process.execPath, "scripts/node.ts", "--clean")).toContain(`Removed ${name}`);
  expect(nodesOf(owner.pid)).toEqual([]);
  expect(networksOf(readdirSync("/proc")).filter((network) => networks.has(network))).toEqual([]);
  expect(existsSync(join(tmpdir(), name))).toBe(false);
  expect(machine()).toEqual(before);
});
