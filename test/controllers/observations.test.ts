// What a row without a finding says about its objects.
import { describe, expect, it } from "vitest";
import { inspected, operator, pod } from "./inspected.ts";
import { ago, READY, type Shape, widget } from "./small-dumps.ts";

async function observed(...items: readonly object[]) {
  const { status, finding, why, observations } = await inspected([...items, ...operator(), pod()]);
  expect([status, finding]).toEqual([expect.stringMatching(/^(ok|idle)$/), null]);
  if (observations) expect(why).toBe(observations[0]);
  return observations;
}

const owner = (shape: Shape = {}) => widget("run", { created: "20m", ...shape });

function podOfRun(ended: string | undefined, name = "run-0") {
  const ownerReferences = [
    { apiVersion: "example.com/v1", kind: "Widget", name: "run", uid: "Widget-run", controller: true },
  ];
  const state = ended ? { terminated: { exitCode: 0, finishedAt: ago(ended) } } : { running: {} };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: "shop", uid: name, creationTimestamp: ago("20m"), ownerReferences },
    spec: { containers: [{ name: "main" }] },
    status: { phase: ended ? "Succeeded" : "Running", containerStatuses: [{ name: "main", state }] },
  };
}

describe("an owner whose pods have ended", () => {
  const finished = widget("earlier", { created: "2h", status: { ...READY, completionTime: ago("110m") } });

  it("is named", async () => {
    expect(await observed(finished, owner(), podOfRun("10m"))).toEqual([
      "The pods of Widget shop/run have finished, but no status reflects that. The controller may have missed the events",
    ]);
  });

  it.each([
    ["no object of its type has ever finished", [widget("earlier"), owner(), podOfRun("10m")]],
    ["it has finished", [finished, owner({ status: { ...READY, completionTime: ago("10m") } }), podOfRun("10m")]],
    ["its status was written afterwards", [finished, owner({ written: "9m" }), podOfRun("10m")]],
    ["they have only just ended", [finished, owner(), podOfRun("4m")]],
    ["another pod still runs", [finished, owner(), podOfRun("10m"), podOfRun(undefined, "run-1")]],
  ])("is not named if %s", async (_, items) => {
    expect(await observed(...items)).toBeUndefined();
  });
});
