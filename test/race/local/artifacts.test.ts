// What comes with a race: the lines of the log, its variables, its files, and the patterns that accept it.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { prepareArtifacts, saveRun } from "../../../src/race/local/artifacts.ts";
import { readTraits, SecretValues } from "../../../src/race/local/index.ts";
import { ProcessOutput } from "../../../src/race/local/output.ts";
import { exactPattern, isAccepted, unmatchedPatterns } from "../../../src/race/trial/index.ts";
import { linesOnlyIn } from "../../../src/race/trial/report/log-evidence.ts";
import { folderOf } from "../../cluster/sources/files.ts";

const logOf = (...texts) => texts.map((text, at) => ({ at, text }));

const raceOf = (...titles) => ({ differences: titles.map((title) => ({ title, kind: title.split(" ")[0] })) });

describe("the lines of a race", () => {
  it("differ by more than times, UIDs and generated names", () => {
    const usual = logOf("10:00:01 created web-bcdfg uid=0a1b-ffff in 3ms");
    const racy = logOf("10:07:33 created web-x7k2p uid=abcd-77e0 in 12ms", "10:07:34 web not found");
    expect(linesOnlyIn([racy, racy], [usual], 0).evidence).toEqual(["10:07:34 web not found"]);
  });

  it("are in each run with the race, and are not frames of a stack", () => {
    const both = ["not found", "example.com/web.(*Reconciler).Reconcile", "\t/src/web.go:12"];
    expect(linesOnlyIn([logOf(...both), logOf("slow disk", ...both)], [], 0).evidence).toEqual(["not found"]);
  });

  it("are warnings and errors before nearer lines, of which three are summarized", () => {
    const racy = logOf("WARN far", "one", "two", "three", "four", "five");
    expect(linesOnlyIn([racy], [], 5)).toEqual({
      evidence: ["WARN far", "two", "three", "four", "five"],
      logged: ["WARN far", "four", "five"],
    });
  });

  it.each([
    [5_000, ["WARN early"]],
    [5_001, []],
  ])("are not from long before a write at %i", (at, expected) => {
    expect(linesOnlyIn([logOf("WARN early")], [], at).evidence).toEqual(expected);
  });

  it("are the five nearest to the write, in their order, and each only once", () => {
    const racy = logOf("one", "two", "three", "retry 1", "retry 2", "six", "seven", "eight", "nine");
    expect(linesOnlyIn([racy], [], 5).evidence).toEqual(["three", "retry 2", "six", "seven", "eight"]);
  });
});

describe("the output of a process", () => {
  it("keeps the lines of its two streams apart, each with its time", () => {
    const output = new ProcessOutput("t0ken");
    output.add("out", "got t0", 1);
    output.add("err", "password=hunter2\n", 2);
    output.add("out", "ken\nlast", 3);
    expect(output.all()).toEqual([
      { at: 2, text: "password=***" },
      { at: 3, text: "got ***" },
      { at: 3, text: "last" },
    ]);
  });

  it("says that it has dropped its start", () => {
    const output = new ProcessOutput("t0ken");
    output.add("out", `${"a ".repeat(25_000)}\n`.repeat(31), 1);
    expect(output.all()[0].text).toBe("(2 earlier lines were not kept)");
  });

  it.each([199_999, 200_000, 250_000])("keeps exactly the end of %i short lines", (count) => {
    const output = new ProcessOutput("t0ken", (text) => text);
    for (let index = 0; index < count; index += 1) output.add("out", `${String(index).padStart(14)}\n`, index);
    const [notice, ...lines] = output.all();
    const dropped = count - 100_000;
    expect(notice.text).toBe(`(${dropped} earlier lines were not kept)`);
    expect(lines.length).toBe(100_000);
    expect(lines.findIndex(({ text }, index) => Number(text) !== dropped + index)).toBe(-1);
  });
});

it("--artifacts keeps the log and the writes of a run, and no run of an earlier trial", () => {
  const folder = folderOf({ "run-09.log": "", "notes.txt": "" });
  const writes = [{ sentAt: 1_500, actor: "program", verb: "created", resource: "pods", name: "a", version: "7" }];
  const conflicts = [{ ...writes[0], sentAt: 1_700, version: undefined, refusal: "AlreadyExists" }];
  const refusals = [{ request: "POST /a", status: 422, count: 2, message: "password=hunter2" }];
  prepareArtifacts(folder);
  saveRun(
    folder,
    { output: [{ at: 1_000, text: "started" }], writes, conflicts, refusals },
    1,
    "without a delay",
    new SecretValues(),
  );
  expect(readdirSync(folder)).toEqual(["notes.txt", "run-01.log", "run-01.writes.jsonl"]);
  expect(readFileSync(join(folder, "run-01.log"), "utf8")).toBe("# run 1: without a delay\n   0.000s started\n");
  expect(readFileSync(join(folder, "run-01.writes.jsonl"), "utf8").trim().split("\n").map(JSON.parse)).toEqual([
    { seconds: 0.5, actor: "program", verb: "created", resource: "pods", name: "a", resourceVersion: "7" },
    {
      seconds: 0.7,
      actor: "program",
      verb: "refused",
      resource: "pods",
      name: "a",
      status: 409,
      reason: "AlreadyExists",
    },
    { actor: "program", verb: "refused", request: "POST /a", status: 422, count: 2, message: "password=***" },
  ]);
  expect(() => prepareArtifacts(join(folder, "notes.txt"))).toThrow(/--artifacts: cannot write to .*notes.txt/);
});

const CLIENT = "k8s.io/client-go/rest.Config";

it.each([
  ["", undefined],
  [CLIENT, { name: "client-go" }],
  [
    `${CLIENT}\ndep\tk8s.io/client-go\tv0.35.1\th1:a\ndep\tk8s.io/klog\tv0.4.0\n`,
    { name: "client-go", minorVersion: 35 },
  ],
  [
    `${CLIENT}\ndep\tk8s.io/client-go\tv12.0.0\n=>\tk8s.io/client-go\tv0.31.2\th1:a\n`,
    { name: "client-go", minorVersion: 31 },
  ],
  [`${CLIENT}\ndep\tk8s.io/client-go\tv0.0.0\n=>\t./staging\t(devel)\n`, { name: "client-go" }],
  [`${CLIENT} sigs.k8s.io/controller-runtime/pkg/manager.New`, { name: "controller-runtime" }],
])("a program whose file has %j is built with %j, and reads the variables that it names", (symbols, goLibrary) => {
  const path = join(folderOf({}), "manager");
  writeFileSync(path, `${symbols} ENABLE_WEBHOOKS PATH GOPROXY API_TOKEN`);
  const variables = { ENABLE_WEBHOOKS: "false", PATH: "/bin", GOPROXY: "off", API_TOKEN: "a", OTHER: "a" };
  expect(readTraits(["env", path, "--flag"], variables)).toEqual({
    goLibrary,
    variables: { ENABLE_WEBHOOKS: "false" },
  });
});

describe("--accept", () => {
  const duplicate = ["created pods/web-*", "status Ready=True apps/web"];

  it.each([
    [duplicate, [], false],
    [duplicate, ["created pods/web-*"], true],
    [duplicate, ["created pods/*"], true],
    [duplicate, ["created pods/web"], false],
    [duplicate, ["created p.ds/*"], false],
    [duplicate, ["status *"], false],
    [[...duplicate, "deleted pods/web-*"], ["created pods/web-*"], false],
    [["status Ready=True apps/web"], ["status *"], true],
  ])("of %j with %j is %s", (titles, patterns, expected) => {
    expect(isAccepted(raceOf(...titles).differences, patterns)).toBe(expected);
  });

  it.each([
    ["created pods/web-*", "created pods/web-db-*"],
    ["created pods/*", "created pods/web-*"],
  ])("as printed for %s does not accept %s", (known, other) => {
    const accepts = (title) => isAccepted(raceOf(title).differences, [exactPattern(known)]);
    expect([accepts(known), accepts(other)]).toEqual([true, false]);
  });

  it("knows the patterns that match nothing", () => {
    expect(unmatchedPatterns(duplicate, ["created pods/*", "deleted *"])).toEqual(["deleted *"]);
  });
});
