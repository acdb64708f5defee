// `stalewatch race` with the clients of other frameworks. Each program runs at the same time as its correct twin.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { RaceResult } from "stalewatch/testing";
import { expect, onTestFinished, test } from "vitest";
import { describeReal, requireTool, stalewatchWith, type Tool } from "../../../real/harness/index.ts";

const CONTROL_PLANE: readonly Tool[] = ["etcd", "kube-apiserver"];
const FOLDER = import.meta.dirname;
const GO_SOURCE = join(import.meta.dirname, "../../../../tools/real-components/cmd/racer/main.go");
const JOBS = "jobs.batch";
const TASKS = "tasks.example.com";
const PRIORITY_CLASSES = "priorityclasses.scheduling.k8s.io";

const RACES = {
  duplicate: { delayed: JOBS, difference: /^created jobs.batch\/a-.*\*: \d+ instead of 1$/ },
  finalizer: { delayed: JOBS, difference: /^let tasks.example.com\/a go while one of its children/ },
  twice: { delayed: TASKS, difference: /^created jobs.batch\/a: \d+ instead of 1$/ },
};

type Race = keyof typeof RACES;

async function trial(program: readonly string[]): Promise<RaceResult & { readonly code: number }> {
  const variables = { KUBEBUILDER_ASSETS: dirname(requireTool("kube-apiserver")), PATH: process.env["PATH"] };
  const files = ["--crd", join(FOLDER, "tasks.yaml"), "--apply", join(FOLDER, "sample.yaml")];
  const { code, stdout, stderr } = await stalewatchWith(variables, ["race", ...files, "-o", "json", "--", ...program]);
  expect([0, 10], stderr).toContain(code);
  return { code, ...(JSON.parse(stdout) as RaceResult) };
}

/** Returns the fixes that the report gives for `faulty`. */
async function expectRaceOnlyIn(
  faulty: readonly string[],
  twins: readonly (readonly string[])[],
  race: Race,
  watched: readonly string[],
): Promise<readonly string[]> {
  const { delayed, difference } = RACES[race];
  const trials = [trial(faulty), ...twins.map(trial)] as const;
  await Promise.allSettled(trials);
  const [found, ...fixed] = await Promise.all(trials);
  const common = { cluster: "control-plane", delayed: watched };
  for (const clean of fixed) expect(clean).toMatchObject({ ...common, code: 0, races: [] });
  expect(found).toMatchObject({ ...common, code: 10, races: [{ delayed }] });
  expect(found.races[0]?.differences[0]?.message).toMatch(difference);
  return found.races[0]?.cures ?? [];
}

/** The frameworks that the fixes are for. */
function frameworksOf(fixes: readonly string[]): readonly string[] {
  return fixes.flatMap((fix) => /^With ([^,]+),/.exec(fix)?.[1] ?? []);
}

export function describeControllerRuntime(...races: readonly Race[]): void {
  describeReal("controller-runtime", [...CONTROL_PLANE, "racer"], () => {
    test.each(races)("%s gives 10, and 0 with each fix that the report prints", async (race) => {
      const folder = mkdtempSync(join(tmpdir(), "stalewatch-racer-"));
      onTestFinished(() => rmSync(folder, { recursive: true }));
      const log = join(folder, "requests");
      const faulty = [requireTool("racer"), `--race=${race}`, `--requests=${log}`];
      const twins = ["--gate", "--read-your-writes"].map((fix) => [...faulty, fix]);
      const fixes = await expectRaceOnlyIn(faulty, twins, race, [JOBS, PRIORITY_CLASSES, TASKS]);

      expect(frameworksOf(fixes)).toEqual(["controller-runtime 0.20 or later", "controller-runtime 0.25"]);
      for (const call of [
        "stalewatch.NewManager(",
        "gate := stalewatch.NewGate(",
        ".WithOptions(gate.Options(mgr)).Complete(gate)",
      ])
        for (const text of [fixes[0], readFileSync(GO_SOURCE, "utf8")]) expect(text).toContain(call);
      const [, printed] = /: (Client: .*)$/.exec(fixes[1] ?? "") ?? [];
      expect(readFileSync(GO_SOURCE, "utf8")).toContain(`return ctrl.Options{\n\t\t${printed},\n\t}`);

      const requests = readFileSync(log, "utf8");
      expect(requests).toMatch(/^201 POST \S+\/jobs\S* sends=application\/vnd.kubernetes.protobuf /m);
      expect(requests).toMatch(/^200 GET \S+\/jobs\?\S*sendInitialEvents=true.* accepts=\S+protobuf/m);
      expect(requests).toMatch(/^200 GET \S+\/priorityclasses\?\S*watch=true.*as=PartialObjectMetadata;/m);
      // An informer falls back to a list if its WatchList fails.
      expect(requests).not.toMatch(/ GET \S+[?&]limit=/);
    });
  });
}

export function describeKopf(...races: readonly Race[]): void {
  describeReal("kopf", [...CONTROL_PLANE, "kopf"], () => {
    test.each(races)("%s gives 10, and 0 if it asks the API server", async (race) => {
      const kopf = [requireTool("kopf"), "run", join(FOLDER, "races.py"), "--standalone", "--all-namespaces"];
      const variables = ["env", "PYTHONDONTWRITEBYTECODE=1", `RACE=${race}`];
      const faulty = [...variables, "LIVE_READ=false", ...kopf];
      const twin = [...variables, "LIVE_READ=true", ...kopf];
      expect(frameworksOf(await expectRaceOnlyIn(faulty, [twin], race, [JOBS, TASKS]))).toEqual(["kopf"]);
    });
  });
}

export function describeClientNode(): void {
  describeReal("client-node", CONTROL_PLANE, () => {
    test("duplicate gives 10, and 0 with a fixed name", async () => {
      const program = [process.execPath, join(FOLDER, "client-node.ts")];
      const fixes = await expectRaceOnlyIn([...program, "generateName"], [[...program, "name"]], "duplicate", [
        JOBS,
        TASKS,
      ]);
      expect(frameworksOf(fixes)).toEqual([]);
      expect(fixes[0]).toContain("fixed name");
    });
  });
}
