import { readFileSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { ControllersReport, ControllerView } from "../../../src/controllers/index.ts";
import { systemClock } from "../../../src/library/base/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { addOperator, refusedLine, registerRoles } from "../../cluster/logs/operators.ts";
import { folderOf } from "../../cluster/sources/files.ts";
import { memoryTerminal } from "../memory-terminal.ts";
import { runCommand } from "../run-command.ts";
import { serve } from "../serve.ts";

let cluster: EmbeddedCluster;
let folder: string;

/** One operator is healthy. The other has left a change waiting for 20 minutes, and its log says why. */
beforeEach(async () => {
  let ageMs = 3_600_000;
  cluster = await EmbeddedCluster.start({
    http: true,
    clock: { ...systemClock, now: () => systemClock.now() - ageMs },
  });
  registerRoles(cluster);
  const healthy = addOperator(cluster, "healthy");
  const refused = addOperator(cluster, "refused");
  ageMs = 1_200_000;
  await refused.change();
  for (ageMs = 600_000; ageMs > 0; ageMs -= 30_000) {
    cluster.writeLog({ namespace: "ops", name: healthy.pod }, "manager", "all is well");
    cluster.writeLog({ namespace: "ops", name: refused.pod }, "manager", refusedLine("refused", " marker"));
  }
  folder = folderOf({ kubeconfig: cluster.kubeconfig() });
  vi.stubEnv("KUBECONFIG", `${folder}/kubeconfig`);
});
afterEach(() => cluster[Symbol.asyncDispose]());

function run(...argv: readonly string[]) {
  return runCommand(argv, memoryTerminal({ KUBECONFIG: `${folder}/kubeconfig` }));
}

function rowOf(json: string, name: string): ControllerView | undefined {
  return (JSON.parse(json) as ControllersReport).controllers.find((row) => row.name === name);
}

/** Returns the flag for a sidecar that gives the report of a command without logs. */
async function sidecarWithoutLogs(): Promise<string> {
  const { out } = await run("controllers", "--no-logs", "-o=json");
  return `--sidecar=${await serve((_, response) => response.end(out))}`;
}

describe("stalewatch controllers --logs", () => {
  it("reads the log of a healthy program, but shows its lines only if it is named", async () => {
    const { out } = await run("controllers", "--logs", "-o=json");
    expect(rowOf(out, "refused")?.log?.lines).toHaveLength(20);
    expect(rowOf(out, "healthy")?.log).toMatchObject({ container: "manager" });
    expect(out).not.toContain("all is well");
    expect((await run("controllers", "healthy", "--logs")).out).toContain("all is well");
  });

  it("reads the logs that a sidecar lacks with the user's permissions", async () => {
    const sidecar = await sidecarWithoutLogs();
    const without = await run("controllers", sidecar, "-o=json");
    expect([rowOf(without.out, "refused")?.finding?.cause, without.err]).toEqual([null, ""]);
    const { out, err } = await run("controllers", sidecar, "--logs", "-o=json");
    expect(rowOf(out, "refused")?.finding?.cause).toBe("forbidden");
    expect(err).toContain("fetching them with your current kubeconfig context");
  });

  it("keeps the report of a sidecar if the user has no cluster", async () => {
    const sidecar = await sidecarWithoutLogs();
    folder = folderOf({ kubeconfig: "{}" });
    vi.stubEnv("KUBECONFIG", `${folder}/kubeconfig`);
    const { out, err } = await run("controllers", sidecar, "--logs", "-o=json");
    expect(rowOf(out, "refused")?.status).toBe("warning");
    expect(err).toContain("logs were not read: ");
  });
});

it("records no text of a controller's log", async () => {
  await run("record", `-o=${folder}/recording.ndjson`, "--for=1s");
  const recording = readFileSync(`${folder}/recording.ndjson`, "utf8");
  expect(recording).toContain("refused");
  expect(recording).not.toContain("marker");
});
