import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  clusterTools,
  ControllerManager,
  describeReal,
  eventually,
  type Json,
  RealCluster,
  Sidecar,
  stalewatch,
} from "../../real/harness/index.ts";
import {
  type Report,
  dumpOf,
  type Finding,
  deployedPermissions,
  jobsInFile,
  linesOf,
} from "../../real/stuck-jobs/findings.ts";
import { scenarios, ScenarioCluster } from "../../real/stuck-jobs/stage.ts";

const PULLING = "healthy-first-pull";
const CHECKS = [...new Set(scenarios.map(({ check }) => check))];

/** Short, but longer than temporary states last. */
const THRESHOLDS = CHECKS.map((check) => `- {check: ${check}, ${check === "suspended" ? "info" : "warning"}: 5s}`);

/** Default thresholds, some time after all objects became stuck. Events about rejected pods expire after a quarter of an hour. */
const LATER = [
  {
    after: "12m",
    ms: 12 * 60_000,
    stillPending: ["suspended", "unschedulable", "volume-mount", "init-container", "crash-loop", "indexes-blocked"],
  },
  { after: "1h", ms: 60 * 60_000, stillPending: ["suspended"] },
  { after: "25h", ms: 25 * 60 * 60_000, stillPending: [] },
];

describeReal("stuck Jobs on a real cluster", [...clusterTools, "kubectl"], () => {
  let folder: string;
  let thresholds: string;
  let kubeconfig: string;
  let stage: ScenarioCluster;
  let sidecar: Sidecar;
  let live: Report;
  let dump: string;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "stalewatch-stuck-"));
    thresholds = written("thresholds.yaml", THRESHOLDS.join("\n"));
    // The scenarios stop the controllers, so they have their own cluster.
    stage = await ScenarioCluster.create(async (cluster) => {
      const credentials = await cluster.user("stalewatch", deployedPermissions());
      kubeconfig = cluster.kubeconfig({ credentials });
      sidecar = await startSidecar();
    });
    live = await settled();
    dump = written("dump.yaml", await dumpOf(stage.cluster));
  });
  afterAll(async () => {
    await sidecar?.[Symbol.asyncDispose]();
    await stage?.[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true, force: true });
  });

  function startSidecar(): Promise<Sidecar> {
    return Sidecar.start({ kubeconfig, args: [`--thresholds=${thresholds}`, `--state-dir=${folder}`] });
  }

  function written(name: string, text: string): string {
    const path = join(folder, name);
    writeFileSync(path, text);
    return path;
  }

  /** Waits until there are as many findings as scenarios. The error lists the differences. */
  async function settled(): Promise<Report> {
    let report: Report | undefined;
    const evaluate = async (): Promise<boolean> => {
      report = onlyScenarios(await sidecar.api<Report>("jobs?all"));
      const stuck = report.findings.filter(({ state }) => state === "stuck");
      return stuck.length === scenarios.length && stuck.length === report.findings.length;
    };
    await eventually("every scenario has a finding", evaluate, { timeoutMs: 60_000, everyMs: 500 }).catch(
      () => undefined,
    );
    return report as Report;
  }

  test.each(scenarios)("$name: $check $reason", async (scenario) => {
    const [finding, ...others] = live.findings.filter(({ object }) => object.namespace === scenario.name);
    const { object = "Job/job" } = scenario;
    expect(finding).toMatchObject({ check: scenario.check, reason: scenario.reason, state: "stuck" });
    expect(others).toEqual([]);
    const found = finding as Finding;
    const name = `${found.object.kind}/${found.object.name}`;
    expect(object.endsWith("-") ? name.slice(0, object.length) : name).toBe(object);
    expect(`${found.owner.kind}/${found.owner.name}`).toBe(scenario.owner ?? name);
    const since = await scenario.since(stage.placeOf(scenario));
    if (since === undefined) return expect(found.sinceSource).toBe("observed");
    expect(found.sinceSource).not.toBe("observed");
    expect(Math.abs(Date.parse(found.since) - Date.parse(since))).toBeLessThanOrEqual(1_000);
  });

  test("covers at least 18 checks, logs all findings, and reports nothing else", () => {
    expect(sidecar.log).toContain("Objects are stuck");
    expect(new Set(live.findings.map(({ check }) => check)).size).toBeGreaterThanOrEqual(18);
    const names = new Set(scenarios.map(({ name }) => name));
    expect(live.findings.filter(({ object }) => !names.has(object.namespace))).toMatchObject([
      { object: { namespace: "healthy-restarted" }, reason: "Retrying", state: "pending" },
    ]);
  });

  test("the Job that blocks its CronJob has a finding too", async () => {
    const { findings } = await sidecar.api<Report>("jobs?all");
    expect(findings.filter(({ reason }) => reason === "BlocksNextRun")).toMatchObject([
      { object: { kind: "Job", namespace: "run-blocked" }, severity: "info" },
    ]);
  });

  test("a dump with nodes leads to the same findings", async () => {
    const file = written("nodes.yaml", await dumpOf(stage.cluster, "nodes"));
    const found = await jobsInFile(file, `--thresholds=${thresholds}`, `--at=${live.at}`);
    expect(linesOf(onlyScenarios(found))).toEqual(linesOf(live));
  });

  test("a dump without nodes leads to the same findings, except those about nodes", async () => {
    const found = await jobsInFile(dump, `--thresholds=${thresholds}`, `--at=${live.at}`);
    const unknowing = linesOf(live).map((line) =>
      line.includes("NodeLost")
        ? expect.stringMatching(/^node-lost .* GracePeriodExceeded, /)
        : line.replace(/, and node \S+ is ready/, ""),
    );
    expect(linesOf(onlyScenarios(found))).toEqual(unknowing);
  });

  test.each(LATER)(
    "$after later, with default thresholds, everything is stuck except $stillPending and observed states",
    async ({ ms, stillPending }) => {
      const at = new Date(Date.parse(live.at) + ms).toISOString();
      const { findings } = onlyScenarios(await jobsInFile(dump, `--at=${at}`));
      const pending = findings.filter(({ state }) => state === "pending");
      const names = new Set(pending.filter(({ sinceSource }) => sinceSource !== "unknown").map(({ check }) => check));
      expect([...names].toSorted()).toEqual(stillPending.toSorted());
      // A first pull must end too.
      const overdue = ms > 45 * 60_000 ? [PULLING] : [];
      expect(new Set(findings.map(({ object }) => object.namespace))).toEqual(
        new Set([...scenarios.map(({ name }) => name), ...overdue]),
      );
    },
  );

  test("a restart changes no time and raises no alert", async () => {
    const before = seriesOf(await sidecar.metrics());
    await sidecar[Symbol.asyncDispose]();
    sidecar = await startSidecar();
    const again = await settled();
    expect(linesOf(again)).toEqual(linesOf(live));
    expect(seriesOf(await sidecar.metrics())).toEqual(before);
  });
});

describeReal("edited CronJobs on a real cluster", [...clusterTools, "kubectl"], () => {
  const CRONJOBS = "/apis/batch/v1/namespaces/default/cronjobs";
  const startMs = Math.floor(Date.now() / 60_000) * 60_000;
  const minutesAgo = (minutes: number): Date => new Date(startMs - minutes * 60_000);

  async function createCronJob({ raw }: RealCluster, name: string, spec: object, lastRun: Date): Promise<void> {
    const template = { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "busybox" }] } };
    await raw.post(CRONJOBS, {
      metadata: { name },
      spec: { timeZone: "UTC", ...spec, jobTemplate: { spec: { template } } },
    });
    await raw.patch(`${CRONJOBS}/${name}/status`, {
      status: { lastScheduleTime: lastRun, lastSuccessfulTime: lastRun },
    });
  }

  test("a new schedule or time zone stays quiet, and a stopped CronJob controller is reported", async () => {
    await using cluster = await RealCluster.start({ controllerManager: false });
    const kubeconfig = cluster.kubeconfig();
    const jobs = async (): Promise<Json[]> => (await cluster.raw.get("/apis/batch/v1/jobs"))["items"] as Json[];
    await createCronJob(cluster, "moved", { schedule: daily(minutesAgo(40)) }, minutesAgo(40));
    // The same time of day comes 30 minutes later in Karachi.
    const inKolkata = { schedule: daily(minutesAgo(40 - 330)), timeZone: "Asia/Kolkata" };
    await createCronJob(cluster, "rezoned", inKolkata, minutesAgo(40));
    await createCronJob(cluster, "witness", { schedule: daily(minutesAgo(30)) }, minutesAgo(30 + 24 * 60));
    await using manager = await ControllerManager.start(cluster, { controllers: ["cronjob-controller"] });
    await eventually("the controller has started the missed run", async () => (await jobs()).length === 1);
    await using watching = await Sidecar.start({ kubeconfig });
    await cluster.raw.patch(`${CRONJOBS}/moved`, { spec: { schedule: daily(minutesAgo(10)) } });
    await cluster.raw.patch(`${CRONJOBS}/rezoned`, { spec: { timeZone: "Asia/Karachi" } });
    await using restarted = await Sidecar.start({ kubeconfig });

    await manager.kill();
    await createCronJob(cluster, "missed", { schedule: daily(minutesAgo(5)) }, minutesAgo(5 + 24 * 60));
    // Kubernetes has ignored the times that were already over.
    expect(await jobs()).toHaveLength(1);
    const expected = [{ object: { name: "missed" }, severity: "critical", cause: "CronJob controller" }];
    for (const sidecar of [watching, restarted]) {
      const problems = async (): Promise<readonly Finding[]> => problemsIn(await sidecar.api<Report>("jobs?all"));
      await expect.poll(problems, { timeout: 60_000 }).toMatchObject(expected);
    }
    const listed = await stalewatch("jobs", `--kubeconfig=${kubeconfig}`, "-A", "-o", "json");
    expect(problemsIn(JSON.parse(listed.stdout) as Report)).toMatchObject(expected);
    const file = join(cluster.directory, "dump.yaml");
    writeFileSync(file, await dumpOf(cluster));
    expect(problemsIn(await jobsInFile(file, `--at=${new Date().toISOString()}`))).toMatchObject(expected);
  });
});

function daily(time: Date): string {
  return `${time.getUTCMinutes()} ${time.getUTCHours()} * * *`;
}

function problemsIn({ findings }: Report): readonly Finding[] {
  return findings.filter(({ object, state }) => object.kind === "CronJob" && state !== "pending");
}

/** Leaves one finding per scenario. A pod that pulls its image is pending, and a Job that blocks its CronJob is `info`. */
function onlyScenarios(report: Report): Report {
  const findings = report.findings.filter(({ object, state }) => state !== "pending" || object.namespace !== PULLING);
  return { ...report, findings: findings.filter(({ reason }) => reason !== "BlocksNextRun") };
}

/** Returns the series that alerts use. */
function seriesOf(page: string): string[] {
  const lines = page.split("\n").filter((line) => line.startsWith("stalewatch_stuck_since_timestamp_seconds{"));
  if (lines.length === 0) throw new Error("the sidecar exports no stuck objects");
  return lines.toSorted();
}
