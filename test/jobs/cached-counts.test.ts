import { assert, property } from "fast-check";
import { expect, test } from "vitest";
import { countJobs } from "../../src/cluster/findings/index.ts";
import { CachedCounts } from "../../src/jobs/cached-counts.ts";
import { CheckedCaches } from "../../src/cluster/sources/watched/checked-caches.ts";
import { resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { trials } from "../trials.ts";
import { JobLives, moves, TICK_MS } from "./job-lives.ts";
import { addJob, LiveEvaluation } from "./rig.ts";

test("the counts of the caches equal those of a visit to each Job, after each step of random lives", async () => {
  const seen = new Set<string>();
  const agrees = property(moves, async (all) => {
    await using cluster = await EmbeddedCluster.start();
    await using live = await LiveEvaluation.start(cluster);
    addJob(cluster, "done", { status: { conditions: [{ type: "Complete", status: "True" }] } });
    const lives = new JobLives(cluster);
    const caches = new CheckedCaches(cluster.clock);
    for (const cache of live.manager.informers()) caches.add(cache);
    const counts = new CachedCounts(caches);
    for (const move of all) {
      lives.take(move);
      await cluster.settle({ advance: move.afterTicks * TICK_MS });
      const jobs = caches.of(resources.jobs).flatMap(({ lister }) => lister.list());
      for (const findings of [live.list(), []]) {
        const counted = counts.count(findings);
        expect(counted).toEqual(countJobs(jobs, findings, () => false));
        for (const [state, count] of Object.entries(counted?.counts ?? {})) if (count > 0) seen.add(state);
      }
    }
  });
  await assert(agrees, { seed: 1, numRuns: trials({ quick: 3, full: 30 }) });
  expect([...seen]).toEqual(expect.arrayContaining(["running", "succeeded", "failed", "stuck"]));
});
