import { existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { JobsReport } from "../../../src/jobs/index.ts";
import { savedAlert } from "../../../src/jobs/alerts/workload-alert.ts";
import { parseState } from "../../../src/jobs/state/format.ts";
import { ProblemTable } from "../../../src/problems/index.ts";
import { captfOwners } from "../../../src/cluster/objects/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { addJob } from "../rig.ts";
import { type Rig, startSidecar } from "../../sidecar/rig.ts";
import { folderOf } from "../../cluster/sources/files.ts";

const MINUTE = 60_000;
const STARTED = "2026-01-01T00:00:00Z";
const workloads = { group: "kueue.x-k8s.io", version: "v1beta1", kind: "Workload", resource: "workloads" };
const [{ resource: terraformClusters }] = captfOwners as [(typeof captfOwners)[number]];

let cluster: EmbeddedCluster;
let dir: string;

beforeEach(async () => {
  dir = folderOf({});
  // It would delete the Workload of the missing Job.
  cluster = await EmbeddedCluster.start({ garbageCollector: false });
});
afterEach(() => cluster[Symbol.asyncDispose]());

/** A state without a timestamp in the API. */
interface Incident {
  readonly check: string;
  begin(): void;
  /** Ends the state, and starts another one that looks the same. */
  repeat(): void;
}

const reserved = (): object => ({
  conditions: [
    { type: "QuotaReserved", status: "True", lastTransitionTime: new Date(cluster.clock.now()).toISOString() },
  ],
});

const incidents: readonly Incident[] = [
  {
    check: "stale-status",
    begin: () => void addJob(cluster, "export-1", { status: { startTime: STARTED, active: 1 } }),
    repeat() {
      for (const active of [0, 1]) cluster.objects.patch(resources.jobs, "export-1", { status: { active } });
    },
  },
  {
    check: "uncounted-pods",
    begin() {
      const status = { startTime: STARTED, uncountedTerminatedPods: { succeeded: ["uid-1"] } };
      addJob(cluster, "export-1", { status });
    },
    repeat() {
      const status = { uncountedTerminatedPods: { succeeded: ["uid-2"] } };
      cluster.objects.patch(resources.jobs, "export-1", { status });
    },
  },
  {
    check: "stale-active-jobs",
    begin() {
      const spec = { schedule: "0 0 1 1 *", jobTemplate: { spec: {} } };
      const status = { lastScheduleTime: STARTED, active: [{ name: "export-1", uid: "uid-1" }] };
      cluster.objects.create(resources.cronJobs, { metadata: { name: "export" }, spec, status });
    },
    repeat() {
      const status = { active: [{ name: "export-1", uid: "uid-2" }] };
      cluster.objects.patch(resources.cronJobs, "export", { status });
    },
  },
  {
    check: "kueue-quota-leak",
    begin() {
      cluster.register(workloads);
      const owner = { apiVersion: "batch/v1", kind: "Job", name: "export-1", uid: "uid-1", controller: true };
      const metadata = { name: "job-export-1", ownerReferences: [owner] };
      cluster.objects.create(workloads, { metadata, status: reserved() });
    },
    repeat: () => void cluster.objects.patch(workloads, "job-export-1", { status: reserved() }),
  },
  {
    check: "missing-job",
    begin() {
      cluster.register(terraformClusters);
      const status = { activeJob: { name: "export-1" } };
      cluster.objects.create(terraformClusters, { metadata: { name: "network" }, status });
    },
    repeat() {
      for (const name of ["export-2", "export-1"]) {
        cluster.objects.patch(terraformClusters, "network", { status: { activeJob: { name } } });
      }
    },
  },
];

function start(stateDir: string = dir): Promise<Rig> {
  const thresholds = incidents.map(({ check }) => ({ check, ages: { criticalMs: 10 * MINUTE } }));
  return startSidecar(cluster, { stateDir, ownerRules: captfOwners, thresholds });
}

async function findingsOf(sidecar: Rig): Promise<readonly string[]> {
  const { findings } = await sidecar.json<JobsReport>("/api/v1/jobs?all");
  return findings.map(({ check, state, severity, since, sinceSource }) =>
    [check, state, severity, since, sinceSource].join(" "),
  );
}

async function seriesOf(sidecar: Rig): Promise<readonly string[]> {
  const { body } = await sidecar.get("metrics", "/metrics");
  return body.split("\n").filter((line) => line.startsWith("stalewatch_stuck_since_timestamp_seconds{"));
}

function now(): string {
  return `${new Date(cluster.clock.now()).toISOString().slice(0, 19)}Z`;
}

describe.each(incidents)("the age of $check", ({ check, begin, repeat }) => {
  let since: string;
  let before: readonly string[];

  /** Runs a sidecar until the object is critical. */
  beforeEach(async () => {
    begin();
    const sidecar = await start();
    since = now();
    await cluster.settle({ advance: 11 * MINUTE });
    expect(await findingsOf(sidecar)).toEqual([`${check} stuck critical ${since} observed`]);
    before = await seriesOf(sidecar);
    expect(before).toHaveLength(1);
    await sidecar.stop();
    await cluster.settle({ advance: 2 * MINUTE });
  });

  it("continues after a restart, so the alert does too", async () => {
    await using sidecar = await start();
    expect(await findingsOf(sidecar)).toEqual([`${check} stuck critical ${since} observed`]);
    expect(await seriesOf(sidecar)).toEqual(before);
  });

  it("starts at zero if the state has ended and begun again in the meantime", async () => {
    repeat();
    await using sidecar = await start();
    const started = now();
    await cluster.settle({ advance: 1_000 });
    expect(await findingsOf(sidecar)).toEqual([`${check} pending warning ${started} observed`]);
    expect(await seriesOf(sidecar)).toEqual([]);
  });
});

async function secondsAfterStart(sidecar: Rig): Promise<number> {
  await cluster.settle({ advance: 11 * MINUTE });
  const { body } = await sidecar.get("metrics", "/metrics");
  const valueOf = (name: string): number =>
    Number(new RegExp(`^stalewatch_${name}_timestamp_seconds.* (\\S+)$`, "m").exec(body)?.[1]);
  return valueOf("stuck_since") - valueOf("check_start");
}

describe.each(incidents)("the metric of $check", ({ begin }) => {
  it("is older than a sidecar that finds the problem when it starts", async () => {
    begin();
    await cluster.settle({ advance: 10_000 });
    await using sidecar = await start();
    expect(await secondsAfterStart(sidecar)).toBe(-1);
  });

  it("is newer than a sidecar that has started ten seconds before the problem", async () => {
    await using sidecar = await start();
    await cluster.settle({ advance: 10_000 });
    begin();
    expect(await secondsAfterStart(sidecar)).toBeGreaterThanOrEqual(10);
  });
});

function path(): string {
  return join(dir, "observed-states.json");
}

function saved(): unknown {
  return JSON.parse(readFileSync(path(), "utf8"));
}

/** Returns the warnings about the file. */
function warningsOf({ lines }: Rig): readonly string[] {
  const about = lines.filter(({ fields }) => "place" in fields);
  return about.map(({ message, fields }) => `${message}: ${String(fields["error"])}`);
}

describe("the file with saved ages", () => {
  const [incident] = incidents as [Incident];

  it("is also written while the process runs, because it may crash", async () => {
    incident.begin();
    await using crashed = await start();
    const [before = ""] = await findingsOf(crashed);
    await cluster.settle({ advance: MINUTE });
    // Writes take real time, and the next one is only scheduled after the last.
    while (!(await readFile(path(), "utf8").catch(() => "")).includes('"states":[['))
      if (!existsSync(`${path()}.new`)) await cluster.settle({ advance: 1_000 });
    await using sidecar = await start();
    expect(await findingsOf(sidecar)).toEqual([before.replace("pending", "stuck")]);
  });

  it("contains only UIDs, hashes and times, and nothing of healthy objects", async () => {
    incident.begin();
    await (await start()).stop();
    const { uid } = cluster.objects.get(resources.jobs, "export-1")?.metadata ?? {};
    const installedMs = Date.parse(STARTED);
    const hash = expect.stringMatching(/^[\w-]{16}$/) as string;
    expect(saved()).toEqual({ version: 1, installedMs, states: [[uid, hash, hash, expect.any(Number)]] });
    cluster.objects.patch(resources.jobs, "export-1", { status: { active: 0 } });
    await (await start()).stop();
    expect(saved()).toEqual({ version: 1, installedMs, states: [] });
    expect(readdirSync(dir)).toEqual(["observed-states.json"]);
  });

  it("has its times corrected if a wrong clock left them in the future", async () => {
    const [now, future] = [cluster.clock.now(), cluster.clock.now() + 120 * MINUTE];
    writeFileSync(path(), JSON.stringify({ version: 1, states: [], installedMs: future }));
    await (await start()).stop();
    expect(saved()).toMatchObject({ installedMs: now });
    const trouble = { job: "export-1", uid: "uid-1", check: "job-failed", sinceMs: future };
    const alert = { name: "StalewatchJobFailed", check: "job-failed", sinceMs: future, message: "failed" };
    const workloads = [{ key: "a/Job/a", alerts: [alert], latest: trouble, lastSuccessMs: future }];
    const state = parseState(JSON.stringify({ version: 1, states: [], workloads }), now);
    expect(state.workloads).toMatchObject([{ latest: { sinceMs: now }, lastSuccessMs: now }]);
    const table = new ProblemTable();
    const problems = table.addKind("job", savedAlert);
    table.restore(state.problems, now);
    expect(problems.all()).toMatchObject([{ sinceMs: now }]);
  });

  it("leaves out an object whose states exceed the limit of 20,000, and says so", async () => {
    incident.begin();
    const active = Array.from({ length: 20_001 }, (_, at) => ({ name: `export-${at}`, uid: `uid-${at}` }));
    const spec = { schedule: "0 0 1 1 *", jobTemplate: { spec: {} } };
    cluster.objects.create(resources.cronJobs, { metadata: { name: "export" }, spec, status: { active } });
    const sidecar = await start();
    await cluster.settle({ advance: MINUTE });
    while (!(await sidecar.get("metrics", "/metrics")).body.includes('dropped_items{store="directory"} 1'))
      await cluster.settle({ advance: 10_000 });
    await sidecar.stop();
    expect((saved() as { states: unknown[] }).states).toHaveLength(1);
  });

  it.each([
    ["truncated", '{"version":1,"sta', "Unterminated string in JSON"],
    ["of a newer version", '{"version":2,"states":[]}', "it does not have format version 1"],
    ["damaged", '{"version":1,"states":[["uid-1"]]}', "it contains an invalid state"],
  ])("is ignored and renamed if it is %s", async (_what, text, error) => {
    incident.begin();
    writeFileSync(path(), text);
    const sidecar = await start();
    await cluster.settle({ advance: MINUTE });
    expect(await findingsOf(sidecar)).toHaveLength(1);
    await sidecar.stop();
    expect(warningsOf(sidecar)).toEqual([expect.stringContaining(`Ignoring saved state: ${error}`)]);
    expect(readFileSync(join(dir, "observed-states.unreadable.json"), "utf8")).toBe(text);
    await using next = await start();
    expect(await findingsOf(next)).toHaveLength(1);
  });

  it("doesn't replace an unreadable file that was renamed earlier", async () => {
    for (const text of ["{first", "{second"]) {
      writeFileSync(path(), text);
      await (await start()).stop();
    }
    const renamed = readdirSync(dir).filter((name) => name.includes("unreadable"));
    expect(renamed.toSorted().map((name) => readFileSync(join(dir, name), "utf8"))).toEqual(["{first", "{second"]);
  });

  it.each([true, false])("is taken from the spare file of 0.9.0 (beside a damaged one: %s)", async (isDamaged) => {
    incident.begin();
    const first = await start();
    await cluster.settle({ advance: MINUTE });
    await first.stop();
    renameSync(path(), join(dir, "observed-states.spare.json"));
    if (isDamaged) writeFileSync(path(), "{");
    await using second = await start();
    expect(await findingsOf(second)).toHaveLength(1);
  });

  it("causes one warning if its folder is missing", async () => {
    incident.begin();
    const sidecar = await start(join(dir, "missing"));
    await cluster.settle({ advance: MINUTE });
    expect(await findingsOf(sidecar)).toHaveLength(1);
    await sidecar.stop();
    expect(warningsOf(sidecar)).toEqual(["Cannot save state: ENOENT: no such file or directory"]);
  });
});
