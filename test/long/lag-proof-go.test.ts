import { beforeAll, describe, expect, test } from "vitest";
import { clusterTools, describeReal } from "../real/harness/index.ts";
import {
  DELAY_SECONDS,
  FROZEN_AT_MOST_SECONDS,
  type GoProof,
  goProofTable,
  proveGoPrograms,
  type ViewResult,
  VIEWS,
} from "./lag-proof/go-proof.ts";
import type { CheckedReading } from "./lag-proof/proof.ts";

/** Default of --lag-budget. */
const BUDGET_SECONDS = 30;

const isAlarm = ({ reading }: CheckedReading): boolean => !["fresh", "following", "unknown"].includes(reading.state);

describeReal("Go programs without a scope", [...clusterTools, "kube-scheduler", "resync-peer", "prometheus"], () => {
  let proof: GoProof;

  beforeAll(async () => {
    proof = await proveGoPrograms();
    console.log(goProofTable(proof.results));
  }, 720_000);

  describe.each(VIEWS)("$program.name with $flag", ({ program, flag }) => {
    const result = (): ViewResult => proof.results.find((it) => it.program === program && it.flag === flag)!;

    test("every informer is measured, and none that was removed", () => {
      const { outside, ofOthers } = result();
      expect(new Set(outside.map(({ reading }) => reading.name)).size).toBe(program.informers);
      expect(ofOthers.length > 0).toBe(program.name === "kube-scheduler");
    });

    test("every reported range contains the true lag", () => {
      const { outside, delayed, frozen, ofOthers } = result();
      expect(Math.max(...delayed.map(({ truth }) => truth.least))).toBeGreaterThan(DELAY_SECONDS / 2);
      expect([...outside, ...delayed, ...frozen, ...ofOthers].filter(({ contained }) => !contained)).toEqual([]);
    });

    test("changes outside the filter, a short delay and the other caches raise nothing", () => {
      const { outside, delayed, ofOthers, unfilteredLagSeconds } = result();
      expect(unfilteredLagSeconds > BUDGET_SECONDS).toBe(program.isFiltered);
      expect([...outside, ...delayed, ...ofOthers].filter(isAlarm)).toEqual([]);
    });

    test("a frozen watch is stalled within four minutes, and lagging before only if its filter is known", () => {
      const { stalledAfterSeconds = Infinity, frozen } = result();
      expect(stalledAfterSeconds).toBeLessThanOrEqual(FROZEN_AT_MOST_SECONDS);
      expect(frozen.some(({ reading }) => reading.state === "lagging")).toBe(program.name === "kube-scheduler");
    });
  });

  test("lag --exit-code finds only the frozen watches", () => {
    const { outside, frozen } = proof.outcomes;
    // Between two bookmarks, a cache of unknown scope can be unknown if only objects outside its filter change.
    expect([outside.code, frozen.code]).toEqual([outside.hasUnknown ? 1 : 0, 10]);
  });
});
