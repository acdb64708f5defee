import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import type { Recommendation } from "../../../src/library/tuning/index.ts";
import { headOf, textOf } from "../../real/alerts/monitoring.ts";
import { clusterTools, describeReal } from "../../real/harness/index.ts";
import { CAUSED_VALUES, LONGEST_LAG_SECONDS, numbersOf } from "./one-verdict/caused-values.ts";
import { placesOf, programOf } from "./one-verdict/places.ts";
import { NOTIFIED_WITHIN_MS, type Observations, playScene } from "./one-verdict/scene.ts";
import { PROGRAMS } from "./one-verdict/stage.ts";
import { alarmsOf, ROWS, samplesOf, verdictTable } from "./one-verdict/table.ts";

const TOOLS = [
  ...clusterTools,
  "job-operator",
  "fleet-operator",
  "jaeger",
  "prometheus",
  "prometheus-alertmanager",
  "grafana-data",
] as const;

describeReal("one verdict per cache, with default settings", TOOLS, () => {
  let observed: Observations;

  beforeAll(async () => {
    observed = await playScene();
    const file = join(mkdtempSync(join(tmpdir(), "stalewatch-one-verdict-")), "observations.json");
    writeFileSync(file, JSON.stringify(observed));
    const notifications = observed.notifications.map((it) => `${headOf(it)}\n${textOf(it)}`);
    const delay = `The notification about machines arrived after ${observed.notified?.afterMs} ms.`;
    console.log(
      [
        verdictTable(observed),
        delay,
        ...notifications,
        observed.tune.reports.text,
        observed.tune.fleet.text,
        `All samples: ${file}`,
      ].join("\n\n"),
    );
  }, 2_100_000);

  describe.each(ROWS)("$program.name, $name", (row) => {
    const places = placesOf(row.program);

    if (row.isStale) {
      test.each(places)("%s says stale in 95 percent of the samples", (place) => {
        const share = alarmsOf(observed, row, place).length / samplesOf(observed, row).length;
        expect(share).toBeGreaterThanOrEqual(0.95);
      });
      return;
    }

    test.each(places)("%s never says stale", (place) => {
      expect(alarmsOf(observed, row, place).map(({ at }) => new Date(at))).toEqual([]);
    });

    test("the cache is known to be healthy in 95 percent of the samples", () => {
      const { name, resource } = row.program;
      const states = samplesOf(observed, row).map(
        ({ lag }) => lag.find((cache) => cache.target === name && cache.resource === resource)?.state,
      );
      const healthy = states.filter((state) => state === "fresh" || state === "following");
      expect(healthy.length / states.length, states.join(" ")).toBeGreaterThanOrEqual(0.95);
    });
  });

  test("the page of the library's controller never gives the all-clear for its stale cache", () => {
    const rows = ROWS.filter(({ program, isStale }) => program.name === "machines" && isStale);
    const samples = rows.flatMap((row) => samplesOf(observed, row));
    expect(samples.filter(({ ownPages }) => ownPages["machines"]?.includes("All clear")).map(({ at }) => at)).toEqual(
      [],
    );
    expect(observed.phases.quiet.samples.at(-1)?.ownPages["machines"]).toContain("All clear");
  });

  test("nothing has changed in the phase without changes", () => {
    const [before, after] = observed.quietVersions;
    expect(after).toEqual(before);
  });

  test("the notification about the library's controller arrives in time, and names the program, the cache and the wait", () => {
    const { notified } = observed;
    expect(notified?.afterMs).toBeLessThanOrEqual(NOTIFIED_WITHIN_MS);
    const text = notified ? textOf(notified.notification) : "";
    expect(text).toMatch(/^machines .*stale cache of jobs\n/);
    const [, minutes = 0, seconds] = / at least (?:(\d+)m )?(\d+)s late/.exec(text) ?? [];
    const wait = Number(minutes) * 60 + Number(seconds);
    expect(wait, text).toBeGreaterThan(30);
    expect(wait, text).toBeLessThanOrEqual(LONGEST_LAG_SECONDS);
  });

  test("each notification about a cache names it", () => {
    const summaries = observed.notifications.map((notification) => textOf(notification).split("\n")[0] ?? "");
    const aboutCaches = summaries.filter((summary) => /(cache|watch) of/.test(summary));
    expect(aboutCaches.length).toBeGreaterThan(0);
    expect(aboutCaches.filter((summary) => !/(cache|watch) of (jobs|pods)$/.test(summary))).toEqual([]);
  });

  test.each(ROWS.filter(({ phases, isStale }) => isStale && phases.includes("late")))(
    "the lower bound of $program.name exceeds the delay only when a watch ends",
    ({ program: { name, resource } }) => {
      const caches = observed.phases.late.samples.flatMap(({ lag }) =>
        lag.filter((cache) => cache.target === name && cache.resource === resource),
      );
      const bounds = caches.map(({ lagLowerBoundSeconds }) => lagLowerBoundSeconds ?? 0);
      expect(Math.max(...bounds)).toBeLessThanOrEqual(LONGEST_LAG_SECONDS);
      // Each series of samples above the delay is the end of one watch, and at most two end in ten minutes.
      const rises = bounds.filter((bound, index) => bound > 47 && (bounds[index - 1] ?? 0) <= 47);
      expect(rises.length, bounds.join(" ")).toBeLessThanOrEqual(2);
    },
  );

  test("no notification is about a twin", () => {
    const twins = new Set(PROGRAMS.filter(({ isTwin }) => isTwin).map(({ name }) => name));
    const alerts = observed.notifications.flatMap((notification) => notification.alerts);
    expect(alerts.filter(({ labels }) => twins.has(programOf(labels) ?? ""))).toEqual([]);
  });

  test.each(["reports", "fleet"] as const)(
    "tune names the cache as the limit of %s, and advises no workers",
    (name) => {
      const { json, text } = observed.tune[name];
      const { limit, workers, decision } = JSON.parse(json) as Recommendation;
      expect({ limit, workers }).toEqual({ limit: "cache", workers: null });
      expect(decision).not.toBe("add-workers");
      expect(text).not.toMatch(/MaxConcurrentReconciles|workers: +\d+ -> /);
    },
  );

  test("Jaeger has the waits of fleet for its Jobs, each below a skipped reconcile", () => {
    const { spans } = observed;
    const waits = spans.filter(({ operationName, duration }) => operationName === "wait for jobs" && duration > 40e6);
    expect(waits.length).toBeGreaterThan(10);
    for (const { references } of waits) {
      const parent = spans.find(({ spanID }) => spanID === references[0]?.spanID);
      expect(parent?.operationName).toBe("fleet reconcile");
      expect(parent?.tags).toContainEqual(expect.objectContaining({ key: "stalewatch.outcome", value: "skipped" }));
    }
    expect(spans.map(({ operationName }) => operationName)).toEqual(
      expect.arrayContaining(["create jobs", "patch machines/status"]),
    );
  });

  test("the panel Skipped reconciles agrees with the spans of machines within a quarter", () => {
    const { count, seconds } = observed.tracedSkips;
    const numbers = numbersOf(observed.screens.late, "Controllers", "Skipped reconciles");
    const shown = numbers
      .filter(([name]) => name.startsWith("machines: jobs cache"))
      .map(([, rate]) => Number(rate) / 60);
    const both = `the panel shows ${shown.join(" and ")} per second, and Jaeger has ${count} skips in ${seconds} s`;
    expect(shown, both).toHaveLength(1);
    expect(count, both).toBeGreaterThan(0);
    // A scrape reads the counter a little after its timestamp, so skips at the ends of the range can be in only one count.
    expect(Math.abs((shown[0] ?? 0) * seconds - count), both).toBeLessThanOrEqual(count / 4);
  });

  test("the panel requeues_total shows the busiest controller", () => {
    const [total, lines] = ["requeues_total", "Requeues by interval"].map((panel) =>
      numbersOf(observed.screens.quiet, "Controllers", panel).map(([, value]) => Number(value)),
    );
    expect(total).toEqual([expect.closeTo(Math.max(...lines), 0)]);
  });

  describe.each(Object.entries(CAUSED_VALUES))("the dashboard %s", (dashboard, panels) => {
    const values = Object.entries(panels).flatMap(([panel, caused]) => caused.map((value) => ({ panel, ...value })));

    test.each(values)("$panel shows $from to $to at $at, because $because", ({ panel, at, of = /^/, from, to }) => {
      const numbers = numbersOf(observed.screens[at], dashboard, panel);
      const shown = numbers.flatMap(([name, value]) => (of.test(name) && typeof value === "number" ? value : []));
      const all = numbers.map((pair) => pair.join(": ")).join("\n");
      expect(shown.length, all).toBeGreaterThan(0);
      expect(Math.min(...shown), all).toBeGreaterThanOrEqual(from);
      expect(Math.max(...shown), all).toBeLessThanOrEqual(to);
    });
  });
});
