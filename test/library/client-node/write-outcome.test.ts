import { expect, it } from "vitest";
import { outcomeOf } from "../../../src/library/client-node/write-outcome.ts";
import type { ForeignWrite } from "../../../src/library/controller/index.ts";
import { resources } from "../../../src/library/kube/index.ts";

const { pods } = resources;
const metadata = { name: "a", uid: "u", resourceVersion: "5" };
const pod = { kind: "Pod", metadata };
const terminating = { ...pod, metadata: { ...metadata, deletionTimestamp: "now", deletionGracePeriodSeconds: 30 } };
const status = { kind: "Status", details: { uid: "u" } };

it.each<[ForeignWrite["verb"], string, unknown, string | undefined, string | undefined]>([
  ["patch", "", pod, "stored", "versioned"],
  ["patch", "", { kind: "PartialObjectMetadata", metadata }, "versioned", "versioned"],
  ["update", "scale", { kind: "Scale", metadata }, "scaled", "scaled"],
  ["create", "binding", status, "bound", "bound"],
  ["create", "token", { kind: "TokenRequest" }, undefined, undefined],
  ["delete", "eviction", status, "evicted", "evicted"],
  ["delete", "", status, "removed", "evicted"],
  ["delete", "", pod, "removed", "evicted"],
  ["delete", "", terminating, "stored", "versioned"],
  ["delete", "", undefined, "evicted", "evicted"],
  ["deletecollection", "", { items: [pod] }, "collection", "collection"],
  ["deletecollection", "", status, "unknown", "unknown"],
])("%s %s with %j is %s, and %s for another cluster", (verb, subresource, body, ...expected) => {
  const write = { verb, resource: pods, ref: metadata, ...(subresource && { subresource }) };
  expect([true, false].map((isSame) => outcomeOf(write, body, pods, isSame)?.type)).toEqual(expected);
});
