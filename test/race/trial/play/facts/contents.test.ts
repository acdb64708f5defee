// Which fields and values of an object are compared between runs.
import { describe, expect, it } from "vitest";
import {
  hasCountedUp,
  leavesOf,
  metadataKeysOf,
  regeneratedFields,
} from "../../../../../src/race/trial/play/facts/contents.ts";

const compared = (all) => all.filter(({ isExcused }) => !isExcused);
const leaves = (object) =>
  compared(leavesOf(object, ["spec", "status"])).map(({ field, value }) => `${field}=${value}`);
const keysOf = (metadata) => compared(metadataKeysOf({ metadata })).map(({ field }) => field);

describe("the values of an object", () => {
  it("have a path that the items of a list share", () => {
    const spec = { containers: [{ image: "a" }, { image: "b" }], size: 2, paused: true };
    expect(leaves({ spec, data: { a: "b" } })).toEqual([
      "spec.containers[].image=a",
      "spec.containers[].image=b",
      "spec.size=2",
      "spec.paused=true",
    ]);
  });

  it("are texts", () => {
    expect(leavesOf({ spec: { size: 2 } }, ["spec"])).toEqual([{ field: "spec.size", value: "2" }]);
  });

  it("lack what is empty, false or 0", () => {
    expect(leaves({ spec: { a: "", b: false, c: 0, d: null, e: [], f: {} } })).toEqual([]);
  });

  it.each([
    ["texts", ["conditions", "message", "reason", "syncError", "history", "recentEvents"]],
    ["times", ["startTime", "duration", "elapsed", "readySince", "lastSync", "startedAt", "started_at"]],
    ["versions", ["observedGeneration", "revision", "resourceVersion", "podUID", "specHash", "checksum"]],
    ["attempts", ["attempts", "retryCount", "retries", "reconciles"]],
    ["the cluster of the trial", ["nodeName", "stalewatchTouch"]],
  ])("lack the fields about %s", (_, keys) => {
    expect(leaves({ status: Object.fromEntries(keys.map((key) => [key, "x"])) })).toEqual([]);
  });

  it.each(["eventsUrl", "ballast", "uidRange", "format"])("have the similar field %s", (key) => {
    expect(leaves({ status: { [key]: "x" } })).toEqual([`status.${key}=x`]);
  });

  it.each([
    ["annotations", []],
    ["labels", []],
    ["matchLabels", []],
    ["status", []],
    ["settings", ["spec.template.settings.checksum/config=x"]],
  ])("follow the rules for a status below the %s of a template, or not", (key, expected) => {
    expect(leaves({ spec: { template: { [key]: { "checksum/config": "x" } } } })).toEqual(expected);
  });

  it("have what is below a skipped field under the name of that", () => {
    expect(leavesOf({ status: { history: [{ step: "a" }] } }, ["status"])).toEqual([
      { field: "status.history", value: "a", isExcused: true },
    ]);
  });

  it.each([
    ["DB_PASSWORD", true],
    ["DB_HOST", undefined],
  ])("are secret or not next to the name %s", (name, isSecret) => {
    const found = leavesOf({ spec: { env: [{ name, value: "x" }] } }, ["spec"]);
    expect(found.map((leaf) => leaf.isSecret)).toEqual([undefined, isSecret]);
  });

  it("lack a duration only in the status", () => {
    expect(leaves({ spec: { every: "1m30s" }, status: { took: "1m2.5s", size: "5Mi" } })).toEqual([
      "spec.every=1m30s",
      "status.size=5Mi",
    ]);
  });

  it.each([
    ["web-xk2lp", "web-*"],
    ["v.3fa85f", "v.*"],
    ["web-cache", "web-cache"],
    ["facade", "facade"],
  ])("have the key %s as %s", (key, expected) => {
    expect(leaves({ spec: { [key]: "x" } })).toEqual([`spec.${expected}=x`]);
    expect(keysOf({ labels: { [key]: "x" } })).toEqual([`label ${expected}`]);
  });
});

it("the keys of annotations lack those of the trial, and those about attempts", () => {
  const keys = ["stalewatch.dev/touch", "a/attempts", "a/retry", "a/retries", "a/lastError", "a/ready"];
  const annotations = Object.fromEntries(keys.map((key) => [key, "x"]));
  expect(keysOf({ annotations })).toEqual(["annotation a/ready"]);
});

it.each([
  [["1"], true],
  [["2", "3"], true],
  [["1", "1", "2"], true],
  [["2"], false],
  [["2", "2"], false],
  [["1", "3", "2"], false],
  [["a", "b"], false],
  [[], false],
])("the values %j have counted up: %s", (values, expected) => {
  expect(hasCountedUp(values)).toBe(expected);
});

describe("a regenerated value", () => {
  const OLD = "abcdefghij";

  it("is not that of a skipped field", () => {
    expect(regeneratedFields({ data: { hash: OLD } }, { data: { hash: "0123456789" } })).toEqual([]);
  });

  it.each([
    ["has nothing in common with the old one", "0123456789", true],
    ["may be a tenth shorter", "012345678", true],
    ["is not much shorter", "01234567", false],
    ["is not much longer", "0123456789AB", false],
    ["may share less than half, at its start", "abcd456789", true],
    ["does not share half, at its start", "abcde56789", false],
    ["may share less than half, at its end", "012345ghij", true],
    ["does not share half, at its end", "01234fghij", false],
    ["does not share half, at both ends together", "abc34567ij", false],
    ["does not extend the old one", "abcdefghijk", false],
    ["is not the old one", OLD, false],
  ])("%s", (_, key, isRegenerated) => {
    expect(regeneratedFields({ data: { key: OLD } }, { data: { key } })).toEqual(isRegenerated ? ["data.key"] : []);
  });

  it.each([
    ["counts among other fields", { key: "0123456789", size: 1 }, ["spec.key"]],
    ["does not count in another field", { other: "0123456789" }, []],
    ["does not count if the old one is kept elsewhere", { key: "0123456789", previous: OLD }, []],
  ])("%s", (_, spec, fields) => {
    expect(regeneratedFields({ spec: { key: OLD } }, { spec })).toEqual(fields);
  });
});
