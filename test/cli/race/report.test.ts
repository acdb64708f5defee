// What `stalewatch race` prints for a result, and its exit code.
import { describe, expect, it } from "vitest";
import { report } from "../../../src/cli/race/report.ts";
import { SecretValues } from "../../../src/race/local/index.ts";
import { memoryTerminal } from "../memory-terminal.ts";

const VALUE = "wq7Lm2xV9rT4";
const TITLE = "created pods/orders-db-*";
const TEXT = `has logged ${VALUE}`;
const RACE = {
  delayed: "pods",
  lateness: "late",
  scenario: "second-life",
  differences: [{ kind: "created", title: TITLE, message: TEXT, resource: "pods", name: "orders-db-*" }],
  timeline: [{ seconds: 0, text: TEXT }],
  harm: TEXT,
  cause: TEXT,
  evidence: [VALUE],
  logged: [VALUE],
  cures: [],
  log: [],
};
const RESULT = {
  races: [RACE],
  delaySeconds: 1,
  delayed: ["pods"],
  alsoTried: [],
  unconfirmed: [TEXT],
  runs: 5,
  exercised: [],
  samples: [{ resource: "tasks", name: "a", status: ["phase=Failed"], message: VALUE, failed: true }],
  lastingErrors: [VALUE],
  notTried: [{ what: TEXT, reason: VALUE }],
};
const unfinished = { reason: `the controller has exited with ${VALUE}`, log: ["cannot start"] };

async function print(result: object, flags: object = {}, env: Record<string, string> = {}) {
  const terminal = memoryTerminal(env);
  const secrets = new SecretValues();
  for (const value of [VALUE, "second-life", "orders-db", "pods"]) secrets.add(Buffer.from(value));
  const paths = { installPaths: [], typePaths: [], samplePaths: ["a.yaml"] };
  const settings = { ...paths, delayMs: 1_000, accept: [], output: "table", ...flags };
  const started = { settings, program: ["manager", VALUE], variables: env, terminal, secrets };
  const code = await report({ ...RESULT, ...result }, { kind: "embedded" }, started);
  return { code, stdout: terminal.stdout(), stderr: terminal.stderr() };
}

describe.each(["table", "json"])("with -o %s", (output) => {
  it.each([
    [{}, [TITLE], 0],
    [{ unfinished }, [TITLE], 1],
    [{ unfinished }, [], 10],
    [{ provesNothing: true, races: [] }, [], 1],
    [{ provesNothing: false, races: [] }, [], 0],
  ])("%j with the patterns %j exits with %i, and has no value of a Secret", async (result, accept, expected) => {
    const { code, stdout, stderr } = await print(result, { accept, output });
    expect(code).toBe(expected);
    expect(stdout + stderr).toContain("has logged ***");
    expect(stdout + stderr).not.toContain(VALUE);
  });
});

describe("a value of a Secret that is in a name", () => {
  it("stays in the titles, the names and the flags that take them", async () => {
    const { stdout } = await print({ unstable: [TITLE] }, { output: "json", workload: "orders-db" });
    const { races, unstable } = JSON.parse(stdout);
    expect(races[0].differences).toMatchObject([{ title: TITLE, name: "orders-db-*" }]);
    expect(races[0].command).toContain("--workload orders-db --apply a.yaml --resource pods ");
    expect(unstable).toEqual([TITLE]);
    expect((await print({})).stdout).toContain("--accept 'created pods/orders-db-[*]'");
  });

  it.each([
    ["created pods/***-*", 0],
    ["deleted pods/***-*", 10],
  ])("may be masked in --accept: %s exits with %i", async (pattern, expected) => {
    const { code, stderr } = await print({}, { accept: [pattern] });
    expect([code, stderr.includes("matches no race")]).toEqual([expected, expected !== 0]);
  });
});

it("an unfinished trial says why, and does not advise to remove a pattern", async () => {
  const accept = [TITLE, "deleted *"];
  const { stderr } = await print({ unfinished }, { accept });
  expect(stderr).toMatch(/^error: the trial is unfinished: the controller has exited[^]*cannot start/m);
  expect(stderr).not.toContain("matches no race");
  expect((await print({}, { accept })).stderr).toContain("matches no race");
});

it("the command that repeats a race has the paths of the servers, and no value of another variable", async () => {
  const env = { HOOK_URL: "https://hooks.example/a", KUBEBUILDER_ASSETS: "/opt/assets" };
  const [race] = JSON.parse((await print({}, { output: "json" }, env)).stdout).races;
  expect(race.command).toMatch(/^KUBEBUILDER_ASSETS=\/opt\/assets HOOK_URL="\$HOOK_URL" .*race --apply a.yaml /);
  expect(race.scenario).toBe("second-life");
});
