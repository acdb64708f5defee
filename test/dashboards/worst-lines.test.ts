// The graphs about caches on the Controllers dashboard, with more programs than fit.
import { describe, expect, it } from "vitest";
import { type Labels, labelledResults, type Series } from "../alerting/evaluate.ts";
import { filledIn } from "../alerting/promql.ts";
import { promtoolMissing } from "../alerting/promtool.ts";
import { NOW, panelNamed } from "./table-rows.ts";

const CACHE = { name: "cache", resource: "jobs" };
const NUMBERS = Array.from({ length: 15 }, (_, index) => index + 1);

function steady(metric: string, labels: Labels, value: number): Series {
  return { metric, labels, value, healthy: value };
}

/** Has this many skips, requeues, new versions and seconds of lag in each minute. */
function program(job: string, amount: number, state: string = "ok", instance: string = job): Series[] {
  const target = { job, instance };
  return [
    steady("workqueue_adds_total", { ...target, name: "order" }, 1),
    steady("stale_sync_skips_total", { ...target, controller: "order", resource: "jobs" }, amount),
    steady("requeues_total", { ...target, controller: "order", interval: "Poll" }, amount),
    steady("stalewatch_cache_missing_write_seconds", { ...target, ...CACHE }, amount),
    steady("stalewatch_own_cache_state", { ...target, ...CACHE, state }, 1),
    ...["store_resource_version", "informer_store_resource_version"].map((metric) => {
      return { ...steady(metric, { ...target, ...CACHE }, 0), samples: `100+${amount}x${NOW}` };
    }),
  ];
}

const crowd = NUMBERS.flatMap((number) => program(`p${number}`, number));
const named = (numbers: readonly number[]): string[] => numbers.map((number) => `p${number}`).toSorted();

/** Returns the program of each line. No rules are loaded. */
function linesOf(title: string, series: readonly Series[]): string[] {
  const queries = panelNamed("controllers", title).targets.map(({ expr }) => filledIn(expr));
  const lines = labelledResults(queries, series, NOW).flat();
  return lines.map(({ labels }) => labels["program"] ?? labels["target"] ?? "").toSorted();
}

describe.skipIf(promtoolMissing)("a graph about caches", () => {
  it.each([
    ["Lag, at least", NUMBERS.slice(5)],
    ["Skipped reconciles", NUMBERS.slice(5)],
    ["Requeues by interval", NUMBERS.slice(5)],
    ["Progress of cache versions", NUMBERS.slice(0, 10)],
  ])("%s has the ten worst lines, and a busy sidecar takes none of them", (title, worst) => {
    const isSidecar = steady("stalewatch_check_threshold_seconds", { job: "s", instance: "s", check: "job-failed" }, 0);
    const sidecar = [isSidecar, ...program("s", worst.includes(1) ? 0 : 99)];
    expect(linesOf(title, [...crowd, ...sidecar])).toEqual(named(worst));
  });

  it.each([
    ["Skipped reconciles", 0],
    ["Progress of cache versions", 99],
  ])("%s includes a cache that its library calls stale, however harmless its line looks", (title, amount) => {
    expect(linesOf(title, [...crowd, ...program("billing", amount, "lagging")])).toContain("billing");
    expect(linesOf(title, [...crowd, ...program("billing", amount)])).not.toContain("billing");
  });

  it.each(["Lag, at least", "Progress of cache versions"])(
    "%s includes a cache that the sidecar finds stalled",
    (title) => {
      const cache = { ...CACHE, job: "s", target: "billing" };
      const measured = [
        steady("stalewatch_cache_state", { ...cache, state: "stalled" }, 1),
        steady("stalewatch_cache_lag_lower_bound_seconds", cache, 400),
      ];
      expect(linesOf(title, [...crowd, ...measured])).toContain("billing");
    },
  );

  it("keeps the line of a program whose new pod has had little to do", () => {
    const old = program("billing", 99).map((one) => ({ ...one, isScraped: (minute: number) => minute < NOW - 2 }));
    expect(linesOf("Requeues by interval", [...crowd, ...old, ...program("billing", 0, "ok", "new")])).toContain(
      "billing",
    );
  });
});
