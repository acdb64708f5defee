import { beforeAll, describe, expect, it } from "vitest";
import { ruleFile } from "../../src/monitor/mixin/index.ts";
import { type FiredAlert, type Labels, withoutTimes } from "../monitor/mixin/evaluate.ts";
import { alertsIn, cases, disruptionsOf, seriesOf, variantsOf, withLabels } from "../monitor/mixin/scenarios.ts";
import { PORTABLE } from "../monitor/mixin/shipped-queries.ts";
import { Alertmanager, describeReal, eventually, VictoriaMetrics } from "../real/harness/index.ts";
import { firedAlerts, keyOf, type Order, secondsAt } from "./victoria-metrics-rules/evaluate.ts";

const file = ruleFile(PORTABLE);
const byLength = Map.groupBy(cases, ({ minutes }) => Math.ceil((minutes[2] + 5) / 80) * 80);

// The differences that docs/reference/alerts.md lists. Any other one fails.

/** A range excludes its first moment, so an outage of exactly 8 minutes is just long enough. */
const OUTAGE = / 8 minutes$|restart as a new pod$/;
/** `increase` also counts from the last sample before its range, so these alerts return after the gap. */
const COUNTS_ACROSS_GAP = /^Stalewatch(?:WatchFailing|EventsLost) survives a scrape gap/;
/** With vmalert, an alert does not see another that has just fired, so a different one of two may report the program, or both. */
const RIVALS =
  /^StalewatchControllerNotAnswering differs if .*(?:before|after|together|beside|outlasts|less than a minute)/;
/** With vmalert, the recorded skips lack the last minute of 15. */
const BARELY_SKIPPING = /^StalewatchStaleSkips fires if (?:56%|11 of 15) are skipped/;

/** Returns the labels of the alerts. */
function keysOf(alerts: readonly FiredAlert[]): string[] {
  return alerts.map(({ labels }) => keyOf({ ...labels, cluster: "" })).toSorted();
}

/** Returns the highest severity. */
function severityOf(alerts: readonly FiredAlert[]): string | undefined {
  return ["critical", "warning"].find((severity) => alerts.some(({ labels }) => labels["severity"] === severity));
}

function expectSame(name: string, all: readonly FiredAlert[], expected: readonly FiredAlert[], minutes: number): void {
  const isEdge = ({ labels, from, until }: FiredAlert): boolean =>
    OUTAGE.test(name) && labels["alertname"] === "StalewatchDown" && until - from === 1;
  const fired = all.filter((alert) => !isEdge(alert));
  expect.soft(keysOf(fired), name).toEqual(keysOf(expected));
  for (const alert of expected) {
    const same = fired.find((other) => keysOf([other])[0] === keysOf([alert])[0]);
    if (!same) continue;
    expect.soft(Math.abs(same.from - alert.from), `start: ${name}`).toBeLessThanOrEqual(minutes);
    if (COUNTS_ACROSS_GAP.test(name)) continue;
    expect.soft(same.wasInterrupted, `interruption: ${name}`).toBe(alert.wasInterrupted);
    // With vmalert, the recorded skips return a minute after the other side of the share, which ends the alert.
    if (minutes > 1 && name.startsWith("StalewatchStaleSkips survives a scrape gap")) continue;
    expect.soft(Math.abs(same.until - alert.until), `end: ${name}`).toBeLessThanOrEqual(minutes);
  }
}

describeReal("VictoriaMetrics", ["victoria-metrics", "vmalert", "promtool", "prometheus-alertmanager"], () => {
  describe.each([...byLength])("for %i minutes", (minutes, group) => {
    const scenarios = group.flatMap((one) => [...variantsOf(one), ...disruptionsOf(one)]);
    let inPrometheus: FiredAlert[][];

    beforeAll(() => {
      const described = scenarios.map((one) => ({ ...one, describe: (alert: FiredAlert) => JSON.stringify(alert) }));
      inPrometheus = alertsIn(described, file, minutes).map((all) => all.map((json) => JSON.parse(json) as FiredAlert));
    }, 600_000);

    async function compared(order: Order): Promise<{ name: string; fired: FiredAlert[]; expected: FiredAlert[] }[]> {
      await using server = await VictoriaMetrics.start();
      const series = scenarios.flatMap((one, index) => withLabels(one.series, { cluster: `${index}` }));
      const all = await firedAlerts(server, file, series, minutes, order);
      return scenarios.map(({ name }, index) => ({
        name,
        fired: all.filter(({ labels: { cluster = `${index}` } }) => cluster === `${index}`),
        expected: inPrometheus[index] ?? [],
      }));
    }

    it("raises the alerts of Prometheus within a minute, in its order of rules", async () => {
      for (const { name, fired, expected } of await compared("Prometheus")) expectSame(name, fired, expected, 1);
    });

    it("raises them within two minutes in the order of vmalert", async () => {
      for (const { name, fired, expected } of await compared("vmalert")) {
        if (RIVALS.test(name)) expect.soft(severityOf(fired), name).toBe(severityOf(expected));
        else if (BARELY_SKIPPING.test(name)) expect.soft(fired, name).toEqual([]);
        else expectSame(name, fired, expected, 2);
      }
    });
  });

  it("sends the labels and texts of each case through vmalert and Alertmanager", async () => {
    await using server = await VictoriaMetrics.start();
    await using alertmanager = await Alertmanager.start({ route: { receiver: "none" }, receivers: [{ name: "none" }] });
    const series = cases.flatMap((one) => withLabels(seriesOf(one), { cluster: one.alert }));
    await firedAlerts(server, file, series, Math.max(...cases.map(({ minutes }) => minutes[0])), "Prometheus");
    // Each rule looks at the minute in which its case begins to fire.
    const rules = file.groups.flatMap((group) => group.rules);
    const groups = cases.map(({ alert, minutes: [fires] }) => ({
      name: alert,
      params: { time: [`${secondsAt(fires)}`] },
      rules: rules.filter((rule) => rule.alert === alert).map((rule) => ({ ...rule, for: "0s" })),
    }));
    await using _vmalert = await server.startVmalert({ groups }, alertmanager.url);
    const received = async (): Promise<Labels[]> => {
      const response = await fetch(`${alertmanager.url}/api/v2/alerts`);
      const alerts = (await response.json()) as Record<"labels" | "annotations", Labels>[];
      return alerts
        .map(({ labels, annotations }): Labels => {
          const texts = Object.entries(annotations).map(([name, text]) => [name, withoutTimes(text)] as const);
          return { ...labels, ...Object.fromEntries(texts) };
        })
        .filter((one) => one["cluster"] === one["alertname"]);
    };
    await eventually("all alerts", async () => (await received()).length >= cases.length, { timeoutMs: 120_000 });
    const alerts = await received();
    for (const { alert, labels, summary, description } of cases) {
      expect.soft(alerts.filter(({ alertname }) => alertname === alert)).toEqual([
        {
          alertname: alert,
          alertgroup: alert,
          cluster: alert,
          ...labels,
          summary: `[${alert}] ${summary}`,
          description,
        },
      ]);
    }
  });
});
