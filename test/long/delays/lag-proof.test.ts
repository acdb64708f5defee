import { beforeAll, expect, test } from "vitest";
import { clusterTools, describeReal } from "../../real/harness/index.ts";
import { type CheckedReading, proofTable, prove, type Run } from "./lag-proof/proof.ts";

const LATE = ["jobs", "pods"] as const;
/** Each run is long enough for the lag to reach the delay. */
const RUNS = [
  { delaySeconds: 0, forSeconds: 12 },
  { delaySeconds: 3, forSeconds: 15 },
  { delaySeconds: 10, forSeconds: 25 },
  { delaySeconds: 40, forSeconds: 65 },
];
/** Default of --lag-budget. */
const BUDGET_SECONDS = 30;

describeReal("a kube-controller-manager with delayed watches", clusterTools, () => {
  let runs: readonly Run[];

  beforeAll(async () => {
    runs = (await Promise.all(LATE.map((late) => prove({ late, runs: RUNS })))).flat();
    console.log(proofTable(runs));
  }, 420_000);

  const cases = LATE.flatMap((late) => RUNS.map(({ delaySeconds }) => ({ late, delaySeconds })));
  const runOf = (wanted: (typeof cases)[number]): Run => {
    const run = runs.find(({ late, delaySeconds }) => late === wanted.late && delaySeconds === wanted.delaySeconds);
    return run as Run;
  };

  test.each(cases)("$late, $delaySeconds s: every reported range contains the true lag", (wanted) => {
    const { delayed, ofOthers, forSeconds } = runOf(wanted);
    expect(delayed.length).toBeGreaterThan(forSeconds * 0.7);
    expect(new Set(ofOthers.map(({ reading }) => nameOf(reading))).size).toBeGreaterThan(50);
    expect([...delayed, ...ofOthers].filter(({ contained }) => !contained).map(told)).toEqual([]);
  });

  test.each(cases)("$late, $delaySeconds s: the true lag reached the delay", (wanted) => {
    const latest = Math.max(...runOf(wanted).delayed.map(({ truth }) => truth.least));
    expect(latest).toBeGreaterThan(wanted.delaySeconds - 1);
  });

  test.each(cases)("$late, $delaySeconds s: lagging above the budget, fresh below it", (wanted) => {
    const { delayed } = runOf(wanted);
    if (wanted.delaySeconds > BUDGET_SECONDS) expect(delayed.at(-1)?.reading.state).toBe("lagging");
    else expect(delayed.filter(({ reading }) => reading.state !== "fresh").map(told)).toEqual([]);
  });

  test.each(cases)("$late, $delaySeconds s: other resource types stay fresh", (wanted) => {
    const { ofOthers } = runOf(wanted);
    expect(ofOthers.filter(({ reading }) => reading.state !== "fresh").map(told)).toEqual([]);
  });

  test.each(cases)(
    "$late, $delaySeconds s: the Job controller skips reconciles because of the stale cache",
    (wanted) => {
      const { skips } = runOf(wanted);
      if (wanted.delaySeconds > 0) expect(skips).toBeGreaterThan(0);
      else expect(skips).toBeLessThan(5);
    },
  );
});

function nameOf({ group, version, resource }: CheckedReading["reading"]): string {
  return `${group}/${version}/${resource}`;
}

function told({ reading, truth }: CheckedReading): object {
  const { state, message, storeResourceVersion, lagLowerBoundSeconds, lagUpperBoundSeconds, observedAt } = reading;
  const kind = nameOf(reading);
  return { kind, state, message, storeResourceVersion, lagLowerBoundSeconds, lagUpperBoundSeconds, observedAt, truth };
}
