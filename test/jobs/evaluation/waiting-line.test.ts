import { describe, expect, it } from "vitest";
import { type Job, type Pod, resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { job, meta } from "../../cluster/builders.ts";
import { condition, findingAt, podOf, time } from "../../checks/scene.ts";
import { iso } from "../cronjobs/scene.ts";
import { addJob, addPod, LiveEvaluation } from "../rig.ts";

const MINUTE = 60;
const FULL = "0/3 nodes are available: 3 Insufficient memory.";

/** A Job without an owner that was created in this minute, and whose pod got a node in that one or still waits for that reason. */
function inLine(name: string, created: number, outcome: number | string): { job: Job; pod: Pod } {
  const creationTimestamp = time(created * MINUTE);
  const metadata = meta(name, { creationTimestamp, labels: { app: "e2e" } });
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "Job", name, uid: metadata.uid, controller: true }];
  const waits = typeof outcome === "string";
  const scheduled = waits
    ? condition("PodScheduled", created * MINUTE, { status: "False", reason: "Unschedulable", message: outcome })
    : condition("PodScheduled", outcome * MINUTE);
  return {
    job: { ...job(), metadata, status: { startTime: creationTimestamp, active: 1, ready: waits ? 0 : 1 } },
    pod: podOf({
      metadata: meta(`${name}-x`, { creationTimestamp, ownerReferences }),
      status: { phase: waits ? "Pending" : "Running", conditions: [scheduled] },
    }),
  };
}

describe("an unschedulable Job in a line", () => {
  it.each([
    ["an earlier Job got a node after 20 minutes", 50, FULL, inLine("e2e-btf7q", -10, 10)],
    ["an earlier Job waited as long before this one existed", 40, FULL, inLine("e2e-btf7q", -100, -80)],
    ["an earlier Job waited for five hours", 70, FULL, inLine("e2e-btf7q", -290, 10)],
    ["the earlier Job still waits", 15, FULL, inLine("e2e-btf7q", -10, FULL)],
    ["the earlier Job did not have to wait", 15, FULL, inLine("e2e-btf7q", -10, -10)],
    ["a later Job has overtaken it", 15, FULL, inLine("e2e-btf7q", 1, 10)],
    ["the earlier Job is of another tool", 15, FULL, inLine("lint-btf7q", -10, 10)],
    [
      "room is not what it lacks",
      15,
      "0/3 nodes are available: 3 node(s) had untolerated taint.",
      inLine("e2e-btf7q", -10, 10),
    ],
  ])("if %s, is stuck after %i minutes", (_, minutes, message, other) => {
    const own = inLine("e2e-jr95p", 0, message);
    const scene = { job: own.job, jobs: [other.job], pods: [own.pod, other.pod] };
    expect(findingAt(scene, minutes * MINUTE - 1)).toMatchObject({ check: "unschedulable", state: "pending" });
    expect(findingAt(scene, minutes * MINUTE)).toMatchObject({ check: "unschedulable", state: "stuck" });
  });

  it("is no longer stuck in a sidecar when the line moves again", async () => {
    await using cluster = await EmbeddedCluster.start();
    await using live = await LiveEvaluation.start(cluster);
    const scheduled = (more: object) => [
      { type: "PodScheduled", lastTransitionTime: iso(cluster.clock.now()), status: "True", ...more },
    ];
    for (const name of ["e2e-btf7q", "e2e-jr95p"]) {
      const conditions = scheduled({ status: "False", reason: "Unschedulable", message: FULL });
      const { uid } = addJob(cluster, name, { status: { startTime: iso(cluster.clock.now()), active: 1, ready: 0 } });
      addPod(cluster, name, uid, { status: { phase: "Pending", conditions } });
    }
    const own = () => live.states().filter((line) => line.startsWith("e2e-jr95p"));
    await cluster.settle({ advance: 20 * 60_000 });
    expect(own()).toEqual(["e2e-jr95p unschedulable stuck warning"]);
    cluster.objects.patch(resources.pods, "e2e-btf7q-x", { status: { phase: "Running", conditions: scheduled({}) } });
    cluster.objects.patch(resources.jobs, "e2e-btf7q", { status: { ready: 1 } });
    await cluster.settle({ advance: 1_000 });
    expect(own()).toEqual(["e2e-jr95p unschedulable pending warning"]);
    await cluster.settle({ advance: 40 * 60_000 });
    expect(own()).toEqual(["e2e-jr95p unschedulable stuck warning"]);
  });
});
