import { assert, property, integer, shuffledSubarray } from "fast-check";
import { describe, expect, test } from "vitest";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { LiveEvaluation } from "../rig.ts";
import { steps } from "../steps.ts";
import { trials } from "../../trials.ts";

/** Findings without UIDs, which are random. */
function findingsOf(live: LiveEvaluation): readonly object[] {
  const findings = live.list().map((finding) => ({ ...finding, object: { ...finding.object, uid: "" } }));
  return findings.toSorted((a, b) => (a.object.name < b.object.name ? -1 : 1));
}

/** Findings half an hour after these steps. */
async function findingsAfter(names: readonly string[]): Promise<readonly object[]> {
  await using cluster = await EmbeddedCluster.start();
  await using live = await LiveEvaluation.start(cluster);
  for (const name of names) {
    steps[name]?.(cluster);
    await cluster.settle();
  }
  await cluster.settle({ advance: 1_800_000 });
  return findingsOf(live);
}

describe("findings", () => {
  test("do not depend on the order of unrelated events", async () => {
    const expected = await findingsAfter(Object.keys(steps));
    expect(expected.map((finding) => (finding as { kind: string }).kind)).toHaveLength(6);
    const orders = shuffledSubarray(Object.keys(steps), { minLength: Object.keys(steps).length });
    await assert(
      property(orders, async (names) => {
        expect(await findingsAfter(names)).toEqual(expected);
      }),
      { numRuns: trials({ quick: 2, full: 10 }) },
    );
  });

  test("are the same for an evaluator that starts later", async () => {
    await assert(
      property(integer({ min: 0, max: 7_200 }), async (seconds) => {
        await using cluster = await EmbeddedCluster.start();
        await using first = await LiveEvaluation.start(cluster);
        for (const step of Object.values(steps)) step(cluster);
        await cluster.settle({ advance: seconds * 1_000 });
        await using second = await LiveEvaluation.start(cluster);
        await cluster.settle({ advance: 500 });
        expect(findingsOf(second)).toEqual(findingsOf(first));
      }),
      { numRuns: trials({ quick: 2, full: 10 }) },
    );
  });

  test("do not change because of a resync", async () => {
    await using cluster = await EmbeddedCluster.start();
    await using live = await LiveEvaluation.start(cluster, { syncPeriod: "10s" });
    for (const step of Object.values(steps)) step(cluster);
    await cluster.settle({ advance: 1_800_000 });
    const reconciles = live.reconciles("jobs");
    const before = findingsOf(live);
    const now = cluster.clock.now();
    await cluster.settle({ advance: 12_000 });
    expect(live.reconciles("jobs")).toBeGreaterThan(reconciles);
    const at = live.findings.list(now, { all: true }).map(({ object }) => object.name);
    expect(at.toSorted()).toEqual(before.map((finding) => (finding as { object: { name: string } }).object.name));
  });
});
