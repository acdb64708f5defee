import { join } from "node:path";
import { Readable } from "node:stream";
import { utimesSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { folderOf, jsonList, NOW, wireJob, type WireObject } from "../files.ts";
import { after } from "../recording/recordings.ts";
import { controllersInFiles } from "../../../reports/reports.ts";
import type { ControllersReport } from "../../../../src/controllers/index.ts";

type Options = Partial<Parameters<typeof controllersInFiles>[0]>;

/** Evaluates them at minute 60. */
function reportFor(objects: readonly WireObject[], more: Options = {}): Promise<ControllersReport> {
  const stdin = Readable.from([Buffer.from(jsonList(objects))]);
  return controllersInFiles({ paths: ["-"], stdin, now: NOW, profiles: [], namespaces: [], limit: 10, ...more });
}

function rows({ controllers }: ControllersReport): readonly string[] {
  return controllers.map(({ name, status, waiting }) => `${name} ${status} ${waiting}`);
}

function meta(name: string, minute: number, more: object = {}): WireObject["metadata"] {
  return { name, namespace: "shop", uid: name, resourceVersion: "10", creationTimestamp: after(minute), ...more };
}

const managedFields = [
  { manager: "kubectl", time: after(50), fieldsV1: { "f:spec": {} } },
  { manager: "kube-controller-manager", time: after(1), fieldsV1: { "f:status": {} } },
];

/** It was changed at minute 50. */
function deployment(name: string, observedGeneration: number, more: object = { managedFields }): WireObject {
  const metadata = meta(name, 0, { generation: 2, ...more });
  return { apiVersion: "apps/v1", kind: "Deployment", metadata, spec: { replicas: 1 }, status: { observedGeneration } };
}

function lease(name: string, minute = 60): WireObject {
  const spec = { holderIdentity: "a", leaseDurationSeconds: 15, renewTime: after(minute) };
  const metadata = meta(name, 0, { namespace: "kube-system" });
  return { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata, spec };
}

function pod(name: string, minute: number, spec: object = {}, more: object = {}): WireObject {
  const metadata = meta(name, minute, more);
  return { apiVersion: "v1", kind: "Pod", metadata, spec: { schedulerName: "default-scheduler", ...spec }, status: {} };
}

const manager = lease("kube-controller-manager");

describe("the controllers in a dump", () => {
  it.each([
    [1, "deployment critical 2"],
    [2, "deployment ok 0"],
  ])("have a row only for its types (observedGeneration %i)", async (observed, row) => {
    const report = await reportFor([deployment("a", observed), deployment("b", observed), manager]);
    expect(rows(report)).toEqual([row]);
    expect(report).toMatchObject({ at: after(60), atSource: "newest time in the dump", notes: [], unread: [] });
  });

  it("are checked next to an object whose JSON is too deep, which is named", async () => {
    const annotations = { state: `{"seen":${"[".repeat(5_000)}${"]".repeat(5_000)}}` };
    const objects = [deployment("a", 1), deployment("b", 1), deployment("deep", 1, { annotations }), manager];
    const profile = { group: "apps", resource: "deployments", lease: "kube-controller-manager" };
    const report = await reportFor(objects, { profiles: [{ ...profile, paused: ["metadata.annotations[state].x"] }] });
    expect(rows(report)).toEqual(["deployment warning 2"]);
    expect(report.unread).toMatchObject([{ what: "deployments.apps", required: true }]);
    expect(report.unread[0]?.message).toMatch(/^Deployment shop\/deep in .* deeper than 100 levels/);
  });

  it("are evaluated as of --at", async () => {
    const report = await reportFor([deployment("a", 1), deployment("b", 1)], { at: Date.parse(after(51)) });
    expect(rows(report)).toEqual(["deployment pending 2"]);
    expect(report.controllers[0]?.waitingObjects[0]).toMatchObject({ ageSeconds: 59 });
  });

  it("are unknown without managedFields, and the report says how to get them", async () => {
    const report = await reportFor([deployment("a", 1, {}), deployment("b", 1, {}), manager]);
    expect(rows(report)).toEqual(["deployment unknown 2"]);
    expect(report.unread).toMatchObject([{ what: "deployments.apps", required: true }]);
    expect(report.unread[0]?.message).toContain("--show-managed-fields");
  });

  it.each([
    ["an older pod was bound", 40, {}, "critical"],
    ["a newer pod was bound", 55, {}, "warning"],
    ["a newer pod is static", 55, { annotations: { "kubernetes.io/config.mirror": "x" } }, "critical"],
    [
      "a newer pod named its node",
      55,
      { managedFields: [{ fieldsV1: { "f:spec": { "f:nodeName": {} } } }] },
      "critical",
    ],
  ])("include the scheduler: %s", async (_, minute, more, status) => {
    const bound = pod("bound", minute, { nodeName: "n" }, more);
    const report = await reportFor([pod("a", 50), pod("b", 50), bound, lease("kube-scheduler")]);
    expect(rows(report)).toEqual([`default-scheduler ${status} 2`]);
    expect(report.controllers[0]?.objects.total).toBe(2);
  });

  it("include the Job controller", async () => {
    const report = await reportFor([wireJob("a", { status: {} }), wireJob("b", { status: {} }), manager]);
    expect(rows(report)).toEqual(["job critical 2"]);
  });

  it("use the newest version of a duplicate", async () => {
    const newer = deployment("a", 2, { resourceVersion: "11" });
    expect((await reportFor([newer, deployment("a", 1)])).controllers).toMatchObject([{ waiting: 0 }]);
  });

  it("use the newest version of a pod that was bound", async () => {
    const bound = ["a", "b"].map((name) => pod(name, 50, { nodeName: "n" }, { resourceVersion: "11" }));
    expect((await reportFor([...bound, pod("a", 50), pod("b", 50)])).controllers).toMatchObject([{ waiting: 0 }]);
  });

  it.each([
    ["a", []],
    ["of-another-cluster", [{ what: "files", required: true }]],
  ])("are incomplete only if a duplicate has another UID (%s)", async (uid, unread) => {
    const report = await reportFor([deployment("a", 1), deployment("a", 2, { uid, resourceVersion: "11" })]);
    expect(report).toMatchObject({ notes: unread.map(() => expect.stringContaining("is a duplicate")), unread });
  });

  it.each([
    ["MODIFIED", "deployment critical 2"],
    ["DELETED", "deployment idle 0"],
  ])("follow the watch event %s, wherever it is", async (type, row) => {
    const objects = [deployment("a", 1), deployment("b", 1)];
    const events = objects.map((object) => ({ type, object }));
    for (const all of [
      [...objects, ...events],
      [...events, ...objects],
    ]) {
      const stdin = Readable.from([Buffer.from(jsonList([...all, manager]))]);
      expect(rows(await reportFor([], { stdin }))).toEqual([row]);
    }
  });

  it("name one command for a new dump", async () => {
    const stdin = Readable.from([Buffer.from("Name:   web\n")]);
    await expect(reportFor([], { stdin })).rejects.toThrow(
      /^standard input: is the output of kubectl describe: create a dump with kubectl get deployments[^:]*$/,
    );
  });

  it("are not blamed for the time between two files", async () => {
    const folder = folderOf({
      "a.json": jsonList([deployment("a", 1), deployment("b", 1), lease("kube-controller-manager", 51)]),
      "b.json": jsonList([lease("other")]),
    });
    const paths = ["a.json", "b.json"].map((name) => join(folder, name));
    for (const path of paths) utimesSync(path, NOW / 1_000, NOW / 1_000);
    const report = await reportFor([], { paths });
    expect(rows(report)).toEqual(["deployment pending 2"]);
    expect(report).toMatchObject({ oldestAt: after(51), at: after(60) });
  });

  it.each<[string, readonly WireObject[], Options]>([
    ["no objects", [], {}],
    ["only leases", [manager], {}],
    ["only a manifest", [{ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "a" }, spec: {} }], {}],
    ["only another namespace", [deployment("a", 2)], { namespaces: ["other"] }],
  ])("are not an all-clear if it has %s", async (_, objects, options) => {
    await expect(reportFor(objects, options)).rejects.toMatchObject({ code: "NO_OBJECTS" });
  });
});
