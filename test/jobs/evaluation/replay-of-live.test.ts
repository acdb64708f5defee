import { array, assert, property, constantFrom, integer, record as recordOf } from "fast-check";
import { statSync } from "node:fs";
import { join } from "node:path";
import { getDefaultHighWaterMark, setDefaultHighWaterMark } from "node:stream";
import { beforeEach, expect, test } from "vitest";
import { resolveEnv } from "../../../src/library/base/index.ts";
import type { Finding } from "../../../src/cluster/findings/index.ts";
import { recordCluster } from "../../../src/cluster/sources/index.ts";
import type { ReplayReport } from "../../../src/reports/index.ts";
import { Discovery, KubeClient, keyOf, resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster, OUTCOME_ANNOTATION, simulateJobs } from "../../../src/testing/index.ts";
import { folderOf } from "../../cluster/sources/files.ts";
import { isFullRun } from "../../trials.ts";
import { replayFile } from "../../cluster/sources/recording/replay-file.ts";
import { JobLives, type Move, moves, TICK_MS } from "../job-lives.ts";
import { type Alert, LiveEvaluation } from "../rig.ts";

/** A live evaluator repeats lookups every minute, with pauses between them. A replay has each Event from its creation. */
const TOLERANCE_MS = 70_000;

const outcomes = ["succeeds 2s", "fails 2s", "runs-on", "image-pull-fails", "unschedulable", "over-quota"] as const;

interface Step {
  readonly afterSeconds: number;
  readonly job: string;
  readonly action: (typeof outcomes)[number] | "delete" | "lock" | "unlock";
}

const steps = array(
  recordOf({
    afterSeconds: integer({ min: 0, max: 900 }),
    job: constantFrom("a", "b", "c", "d"),
    action: constantFrom<Step["action"][]>(...outcomes, "delete", "lock", "unlock"),
  }),
  { minLength: 10, maxLength: 20 },
);

function take(cluster: EmbeddedCluster, { job: name, action }: Step, owner: object): void {
  const { objects } = cluster;
  const ref = { namespace: "default", name };
  if (action === "lock") {
    const metadata = { name: `lock-${name}`, labels: { "captf.io/lease": "run" } };
    const spec = { holderIdentity: name, acquireTime: new Date(cluster.clock.now()).toISOString() };
    if (!objects.get(resources.leases, { ...ref, name: metadata.name }))
      objects.create(resources.leases, { metadata, spec });
  } else if (action === "unlock") {
    const lock = { ...ref, name: `lock-${name}` };
    if (objects.get(resources.leases, lock)) objects.patch(resources.leases, lock, { spec: { holderIdentity: null } });
  } else if (action === "delete") {
    if (objects.get(resources.jobs, ref)) objects.delete(resources.jobs, ref);
  } else {
    const metadata = { annotations: { [OUTCOME_ANNOTATION]: action } };
    if (objects.get(resources.jobs, ref)) return void objects.patch(resources.jobs, ref, { metadata });
    const template = {
      spec: { restartPolicy: "Never", containers: [{ name: "main", image: "registry.example/a:1" }] },
    };
    objects.create(resources.jobs, { metadata: { name, ownerReferences: [owner], ...metadata }, spec: { template } });
  }
}

async function simulate(cluster: EmbeddedCluster, story: readonly Step[]): Promise<void> {
  const stopJobs = simulateJobs(cluster);
  const spec = { schedule: "0 0 1 1 *", jobTemplate: { spec: {} } };
  const { metadata } = cluster.objects.create(resources.cronJobs, { metadata: { name: "nightly" }, spec });
  const owner = { apiVersion: "batch/v1", kind: "CronJob", name: "nightly", uid: metadata.uid, controller: true };
  for (const step of story) {
    await cluster.settle({ advance: step.afterSeconds * 1_000 });
    take(cluster, step, owner);
  }
  await cluster.settle({ advance: 3_600_000 });
  stopJobs();
}

/** Runs a live evaluator and a recorder on the same cluster. */
async function recordLive(
  path: string,
  play: (cluster: EmbeddedCluster, live: LiveEvaluation) => Promise<void>,
): Promise<readonly Alert[]> {
  await using cluster = await EmbeddedCluster.start();
  const client = new KubeClient({ transport: cluster.transport(), env: { clock: cluster.clock } });
  const stop = new AbortController();
  const recording = recordCluster(
    {
      client,
      discovery: new Discovery({ transport: cluster.transport(), env: { clock: cluster.clock } }),
      namespaces: [],
      targets: [],
      targetIntervalMs: 60_000,
      path,
      ownerRules: [],
      discoverOwners: false,
      onProblem: () => {},
      env: resolveEnv({ clock: cluster.clock }),
    },
    stop.signal,
  );
  await expect.poll(() => statSync(path).size).toBeGreaterThan(0);
  await using live = await LiveEvaluation.start(cluster);
  await play(cluster, live);
  stop.abort();
  await cluster.settle();
  await recording;
  return live.alerts;
}

/** Alerts that a live evaluator would have raised at these transitions. */
function alertsOf({ transitions }: ReplayReport): readonly Alert[] {
  return transitions.map(({ at, change, finding }) => {
    const { object, check, reason, severity, since, state } = finding;
    const isReported = change !== "cleared" && (state === "stuck" || state === "failed");
    return {
      at: Date.parse(at),
      object: `${object.kind} ${keyOf(object)}`,
      finding: isReported ? [check, reason, severity, since].join(" ") : undefined,
    };
  });
}

/** Alerts of `some` that last longer than the tolerance and that `others` lack at that time. */
function missingIn(others: readonly Alert[], some: readonly Alert[]): readonly Alert[] {
  return some.filter((alert, index) => {
    const next = some.find(({ object }, later) => later > index && object === alert.object);
    const isShort = next !== undefined && next.at - alert.at <= TOLERANCE_MS;
    const isKnown = others.some(
      ({ at, object, finding }) =>
        object === alert.object && finding === alert.finding && Math.abs(at - alert.at) <= TOLERANCE_MS,
    );
    // `others` may never have had the short alert that this one ends.
    const latest = others.findLast(({ at, object }) => object === alert.object && at <= alert.at);
    return !isShort && !isKnown && latest?.finding !== alert.finding;
  });
}

// The recorder must not wait for the disk: meanwhile, the virtual clock would advance.
beforeEach(() => {
  const highWaterMark = getDefaultHighWaterMark(false);
  setDefaultHighWaterMark(false, 2 ** 30);
  return () => setDefaultHighWaterMark(false, highWaterMark);
});

if (isFullRun)
  test("a replay raises the same alerts as the live evaluator", { timeout: 600_000 }, async () => {
    await assert(
      property(steps, async (story) => {
        const path = join(folderOf({}), "recording.ndjson");
        const live = await recordLive(path, (cluster) => simulate(cluster, story));
        const replayed = alertsOf((await replayFile(path, { stepMs: 10_000 })).report);
        expect({ missing: missingIn(replayed, live), additional: missingIn(live, replayed) }).toEqual({
          missing: [],
          additional: [],
        });
      }),
      { numRuns: 40, endOnFailure: true },
    );
  });

/** What a user reads of the findings that are not pending. */
function linesOf(findings: readonly Finding[]): readonly string[] {
  return findings
    .filter(({ state }) => state !== "pending")
    .map(({ object, check, reason, state, severity, since, message }) =>
      [object.kind, object.name, check, reason, state, severity, since, message].join(" "),
    )
    .toSorted();
}

/** Looks at the findings before each tick: lookups have caught up by then, and no threshold is near. */
const LOOK_MS = 10_000;

async function expectSameAsReplay(story: readonly Move[]): Promise<ReadonlySet<string>> {
  const path = join(folderOf({}), "recording.ndjson");
  const seen = new Map<number, readonly Finding[]>();
  const tooOld: Finding[] = [];
  const alerts = await recordLive(path, async (cluster, live) => {
    const lives = new JobLives(cluster);
    const wait = async (ticks: number): Promise<void> => {
      await cluster.settle({ advance: ticks * TICK_MS - LOOK_MS });
      const findings = live.list();
      seen.set(cluster.clock.now(), findings);
      tooOld.push(...findings.filter((finding) => isTooOld(finding, lives)));
      await cluster.settle({ advance: LOOK_MS });
    };
    for (const move of story) {
      await wait(move.afterTicks);
      lives.take(move);
    }
    // The last events expire.
    await wait(40);
  });
  expect(linesOf(tooOld)).toEqual([]);
  for (const [until, findings] of seen) {
    const { final } = (await replayFile(path, { stepMs: 1_000, until })).report;
    expect({ until, findings: linesOf(findings) }).toEqual({ until, findings: linesOf(final) });
  }
  const replayed = alertsOf((await replayFile(path, { stepMs: 1_000 })).report);
  expect({ missing: missingIn(replayed, alerts), additional: missingIn(alerts, replayed) }).toEqual({
    missing: [],
    additional: [],
  });
  return new Set([...seen.values()].flat().map(({ check, reason }) => `${check} ${reason}`));
}

/** Whether a finding began before the last step of its Job. */
function isTooOld({ object, since }: Finding, { progress }: JobLives): boolean {
  return Date.parse(since ?? "") < (progress.get(object.uid) ?? 0);
}

test("a Job that waits at each step has the same findings live and in a replay", async () => {
  const story = Array.from({ length: 10 }, (): readonly Move[] => [
    { job: "a", action: "event", afterTicks: 1, choice: 0 },
    { job: "a", action: "next", afterTicks: 10, choice: 0 },
  ]).flat();
  expect([...(await expectSameAsReplay(story))]).toEqual([
    "quota-exceeded QuotaDenied",
    "no-progress SchedulingGated",
    "unschedulable Unschedulable",
    "no-progress PodNotReported",
    "volume-mount FailedAttachVolume",
    "init-container InitContainerRunning",
    "no-progress ContainerNotStarted",
    "no-progress ImagePullNotFinished",
    "no-progress PodNotFinished",
    "stale-status PodsFinished",
    "job-failed Error",
  ]);
});

if (isFullRun)
  test(
    "at any instant, a sidecar reports what a replay reports, and no finding is older than the last step",
    { timeout: 600_000 },
    async () => {
      await assert(
        property(moves, async (story) => void (await expectSameAsReplay(story))),
        { numRuns: 20, endOnFailure: true },
      );
    },
  );
