import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { isBlocking, needsPerson } from "../../src/cli/wait/problems.ts";
import { withFindings } from "../../src/jobs/cronjobs/findings.ts";
import { changesExitCode } from "../../src/cluster/findings/index.ts";
import { stalewatch } from "../cli/run-command.ts";
import { at, CREATED, evaluateJob, job } from "../cluster/builders.ts";
import { endedPod, evaluationAt, findingAt, podOf } from "../checks/scene.ts";
import { folderOf, jsonList, wireJob, wirePod } from "../cluster/sources/files.ts";
import { after } from "../cluster/sources/recording/recordings.ts";

const HOUR = 3_600;
const status = { startTime: CREATED, active: 1, ready: 1 };

describe("a Job without history", () => {
  it.each([
    [{}, 12, "RunsLong", false],
    [{ "helm.sh/hook": "pre-upgrade" }, 1, "HookRunsLong", true],
    [{ "argocd.argoproj.io/hook": "PreSync" }, 1, "HookRunsLong", true],
  ])("with %j is a warning after %i hours, which stops no wait", (annotations, hours, reason, isFound) => {
    const scene = { job: job({ metadata: { annotations }, status }), pods: [podOf()] };
    expect(evaluationAt(scene, hours * HOUR - 1)).toMatchObject({ finding: undefined, dueAt: at(hours * HOUR) });
    const finding = findingAt(scene, hours * HOUR);
    expect(finding).toMatchObject({ check: "long-running", reason, severity: "warning" });
    expect([changesExitCode(finding), needsPerson(finding, HOUR), isBlocking(finding)]).toEqual([
      isFound,
      false,
      false,
    ]);
  });

  it.each([
    ["RunsLong", "running"],
    ["LongerThanUsual", "stuck"],
  ])("with the reason %s leaves its CronJob %s", (reason, state) => {
    const finding = findingAt({ job: job({ status }), pods: [podOf()] }, 13 * HOUR);
    const { namespace, name } = finding.object;
    const cronJob = { namespace, name: "export", state: "running", runs: [{ job: name, result: "running" }] };
    const owner = { kind: "CronJob", name: "export" };
    expect(
      withFindings(
        [{ key: `${namespace}/export`, status: cronJob }],
        [{ ...finding, reason, owner, mayBeHealthy: reason === "RunsLong" }],
      )[0].status.state,
    ).toBe(state);
  });

  it.each([
    ["shop/export", "CronJob", false, "long-running"],
    ["export", "CronJob", true, "long-running"],
    ["shop/redacted", "CronJob", true, "long-running"],
    ["other/export", "CronJob", false, undefined],
    ["shop/export", "Backup", true, undefined],
  ])(
    "gives the CronJob %s, if its owner is the %s shop/export and being a run is %s, the problem %s",
    (key, kind, isRun, problem) => {
      const finding = findingAt({ job: job({ status }), pods: [podOf()] }, 13 * HOUR);
      const runs = new Map(isRun ? [[finding.object.uid, {}]] : []);
      const owned = { ...finding, object: { ...finding.object, namespace: "shop" }, owner: { kind, name: "export" } };
      const [described] = withFindings(
        [{ key, runs, status: { state: "running", runs: [] } }],
        [{ ...owned, mayBeHealthy: false }],
      );
      expect(described.status.problem).toBe(problem);
    },
  );

  it("follows a shorter threshold of the user, and changes the exit code once it is critical", () => {
    const rules = [{ check: "long-running", ages: { warningMs: 2 * HOUR * 1_000, criticalMs: 4 * HOUR * 1_000 } }];
    const results = [2 * HOUR - 1, 2 * HOUR, 4 * HOUR, 13 * HOUR].map((seconds) => {
      const { finding, dueAt } = evaluateJob(job({ status }), [podOf()], at(seconds), rules);
      return finding ? `${finding.severity} ${changesExitCode(finding)}` : dueAt;
    });
    expect(results).toEqual([at(2 * HOUR), "warning false", "critical true", "critical true"]);
  });

  it("has no limit if it or its pod has a deadline", () => {
    const spec = { activeDeadlineSeconds: 20 * HOUR };
    expect(findingAt({ job: job({ spec, status }), pods: [podOf()] }, 13 * HOUR)).toBeUndefined();
    expect(findingAt({ job: job({ status }), pods: [podOf({ spec })] }, 13 * HOUR)).toBeUndefined();
  });

  it("counts from the last pod that has succeeded", () => {
    const pods = [podOf(), endedPod(5 * HOUR, { metadata: { name: "export-1-y", uid: "y" } })];
    const scene = { job: job({ spec: { completions: 2, parallelism: 2 }, status: { ...status, succeeded: 1 } }), pods };
    expect([16, 17].map((hours) => findingAt(scene, hours * HOUR)?.reason)).toEqual([undefined, "RunsLong"]);
  });
});

/** Evaluates a run of the CronJob "export", whose pod has this state. */
async function runOf(state, { silence, thresholds = [] }) {
  const run = wireJob("export-1");
  const owner = { apiVersion: "batch/v1", kind: "CronJob" };
  const annotations = silence ? { "stalewatch.dev/silence": `${silence}=2099-01-01` } : {};
  const metadata = { ...run.metadata, name: "export", uid: "export", annotations };
  const cronJob = { ...owner, metadata, spec: { schedule: "0 0 1 6 *" }, status: {} };
  run.metadata.ownerReferences = [{ ...owner, name: "export", uid: "export", controller: true }];
  const pod = wirePod("export-1-x", run, state);
  if (state === "CrashLoopBackOff") {
    pod.status.phase = "Running";
    Object.assign(pod.status.containerStatuses[0], { restartCount: 9, lastState: { terminated: { exitCode: 1 } } });
  }
  const folder = folderOf({ thresholds: JSON.stringify(thresholds), dump: jsonList([cronJob, run, pod]) });
  const files = ["--thresholds", join(folder, "thresholds"), "-f", join(folder, "dump")];
  return await stalewatch("jobs", "--exit-code", ...files, "--at", after(HOUR));
}

it.each([
  ["job-failed", "CrashLoopBackOff", 0],
  ["no-success", "CrashLoopBackOff", 0],
  ["image-pull", "CrashLoopBackOff", 10],
  ["image-pull", "ImagePullBackOff", 0],
  ["job-failed", "ImagePullBackOff", 10],
])("with a silence of %s on its CronJob, a run in %s gives %i", async (silence, state, code) => {
  expect(await runOf(state, { silence })).toMatchObject({ code });
});

it.each([
  ["export", 0],
  ["export-1", 0],
  ["import", 10],
  ["shop/export", 2],
])("a longer threshold for the name %s gives %i", async (name, code) => {
  const thresholds = [{ check: "image-pull", name, warning: "7d" }];
  expect(await runOf("ImagePullBackOff", { thresholds })).toMatchObject({ code });
});
