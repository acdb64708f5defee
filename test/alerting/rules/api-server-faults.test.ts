// What fires while the API server is down or stale, without any inhibition.
import { beforeAll, describe, expect, it } from "vitest";
import { ruleFile, type RuleSettings } from "../../../src/alerting/index.ts";
import { watchCache, watchCacheLag } from "../cases/api-server.ts";
import { stuck } from "../cases/jobs.ts";
import { staleCache } from "../cases/own-caches.ts";
import { noAnswer } from "../cases/rivals.ts";
import { withDecisions } from "../decided.ts";
import type { FiredAlert, Series } from "../evaluate.ts";
import { promtoolMissing } from "../promtool.ts";
import { OPERATOR, series, sidecar } from "../rule-case.ts";
import { firedIn, withLabels } from "../scenarios.ts";

const MINUTES = 70;

function outage(from: number, until: number): Series {
  const seconds = Array.from({ length: MINUTES + 1 }, (_, minute) => {
    return minute >= from && minute < until ? 30 + 60 * (minute - from) : 0;
  });
  return {
    ...series("stalewatch_api_server_unreachable_seconds", { job: "stalewatch" }, 0),
    samples: seconds.join(" "),
  };
}

function lag(from: number, until: number): Series {
  return { ...watchCache, from, until };
}

function library(job: string, reason: Parameters<typeof staleCache>[0], from: number, until: number): Series[] {
  return withLabels(Object.values(staleCache(reason, { from, until })), { job });
}

/** A controller-runtime program with a lease, which is down from one minute until another. */
function elected(job: string, from: number = Infinity, until: number = Infinity): Series[] {
  const all = [
    series("up", {}, 0, 1),
    series("controller_runtime_max_concurrent_reconciles", { controller: "runner" }, undefined, 1),
    series("leader_election_master_status", { name: job }, undefined, 1),
  ];
  return withLabels(all, { ...OPERATOR, job }).map((one) => ({ ...one, from, until }));
}

/** All of its reconciles fail until minute 50, and so do its requests unless some succeed. */
function failing(successes: number): Series[] {
  const all = [
    series("controller_runtime_reconcile_total", { controller: "runner", result: "error" }, 20, 0),
    series("controller_runtime_reconcile_total", { controller: "runner", result: "success" }, 0, 20),
    series("rest_client_requests_total", { code: "<error>" }, 20, 0),
    series("rest_client_requests_total", { code: "200" }, successes, 20),
  ];
  return withLabels(all, OPERATOR).map((one) => ({ ...one, from: 10, until: 50 }));
}

/** A kubelet, whose requests fail in an outage too. */
function kubelet(from: number, until: number): Series[] {
  const all = [
    series("rest_client_requests_total", { code: "<error>" }, 20, 0),
    series("rest_client_requests_total", { code: "200" }, 0, 20),
  ];
  return withLabels(all, { job: "kubelet" }).map((one) => ({ ...one, from, until }));
}

const blocked = (cause: string): Series => ({ ...stuck({ cause, severity: "critical" }, 720), from: 12, until: 50 });
const sidecarLists = series("stalewatch_list_failures_total", { job: "stalewatch", purpose: "cache" }, 9, 0);

const UNREACHABLE = "ApiServerUnreachable 15-56";
const STALE = "ApiServerStale 12-56";
const cutOff = [outage(10, 50), ...library("orders", "unreachable", 11, 51)];

const CASES: Readonly<Record<string, readonly [series: readonly Series[], ...alerts: string[]]>> = {
  "an outage that libraries report": [[...cutOff, ...library("billing", "server_error", 11, 51)], UNREACHABLE],
  "a library that alone is cut off": [library("orders", "unreachable", 11, 51), "WatchStalled orders 20-57"],
  "a watch that stays frozen after an outage": [
    [
      outage(10, 50),
      ...library("orders", "unreachable", 11, 50),
      ...withLabels(library("orders", "silent", 50, 99), { resource: "pods" }),
    ],
    UNREACHABLE,
    "WatchStalled orders 54-",
  ],
  "an outage in which all leaders exit, and return late": [
    [outage(10, 50), ...kubelet(10, 50), ...elected("orders", 10, 55), ...elected("billing", 10, 52)],
    UNREACHABLE,
  ],
  "a program that doesn't return": [
    [outage(10, 50), ...kubelet(10, 50), ...elected("orders", 10), ...elected("billing", 10, 52)],
    UNREACHABLE,
    "ControllerDown orders 63-",
  ],
  "a program that has died before the outage": [
    [outage(30, 50), ...kubelet(30, 50), ...elected("orders", 5), ...elected("billing", 30, 52)],
    "ApiServerUnreachable 35-56",
    "ControllerDown orders 17-",
  ],
  "a cut-off sidecar and the death of the only program": [
    [outage(10, 50), ...elected("orders", 12)],
    UNREACHABLE,
    "ControllerDown orders 24-",
  ],
  "a cut-off sidecar, a dead program and a leader": [
    [outage(10, 50), ...elected("orders", 12), ...elected("billing")],
    UNREACHABLE,
    "ControllerDown orders 24-",
  ],
  "a cut-off sidecar and kubelet, a dead program, and a kubelet that isn't cut off": [
    [outage(10, 50), ...kubelet(10, 50), ...withLabels(kubelet(0, 0), { instance: "b" }), ...elected("orders", 12)],
    UNREACHABLE,
    "ControllerDown orders 24-",
  ],
  "a cut-off sidecar and a missing permission": [
    [outage(10, 50), ...library("orders", "forbidden", 20, 40)],
    UNREACHABLE,
    "WatchStalled orders 21-46",
  ],
  "an outage in which all requests fail": [[outage(10, 50), ...failing(0)], UNREACHABLE],
  "a cut-off sidecar and a program whose other requests succeed": [
    [outage(10, 50), ...failing(1)],
    UNREACHABLE,
    "ReconcileErrors operator 33-58",
  ],
  "the sidecar's own lists in an outage": [[outage(10, 50), { ...sidecarLists, from: 10, until: 50 }], UNREACHABLE],
  "blips while a program is down": [
    [{ ...outage(0, 0), samples: "0x9 30+60x3 0x6 30+60x3 0x50" }, ...elected("orders", 9), ...elected("billing", 9)],
    "ControllerDown billing 21-",
    "ControllerDown orders 21-",
  ],
  "a stale API server": [
    [
      lag(10, 50),
      ...library("orders", "silent", 12, 51),
      ...library("billing", "late", 11, 51),
      { ...noAnswer("kueue", "critical", 13), until: 51 },
      blocked("Job controller"),
    ],
    STALE,
  ],
  "a stale API server and faults that it can't explain": [
    [lag(10, 50), ...library("orders", "forbidden", 20, 40), ...elected("billing", 20), blocked("quota shop/compute")],
    STALE,
    "ControllerDown billing 32-",
    "JobsBlocked 14-60",
    "WatchStalled orders 21-46",
  ],
  "an API server that freezes and stalls a cache at once": [
    [lag(10, 50), { ...watchCacheLag, value: 61, from: 10, until: 50 }, ...library("orders", "silent", 10, 50)],
    STALE,
  ],
  "a blip of its lag and a cache that stalls": [
    [lag(10, 12), { ...watchCacheLag, value: 60, from: 10, until: 12 }, ...library("orders", "silent", 10, 50)],
    "WatchStalled orders 11-56",
  ],
  "a missing permission just as the API server freezes": [
    [lag(10, 50), { ...watchCacheLag, from: 10, until: 50 }, ...library("orders", "forbidden", 10, 50)],
    STALE,
    "WatchStalled orders 16-56",
  ],
  "a short lag while an alert waits": [[lag(13, 15), ...library("orders", "late", 10, 99)], "WatchLagging orders 17-"],
};

function describeAlerts(fired: readonly FiredAlert[]): string[] {
  const texts = fired.map(({ labels: { alertname = "", program }, from, until, wasInterrupted }) => {
    const period = `${from}-${until > MINUTES ? "" : until}${wasInterrupted ? " with an interruption" : ""}`;
    return [alertname.replace("Stalewatch", ""), program, period].filter(Boolean).join(" ");
  });
  return texts.toSorted();
}

describe.skipIf(promtoolMissing)("the alerts that fire", () => {
  const cases = Object.entries(CASES).map(([name, [own, ...expected]], index) => {
    return { name, index, expected, series: withDecisions([sidecar, ...own]) };
  });
  let fired: FiredAlert[][];

  // Each case is a cluster of the same Prometheus, so this also shows that a fault holds back nothing in another cluster.
  beforeAll(() => {
    fired = firedIn(cases, ruleFile(), MINUTES);
  }, 120_000);

  it.each(cases)("for $name", ({ index, expected }) => {
    expect(describeAlerts(fired[index])).toEqual(expected);
  });

  it.each<[string, RuleSettings, string[]]>([
    ["off", { severities: [["StalewatchApiServerUnreachable", "off"]] }, ["WatchStalled orders 20-57"]],
    ["info", { severities: [["StalewatchApiServerUnreachable", "info"]] }, [UNREACHABLE, "WatchStalled orders 20-57"]],
    ["slower", { durations: [["StalewatchApiServerUnreachable", "1h"]] }, ["WatchStalled orders 20-57"]],
  ])(
    "include the symptoms if the user has made the outage's alert %s",
    { timeout: 60_000 },
    (_, settings, expected) => {
      const [alerts] = firedIn([{ series: [sidecar, ...cutOff] }], ruleFile(settings), MINUTES);
      expect(describeAlerts(alerts)).toEqual(expected);
    },
  );
});
