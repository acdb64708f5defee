// What `stalewatch race` prints for a result, and its exit code.
import { describe, expect, it } from "vitest";
import { report } from "../../src/cli/race/report.ts";
import { SecretValues } from "../../src/race/local/index.ts";
import { memoryTerminal } from "../cli/memory-terminal.ts";

const VALUE = "wq7Lm2xV9rT4";
const TITLE = `created pods/${VALUE}`;
const RACE = {
  delayed: "pods",
  lateness: "late",
  scenario: "ending-pods",
  differences: [{ kind: "created", title: TITLE, message: TITLE, resource: "pods", name: VALUE }],
  timeline: [{ seconds: 0, text: TITLE }],
  harm: TITLE,
  cause: TITLE,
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
  unconfirmed: [TITLE],
  runs: 5,
  exercised: [],
  samples: [{ resource: "tasks", name: "a", status: ["phase=Failed"], message: VALUE, failed: true }],
  lastingErrors: [VALUE],
  notTried: [{ what: TITLE, reason: VALUE }],
};
const unfinished = { reason: `the program has exited with ${VALUE}`, log: ["cannot start"] };

async function print(result: object, flags: object = {}, env: Record<string, string> = {}) {
  const terminal = memoryTerminal(env);
  const secrets = new SecretValues();
  for (const value of [VALUE, "ending-pods"]) secrets.add(Buffer.from(value));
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
    expect(stdout + stderr).toContain("created pods/***");
    expect(stdout + stderr).not.toContain(VALUE);
  });
});

it("an unfinished trial says why, and does not advise to remove a pattern", async () => {
  const accept = [TITLE, "deleted *"];
  const { stderr } = await print({ unfinished }, { accept });
  expect(stderr).toMatch(/^error: the trial has ended early: the program has exited[^]*cannot start/m);
  expect(stderr).not.toContain("matches no race");
  expect((await print({}, { accept })).stderr).toContain("matches no race");
});

it("the command that repeats a race has the paths of the servers, and no value of another variable", async () => {
  const env = { HOOK_URL: "https://hooks.example/a", KUBEBUILDER_ASSETS: "/opt/assets" };
  const [race] = JSON.parse((await print({}, { output: "json" }, env)).stdout).races;
  expect(race.command).toMatch(/^KUBEBUILDER_ASSETS=\/opt\/assets HOOK_URL="\$HOOK_URL" .*race --apply a.yaml /);
  expect(race.scenario).toBe("ending-pods");
});
