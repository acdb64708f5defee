// Evaluates the rules of the last release and of the checkout in the same scenarios, and compares the labels and minutes of their alerts.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { PrometheusRule, RuleFile } from "../../../src/monitor/mixin/index.ts";
import { STALE_REASONS } from "../../../src/runtime/cache/index.ts";
import { CACHE, staleCache, stateOf } from "../../monitor/mixin/cases/own-caches.ts";
import type { Series } from "../../monitor/mixin/evaluate.ts";
import { cases, disruptionsOf, seriesOf, variantsOf } from "../../monitor/mixin/scenarios.ts";
import { describeReal } from "../../real/harness/index.ts";
import { root } from "../../released/workspace.ts";
import { CORRECTED_ALERTS, LAST_RELEASE, NEW_EVIDENCE } from "../../side-by-side/corrected-results.ts";
import { buildRelease } from "../../side-by-side/history.ts";
import { alertLines, changedLines, type NamedSeries, rulesIn, withoutLabels } from "../../side-by-side/rules.ts";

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
    raises: /StalewatchJobsBlocked.*"site":.*"team":"report"/,
  },
  { name: "--controller-only", flags: ["--controller-only"], raises: /StalewatchStaleSkips/ },
];

// Each minute costs time for every case, and few cases need more than 80.
const byLength = Map.groupBy(cases, ({ minutes }) => Math.ceil((minutes[2] + 5) / 80) * 80);

/** Gives the owner of each finding a team of its own name. */
function withTeam(series: Series): Series[] {
  if (!/^stalewatch_(?:stuck|failed)_since_timestamp_seconds$/.test(series.metric)) return [series];
  const owner = Object.entries(series.labels).filter(([name]) => /^(?:check|instance|namespace|owner_\w+)$/.test(name));
  const labels = { ...Object.fromEntries(owner), name: series.labels["name"] ?? "" };
  const team = { label_team: series.labels["owner_name"] ?? "" };
  const info = { ...series, metric: "stalewatch_finding_labels_info", labels: { ...labels, ...team } };
  return [series, { ...info, value: series.value === undefined ? undefined : 1 }];
}

function isNewEvidence({ metric, labels }: Series): boolean {
  return NEW_EVIDENCE.includes(metric) || NEW_EVIDENCE.includes(`${metric}{state="${labels["state"]}"}`);
}

function scenariosOf(group: typeof cases): NamedSeries[] {
  return group
    .flatMap((one) => [...variantsOf(one), ...disruptionsOf(one)])
    .map(({ name, series }) => ({
      name,
      series: series.filter((one) => !isNewEvidence(one)).flatMap(withTeam),
    }));
}

async function newEvidenceOf(version: string): Promise<string[]> {
  const rules = (await rulesIn(version, [])).groups.flatMap((group) => group.rules);
  return NEW_EVIDENCE.filter((metric) => rules.some(({ expr }) => expr.includes(metric)));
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

  it.for(SETUPS)("raise the alerts of the last release with $name", async (setup, { annotate }) => {
    const before = await rulesIn(release, setup.flags);
    const after = await rulesIn(root, setup.flags);
    const linesOf = (file: RuleFile): string[] =>
      [...byLength].flatMap(([minutes, group]) => alertLines(file, scenariosOf(group), minutes, setup.clusterLabel));
    const expected = linesOf(before);
    await annotate(`${scenariosOf(cases).length} scenarios, ${expected.length} alerts`);
    expect(expected).toContainEqual(expect.stringMatching(setup.raises));
    const corrected = CORRECTED_ALERTS.flatMap(({ lines, withSidecar = [], withoutSidecar = [] }) => {
      return lines.concat(setup.flags.includes("--controller-only") ? withoutSidecar : withSidecar);
    });
    expect(changedLines(expected, linesOf(after)).map(withoutLabels).toSorted()).toEqual(corrected.toSorted());
  });

  it("wait as long as the release for a stalled watch if the user sets --for", async () => {
    const flags = ["--controller-only", "--for=StalewatchWatchStalled=7m"];
    const scenarios = scenariosOf(cases.filter(({ alert }) => alert === "StalewatchWatchStalled"));
    const expected = alertLines(await rulesIn(release, flags), scenarios, 50);
    expect(expected).toContainEqual(expect.stringContaining("fires and resolves: from 12 "));
    expect(changedLines(expected, alertLines(await rulesIn(root, flags), scenarios, 50))).toEqual([]);
  });

  it("read each metric that is left out of the scenarios, unlike those of the release", async () => {
    expect(await newEvidenceOf(root)).toEqual(NEW_EVIDENCE);
    expect(await newEvidenceOf(release)).toEqual([]);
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
    const lines = alertLines(await rulesIn(release, ["--controller-only"]), [...stale, healthy], 20);
    const paged = lines.map(
      (line) => /^(.+): from 14 until 21 .*"StalewatchWatchStalled".*"critical"/.exec(line)?.[1] ?? line,
    );
    expect(paged.toSorted()).toEqual(stale.map(({ name }) => name).toSorted());
  });

  describe("the comparison", () => {
    const ALERT = "StalewatchJobStuck";
    const scenarios = cases.filter(({ alert }) => alert === ALERT).map((one) => ({ name: "a", series: seriesOf(one) }));
    let file: RuleFile;

    beforeAll(async () => {
      file = await rulesIn(release, []);
    });

    it.for<readonly [string, Partial<PrometheusRule>, RegExp]>([
      ["starts a minute later", { for: "3m" }, /^new a: from 8 /],
      ["ends a minute later", { keep_firing_for: "11m" }, /^new a: from 7 /],
      ["has another label", { labels: { tier: "batch" } }, /^new a: from 7 .*"tier":"batch"/],
    ])("finds an alert that %s", ([, change, line]) => {
      const groups = file.groups.map(({ name, rules }) => ({
        name,
        rules: rules.map((rule) => (rule.alert === ALERT ? { ...rule, ...change } : rule)),
      }));
      expect(changedLines(alertLines(file, scenarios, 60), alertLines({ groups }, scenarios, 60))).toEqual([
        expect.stringMatching(/^lost a: from 7 /),
        expect.stringMatching(line),
      ]);
    });
  });
});
