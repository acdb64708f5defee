import { beforeAll, describe, expect, it } from "vitest";
import { ruleFile } from "../../../src/alerting/index.ts";
import { type FiredAlert, type Labels, withoutTimes } from "../../alerting/evaluate.ts";
import {
  cases,
  disruptionsOf,
  firedIn,
  type Scenario,
  seriesOf,
  variantsOf,
  withLabels,
} from "../../alerting/scenarios.ts";
import { withRulerLabels } from "../../alerting/rulers.ts";
import { PORTABLE } from "../../alerting/shipped-queries.ts";
import { Alertmanager, describeReal, eventually, VictoriaMetrics } from "../../real/harness/index.ts";
import { differencesOf } from "./victoria-metrics-rules/differences.ts";
import { firedAlerts, type Order, secondsAt } from "./victoria-metrics-rules/evaluate.ts";
import { KNOWN_DIFFERENCES } from "./victoria-metrics-rules/known-differences.ts";

const file = ruleFile(PORTABLE);
/** vmalert adds its external labels to the result of every rule. */
const EXTERNAL: Labels = { env: "prod" };
const byLength = Map.groupBy(cases, ({ minutes }) => Math.ceil((minutes[2] + 5) / 80) * 80);

function scenariosOf(group: typeof cases): Scenario[] {
  return group.flatMap((one) => [...variantsOf(one), ...disruptionsOf(one)]);
}

describe.each(KNOWN_DIFFERENCES)("the known difference that $reason", ({ orders, scenarios }) => {
  it("names scenarios that exist, and a difference for each", () => {
    const names = scenariosOf(cases).map(({ name }) => name);
    expect(orders).not.toEqual([]);
    expect(scenarios).not.toEqual({});
    for (const [scenario, differences] of Object.entries(scenarios)) {
      expect
        .soft(
          names.filter((name) => name === scenario),
          scenario,
        )
        .toHaveLength(1);
      expect.soft(differences, scenario).not.toEqual([]);
    }
  });
});

describeReal("VictoriaMetrics", ["victoria-metrics", "vmalert", "promtool", "prometheus-alertmanager"], () => {
  describe.each([...byLength])("for %i minutes", (minutes, group) => {
    const scenarios = scenariosOf(group);
    let inPrometheus: FiredAlert[][];

    beforeAll(() => {
      inPrometheus = firedIn(scenarios, file, minutes);
    }, 600_000);

    async function expectKnownDifferences(order: Order, toleratedMinutes: number): Promise<void> {
      await using server = await VictoriaMetrics.start();
      const series = scenarios.flatMap((one, index) => withLabels(one.series, { cluster: `${index}` }));
      const rules = order === "vmalert" ? withRulerLabels(file, EXTERNAL) : file;
      const all = await firedAlerts(server, rules, series, minutes, order);
      for (const [index, { name }] of scenarios.entries()) {
        const fired = all.filter(({ labels: { cluster = `${index}` } }) => cluster === `${index}`);
        const expected = inPrometheus[index] ?? [];
        const known = KNOWN_DIFFERENCES.filter((entry) => entry.orders.includes(order) && name in entry.scenarios);
        const differences = known.flatMap((entry) => entry.scenarios[name] ?? []).toSorted();
        expect.soft(differencesOf(fired, expected, toleratedMinutes), name).toEqual(differences);
      }
    }

    it("raises the alerts of Prometheus within a minute, in its order of rules", async () => {
      await expectKnownDifferences("Prometheus", 1);
    });

    it("raises them within two minutes in the order of vmalert, with an external label", async () => {
      await expectKnownDifferences("vmalert", 2);
    });
  });

  it("sends the labels and texts of each case through vmalert and Alertmanager", async () => {
    await using server = await VictoriaMetrics.start();
    await using alertmanager = await Alertmanager.start({ route: { receiver: "none" }, receivers: [{ name: "none" }] });
    const series = cases.flatMap((one) => withLabels(seriesOf(one), { cluster: one.alert }));
    const lastMinute = Math.max(...cases.map(({ minutes }) => minutes[0]));
    await firedAlerts(server, withRulerLabels(file, EXTERNAL), series, lastMinute, "Prometheus");
    // Each rule looks at the minute in which its case begins to fire.
    const rules = file.groups.flatMap((group) => group.rules);
    const groups = cases.map(({ alert, minutes: [fires] }) => ({
      name: alert,
      params: { time: [`${secondsAt(fires)}`] },
      rules: rules.filter((rule) => rule.alert === alert).map((rule) => ({ ...rule, for: "0s" })),
    }));
    await using _vmalert = await server.startVmalert({ groups }, alertmanager.url, ["-external.label=env=prod"]);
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
          ...EXTERNAL,
          ...labels,
          summary: `[${alert}] ${summary}`,
          description,
        },
      ]);
    }
  });
});
