import { beforeAll, describe, expect, test } from "vitest";
import type { CachesReport } from "../../../../src/library/status/index.ts";
import { clusterTools, describeReal } from "../../../real/harness/index.ts";
import { type Proof, type ProofOptions, proofTable, prove, type Run } from "./manager-proof.ts";
import { type CheckedReading, TARGET } from "./proof.ts";

/** Default of --lag-budget. */
const BUDGET_SECONDS = 30;

export function describeLagProof(options: ProofOptions): void {
  describeReal("the lag of kube-controller-manager", clusterTools, () => {
    let proof: Proof;
    const report = (): CachesReport => JSON.parse(proof.command.stdout) as CachesReport;

    beforeAll(async () => {
      proof = await prove(options);
      console.log(proofTable(proof.runs));
    }, 1_200_000);

    describe("stalewatch lag, without a delay", () => {
      test("reports the lag of the target's caches and its own", () => {
        const { code, stderr } = proof.command;
        expect(stderr).toMatch(new RegExp(`^.*1m30s\nnote: .*secrets.*${TARGET}.*\n$`));
        const evaluated = report().caches.filter(({ resource }) => resource !== "secrets");
        expect(evaluated.filter(({ target }) => target === TARGET).length).toBeGreaterThan(50);
        expect(evaluated.filter(({ state }) => state !== "fresh")).toEqual([]);
        expect(code).toBe(0);
      });

      test.each(["cronjob_schedule", "job_start", "job_completion", "observed_generation"])("measures %s", (delay) => {
        const measured = report().delays.find((view) => view.delay === delay);
        expect(measured?.count).toBeGreaterThan(0);
        const { lowerBoundSeconds = NaN, upperBoundSeconds = NaN } = measured?.percentiles.p50 ?? {};
        // The controllers have little to do. Whole Jobs show how much a busy machine slows them.
        expect(lowerBoundSeconds).toBeLessThan(Math.max(3, proof.longestJobSeconds + 1));
        expect(upperBoundSeconds).toBeGreaterThan(0);
      });
    });

    describe.each(options.delays)("the sidecar, with $late delayed by $delaySeconds s", ({ late, delaySeconds }) => {
      const run = (): Run => proof.runs.find((it) => it.late === late && it.delaySeconds === delaySeconds)!;

      test("every reported range contains the true lag", () => {
        const { delayed, ofOthers } = run();
        expect(delayed.length).toBeGreaterThanOrEqual(options.scrapes);
        expect(new Set(ofOthers.map(({ reading }) => nameOf(reading))).size).toBeGreaterThan(50);
        expect([...delayed, ...ofOthers].filter(({ contained }) => !contained).map(told)).toEqual([]);
      });

      test("the true lag reached the delay", () => {
        expect(Math.max(...run().delayed.map(({ truth }) => truth.least))).toBeGreaterThan(delaySeconds - 1);
      });

      test("lagging above the budget, fresh below it", () => {
        const { delayed } = run();
        if (delaySeconds > BUDGET_SECONDS) expect(delayed.at(-1)?.reading.state).toBe("lagging");
        else expect(delayed.filter(({ reading }) => reading.state !== "fresh").map(told)).toEqual([]);
      });

      test("other resource types stay fresh", () => {
        const { ofOthers } = run();
        expect(ofOthers.filter(({ reading }) => reading.state !== "fresh").map(told)).toEqual([]);
      });

      // A busy machine causes some skips without any delay.
      test("the Job controller skips reconciles because of the stale cache", () => {
        const { skips } = run();
        if (delaySeconds > 0) expect(skips).toBeGreaterThan(0);
        else expect(skips).toBeLessThan(Math.max(...proof.runs.filter((it) => it.late === late).map((it) => it.skips)));
      });
    });
  });
}

function nameOf({ group, version, resource }: CheckedReading["reading"]): string {
  return `${group}/${version}/${resource}`;
}

function told({ reading, truth }: CheckedReading): object {
  const { state, message, storeResourceVersion, lagLowerBoundSeconds, lagUpperBoundSeconds, observedAt } = reading;
  const kind = nameOf(reading);
  return { kind, state, message, storeResourceVersion, lagLowerBoundSeconds, lagUpperBoundSeconds, observedAt, truth };
}
