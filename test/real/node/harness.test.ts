import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { eventually } from "../harness/index.ts";
import { RealNode, REGISTRIES, useNode } from "../harness/node/index.ts";
import { machineState, nodesOf } from "./machine-state.ts";
import { NodeNamespace, PATIENCE } from "./node-namespace.ts";
import { expectSameContainers } from "./race-container.ts";
import { describeSimulationContract } from "./simulation-contract.ts";

const before = machineState();

describe("a real node", () => {
  const node = useNode();

  test("has no route out, and changes nothing on the machine", async () => {
    const routes = (await node().runInNetwork("ip", "route")).trim().split("\n");
    expect(routes.map((route) => route.split(" ")[0])).toEqual(["10.96.0.0/16", "10.200.0.0/24"]);
    expect(machineState()).toEqual(before);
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

  test("gives a container the same as race --install gives its program", () => expectSameContainers(node()));

  describeSimulationContract(node);
});

test("a component that exits ends the start with its last lines, and leaves nothing", async () => {
  const programs = mkdtempSync(join(tmpdir(), "stalewatch-programs-"));
  onTestFinished(() => rmSync(programs, { recursive: true }));
  writeFileSync(join(programs, "containerd"), "#!/bin/sh\necho 'no snapshotter works'\nexit 1\n", { mode: 0o755 });
  await expect(RealNode.start({ programs })).rejects.toThrow(/containerd has exited.*\nno snapshotter works/);
  expect(nodesOf(process.pid)).toEqual([]);
});
