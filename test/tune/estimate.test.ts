import { describe, expect, it } from "vitest";
import { renderRanking } from "../../src/cli/tables/ranking.ts";
import { renderDetails, renderRecommendation } from "../../src/cli/tables/tune.ts";
import { measureWithPrometheus, type QueryOptions, type QueueScrape } from "../../src/tune/index.ts";
import { type Inputs, inputsFrom, recommend, type Recommendation } from "../../src/library/tuning/index.ts";
import { samplesOf } from "./fake-prometheus.ts";
import { scrapes } from "./scrapes.ts";

const PERIOD = "stalewatch_sync_period_seconds";
const OBJECTS = "stalewatch_sync_period_estimated_objects";
const SECONDS = "stalewatch_sync_period_estimated_reconcile_seconds";

type Gauges = Readonly<Record<string, number | undefined>>;

/** A controller with go/stalewatch and the default period. */
const GO_PACKAGE: Gauges = { [PERIOD]: 36_000, [OBJECTS]: 2_000, [SECONDS]: 0.04 };

/** A first list, and then one change per second. */
function started(count: number, addsAt: (at: number) => number = () => 0): readonly QueueScrape[] {
  return scrapes(count, (at) => ({ adds: at === 0 ? 2_000 : 30 + addsAt(at) }));
}

/** A second process ends this many reconciles of its first list in each of two scrapes. */
function restarted(reconciles: number): readonly QueueScrape[] {
  const second = scrapes(3, (at) => ({ adds: at === 0 ? 2_000 : 0, reconciles: at < 2 ? reconciles : 0 }));
  return [...started(30), ...second.map((scrape) => ({ ...scrape, atSeconds: 900 + scrape.atSeconds }))];
}

async function tune(history: readonly QueueScrape[], gauges: Gauges = {}, given: Inputs = {}): Promise<Recommendation> {
  const now = history.at(-1)?.atSeconds ?? 0;
  const query: QueryOptions["query"] = (promql, at = now) => {
    const gauge = { ...GO_PACKAGE, ...gauges }[/^(\w+)\{/.exec(promql)?.[1] ?? ""];
    const samples = gauge === undefined ? samplesOf(promql, at, history) : [[at, gauge] as const];
    return Promise.resolve(samples.length > 0 ? [{ labels: { name: "orders", job: "shop" }, samples }] : []);
  };
  const measured = await measureWithPrometheus("orders", given, { query, selector: "", historySeconds: 86_400 });
  const advice = recommend("orders", measured);
  expect(renderRecommendation(advice, true)).not.toMatch(/NaN|undefined|null|Infinity/);
  return advice;
}

function textOf(advice: Recommendation): string {
  return renderDetails(advice).replaceAll(/\s+/g, " ");
}

function rankingOf(advice: Recommendation): string {
  return renderRanking({ controllers: [{ ...advice, labels: {} }], leftOut: [], missing: [] }).replaceAll(/\s+/g, " ");
}

describe("before the first resync of a controller with go/stalewatch", () => {
  it("estimates, says so, and names the line of the period", async () => {
    const advice = await tune(started(20));
    expect(advice).toMatchObject({
      decision: "keep",
      isEstimate: true,
      apply: null,
      rangeSeconds: [400, 86_400],
      inputs: {
        objects: { value: 2_000, source: OBJECTS },
        reconcileSeconds: { value: 0.04, source: SECONDS },
        changesPerSecond: { value: 1 },
        resync: { value: "batch" },
      },
    });
    expect(textOf(advice)).toMatch(
      /^--sync-period: keep 10h \(estimate: 10m to 24h; .*an estimate from 2000 objects and 40ms .* SyncPeriod: ptr\.To\(10 \* time\.Hour\) .*GenerationChangedPredicate/,
    );
    expect(rankingOf(advice)).toContain("For 1 of them, the period looks fine, but that is an estimate");
  });

  it("does not ask about polling, which the history would show", async () => {
    expect(textOf(await tune(started(20)))).not.toContain("Whether the controller polls");
  });

  it("has to wait for two periods without the estimate of the package", async () => {
    expect(await tune(started(120), { [OBJECTS]: undefined })).toMatchObject({
      decision: "not-enough-data",
      isEstimate: false,
      missing: [expect.stringContaining("Try again in 19h")],
    });
  });

  it("prints the setting if the period will be too short", async () => {
    const advice = await tune(
      started(20),
      { [PERIOD]: 600, [SECONDS]: 0.25 },
      inputsFrom("flag", { externalDrift: false }),
    );
    expect(advice).toMatchObject({ decision: "change", limit: "period", isEstimate: true });
    expect(advice.apply).toBe("SyncPeriod: ptr.To(1 * time.Hour)  // controller-runtime's cache.Options");
    expect(advice.inputs.changesPerSecond?.value).toBe(1);
    expect(rankingOf(advice)).toContain("period: 10m -> 1h (estimate)");
  });

  it("waits for 20 scrapes, and not for two periods", async () => {
    expect(await tune(started(19))).toMatchObject({ missing: [expect.stringMatching(/^20 scrapes/)], waitSeconds: 30 });
  });

  it("waits until a new process has reconciled each object", async () => {
    expect((await tune(restarted(500))).missing).toEqual([
      expect.stringContaining("still working through its first list"),
    ]);
    expect((await tune(restarted(1_000))).isEstimate).toBe(true);
  });

  it("estimates for a controller that has been idle since its first list", async () => {
    expect(await tune(started(20, () => -30))).toMatchObject({ decision: "keep", isEstimate: true });
  });

  it("counts each object once for every type that enqueues it", async () => {
    const { inputs, rangeSeconds } = await tune(started(20), { stalewatch_sync_period_estimated_reconciles: 6_000 });
    expect([inputs.objects?.value, rangeSeconds?.[0]]).toEqual([6_000, 1_200]);
  });

  it("prefers the flags", async () => {
    const { inputs } = await tune(started(20), {}, inputsFrom("flag", { objects: 9_000 }));
    expect(inputs.objects).toEqual({ value: 9_000, origin: "flag", source: "flag" });
  });
});

describe("once resyncs are due", () => {
  const SHORT: Gauges = { [PERIOD]: 1_200 };

  it("measures them", async () => {
    const resyncing = started(200, (at) => (at % 40 === 0 ? 1_500 : 0));
    expect(await tune(resyncing, SHORT)).toMatchObject({
      isEstimate: false,
      inputs: { objects: { value: 1_500, source: "workqueue_adds_total" } },
    });
  });

  it("says that a predicate may drop them, unless they are too small to show", async () => {
    expect((await tune(started(200), SHORT)).missing).toEqual([expect.stringContaining("GenerationChangedPredicate")]);
    expect((await tune(started(200), { ...SHORT, [OBJECTS]: 8 })).isEstimate).toBe(true);
  });
});
