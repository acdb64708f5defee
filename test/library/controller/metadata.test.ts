import { describe, expect, test } from "vitest";
import {
  addFinalizer,
  controllerRef,
  hasFinalizer,
  removeFinalizer,
  resolveController,
  setOwner,
} from "../../../src/library/controller/index.ts";
import type { KubeObject, OwnerReference } from "../../../src/library/kube/index.ts";
import { MemoryWriter } from "./memory-writer.ts";
import { runNamed, runs } from "./objects.ts";

const owner = runNamed("export");
const reference = {
  apiVersion: "example.com/v1",
  kind: "Run",
  name: "export",
  uid: "uid-export",
  controller: true,
  blockOwnerDeletion: true,
};

describe("an owner", () => {
  test("is referenced by kind, name and UID", () => {
    expect(controllerRef(owner, runs)).toEqual(reference);
  });

  test("determines the namespace; the original draft does not change", () => {
    const draft = { metadata: { name: "child" }, spec: { size: 1 } };
    expect(setOwner(draft, owner, runs)).toEqual({
      metadata: { name: "child", namespace: "shop", ownerReferences: [reference] },
      spec: { size: 1 },
    });
    expect(draft.metadata).toEqual({ name: "child" });
  });

  test("is added to the other references once", () => {
    const other = { apiVersion: "v1", kind: "ConfigMap", name: "input", uid: "uid-input" };
    const owned = setOwner({ metadata: { ownerReferences: [other, reference] } }, owner, runs);
    expect(owned.metadata.ownerReferences).toEqual([other, reference]);
  });

  test("cannot be a second controller", () => {
    const other = { ...reference, name: "other", uid: "uid-other" };
    expect(() => setOwner({ metadata: { ownerReferences: [other] } }, owner, runs)).toThrow(
      /already has Run other as its controller/,
    );
    const notController = { ...other, controller: false };
    expect(() => setOwner({ metadata: { ownerReferences: [notController] } }, owner, runs)).not.toThrow();
  });

  test("cannot be in another namespace", () => {
    expect(() => setOwner({ metadata: { namespace: "other" } }, owner, runs)).toThrow(
      /runs.v1.example.com shop\/export cannot own an object in namespace other/,
    );
    expect(() => setOwner({ metadata: { namespace: "shop" } }, owner, runs)).not.toThrow();
  });
});

describe("a finalizer", () => {
  const held = runNamed("export", { finalizers: ["a", "b"] });

  test("is found", () => {
    expect(hasFinalizer(held, "a")).toBe(true);
    expect(hasFinalizer(owner, "a")).toBe(false);
  });

  test("is added and removed with the resourceVersion as a precondition", async () => {
    const writer = new MemoryWriter();
    await addFinalizer(writer, runs, held, "c");
    await removeFinalizer(writer, runs, held, "a");
    expect(writer.calls.map(({ key, body, options }) => [key, body, options])).toEqual([
      ["shop/export", { metadata: { finalizers: ["a", "b", "c"] } }, { resourceVersion: "7" }],
      ["shop/export", { metadata: { finalizers: ["b"] } }, { resourceVersion: "7" }],
    ]);
  });

  test("is not patched if nothing changes", async () => {
    const writer = new MemoryWriter();
    expect(await addFinalizer(writer, runs, held, "a")).toBeUndefined();
    expect(await removeFinalizer(writer, runs, held, "c")).toBeUndefined();
    expect(writer.calls).toEqual([]);
  });
});

function jobOf(...ownerReferences: OwnerReference[]): KubeObject {
  return { metadata: { name: "job", namespace: "shop", uid: "j", resourceVersion: "1", ownerReferences } };
}

describe("resolveController", () => {
  const lister = { get: (key: unknown) => (key === "shop/export" ? owner : undefined) };

  test("finds the controller, whatever version of its API the reference contains", () => {
    const dependent = jobOf({ ...reference, apiVersion: "example.com/v2" });
    expect(resolveController(dependent, { resource: runs, lister })).toBe(owner);
  });

  test.each<[string, OwnerReference[]]>([
    ["a deleted owner with the same name", [{ ...reference, uid: "uid-deleted" }]],
    ["an object that is not cached", [{ ...reference, name: "import" }]],
    ["another kind", [{ ...reference, kind: "Walk" }]],
    ["another API group", [{ ...reference, apiVersion: "example.org/v1" }]],
    ["the core group", [{ ...reference, apiVersion: "v1" }]],
    ["an owner that is not the controller", [{ ...reference, controller: false }]],
    ["nothing", []],
  ])("returns undefined for a reference to %s", (_, references) => {
    expect(resolveController(jobOf(...references), { resource: runs, lister })).toBeUndefined();
  });

  test("looks up a cluster-scoped owner without a namespace", () => {
    const keys: unknown[] = [];
    const recording = { get: (key: unknown) => void keys.push(key) };
    resolveController(jobOf(reference), { resource: { ...runs, namespaced: false }, lister: recording });
    expect(keys).toEqual(["export"]);
  });
});
