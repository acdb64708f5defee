// Evaluates the rules of the last release and of the checkout in the same scenarios, and compares what notifies after inhibition.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { PrometheusRule } from "../../../src/alerting/index.ts";
import { STALE_REASONS } from "../../../src/library/cache/index.ts";
import { CACHE, staleCache, stateOf } from "../../alerting/cases/own-caches.ts";
import type { Series } from "../../alerting/evaluate.ts";
import { cases, disruptionsOf, seriesOf, timedVariantsOf, variantsOf } from "../../alerting/scenarios.ts";
import { describeReal } from "../../real/harness/index.ts";
import { root } from "../../released/workspace.ts";
import { CHANGED_NOTIFICATIONS } from "../../side-by-side/changed-notifications.ts";
import { LAST_RELEASE } from "../../side-by-side/corrected-results.ts";
import { buildRelease } from "../../side-by-side/history.ts";
import {
  type DifferenceKind,
  differencesOf,
  type Monitoring,
  monitoringIn,
  type NamedSeries,
  notificationsOf,
} from "../../side-by-side/rules.ts";

interface Setup {
  readonly name: string;
  readonly flags: readonly string[];
  readonly clusterLabel?: string;
  /** Part of an alert that the setup must raise, so that two empty results do not pass. */
  readonly raises: RegExp;
}

const SETUPS: readonly Setup[] = [
  { name: "the defaults", flags: [], raises: /StalewatchJobStuck/ },
  {
    name: "--owner-labels and another --cluster-label",
    flags: ["--owner-labels=team", "--cluster-label=site"],
    clusterLabel: "site",
    raises: /"StalewatchJobsBlocked"[^}]*"site":[^}]*"team":"report"/,
  },
  {
    name: "other thresholds, waits and severities",
    flags: [
      "--threshold=StalewatchWatchStalled=15m",
      "--threshold=StalewatchQueueNotDraining=5",
      "--for=StalewatchWatchStalled=7m",
      "--for=StalewatchStaleSkips=15m",
      "--severity=StalewatchControllerNotAnswering=info",
      "--severity=StalewatchCacheLagging=off",
      "--severity=StalewatchWorkerHung=critical",
    ],
    raises: /StalewatchWatchStalled/,
  },
  { name: "--controller-only", flags: ["--controller-only"], raises: /StalewatchStaleSkips/ },
];

// Each minute costs time for every case, and few cases need more than 80.
const byLength = Map.groupBy(cases, ({ minutes }) => Math.ceil((minutes[2] + 5) / 80) * 80);

/** Gives the owner of each finding a team of its own name. */
function withTeam(series: Series, all: readonly Series[]): Series[] {
  const team = { label_team: series.labels["owner_name"] ?? "" };
  if (series.metric === "stalewatch_finding_alert_since_timestamp_seconds") {
    // The sidecar leaves out a label in which the workloads with one cause differ.
    const sharing = all.filter(({ labels: { cause, alert } }) => alert && cause && cause === series.labels["cause"]);
    const differs = sharing.some(({ labels }) => labels["owner_name"] !== team.label_team);
    return [differs ? series : { ...series, labels: { ...series.labels, ...team } }];
  }
  if (!/^stalewatch_(?:stuck|failed)_since_timestamp_seconds$/.test(series.metric)) return [series];
  const owner = Object.entries(series.labels).filter(([name]) => /^(?:check|instance|namespace|owner_\w+)$/.test(name));
  const labels = { ...Object.fromEntries(owner), name: series.labels["name"] ?? "" };
  const info = { ...series, metric: "stalewatch_finding_labels_info", labels: { ...labels, ...team } };
  return [series, { ...info, value: series.value === undefined ? undefined : 1 }];
}

function scenariosOf(group: typeof cases): NamedSeries[] {
  return group
    .flatMap((one) => [...variantsOf(one), ...timedVariantsOf(one), ...disruptionsOf(one)])
    .map(({ name, series }) => ({ name, series: series.flatMap((one) => withTeam(one, series)) }));
}

describeReal("the rules of the checkout", ["promtool"], () => {
  let folder: string;
  let release: string;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "stalewatch-rules-"));
    release = join(folder, "release");
    await buildRelease(LAST_RELEASE, release);
  });

  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it.for(SETUPS)("notify as in the last release with $name", async (setup, { annotate }) => {
    const versions = [await monitoringIn(release, setup.flags), await monitoringIn(root, setup.flags)];
    const found: string[] = [];
    let raised = "";
    for (const [minutes, group] of byLength) {
      const scenarios = scenariosOf(group);
      const [before, after] = versions.map((one) => notificationsOf(one, scenarios, minutes, setup.clusterLabel));
      raised += JSON.stringify(before);
      for (const [index, { name }] of scenarios.entries()) {
        found.push(...differencesOf(before[index], after[index]).map((kind) => `${kind}: ${name}`));
      }
    }
    const byKind = Map.groupBy(found, (line) => line.split(":")[0]);
    const counts = Array.from(byKind, ([kind, lines]) => `${kind}: ${lines.length}`);
    await annotate([`${scenariosOf(cases).length} scenarios`, ...counts].join(", "));
    expect(raised).toMatch(setup.raises);
    const listed = CHANGED_NOTIFICATIONS.filter(({ setups }) => setups.includes(setup.name));
    const expected = listed.flatMap(({ kind, scenarios }) => scenarios.map((name) => `${kind}: ${name}`));
    expect(found.toSorted()).toEqual(expected.toSorted());
  });

  it("are not needed for a page about a stalled cache of the checkout's libraries", async () => {
    const reasons = STALE_REASONS.filter((reason) => stateOf(reason) === "stalled");
    const renewals: Series = {
      metric: "stalewatch_watch_renewals_total",
      labels: { ...CACHE, result: "quiet" },
      value: 1,
      healthy: 1,
    };
    const missing: Series = {
      metric: "stalewatch_cache_missing_write_seconds",
      labels: CACHE,
      value: undefined,
      samples: "0x3 30+60x20",
    };
    const stale = reasons.flatMap((reason) => {
      const series = [renewals, ...Object.values(staleCache(reason))];
      return [
        { name: `${reason} reader`, series },
        { name: `${reason} writer`, series: [...series, missing] },
      ];
    });
    const healthy = { name: "healthy", series: [renewals, ...Object.values(staleCache("silent", { until: 0 }))] };
    const monitoring = await monitoringIn(release, ["--controller-only"]);
    const notified = notificationsOf(monitoring, [...stale, healthy], 20);
    const page = { labels: { alertname: "StalewatchWatchStalled", severity: "critical" } };
    expect(notified).toMatchObject([...stale.map(() => [page]), []]);
  });

  describe("the comparison", () => {
    const ALERT = "StalewatchJobStuck";
    const scenarios = cases.filter(({ alert }) => alert === ALERT).map((one) => ({ name: "a", series: seriesOf(one) }));
    let monitoring: Monitoring;

    beforeAll(async () => {
      monitoring = await monitoringIn(release, []);
    });

    it.for<readonly [string, Partial<PrometheusRule>, DifferenceKind[]]>([
      ["starts three minutes later", { for: "5m" }, []],
      ["starts four minutes later", { for: "6m" }, ["a later start"]],
      ["never fires", { for: "1h" }, ["no notification"]],
      ["gains a label", { labels: { tier: "batch" } }, []],
      ["has another value in a label", { labels: { check: "other" } }, ["a lost label"]],
      ["has another name", { alert: "StalewatchOther" }, ["another alert instead"]],
    ])("classifies an alert that %s", ([, change, kinds]) => {
      const groups = monitoring.rules.groups.map(({ name, rules }) => ({
        name,
        rules: rules.map((rule) => (rule.alert === ALERT ? { ...rule, ...change } : rule)),
      }));
      const [before] = notificationsOf(monitoring, scenarios, 60);
      const [after] = notificationsOf({ ...monitoring, rules: { groups } }, scenarios, 60);
      expect(differencesOf(before, after)).toEqual(kinds);
    });
  });
});
