// Runs after the suites that start a node, because each start would remove the abandoned one.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, readlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { run } from "../../real/chart/tools.ts";
import { findHierarchies, processesIn } from "../../real/harness/node/cgroups.ts";
import { machineState, nodesOf } from "../../real/node/machine-state.ts";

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

test("after a SIGKILL of its owner and the clean-up, nothing of a node is left", async () => {
  const before = machineState();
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
  expect(machineState()).toEqual(before);
});
