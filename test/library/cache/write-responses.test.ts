import { expect, it } from "vitest";
import { selectionOf } from "../../../src/library/cache/write-responses.ts";
import { type KubeObject, metadataOf, type Resource, resources, type Scope } from "../../../src/library/kube/index.ts";

const { pods } = resources;
const effectsOn = (cached: Resource, scope: Scope) => selectionOf(cached, scope).effectOf;
const pod = (metadata: object = {}, spec: object = {}) =>
  ({ metadata: { name: "a", uid: "u", resourceVersion: "5", ...metadata }, spec }) as KubeObject;
const deleted = { deletionTimestamp: "2026-01-01T00:00:00Z" };

it.each<[Scope, KubeObject, string]>([
  [{ labelSelector: "app" }, pod({ labels: { app: "shop" } }), "stored"],
  [{ labelSelector: "app" }, pod(), "unselected"],
  [{ fieldSelector: "spec.nodeName=n" }, pod({}, { nodeName: "n" }), "stored"],
  [{ fieldSelector: "spec.nodeName=n" }, pod(), "unselected"],
  [{ fieldSelector: "spec.nodeName!=n" }, pod(), "stored"],
  [{ fieldSelector: "spec.hostNetwork=true" }, pod({}, { hostNetwork: true }), "stored"],
  [{ fieldSelector: "spec.hostNetwork=false" }, pod(), "unknown"],
  [{ fieldSelector: "spec.hostNetwork=false,metadata.name=b" }, pod(), "unselected"],
  [{}, pod({ ...deleted, deletionGracePeriodSeconds: 0 }), "removed"],
  [{}, pod({ ...deleted, deletionGracePeriodSeconds: 30 }), "stored"],
  [{}, pod({ ...deleted, deletionGracePeriodSeconds: 0, finalizers: ["a"] }), "stored"],
  [{}, pod(deleted, { finalizers: ["kubernetes"] }), "stored"],
  [{}, pod(deleted), "unknown"],
])("in a cache of %j, the response %j means %s", (scope, response, effect) => {
  expect(effectsOn(pods, scope)(pods, response)).toBe(effect);
});

it("the response of another version says only what its metadata shows", () => {
  const other = { ...pods, version: "v2" };
  expect(effectsOn(pods, {})(other, pod())).toBe("unknown");
  expect(effectsOn(metadataOf(pods), {})(other, pod())).toBe("stored");
  expect(effectsOn(pods, { labelSelector: "app" })(other, pod())).toBe("unselected");
});
