import { beforeAll, expect, test } from "vitest";
import {
  clusterTools,
  describeReal,
  eventually,
  type Json,
  pause,
  RealCluster,
  Sidecar,
} from "../../real/harness/index.ts";
import { endOf } from "../../real/jobs.ts";
import { deployedPermissions, type Finding } from "../../real/stuck-jobs/findings.ts";
import { lives } from "./healthy-load/lives.ts";
import { LoadNamespace } from "./healthy-load/load-namespace.ts";
import { JOBS, load } from "./healthy-load/load.ts";

/** An hour: each workload runs twelve times. */
const SECONDS = 3_600;

interface Answer {
  readonly objects: Readonly<Record<string, number>>;
  readonly findings: readonly Finding[];
}

interface Run {
  /** Jobs that exist at the end. */
  readonly jobs: readonly Json[];
  /** Maximum number of Jobs that the sidecar counted. */
  readonly seen: number;
  /** All findings that the sidecar reported. */
  readonly findings: readonly Finding[];
  /** Log lines about stuck objects. */
  readonly told: readonly string[];
}

async function watchLoad(): Promise<Run> {
  await using cluster = await RealCluster.start();
  const credentials = await cluster.user("stalewatch", deployedPermissions());
  await using sidecar = await Sidecar.start({ kubeconfig: cluster.kubeconfig({ credentials }) });
  await eventually("the sidecar is ready", async () => (await sidecar.readyz()).status === 200);
  const place = new LoadNamespace(cluster, await cluster.namespace("load"));
  const over = new AbortController();
  const findings: Finding[] = [];
  let seen = 0;
  const evaluate = async (): Promise<void> => {
    while (!over.signal.aborted) {
      const answer = await sidecar.api<Answer>("jobs");
      findings.push(...answer.findings);
      seen = Math.max(seen, answer.objects["jobs"] ?? 0);
      await pause(2_000);
    }
  };
  const looking = evaluate();
  await Promise.all([load(cluster, place, SECONDS).finally(() => over.abort()), looking]);
  await pause(2_000);
  findings.push(...(await sidecar.api<Answer>("jobs")).findings);
  const told = sidecar.log.split("\n").filter((line) => line.includes("is stuck"));
  return { jobs: await place.jobs(), seen, findings, told };
}

/** Runs Jobs that succeed, fail, are suspended, wait for resources or are deleted. The sidecar reports only those that failed. */
describeReal(`${JOBS} healthy Jobs for ${SECONDS} s`, clusterTools, () => {
  let run: Run;
  beforeAll(
    async () => {
      run = await watchLoad();
    },
    (SECONDS + 120) * 1_000,
  );

  test("the only findings were about the Jobs that failed", () => {
    expect(run.told).toEqual([]);
    const failed = run.jobs
      .filter((job) => endOf(job) === "Failed")
      .map(({ metadata }) => `job-failed ${metadata.name}`);
    expect(new Set(run.findings.map(({ check, object }) => `${check} ${object.name}`))).toEqual(new Set(failed));
  });

  test("the sidecar counted all Jobs", () => {
    expect(run.seen).toBeGreaterThanOrEqual(JOBS * 0.9); // some Jobs are deleted early
  });

  test.each(lives)("$name ends as $end", ({ name, end }) => {
    const jobs = run.jobs.filter(({ metadata }) => metadata.labels?.["life"] === name);
    if (end === "gone") return expect(jobs).toEqual([]);
    expect(jobs.length).toBeGreaterThan(JOBS / lives.length - 1);
    expect(new Set(jobs.map(outcome))).toEqual(new Set([end]));
  });

  test("the CronJobs ran every minute", () => {
    const runs = run.jobs.filter(({ metadata }) => /^(allow|forbid)-\d+$/.test(metadata.name));
    expect(runs.length).toBeGreaterThanOrEqual(6); // limited by the history of each CronJob
  });
});

function outcome(job: Json): string {
  const end = endOf(job);
  const { conditions = [] } = job["status"] as { conditions?: { type: string; reason: string }[] };
  return end === undefined ? "" : `${end} ${conditions.find(({ type }) => type === end)?.reason}`;
}
