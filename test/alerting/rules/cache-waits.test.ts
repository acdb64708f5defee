import { beforeAll, describe, expect, it } from "vitest";
import { alertmanagerFile, ruleFile } from "../../../src/alerting/index.ts";
import { type FiredAlert, firedAlerts, type Labels, renderedAlerts, type Series, START } from "../evaluate.ts";
import { targetOf } from "../cases/rivals.ts";
import { notifiedAlerts } from "../notifications.ts";
import { promtoolMissing } from "../promtool.ts";
import { series, sidecar } from "../rule-case.ts";
import { withLabels } from "../scenarios.ts";

const SKIPS = "StalewatchStaleSkips";
const READS = "StalewatchStaleReads";
const LAGGING = "StalewatchCacheLagging";
const WAITS = "controller_runtime_client_consistency_wait_duration_seconds";
const LATE_WRITE = "stalewatch_cache_late_write_seconds";
const PROGRAM = { namespace: "ops", job: "machine" };
const JOBS = { ...PROGRAM, controller: "machine", group: "batch", resource: "jobs" };

/** A controller that skips some of 100 reconciles per minute. Scrapes see only a part of each wait. */
function skipping(skips: number, waitSeconds: number): Series[] {
  return [
    series("stale_sync_skips_total", JOBS, skips, 0),
    series("stale_sync_skips_total", { ...JOBS, resource: "machines" }, 0, 0),
    series("stale_sync_wait_seconds_count", JOBS, 2, 0),
    series("stale_sync_wait_seconds_sum", JOBS, 2 * waitSeconds, 0),
    series("stalewatch_longest_stale_sync_wait_seconds", JOBS, waitSeconds / 2, 0),
    series("workqueue_adds_total", { ...PROGRAM, name: "machine" }, 100, 100),
    series("workqueue_depth", { ...PROGRAM, name: "machine" }, 0, 0),
  ];
}

/** The state of its cache begins a scrape after the first skip. With `lateSeconds` 0, its keys wait for bookmarks of a healthy cache. */
function library(skips: number, lateSeconds: number, resource = "jobs"): Series[] {
  const cache = { ...PROGRAM, name: "stalewatch", group: "batch", version: "v1", resource };
  return [...skipping(skips, 45), { ...series(LATE_WRITE, cache, lateSeconds, 0), from: START + 1 }];
}

/** The sidecar knows of the lag a minute after the first skip. */
function seenBySidecar(target: string): Series[] {
  const cache = { target, resource: "jobs" };
  return [
    { ...series("stalewatch_cache_state", { ...cache, state: "lagging" }, 1, 0), from: START + 1 },
    series("stalewatch_cache_lag_lower_bound_seconds", cache, 44.93, 0),
    targetOf(target),
  ];
}

const readYourWrites = [
  series(`${WAITS}_sum`, PROGRAM, 45, 0),
  series(`${WAITS}_count`, PROGRAM, 1, 0),
  series("workqueue_depth", { ...PROGRAM, name: "machine" }, 3, 0),
  series("controller_runtime_reconcile_total", { ...PROGRAM, controller: "machine" }, 1, 1),
];

const manager = [
  series("replicaset_controller_stale_sync_skips_total", { namespace: "ops", job: "kcm", resource: "pods" }, 69, 0),
  series("workqueue_adds_total", { namespace: "ops", job: "kcm", name: "replicaset" }, 100, 100),
];

const LAGS: Readonly<Record<string, readonly [alert: string, series: Series[]]>> = {
  "a controller of the library": [SKIPS, library(69, 45)],
  "a controller of the library that skips few reconciles": [SKIPS, library(2, 31)],
  "a controller of the library with a sidecar": [LAGGING, [...library(69, 45), ...seenBySidecar("machine")]],
  "controller-runtime with read-your-writes": [READS, readYourWrites],
  "kube-controller-manager": [SKIPS, manager],
};

/** Two minutes of lag touch three scrapes, and the last waits end in a fourth. The state of the cache may hold for two more. */
function burstOf(all: readonly Series[]): Series[] {
  return all.map((one) => ({ ...one, until: START + (one.metric === LATE_WRITE ? 6 : 4) }));
}

/** The sidecar's verdict on a cache of kube-controller-manager, or of the target with other labels. */
function verdict(resource: string, isFresh: boolean, labels: Labels = { target: "kcm" }): Series {
  return series("stalewatch_cache_state", { ...labels, resource, state: "fresh" }, Number(isFresh), Number(isFresh));
}

const clusterApi = [
  series(
    "capi_reconcile_stale_cache_skips_total",
    { ...PROGRAM, controller: "machine", cached_kind: "Machine" },
    90,
    0,
  ),
  series("workqueue_adds_total", { ...PROGRAM, name: "machine" }, 100, 100),
];

/** Each skips most of its reconciles, although its cache is in time. */
const MEASURED: Readonly<Record<string, readonly Series[]>> = {
  "the library's writes arrive in time": library(69, 0),
  "the sidecar calls the cache fresh": [...manager, verdict("pods", true), verdict("secrets", false)],
  "the sidecar restarts": [...manager, { ...verdict("pods", true), isScraped: (minute) => minute % 12 < 5 }],
  "the sidecar measures Cluster API": [
    ...clusterApi,
    targetOf("machine"),
    verdict("machines", true, { target: "machine" }),
  ],
};

const UNMEASURED: Readonly<Record<string, readonly Series[]>> = {
  "the sidecar measures another program": [...manager, verdict("pods", true, { target: "other" })],
  "the sidecar measures only another cache": [...manager, verdict("pods", false), verdict("jobs", true)],
  "the sidecar measures no cache of Cluster API": [
    ...clusterApi,
    targetOf("machine"),
    verdict("machines", false, { target: "machine" }),
  ],
};

const GONE_AT = 25;

/** Skips in two minutes of six, so that the short range is often empty. */
const nowAndThen = [
  { ...series("stale_sync_skips_total", JOBS, 275, 0), isBreak: (minute) => (minute - START) % 6 >= 2 },
  series("workqueue_adds_total", { ...PROGRAM, name: "machine" }, 100, 100),
];

const QUIET: Readonly<Record<string, readonly Series[]>> = {
  "keys wait for bookmarks of a healthy cache": library(2, 0),
  "another cache is late": library(2, 31, "cronjobs"),
  "no write has had a response yet": skipping(2, 45),
};

/** Scrapes that show late caches. A restart takes a minute, and the watches need up to another to resume. */
const OUTAGES = { "one restart": 3, "no recovery": 35 };

/** Three programs wait at the same time, and the sidecar measures a fourth. States hold for two minutes after their last evidence. */
function outageOf(scrapes: number): Series[] {
  const waits = [...library(69, 60), ...withLabels(readYourWrites, { job: "go" }), ...manager];
  return [...waits, ...seenBySidecar("other")].map((one) => {
    const isHeld = one.metric === LATE_WRITE || one.metric === "stalewatch_cache_state";
    return { ...one, until: START + scrapes + (isHeld ? 2 : 0) };
  });
}

describe.skipIf(promtoolMissing)("a cache that is 45 s late", () => {
  const clusters: Record<string, readonly Series[]> = {
    ...Object.fromEntries(Object.entries(LAGS).map(([name, [, all]]) => [name, all])),
    ...Object.fromEntries(Object.entries(LAGS).map(([name, [, all]]) => [`burst ${name}`, burstOf(all)])),
    ...QUIET,
    ...MEASURED,
    ...UNMEASURED,
    gone: manager.map((one) => ({ ...one, isScraped: (minute) => minute < GONE_AT })),
    ...Object.fromEntries(Object.entries(OUTAGES).map(([name, minutes]) => [name, outageOf(minutes)])),
    "another name": [...library(69, 45), ...seenBySidecar("other")],
    "reads with a sidecar": [...readYourWrites, ...seenBySidecar("machine")],
    "now and then": nowAndThen,
  };
  let fired: FiredAlert[];

  beforeAll(() => {
    const all = Object.entries(clusters).flatMap(([cluster, own]) =>
      withLabels([sidecar, targetOf("kcm"), ...own], { cluster }),
    );
    fired = firedAlerts(ruleFile(), all, 40);
  }, 180_000);

  function alertsOf(cluster: string): FiredAlert[] {
    return notifiedAlerts(fired.filter(({ labels }) => labels["cluster"] === cluster)).toSorted(
      (a, b) => a.from - b.from,
    );
  }

  it.each(Object.entries(LAGS))("sends one notification within about 10 minutes for %s", (name, [alert]) => {
    expect(alertsOf(name).map(({ labels }) => labels["alertname"])).toEqual([alert]);
    const config = alertmanagerFile();
    const [{ from } = expect.unreachable()] = alertsOf(name);
    // Without a measured lag, the share of skips must first fill its range.
    const limit = name === "kube-controller-manager" ? 11 : 10;
    // The lag begins up to a minute before the first scrape that shows it, and the evaluation follows up to a minute later.
    expect(config.route).toMatchObject({ group_wait: "1m" });
    expect(1 + 1 + (from - START) + 1).toBeLessThanOrEqual(limit);
  });

  it.each(Object.keys(LAGS))("raises nothing after a burst for %s", (name) => {
    expect(alertsOf(`burst ${name}`)).toEqual([]);
  });

  it.each(Object.keys(QUIET))("raises nothing for few skips if %s", (name) => {
    expect(alertsOf(name)).toEqual([]);
  });

  it.each(Object.keys(MEASURED))("raises nothing for many skips if %s", (name) => {
    expect(alertsOf(name)).toEqual([]);
  });

  it.each(Object.keys(UNMEASURED))("is reported for many skips if %s", (name) => {
    expect(alertsOf(name)).toMatchObject([{ labels: { alertname: SKIPS } }]);
  });

  it("resolves within ten minutes after its program is gone", () => {
    expect(alertsOf("gone")).toMatchObject([{ labels: { alertname: SKIPS }, until: GONE_AT + 6 }]);
  });

  it("raises nothing for one restart of the API server", () => {
    expect(alertsOf("one restart")).toEqual([]);
  });

  it("raises all three alerts if the same signs last", () => {
    const names = alertsOf("no recovery").map(({ labels }) => labels["alertname"]);
    expect(new Set(names)).toEqual(new Set([LAGGING, READS, SKIPS]));
  });

  it("gives the sidecar's alert and that about reads one program_id", () => {
    const ids = alertsOf("reads with a sidecar").map(({ labels }) => labels["program_id"]);
    expect(ids).toEqual(["ops/machine", "ops/machine"]);
  });

  it("raises both alerts if the sidecar's target has another name", () => {
    expect(alertsOf("another name")).toMatchObject([
      { labels: { alertname: LAGGING }, from: 12 },
      { labels: { alertname: SKIPS }, from: 12 },
    ]);
  });

  it("is reported later if the controller skips only now and then", () => {
    expect(alertsOf("now and then")).toMatchObject([
      { labels: { alertname: SKIPS }, from: START + 18, wasInterrupted: false },
    ]);
  });

  it("names the program, the cache and the share of skips", () => {
    const all = [
      ...withLabels(library(69.36, 40), { cluster: "a" }),
      ...withLabels(manager, { cluster: "b" }),
      ...withLabels(seenBySidecar("machine"), { cluster: "c" }),
    ];
    const rendered = renderedAlerts(ruleFile(), all, { [SKIPS]: 13, [LAGGING]: 13 });
    expect(rendered.map(({ summary, description = "" }) => `${summary}. ${description.split(" Next")[0]}`)).toEqual([
      "[a] machine in ops keeps waiting for its stale cache of jobs. Its own writes reach the cache late. Controller machine skips 69% of its reconciles to wait for them, so its work is delayed.",
      "[b] kcm in ops keeps waiting for its stale cache of pods. Its own writes reach the cache late. Controller replicaset skips 69% of its reconciles to wait for them, so its work is delayed.",
      expect.stringMatching(/^\[c\] machine has a stale cache of jobs\. Changes arrive at least 44s late\. /),
    ]);
  });

  it("names a program and its controller of the same name once", () => {
    const hung = series("workqueue_longest_running_processor_seconds", { ...PROGRAM, name: "machine" }, 1_200, 0);
    expect(renderedAlerts(ruleFile(), [hung], { StalewatchWorkerHung: 15 })).toMatchObject([
      { summary: "Controller machine in ops has a hung worker" },
    ]);
  });
});
