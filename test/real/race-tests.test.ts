// The installed `stalewatch race --tests` with a real envtest suite. Trials mostly wait, so all run concurrently.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, test } from "vitest";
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

  test("exits with 1 for a suite that watches nothing", OPTIONS, async ({ expect }) => {
    await using project = new RaceProject();
    expect(await race(project, "TestUnwatched")).toBe(1);
    expect(project.stderr).toMatch(/no test has watched a change.*--install/);
  });

  test.for([
    ["SIGINT", 130],
    ["SIGKILL", null],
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
