import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { controllersFlag } from "../../../src/cli/flags/controllers.ts";
import { ownersFlag } from "../../../src/cli/flags/owners.ts";
import { profiledType, profileFor } from "../../../src/cluster/profiles/index.ts";
import { genericOwner, ownerResource, ownerText } from "../../../src/cluster/objects/index.ts";
import { matcherOf, parseTest } from "../../../src/cluster/expressions/index.ts";
import { JsonObjects } from "../../../src/library/kube/index.ts";
import { folderOf } from "../sources/files.ts";

const type = { group: "example.com", version: "v1", kind: "Run", resource: "runs", namespaced: true };
const object = {
  metadata: {
    name: "a",
    labels: { "app.kubernetes.io/name": "web" },
    annotations: { "example.com/state": '{"job":"j1"}', "example.com/hold": "true" },
    finalizers: ["backup.example.com/cleanup"],
  },
  spec: { hold: true, modes: ["a", "b"], config: '{"job":"j2"}', unused: 1 },
  state: { "a b": "j3" },
  status: {
    conditions: [{ type: "Ready", status: "False", reason: "a=b" }],
    jobs: [
      { port: 80, ref: { name: "j4" } },
      { port: 81, ref: { name: "j5" } },
    ],
  },
};

function warningsOf(flag: typeof controllersFlag | typeof ownersFlag, fields: object): readonly string[] {
  const folder = folderOf({ file: `# types\n- ${JSON.stringify({ ...type, ...fields })}` });
  const warnings: string[] = [];
  const warn = (text: string): void => void warnings.push(text.slice(folder.length + 1));
  flag.parse([join(folder, "file")], { flag: "--flag", where: "", note: () => {}, warn });
  return warnings;
}

describe("a test", () => {
  it.each([
    ["spec.hold=%", "true", "false"],
    ["spec.hold==%", "true", "false"],
    ["spec.hold == '%'", "True", "False"],
    ["spec.hold!==%", "false", "true"],
    ['{.spec.hold}="%"', "true", "false"],
    ["! $.spec.%", "held", "hold"],
    ["spec.modes=%", "b", "c"],
    ["spec.modes=“%”", "b", "c"],
    ["spec.modes\u00a0=\t‘%’", "b", "c"],
    ["status.conditions[type=„%“]", "Ready", "Synced"],
    ["metadata.annotations[“example.com/%”]", "hold", "held"],
    ["spec.config.job=%", "j2", "j1"],
    ['status.conditions[?(@.type=="%")].status=False', "Ready", "Synced"],
    ["status.conditions[?(@.type != '%')]", "Synced", "Ready"],
    ["status.conditions[?(@.%)]", "reason", "message"],
    ['status.conditions[type=="%"]', "Ready", "ready"],
    ["status.conditions[type=Ready].status=%", "false", "true"],
    ["status.conditions[reason=%]", "a=b", "a"],
    ["status.conditions[%].status=False", "Ready", "Synced"],
    ["status.conditions.type=%", "Ready", "Synced"],
    ["status.jobs[port=%].ref.name=j5", "81", "80"],
    ["status.jobs[ref.name=%].port=80", "j4", "j5"],
    ["status.jobs[%].port=81", "-1", "0"],
    ["metadata.labels[app.kubernetes.io/name=%]", "web", "db"],
    ["metadata.labels.app.kubernetes.io/name=%", "web", "db"],
    ["metadata.annotations['example.com/hold']=%", "true", "True"],
    ["metadata.annotations.example.com/%", "hold", "held"],
    [String.raw`metadata.annotations.example\.com/state.job=%`, "j1", "j2"],
    ["metadata.annotations[*.com/*%]", "ld", "lt"],
    ["metadata.finalizers[*.%.com/*]", "example", "other"],
  ])("%s is true with %s, but not with %s", (text, right, wrong) => {
    expect(parseTest(text.replace("%", right))(object)).toBe(true);
    expect(parseTest(text.replace("%", wrong))(object)).toBe(false);
    expect(warningsOf(controllersFlag, { paused: text.replace("%", right) })).toEqual([]);
  });

  it.each(["spec.size>1", "spec..hold", "!spec.hold=true", "{.spec.hold", "spec.a[b"])("%s is refused", (paused) => {
    expect(() => warningsOf(controllersFlag, { paused })).toThrow(`file line 2: "${paused}" is not a test`);
  });
});

describe("what probably matches nothing still opens, with a warning", () => {
  it.each([
    { paused: "spec.mode=~off" },
    { paused: "spec.mode=off*" },
    { paused: "spec.mode=null" },
    { paused: "spec.mode='off" },
    { paused: "spec.mode=“off" },
    { paused: "spec.mode=manual,off" },
    { paused: "spec.mode=“manual”,“off”" },
    { paused: "spec.mode=manual or off" },
    { paused: "spec.mode=on\u00a0hold" },
    { fieldSelector: "spec.mode=“off”" },
    { paused: "spec.a=1 && spec.b=2" },
    { paused: ["spec.hold", "spec.a=1,spec.b=2"] },
    { failing: "status.conditions[type=Ready,status=False]" },
    { failing: 'status.conditions[?(@.type=="Ready" && @.status=="False")]' },
    { failing: "status.jobs[?(@.port>80)]" },
    { acknowledges: "status.history[0:2].generation" },
    { foreign: "metadata.label[class]" },
    { finalizers: "example.com/.*" },
    { lease: "a,b" },
    { schedule: { every: "0", last: "status.at" } },
  ])("in a profile: %j", (fields) => {
    expect(warningsOf(controllersFlag, fields)).toEqual([expect.stringMatching(/^file line 2: .* matches nothing: /)]);
  });

  it.each([
    { phase: "phase" },
    { ready: ["Ready,Synced"] },
    { activeJob: "status.jobs[0" },
    { finalizers: ["^example"] },
    { schedules: [{ name: "sync", every: "5 moons", last: "status.at" }] },
    { schedules: [{ name: "sync", every: "5m", last: "status.at", enabledBy: "spec.size>1" }] },
  ])("in an owner: %j", (fields) => {
    expect(warningsOf(ownersFlag, fields)).toEqual([expect.stringMatching(/^file line 2: .* matches nothing: /)]);
  });
});

function texts(...units: string[]) {
  return fc.string({ unit: fc.constantFrom(...units), maxLength: 6 });
}

describe("a pattern", () => {
  it("matches what its regular expression does", async () => {
    const agrees = fc.property(texts("a", "b", "*"), texts("a", "b"), (pattern, text) => {
      expect(matcherOf(pattern)(text)).toBe(new RegExp(`^${pattern.replaceAll("*", ".*")}$`).test(text));
    });
    await fc.assert(agrees, { numRuns: 2_000 });
  });

  it.each([
    ["*.example.com/*", true],
    ["*.example.org/*", false],
  ])("%s finds the finalizer: %s", (pattern, hasFinalizer) => {
    const fields = { finalizers: [pattern], group: "*.example.*" };
    expect(profiledType(type, { ...type, ...fields }).digestOf(object, []).hasFinalizer).toBe(hasFinalizer);
    expect(warningsOf(controllersFlag, fields)).toEqual([]);
  });
});

describe("the profile of a kind in a dump", () => {
  it.each([
    ["Backup", "backups", "backupschedules"],
    ["Policy", "policies", "policyreports"],
    ["Class", "classes", "classifiers"],
    ["Redis", "redises", "redisclusters"],
    ["Redis", "redis", "redirects"],
    ["Analysis", "analyses", "analysisruns"],
    ["Shelf", "shelves", "shells"],
  ])("%s is that of %s, not of %s", (kind, own, other) => {
    const profiles = [other, own].map((resource) => ({ group: type.group, resource }));
    expect(profileFor(profiles, { group: type.group, kind })?.resource).toBe(own);
  });
});

function read(activeJob: string, json: object) {
  return new JsonObjects().read(ownerResource({ ...genericOwner(type), activeJob }), json);
}

describe("a cached owner", () => {
  it.each([
    ["metadata.annotations[example.com/state].job", "j1"],
    ["spec.config.job", "j2"],
    ["state.a b", "j3"],
    ["status.jobs.0.ref.name", "j4"],
    ["status.jobs[?(@.port==81)].ref.name", "j5"],
  ])("keeps what %s reads, and no unused field", (path, name) => {
    const cached = read(path, object).object;
    expect(cached && ownerText(cached, path)).toBe(name);
    expect(cached).not.toHaveProperty("spec.unused");
  });

  it.each([
    [`{"a":${"[".repeat(99)}${"]".repeat(99)}}`, undefined],
    [`{"a":${"[".repeat(100)}${"]".repeat(100)}}`, "the JSON in spec.config.job is nested deeper than 100 levels"],
    ["{}".padEnd(2 << 20), undefined],
    ["{}".padEnd((2 << 20) + 1), "the JSON in spec.config.job is larger than 2 MiB"],
  ])("is undecodable only beyond the limits of JSON (%#)", (config, why) => {
    const result = read("spec.config.job", { ...object, spec: { config } });
    expect("why" in result ? result.why : undefined).toBe(why);
    expect(result.object?.metadata.name).toBe("a");
  });
});

describe("a schedule", () => {
  it.each([
    [600, Date.UTC(2026, 0, 1, 0, 10)],
    [1e15, undefined],
  ])("with %d seconds is due at a time that a recording can store", (every, dueAt) => {
    const { digestOf } = profiledType(type, {
      ...type,
      schedule: { name: "a", every: "spec.every", last: "status.at" },
    });
    const json = { metadata: {}, spec: { every }, status: { at: "2026-01-01T00:00:00Z" } };
    expect(digestOf(json, []).run?.dueAt).toBe(dueAt);
  });
});
