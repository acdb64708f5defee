// Plays a generated week of controllers to the rules of the checkout and of the last release. STALEWATCH_SEED chooses another week.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { Json } from "../../../src/library/base/index.ts";
import { firedAlerts, type FiringMinutes } from "../../alerting/evaluate.ts";
import { series, sidecar } from "../../alerting/rule-case.ts";
import { describeReal } from "../../real/harness/index.ts";
import { root } from "../../released/workspace.ts";
import { LAST_RELEASE } from "../../side-by-side/corrected-results.ts";
import { buildRelease } from "../../side-by-side/history.ts";
import { type Monitoring, monitoringIn } from "../../side-by-side/rules.ts";
import { STACK_DEFAULTS } from "./ordinary-week/alertmanager.ts";
import { alertsOfWeek, scoreWeek } from "./ordinary-week/score.ts";
import { DAY, ordinaryWeek } from "./ordinary-week/story.ts";

const week = ordinaryWeek(Number(process.env["STALEWATCH_SEED"] ?? 1));

const SETUPS: Readonly<Record<string, (shipped: Json) => Json>> = {
  "the shipped Alertmanager configuration": (shipped) => shipped,
  "kube-prometheus-stack's defaults": () => STACK_DEFAULTS,
  "no inhibitions": (shipped) => ({ ...shipped, inhibit_rules: [] }),
};

describeReal("an ordinary week of controllers", ["promtool"], () => {
  let folder: string;
  let checkout: Monitoring;
  let release: Monitoring;
  let fired: FiringMinutes[][];
  let firedInRelease: FiringMinutes[][];

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "stalewatch-week-"));
    await buildRelease(LAST_RELEASE, join(folder, "release"));
    checkout = await monitoringIn(root, []);
    release = await monitoringIn(join(folder, "release"), []);
    fired = alertsOfWeek(week, checkout.rules);
    firedInRelease = alertsOfWeek(week, release.rules);
  }, 1_800_000);

  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it.for(Object.entries(SETUPS))(
    "notifies about each fault and nothing else with %s",
    async ([, setup], { annotate }) => {
      const score = scoreWeek(week, fired, setup(checkout.alertmanager));
      await annotate(`checkout: ${JSON.stringify(score)}`);
      await annotate(`release: ${JSON.stringify(scoreWeek(week, firedInRelease, setup(release.alertmanager)))}`);
      expect(score).toMatchObject({ missed: [], wrong: [], interrupted: [] });
      expect(score.notificationsPerFault).toBeLessThanOrEqual(2);
      expect(score.slowestResolution).toBeLessThanOrEqual(10);
    },
  );

  it(
    "keeps paging for an operator that is down for two days, until ten minutes after its repair",
    { timeout: 600_000 },
    () => {
      const target = { namespace: "nodes", job: "kubernetes-pods", pod: "karpenter-7d9f8b6c55-x2k4p", instance: "a" };
      const repair = 2 * DAY + 60;
      const all = [
        series("up", target, 0, 1),
        series("controller_runtime_max_concurrent_reconciles", target, undefined, 1),
      ];
      // promtool can't load all of that time, so this looks from just before the end of the first day.
      const alerts = firedAlerts(
        checkout.rules,
        [sidecar, ...all.map((one) => ({ ...one, until: repair }))],
        repair + 30,
        DAY + 120,
      );
      expect(alerts).toMatchObject([
        {
          labels: { alertname: "StalewatchControllerDown", program: "karpenter" },
          until: repair + 6,
          wasInterrupted: false,
        },
      ]);
      expect(alerts[0]?.from).toBeLessThan(DAY);
    },
  );

  it("loses no more faults than the last release with that release's Alertmanager configuration", () => {
    const before = scoreWeek(week, firedInRelease, release.alertmanager).missed;
    expect(before).toEqual(expect.arrayContaining([...scoreWeek(week, fired, release.alertmanager).missed]));
  });
});
