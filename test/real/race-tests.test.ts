// The installed `stalewatch race --tests` with a real envtest suite. Trials mostly wait, so all run concurrently.
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, test } from "vitest";
import { Scratch, SecretValues } from "../../src/race/local/index.ts";
import { runSuite } from "../../src/race/suite/index.ts";
import { describeReal, eventually } from "./harness/index.ts";
import { RaceProject } from "./race-process.ts";

const OPTIONS = { concurrent: true, timeout: 600_000 };
const PATIENCE = { timeoutMs: 180_000 };

describeReal("stalewatch race --tests", ["etcd", "kube-apiserver"], () => {
  let binary: string;

  beforeAll(() => {
    const folder = mkdtempSync(join(tmpdir(), "stalewatch-suite-"));
    binary = join(folder, "suite.test");
    // With the flags of check-go.sh, Go has most of it compiled.
    const flags = ["-race", "-gcflags=all=-N -l -dwarf=false", "-vet=off"];
    const source = join(import.meta.dirname, "race-tests/suite_test.go");
    execFileSync("go", ["test", "-c", ...flags, "-o", binary, source], {
      cwd: join(import.meta.dirname, "../../go/stalewatch"),
    });
    return () => rmSync(folder, { recursive: true });
  }, 1_200_000);

  const race = (project: RaceProject, name: string, ...flags: string[]) =>
    project.race(
      ["--tests", "--delay", "2s", ...flags, "--", binary, "-test.v", `-test.run=${name}`],
      project.assets(),
    );

  test("finds the race of a suite", OPTIONS, async ({ expect }) => {
    await using project = new RaceProject();
    const code = await race(project, "TestRacy", "--resource", "secrets", "-o", "json", "--artifacts", "runs");
    expect(code, project.stdout + project.stderr).toBe(10);
    const failure = { test: "TestRacy", location: expect.stringMatching(/^suite_test.go:\d+$/) };
    expect(JSON.parse(project.stdout)).toMatchObject({
      runs: 4,
      races: [
        { delayed: "secrets", failures: [failure], lastLateEvent: { text: expect.stringMatching(/^secrets\/a-/) } },
      ],
    });
    expect(project.read("runs/run-02.log")).toContain("children instead of 1");
    expect(project.remains()).toEqual([]);
  });

  test("lets its twin pass, whose users keep their permissions", OPTIONS, async ({ expect }) => {
    await using project = new RaceProject();
    const code = await race(project, "TestCorrect", "--resource", "secrets", "-o", "json");
    expect(code, project.stdout + project.stderr).toBe(0);
    expect(JSON.parse(project.stdout)).toMatchObject({ runs: 2, passed: 1, otherFailures: [], failingAnyway: [] });
  });

  test("does not pass that race next to an object that keeps changing", OPTIONS, async ({ expect }) => {
    await using project = new RaceProject();
    const code = await race(project, "TestBusyRacy", "--resource", "secrets");
    expect(code, project.stdout + project.stderr).toBe(1);
    expect(project.stderr).toMatch(/TestBusyRacy.*kept changing, such as configmaps\/neighbor/);
  });

  test("lets the twin pass next to that object", OPTIONS, async ({ expect }) => {
    await using project = new RaceProject();
    const code = await race(project, "TestBusyCorrect", "--resource", "secrets");
    expect(code, project.stdout + project.stderr).toBe(0);
  });

  test.for(["-v", "-json"])("times each failure of go test %s with two packages", OPTIONS, async (flag, { expect }) => {
    using module = new Scratch();
    const names = ["a", "b"];
    module.write("go.mod", "module example.com/two\n");
    for (const name of names) {
      mkdirSync(join(module.path, name));
      module.write(`${name}/a_test.go`, 'package a\nimport "testing"\nfunc TestSame(t *testing.T) { t.Error("no") }\n');
    }
    const words = ["go", "-C", module.path, "test", "-vet=off", flag, "./..."];
    const { signal } = new AbortController();
    const { results } = await runSuite(
      { words, variables: process.env, secrets: new SecretValues(), artifacts: undefined, signal },
      { number: 1, description: "", delay: undefined, onTime: undefined, limitMs: Infinity },
    );
    expect(results.toSorted((a, b) => a.package.localeCompare(b.package))).toMatchObject(
      names.map((name) => ({
        package: realpathSync(join(module.path, name)),
        messages: [{ at: expect.any(Number), text: "no" }],
      })),
    );
  });

  test("exits with 1 for a suite that watches nothing", OPTIONS, async ({ expect }) => {
    await using project = new RaceProject();
    expect(await race(project, "TestUnwatched")).toBe(1);
    expect(project.stderr).toMatch(/no test watched any changes.*--install/);
  });

  test.for([
    ["SIGINT", 130],
    ["SIGKILL", 137],
  ] as const)("leaves no server after %s", OPTIONS, async ([signal, code], { expect }) => {
    await using project = new RaceProject();
    const ended = race(project, "TestCorrect");
    // envtest cannot remove its own folders then.
    const processes = () => project.remains().filter((line) => line.includes(" --"));
    const hasServer = () => processes().some((line) => line.endsWith(".crt ") && !line.startsWith("/bin/sh"));
    await eventually("the real server runs", hasServer, PATIENCE);
    project.signal(signal);
    expect(await ended).toBe(code);
    await eventually("the servers have ended", () => processes().length === 0, PATIENCE);
  });
});
