import { describe, expect, it } from "vitest";
import { Controller, Manager, resources } from "../../../src/index.ts";
import { LISTED, type RuleFile, ruleFile } from "../../../src/alerting/index.ts";
import { noopLog } from "../../../src/library/base/index.ts";
import { PrometheusMeter } from "../../../src/library/telemetry/index.ts";
import { EmbeddedCluster, VirtualClock } from "../../../src/testing/index.ts";
import { firedAlerts, type Series } from "../evaluate.ts";
import { parseQuery } from "../promql.ts";
import { promtoolMissing } from "../promtool.ts";
import { alertsIn, cases, seriesOf, variantsOf } from "../scenarios.ts";

const file = ruleFile({ controllerOnly: true });
const rules = file.groups.flatMap((group) => group.rules);
const names = rules.flatMap(({ alert }) => alert ?? []);

/** Returns the metrics of a controller that has nothing to do, as series that keep their values. */
async function idleController(): Promise<Series[]> {
  const clock = new VirtualClock();
  await using cluster = await EmbeddedCluster.start({ clock });
  const meter = new PrometheusMeter();
  await using manager = new Manager({
    controllers: [new Controller("idle", { for: resources.configMaps, reconcile() {} })],
    cluster: cluster.connect(),
    metricsBindAddress: "0",
    healthProbeBindAddress: "0",
    env: { clock, log: noopLog, meter },
  });
  void manager.run({ signal: new AbortController().signal });
  await cluster.settle({ advance: 1_800_000 });
  const page = (await meter.scrape()).body.toString();
  return Array.from(page.matchAll(/^(\w+)\{(.*)\} (\S+)$/gm), ([, metric = "", pairs = "", sample]) => {
    const labels = Array.from(pairs.matchAll(/(\w+)="(.*?)"/g), ([, name = "", text = ""]) => [name, text] as const);
    const value = /_(?:total|count|sum)$/.test(metric) ? 0 : Number(sample);
    return { metric, labels: Object.fromEntries(labels), value, healthy: value };
  });
}

describe("the rules for a controller without a sidecar", () => {
  it("have these alerts, and the same recording rules as with a sidecar", () => {
    expect(names.map((name) => name.replace("Stalewatch", ""))).toEqual([
      "ControllerDown",
      "ControllerRestarting",
      "ControllerGone",
      "ControllerStopped",
      "WorkerHung",
      "QueueNotDraining",
      "ReconcileErrors",
      "WriteLoop",
      "WatchStalled",
      "WatchLagging",
      "WatchFailing",
      "EventsLost",
      "StaleSkips",
      "StaleReads",
      "CollectorFailing",
    ]);
    expect(ruleFile().groups.flatMap((group) => group.rules)).toEqual(
      expect.arrayContaining(rules.filter(({ record }) => record)),
    );
  });

  it("record exactly the series that they read, and the one for the dashboards", () => {
    const queries = rules.flatMap(({ expr, annotations = {} }) => {
      const lookups =
        Object.values(annotations)
          .join("")
          .match(/(?<=printf `)[^`]+/g) ?? [];
      return [expr, ...lookups.map((query) => query.replaceAll("%q", '""'))];
    });
    const read = queries.flatMap((query) => parseQuery(query).selectors.map(({ metric }) => metric));
    const recorded = rules.flatMap(({ record }) => record ?? []);
    expect(new Set(recorded)).toEqual(new Set([LISTED, ...read.filter((metric) => metric.includes(":"))]));
  });

  it.skipIf(promtoolMissing)(
    "raise nothing for an idle controller, unlike all rules",
    { timeout: 180_000 },
    async () => {
      const series = await idleController();
      expect(series.map(({ metric }) => metric)).toContain("stalewatch_longest_stale_sync_wait_seconds");
      expect(series.map(({ metric }) => metric)).toContain("controller_runtime_max_concurrent_reconciles");
      series.push({ metric: "up", labels: {}, value: 1, healthy: 1 });
      const fired = (one: RuleFile): unknown[] => firedAlerts(one, series, 30).map(({ labels }) => labels["alertname"]);
      expect(fired(file)).toEqual([]);
      expect(fired(ruleFile())).toEqual(["StalewatchDown"]);
    },
  );

  it.skipIf(promtoolMissing)("raise each alert at the same time as all rules", { timeout: 180_000 }, () => {
    const own = cases.filter(({ alert }) => names.includes(alert));
    const scenarios = own.flatMap((one) => {
      // The plain write loop is one that the sidecar has found, so a library's loop replaces it.
      const changes = one.firing?.["a library counts one looping object"];
      return variantsOf(one)
        .slice(0, 1)
        .map((plain) => ({ ...plain, series: seriesOf(one, changes) }));
    });
    const minutes = Math.max(...own.map((one) => one.minutes[2])) + 5;
    expect(alertsIn(scenarios, file, minutes)).toEqual(scenarios.map(({ expected }) => expected));
  });
});
