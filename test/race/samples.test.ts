import { describe, expect, it, onTestFinished } from "vitest";
import { Api, type SampleFile } from "../../src/race/trial/index.ts";
import { Samples } from "../../src/race/trial/samples.ts";
import { type Transport, VirtualClock } from "../../src/runtime/base/index.ts";
import { openEmbedded } from "../../src/testing/trial-cluster.ts";
import { TASK, TASKS } from "./controllers.ts";

const SETTINGS = { apiVersion: "settings.example.com/v1", kind: "Settings" };

/** `change` stands in for what only a real API server does. */
async function open(
  change: (inner: Transport) => Transport["exchange"] = (inner) => (request) => inner.exchange(request),
) {
  const clock = new VirtualClock();
  const cluster = await openEmbedded([TASKS], clock);
  onTestFinished(async () => await cluster[Symbol.asyncDispose]());
  const api = new Api({ exchange: change(cluster.transport), close: () => Promise.resolve() }, clock);
  const notes: string[] = [];
  return { api, notes, samples: new Samples(api, cluster, (note) => notes.push(note)) };
}

describe("a sample", () => {
  it.each([
    [SETTINGS, "does not serve the Settings of settings.example.com/v1 in old.yaml"],
    [{ ...TASK, metadata: {} }, "has refused the Task in old.yaml"],
  ])("with %j is an error, unless its kustomization does not list it", async (object, problem) => {
    const { samples, notes } = await open();
    const sample: SampleFile = { name: "old.yaml", objects: [object, TASK] };
    await expect(samples.apply(sample)).rejects.toThrow(problem);
    await samples.apply({ ...sample, isUnlisted: true });
    const skipping = "skipping an object that the kustomization does not list: the API server";
    expect(notes).toEqual([expect.stringContaining(`${skipping} ${problem}`)]);
    expect(samples.applied).toMatchObject([{ draft: TASK }]);
  });

  it("that is not listed does not hide a fault of the cluster", async () => {
    const { samples } = await open(() => () => Promise.reject(new Error("connection lost")));
    await expect(samples.apply({ name: "old.yaml", objects: [TASK], isUnlisted: true })).rejects.toThrow("lost");
  });

  it("of another version changes the object", async () => {
    const writes: string[] = [];
    const { api, samples } = await open((inner) => (request) => {
      if (request.method !== "GET") writes.push(`${request.method} ${request.path}`);
      const body = typeof request.body === "string" ? { body: request.body.replace("/v2", "/v1") } : {};
      return inner.exchange({ ...request, ...body, path: request.path.replace("/v2", "/v1") });
    });
    await samples.apply({ name: "v1.yaml", objects: [{ ...TASK, spec: { old: 1 } }] });
    await samples.apply({ name: "v2.yaml", objects: [{ ...TASK, apiVersion: "example.com/v2", spec: { size: 2 } }] });
    const path = "/apis/example.com/v2/namespaces/default/tasks/a";
    expect(writes).toEqual(["POST /apis/example.com/v1/namespaces/default/tasks", `PATCH ${path}`]);
    expect((await api.require("GET", path))["spec"]).toEqual({ size: 2 });
    expect(samples.applied).toMatchObject([{ path }]);
  });

  it("gets a note for an unknown field, and none for other warnings", async () => {
    const warning = String.raw`299 - "example.com/v1 Task is deprecated", 299 - "unknown field \"spec.replcas\""`;
    const { samples, notes } = await open((inner) => async (request) => ({
      ...(await inner.exchange(request)),
      headers: { warning },
    }));
    await samples.apply({ name: "a.yaml", objects: [TASK] });
    expect(notes).toEqual(['the API server has dropped the unknown field "spec.replcas" of the Task in a.yaml']);
  });
});
