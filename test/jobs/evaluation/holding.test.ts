import { assert, property } from "fast-check";
import { expect, test } from "vitest";
import { compareText } from "../../../src/library/base/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { trials } from "../../trials.ts";
import { type Alert, LiveEvaluation } from "../rig.ts";
import { histories, type Move, Runs, stage } from "../run-histories.ts";

const STEPS_PER_RUN = 16;

/** Of several changes at one time, only the last can be seen. */
function warningsOf({ alerts }: LiveEvaluation): readonly Alert[] {
  const last = [...new Map(alerts.map((alert) => [`${alert.at} ${alert.object}`, alert])).values()];
  const known = new Map<string, string | undefined>();
  const changes = last.filter(({ object, finding }) => known.get(object) !== finding && known.set(object, finding));
  return changes.toSorted((a, b) => compareText(a.object, b.object) || a.at - b.at);
}

function withoutSince({ object, finding }: Alert): string {
  return `${object} ${finding?.replace(/\S+$/, "")}`;
}

/** Returns the prompt warning if the other is the same, except that a state without a timestamp was observed up to 10 s later. */
function withoutDelay(warning: Alert, prompt: Alert | undefined): Alert {
  if (!prompt?.isObserved || warning.at < prompt.at || warning.at > prompt.at + 10_000) return warning;
  return withoutSince(warning) === withoutSince(prompt) ? prompt : warning;
}

function versionsOf({ manager }: LiveEvaluation): readonly string[] {
  return manager.status().caches.map(({ storeVersion }) => storeVersion);
}

/** Returns the checks that have warned, and the number of evaluations of Jobs without and with holding. */
async function expectSameWarnings(history: readonly Move[]) {
  await using cluster = await EmbeddedCluster.start();
  const take = stage(cluster, history[0]?.series ?? "plain");
  await using prompt = await LiveEvaluation.start(cluster);
  await using holding = await LiveEvaluation.start(cluster, { holdsRoutine: true });
  const counts = [prompt, holding].map((live) => live.countEvaluations(resources.jobs));
  for (const move of history) {
    await cluster.settle({ advance: move.afterMs });
    expect(versionsOf(holding)).toEqual(versionsOf(prompt));
    take(move);
  }
  await cluster.settle({ advance: 35 * 60_000 });
  const expected = warningsOf(prompt);
  expect(warningsOf(holding).map((warning, index) => withoutDelay(warning, expected[index]))).toEqual(expected);
  const checks = prompt.alerts.flatMap(({ finding }) => finding?.split(" ")[0] ?? []);
  return { checks, evaluations: counts.map((count) => count()) };
}

test("any history gives the same warnings with and without holding", async () => {
  const warned = new Set<string>();
  let saved = 0;
  await assert(
    property(histories, async (history) => {
      const { checks, evaluations } = await expectSameWarnings(history);
      for (const check of checks) warned.add(check);
      saved += (evaluations[0] ?? 0) - (evaluations[1] ?? 0);
    }),
    {
      numRuns: trials({ quick: 12, full: 1_000 }),
      seed: 1,
    },
  );
  expect(warned.size).toBeGreaterThan(4);
  expect(saved).toBeGreaterThan(10);
});

function steps(count: number): readonly Move[] {
  return Array.from({ length: count }, () => ({ afterMs: 300, series: "plain", action: "next" }));
}

test.for([
  ["the watches expire", 1_000],
  ["etcd is restored", 1_000],
  ["a pod gets a label", 1_000],
] as const)("a held event gives its warning on time if then %s", async ([action, afterMs]) => {
  // The Job has uncounted pods after step 12, and step 13 changes only the pods.
  const { checks } = await expectSameWarnings([...steps(13), { afterMs, series: "plain", action }]);
  expect(checks.length).toBeGreaterThan(0);
});

function uncountedAt({ alerts }: LiveEvaluation): number {
  return Number(alerts.find(({ finding }) => finding?.includes("UncountedPods"))?.at);
}

test.for([0, 1_200, 2_400])(
  "a state without a timestamp counts from its evaluation, at most 10 s after a held event at %i ms",
  async (phaseMs) => {
    await using cluster = await EmbeddedCluster.start();
    const runs = new Runs(cluster, "export");
    for (let step = 0; step < 8; step += 1) runs.next();
    await using prompt = await LiveEvaluation.start(cluster);
    await using holding = await LiveEvaluation.start(cluster, { holdsRoutine: true });
    await cluster.settle({ advance: 10_000 + phaseMs });
    const status = { ready: 1, uncountedTerminatedPods: { succeeded: ["uid-of-a-deleted-pod"] } };
    cluster.objects.patch(resources.jobs, runs.job, { status });
    await cluster.settle({ advance: 10 * 60_000 });
    const delayMs = uncountedAt(holding) - uncountedAt(prompt);
    expect(delayMs).toBeGreaterThan(0);
    expect(delayMs).toBeLessThanOrEqual(10_000);
  },
);

async function runOnce(options: Parameters<typeof LiveEvaluation.start>[1]): Promise<number> {
  await using cluster = await EmbeddedCluster.start();
  await cluster.settle({ advance: 1_000 });
  const runs = new Runs(cluster, "export");
  await using live = await LiveEvaluation.start(cluster, options);
  const count = live.countEvaluations(resources.jobs);
  for (let step = 0; step < STEPS_PER_RUN; step += 1) {
    runs.next();
    await cluster.settle({ advance: 300 });
  }
  await cluster.settle({ advance: 20_000 });
  expect(live.states()).toEqual([]);
  return count();
}

test.for([
  [60_000, 1],
  [59_000, 16],
] as const)("with a threshold of %i ms, a healthy run is evaluated %i times", async ([warningMs, times]) => {
  const thresholds = [{ check: "image-pull", ages: { warningMs } }];
  expect(await runOnce({ holdsRoutine: true, thresholds })).toBe(times);
});

test.for([
  ["an image is missing", "image-pull"],
  ["the pods are deleted", "stale-status"],
  ["the Job fails", "job-failed"],
])("it is listed within a second if %s", async ([action = "", check]) => {
  await using cluster = await EmbeddedCluster.start();
  await cluster.settle({ advance: 1_000 });
  const take = stage(cluster, "plain");
  await using live = await LiveEvaluation.start(cluster, { holdsRoutine: true });
  for (const move of steps(6)) {
    take(move);
    await cluster.settle({ advance: move.afterMs });
  }
  expect(live.states()).toEqual([]);
  take({ afterMs: 0, series: "plain", action });
  await cluster.settle({ advance: 999 });
  expect(live.list().map((finding) => finding.check)).toContain(check);
});

test("the failure of a run ends when a later run succeeds, although the CronJob's status misses that", async () => {
  const [next] = steps(1) as [Move];
  const lost = { ...next, action: "a step is lost" };
  const failed = [...steps(8), { ...next, action: "the Job fails" }, { ...next, afterMs: 120_000 }];
  const { checks } = await expectSameWarnings([...failed, lost, ...steps(12)]);
  expect(checks).toContain("job-failed");
});

test("a deadline is reported on time although an update of its Job is held", async () => {
  await using cluster = await EmbeddedCluster.start();
  const runs = new Runs(cluster, "export");
  for (let step = 0; step < 8; step += 1) runs.next();
  cluster.objects.patch(resources.jobs, runs.job, { spec: { activeDeadlineSeconds: 60 } });
  await using live = await LiveEvaluation.start(cluster, { holdsRoutine: true });
  await cluster.settle({ advance: 55_000 });
  const count = live.countEvaluations(resources.jobs);
  cluster.objects.patch(resources.jobs, runs.job, { status: { ready: 1 } });
  await cluster.settle({ advance: 4_000 });
  expect([count(), live.states()]).toEqual([0, []]);
  await cluster.settle({ advance: 2_000 });
  expect(live.list().map(({ check }) => check)).toEqual(["deadline-ignored"]);
});
