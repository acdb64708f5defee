import { describe, expect, it } from "vitest";
import { ownersFlag } from "../../../src/cli/flags/owners.ts";
import { captfOwners, genericOwner, type OwnerOptions } from "../../../src/cluster/objects/index.ts";
import { fileOf } from "../../cluster/sources/files.ts";

function read(...sources: readonly string[]): OwnerOptions {
  return ownersFlag.parse(sources, { flag: "--owners", where: "", note: () => {}, warn: () => {} });
}

const run = "{group: example.com, version: v1, kind: Run, resource: runs";
const resource = { group: "example.com", version: "v1", kind: "Run", resource: "runs", namespaced: true };

describe("--owners", () => {
  it("combines presets and files", () => {
    expect(ownersFlag.default).toEqual({ ownerRules: [], discoverOwners: false });
    const ownerRules = [...captfOwners, genericOwner(resource)];
    expect(read("captf", fileOf(`- ${run}}`))).toEqual({ ownerRules, discoverOwners: false });
    expect(read("captf", "generic")).toEqual({ ownerRules: captfOwners, discoverOwners: true });
  });

  it("overrides the generic rules with those of a file", () => {
    const text = `- ${run}, namespaced: false, ready: [Done], activeJob: status.job,
   jobs: {nameLabel: example.com/run}, waits: {Locked: LockRequeue},
   schedules: [{name: check, every: spec.every, last: status.last, ops: [check]}]}`;
    const usual = genericOwner({ ...resource, namespaced: false });
    expect(read(fileOf(text)).ownerRules).toEqual([
      {
        ...usual,
        ready: ["Done"],
        activeJob: "status.job",
        jobs: { ...usual.jobs, nameLabel: "example.com/run" },
        waits: { Locked: "LockRequeue" },
        schedules: [{ name: "check", every: "spec.every", last: "status.last", ops: ["check"] }],
      },
    ]);
  });

  it.each([
    ["runs", "is not a list"],
    ["- [", "is not valid YAML"],
    ["- {version: v1, kind: Run}", "line 1: resource is required"],
    [`- ${run}}\n- ${run}, redy: [Done]}`, "line 2: unknown key redy"],
    [`- ${run}, ready: Done}`, "line 1: invalid ready"],
    [`- ${run}, phase: [a]}`, "line 1: invalid phase"],
    [`- ${run}, jobs: {label: a}}`, "line 1: jobs: unknown key label"],
    [`- ${run}, waits: [a]}`, "line 1: invalid waits"],
    [`- ${run}, schedules: [{name: a}]}`, "line 1: schedules: every is required"],
    ["- runs", "line 1 is not a map"],
  ])("rejects %j with its line", (text, problem) => {
    expect(() => read(fileOf(text))).toThrow(problem);
  });

  it("names a file that it cannot read", () => {
    expect(() => read("/nowhere/owners.yaml")).toThrow("cannot read --owners /nowhere/owners.yaml");
  });
});
