// The trials with controllers of the library that test/real/race.test.ts leaves out.
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { test } from "vitest";
import { PLATFORM } from "../../race/envtest-store.ts";
import { describeReal, requireTool } from "../../real/harness/index.ts";
import { controller, RaceProject, TASK_FILES } from "../../real/race-process.ts";
import { DELAY, OPTIONS, testGate, testInstallation, testRace } from "../../real/race-trials.ts";

/** The program runs the shell command `before` first. */
async function trial(before: string) {
  await using project = new RaceProject();
  const folder = join(project.folder, "bin/k8s", `1.34.0-${PLATFORM}`);
  mkdirSync(folder, { recursive: true });
  symlinkSync(requireTool("kube-apiserver"), join(folder, "kube-apiserver"));
  const program = ["sh", "-c", `${before}; exec "$@"`, "sh", ...controller("duplicate", false)];
  const flags = [...TASK_FILES, "--resource", "jobs", "--delay", "2s", "-o", "json"];
  const code = await project.race([...flags, "--", ...program], { TEST_ASSET_ETCD: requireTool("etcd") });
  if (code !== 10) throw new Error(`exit code ${code}:\n${project.stderr}`);
  return { ...JSON.parse(project.stdout), notes: project.stderr };
}

describeReal("stalewatch race", ["etcd", "kube-apiserver", "kubectl"], () => {
  testGate("duplicate", "real");
  for (const name of ["finalizer", "twice"] as const) {
    testRace(name);
    testGate(name, "embedded");
  }
  testInstallation({ inNamespace: false });

  test("lets an accepted race pass, and keeps the files of its runs", OPTIONS, async ({ expect }) => {
    await using project = new RaceProject();
    const accept = ["--accept", "created jobs.batch/a-[*]", "--accept", "deleted *", "--try", "late"];
    const flags = [...TASK_FILES, "--resource", "jobs", ...DELAY, ...accept, "--artifacts", "runs", "--settle", "3s"];
    const code = await project.race([...flags, "--", ...controller("duplicate", false)]);
    expect(code, project.stdout + project.stderr).toBe(0);
    expect(project.stdout).toMatch(/^Found 1 race, 1 accepted, in /);
    expect(project.stderr).toMatch(/accept.* created jobs.batch[^]*--accept 'deleted \*'/);
    expect(project.read("runs/run-01.log")).toMatch(/^# run 1\b/);
    expect(project.read("runs/run-01.writes.jsonl")).toContain('"actor":"program","verb":"created"');
  });

  test(
    "takes its control plane from bin/k8s only for a program that needs more than the embedded API server",
    OPTIONS,
    async ({ expect }) => {
      const ingresses = `${requireTool("kubectl")} get --raw /apis/networking.k8s.io/v1/ingresses`;
      const [needy, modest] = await Promise.all([trial(ingresses), trial("true")]);
      expect(modest.cluster).toBe("embedded");
      expect(needy.cluster).toBe("control-plane");
      expect(needy.notes).toMatch(/needs ingresses.* so using .*bin\/k8s\/1\.34/);
      expect(needy.races[0].command).toMatch(/^TEST_ASSET_ETCD=/);
    },
  );
});
