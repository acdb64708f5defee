// What a row without a finding says about its objects.
import { describe, expect, it } from "vitest";
import { inspected, operator, pod } from "./inspected.ts";
import { ago, condition, READY, type Shape, widget } from "./small-dumps.ts";

async function observed(...items: readonly object[]) {
  const { status, finding, why, observations } = await inspected([...items, ...operator(), pod()]);
  expect([status, finding]).toEqual([expect.stringMatching(/^(ok|idle)$/), null]);
  if (observations) expect(why).toBe(observations[0]);
  return observations;
}

function failing(name: string, created: string, message = `pods "${name}-0" is forbidden: exceeded quota: cpu`) {
  const conditions = [{ ...condition("Ready", "False", created, "PodRejected"), message }];
  return widget(name, { created, status: { observedGeneration: 1, conditions } });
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

describe("objects that fail alike", () => {
  const others = [widget("old"), failing("first", "30m"), failing("second", "20m")];

  it("are quoted", async () => {
    expect(await observed(...others, failing("third", "10m"))).toEqual([
      'The 3 newest Widget objects fail alike. Widget shop/third says: pods "third-0" is forbidden: exceeded quota: cpu',
    ]);
  });

  it.each([
    ["quota", "10m"],
    ["quota", "40m"],
    ["for", "10m"],
  ])("are quoted if the message has the name %s of one by chance, which is %s old", async (name, created) => {
    expect(await observed(...others, failing(name, created))).toEqual([expect.stringMatching(/^The 3 newest/)]);
  });

  it("are quoted without a credential", async () => {
    const all = ["first", "second", "third"].map((name) => failing(name, "10m", "login: password=secret"));
    expect((await observed(...all))?.[0]).toMatch(/says: login: password=\*\*\*$/);
  });

  it.each([
    ["there are only two", []],
    ["one has another message", [failing("third", "10m", "the image is missing")]],
    ["one has its name in place of a word", [failing("gpu", "10m", 'pods "gpu-0" is forbidden: exceeded quota: gpu')]],
    ["one is hours old", [failing("third", "4h")]],
    ["a newer one is ready", [failing("third", "10m"), widget("fourth", { created: "5m" })]],
  ])("are not quoted if %s", async (_, more) => {
    expect(await observed(...others, ...more)).toBeUndefined();
  });
});

describe("an owner whose pods have ended", () => {
  const finished = widget("earlier", { created: "2h", status: { ...READY, completionTime: ago("110m") } });

  it("is named", async () => {
    expect(await observed(finished, owner(), podOfRun("10m"))).toEqual([
      "The pods of Widget shop/run have ended, but no status says so. It may have missed their end",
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
