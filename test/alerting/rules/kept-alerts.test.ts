// Which alerts keep firing while their problem can't be checked, and when they end.
import { beforeAll, describe, expect, it } from "vitest";
import { alerts, type RuleFile, ruleFile } from "../../../src/alerting/index.ts";
import { watchCache } from "../cases/api-server.ts";
import { cacheState } from "../cases/caches.ts";
import { stuck } from "../cases/jobs.ts";
import { staleCache } from "../cases/own-caches.ts";
import { noAnswer } from "../cases/rivals.ts";
import { withDecisions } from "../decided.ts";
import { type FiredAlert, firedAlerts, queryResults, renderedAlerts, type Series, START } from "../evaluate.ts";
import { promtoolMissing } from "../promtool.ts";
import { withRulerLabels } from "../rulers.ts";
import { series, sidecar } from "../rule-case.ts";
import { cases, firedIn, seriesOf, withLabels } from "../scenarios.ts";

const MINUTES = 90;
const failed = stuck({ check: "job-failed" });

/** A pod of the sidecar that is scraped from one minute until another, and has loaded its state from the minute `loadsAt`. */
function pod(
  instance: string,
  [from, until, loadsAt = from]: readonly [number, number, number?],
  ...own: Series[]
): Series[] {
  const loaded = { ...series("stalewatch_state_loaded", {}, 0, 1), from, until: loadsAt };
  return withLabels(withDecisions([sidecar, loaded, ...own]), { job: "stalewatch", instance }).map((one) => ({
    ...one,
    isScraped: (minute: number) => minute >= from && minute < until,
  }));
}

const first = pod("a", [0, 20], failed);
const lateWatch = (until: number): Series[] => Object.values(staleCache("late", { from: 5, until }));
const staleFor = (from: number, until: number): Series[] => pod("a", [0, Infinity], { ...watchCache, from, until });

/** A cache of kube-controller-manager that is in one state from a minute until another, with only a lower bound on its lag. */
function unbounded(state: string, [from, until]: readonly [number, number], resource = "pods"): Series[] {
  const own = { ...cacheState({ state, resource }), healthy: undefined, from, until };
  // A label of its own lets each phase be a series of its own.
  const labels = { target: own.labels["target"], resource, phase: String(from) };
  return [
    { ...own, labels: { ...labels, state } },
    { ...own, metric: "stalewatch_cache_lag_lower_bound_seconds", labels },
    { ...own, labels: { ...labels, state: state === "lagging" ? "unknown" : "lagging" }, value: 0 },
  ];
}

function cache(...args: Parameters<typeof unbounded>): Series[] {
  const own = unbounded(...args);
  return [...own, { ...own[1], metric: "stalewatch_cache_lag_upper_bound_seconds" }];
}

const silentFrom = (from: number): Series => ({
  ...series("stalewatch_target_up", { target: cacheState({}).labels["target"] }, 0, 1),
  from,
});

const afterRestart = (...own: Series[]): Series[] => [
  ...pod("a", [0, 20], ...cache("stalled", [5, 20])),
  ...pod("b", [20, Infinity], ...own),
];

const CASES: Readonly<Record<string, readonly [series: readonly Series[], ...alerts: string[]]>> = {
  "a sidecar that stays down": [first, "Down 28-", "JobFailed 7-"],
  "a new sidecar that finds the problem gone": [[...first, ...pod("b", [50, 99])], "Down 28-56", "JobFailed 7-60"],
  "a new sidecar that finds the same problem": [
    [...first, ...pod("b", [50, 99], { ...failed, until: 70 })],
    "Down 28-56",
    "JobFailed 7-80",
  ],
  "a new sidecar that can't load its state for a while": [[...first, ...pod("b", [20, 99, 60])], "JobFailed 7-70"],
  "a new sidecar that loads it at once": [[...first, ...pod("b", [20, 99])], "JobFailed 7-32"],
  "a second replica that never loads its state": [
    [...pod("a", [0, 99], { ...failed, until: 20 }), ...pod("b", [0, 99, 99])],
    "JobFailed 7-30",
  ],
  "a new problem while the state isn't loaded": [
    [...pod("a", [0, 3]), ...pod("b", [3, 99, 99], { ...stuck({ check: "job-failed" }, 1_800), from: 30 })],
    "JobFailed 32-",
  ],
  "an alert that was pending when the sidecar stopped": [
    pod("a", [0, 10], series("stalewatch_target_up", { target: "kueue" }, 0, 1)),
    "Down 18-",
  ],
  "a repair of a program while the sidecar is down": [
    [...pod("a", [0, 20]), ...lateWatch(40)],
    "Down 28-",
    "WatchLagging 12-46",
  ],
  "an alert that a stale API server holds back": [
    [...staleFor(20, 50), ...lateWatch(70)],
    "ApiServerStale 22-56",
    "WatchLagging 12-76",
  ],
  "a repair of something that a stale API server doesn't hold back": [
    pod(
      "a",
      [0, Infinity],
      { ...watchCache, from: 20 },
      { ...stuck({ check: "quota-exceeded", cause: "quota shop/cpu" }), until: 30 },
    ),
    "ApiServerStale 22-",
    "JobsBlocked 7-40",
  ],
  "a stalled cache that a new sidecar can't judge until it moves": [
    afterRestart(...unbounded("unknown", [20, 60]), ...cache("following", [60, 99])),
    "CacheStalled 6-66",
  ],
  "a stalled cache that a new sidecar finds fresh": [afterRestart(...cache("fresh", [20, 99])), "CacheStalled 6-28"],
  "a stalled cache that moves, but whose selectors leave its state unknown": [
    afterRestart(...cache("unknown", [20, 99])),
    "CacheStalled 6-28",
  ],
  "a stalled cache whose process becomes a standby": [
    afterRestart(...unbounded("stopped", [20, 99])),
    "CacheStalled 6-28",
  ],
  "a stalled cache that recovers beside one that is always unknown": [
    afterRestart(...cache("fresh", [20, 99]), ...unbounded("unknown", [20, 99], "secrets")),
    "CacheStalled 6-28",
  ],
  "a stalled cache that recovers, beside one that recovered earlier and is now unknown": [
    pod(
      "a",
      [0, 99],
      ...cache("stalled", [5, 20]),
      ...cache("fresh", [20, 99]),
      ...cache("lagging", [0, 3], "jobs"),
      ...cache("fresh", [3, 20], "jobs"),
      ...unbounded("unknown", [20, 99], "jobs"),
    ),
    "CacheStalled 6-26",
  ],
  "a stalled cache that recovers, beside one whose recovery was only seen late": [
    pod(
      "a",
      [0, 99],
      ...cache("stalled", [35, 50]),
      ...cache("fresh", [50, 99]),
      ...cache("lagging", [0, 3], "jobs"),
      ...unbounded("unknown", [3, 25], "jobs"),
      ...cache("fresh", [25, 40], "jobs"),
      ...unbounded("unknown", [40, 99], "jobs"),
    ),
    "CacheStalled 36-56",
  ],
  "a stalled cache that recovers, beside one that lagged for a moment and has been unknown since": [
    pod(
      "a",
      [0, 99],
      ...cache("stalled", [35, 50]),
      ...cache("fresh", [50, 99]),
      ...cache("lagging", [2, 3], "jobs").map((one, index) => (index === 0 ? { ...one, healthy: 0 } : one)),
      ...unbounded("unknown", [3, 99], "jobs"),
    ),
    "CacheStalled 36-56",
  ],
  "a stalled cache that is gone, beside an unknown one of the same name in another group": [
    pod(
      "a",
      [0, 99],
      ...withLabels(cache("stalled", [5, 20]), { group: "x" }),
      ...withLabels(unbounded("unknown", [0, 99]), { group: "y" }),
    ),
    "CacheStalled 6-26",
  ],
  "a stalled pod whose node is lost": [
    pod("a", [0, 99], ...cache("stalled", [5, 20]), ...unbounded("unknown", [20, 99]), silentFrom(20)),
    "CacheStalled 6-41",
    "TargetDown 35-",
  ],
  "a stalled cache of a type that the sidecar may not watch": [
    pod("a", [0, 99], ...unbounded("stalled", [5, 20]), ...unbounded("unknown", [20, 99])),
    "CacheStalled 6-26",
  ],
  "a stalled cache whose lag a new sidecar only knows in part": [
    afterRestart(...unbounded("lagging", [20, 40]), ...cache("lagging", [40, 99])),
    "CacheLagging 26-",
    "CacheStalled 6-46",
  ],
  "a lagging cache whose target stops answering": [
    pod("a", [0, 99], ...cache("lagging", [5, 20]), unbounded("unknown", [20, 60])[0], ...cache("fresh", [60, 99])),
    "CacheLagging 11-66",
  ],
  "an alert whose problem ends meanwhile": [
    [...staleFor(20, 50), ...lateWatch(30)],
    "ApiServerStale 22-56",
    "WatchLagging 12-59",
  ],
};

function describeAlerts(fired: readonly FiredAlert[], minutes: number = MINUTES): string[] {
  const texts = fired.map(({ labels: { alertname = "" }, from, until, wasInterrupted }) => {
    return `${alertname.replace("Stalewatch", "")} ${from}-${until > minutes ? "" : until}${wasInterrupted ? " interrupted" : ""}`;
  });
  return texts.toSorted();
}

/** Leaves out the other groups, which would make a day take minutes. */
function only(...names: readonly string[]): RuleFile {
  return { groups: ruleFile().groups.filter(({ name }) => names.includes(name.replace("stalewatch.", ""))) };
}

it("can keep each alert that a fault of the API server holds back", () => {
  const held = alerts.filter(({ heldBy }) => heldBy);
  expect(
    held.filter(({ kept, heldBy }) => !kept || !heldBy?.some(({ fault, sparesFiring }) => fault ?? sparesFiring)),
  ).toEqual([]);
});

describe.skipIf(promtoolMissing).each([
  ["in Prometheus", ruleFile()],
  ["with labels from the user and the ruler", withRulerLabels(ruleFile({ labels: [["team", "a"]] }), { env: "prod" })],
])("the alerts that fire %s", (_, file) => {
  const all = Object.entries(CASES).map(([name, [own, ...expected]], index) => ({
    name,
    index,
    expected,
    series: own,
  }));
  let fired: FiredAlert[][];

  beforeAll(() => {
    fired = firedIn(all, file, MINUTES);
  }, 120_000);

  it.each(all)("for $name", ({ index, expected }) => {
    expect(describeAlerts(fired[index])).toEqual(expected);
  });
});

describe.skipIf(promtoolMissing)("Jobs that are blocked when the sidecar stops", { timeout: 60_000 }, () => {
  // With more frequent scrapes than these, the last values of the sidecar also outlast the default wait.
  const file = ruleFile({ durations: [["StalewatchJobsBlocked", "1m"]] });
  const lateStatus = stuck({ check: "stale-status", cause: "Job controller", severity: "critical" });
  const suspended = stuck({ check: "kueue-suspended", cause: "manager Kueue" });

  it.each([
    ["don't alert if a stale cache explains them", [lateStatus, cacheState({})], false],
    ["don't alert if a silent Kueue explains them", [suspended, noAnswer("kueue", "warning", START)], false],
    ["alert if nothing explains them", [lateStatus], true],
  ])("%s", (_, own, fires) => {
    const names = firedAlerts(file, pod("a", [0, 15], ...own), 20).map(({ labels }) => labels["alertname"]);
    expect(names.includes("StalewatchJobsBlocked")).toBe(fires);
  });
});

describe.skipIf(promtoolMissing)("a kept alert", { timeout: 180_000 }, () => {
  it("has the same labels as before, for each alert that comes from the sidecar", () => {
    const ofSidecar = cases.filter(({ alert }) =>
      alerts.some(({ name, kept }) => name === alert && kept?.needsSidecar && !kept.only),
    );
    const scenarios = ofSidecar.map((one) => ({
      series: seriesOf(one).map((each) => ({ ...each, isScraped: (minute: number) => minute <= one.minutes[0] })),
    }));
    const lasting = firedIn(scenarios, ruleFile(), 60).map((fired) => {
      return describeAlerts(fired, 60).filter((text) => !text.startsWith("Down"));
    });
    expect(lasting).toEqual(
      ofSidecar.map(({ alert, minutes }) => [`${alert.replace("Stalewatch", "")} ${minutes[0]}-`]),
    );
  });

  it("keeps its team and an overridden severity", () => {
    const file = ruleFile({ ownerLabels: ["team"], severities: [["StalewatchJobFailed", "critical"]] });
    const fired = firedAlerts(file, pod("a", [0, 20], stuck({ check: "job-failed", label_team: "shop" })), 50);
    expect(fired.filter(({ labels }) => labels["alertname"] === "StalewatchJobFailed")).toMatchObject([
      { labels: { team: "shop", severity: "critical" }, from: 7, until: 51 },
    ]);
  });

  it("doesn't collide with its measured self if the user's label replaces the namespace", () => {
    const groups = ruleFile({ labels: [["namespace", "monitoring"]] }).groups.flatMap((group) => {
      const rules = group.rules.filter((rule) => "alert" in rule && rule.alert === "StalewatchControllerDown");
      return rules.length > 0 ? { ...group, rules } : [];
    });
    const program = { namespace: "ops", job: "orders", program: "orders", program_id: "ops/orders" };
    const downBeforeOutage = [
      series("instance:stalewatch_internal_expected:timestamp", program, 1, 1),
      { ...series("cluster:stalewatch_internal_outage:timestamp", {}, 1_200), from: 20 },
    ];
    expect(firedAlerts({ groups }, downBeforeOutage, 30)).toMatchObject([
      { labels: { namespace: "monitoring" }, until: 31, wasInterrupted: false },
    ]);
  });

  it("says that it can't be checked, instead of quoting a value", () => {
    expect(renderedAlerts(ruleFile(), first, { StalewatchJobFailed: 40 })).toMatchObject([
      {
        summary: expect.stringMatching(/^CronJob shop\/report has failed/) as string,
        description: expect.stringMatching(/^This can't be checked right now, .* Next: stalewatch jobs/) as string,
      },
    ]);
  });

  it("ends after a day without a sidecar", () => {
    const fired = firedAlerts(only("sidecar", "jobs"), first, 1_500);
    expect(fired).toMatchObject([{ from: 7, until: expect.closeTo(1_470, -1) as number, wasInterrupted: false }]);
  });

  it("ends after a day in which a stalled cache can't be judged", () => {
    const fired = firedAlerts(only("caches"), afterRestart(...unbounded("unknown", [20, Infinity])), 1_500);
    expect(fired).toMatchObject([{ from: 6, until: expect.closeTo(1_466, -1) as number, wasInterrupted: false }]);
  });

  it("remembers the state of a cache only if it has been stale, so that healthy caches cost no series", () => {
    const [measured] = only("caches").groups.flatMap(({ rules }) =>
      rules.flatMap((rule) => ("record" in rule && rule.record.includes("measured_stale") ? rule.expr : [])),
    );
    const own = [
      ...cache("fresh", [0, 99]),
      ...cache("fresh", [0, 99], "jobs"),
      series(
        "cache:stalewatch_internal_stale:group",
        { target: cacheState({}).labels["target"], resource: "jobs" },
        1,
        1,
      ),
    ];
    expect(queryResults([measured], own, 10)).toEqual([[0]]);
  });

  it("ends after a day of a stale API server", () => {
    const file = only("programs", "apiserver", "watches");
    const fired = firedAlerts(file, [...staleFor(20, Infinity), ...lateWatch(30)], 1_500);
    expect(fired.filter(({ labels }) => labels["alertname"] === "StalewatchWatchLagging")).toMatchObject([
      { from: 12, until: expect.closeTo(1_466, -1) as number, wasInterrupted: false },
    ]);
  });
});
