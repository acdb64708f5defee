// The counters of the controllers of Kubernetes 1.37, once a minute, during rollouts every 30 s. docs/evidence.md describes the run.
import { describe, expect, it } from "vitest";
import { ruleFile } from "../../../src/alerting/index.ts";
import type { RuleSettings } from "../../../src/alerting/rules/rule-file.ts";
import { firedAlerts, type Labels, type Series } from "../evaluate.ts";
import { promtoolMissing } from "../promtool.ts";

const SKIPS = "StalewatchStaleSkips";

/** From this minute on, pods have reached the controllers 45 s late. */
const LATE_AT = 5;
const LAST_MINUTE = 15;
const HEALTHY_MINUTES = 40;

function recorded(metric: string, labels: Labels, samples: string): Series {
  return { metric, labels: { job: "kcm", ...labels }, value: undefined, samples };
}

function skips(controller: string, resource: string, samples: string): Series {
  return recorded(`${controller}_controller_stale_sync_skips_total`, { resource }, samples);
}

function adds(name: string, samples: string): Series {
  return recorded("workqueue_adds_total", { name }, samples);
}

const RUN = [
  skips("job", "jobs", "_ _ 2 3 3 3 3 3 3 3 3 4 4 4 4 4"),
  skips("job", "pods", "_ _ _ _ _ _ 10 33 57 81 102 130 160 184 212 238"),
  adds("job", "6 19 33 45 57 69 84 116 151 187 214 254 296 332 371 408"),
  skips("replicaset", "replicasets", "5 32 46 68 91 130 130 130 131 131 132 132 134 137 138 146"),
  skips("replicaset", "pods", "_ _ _ _ _ _ 54 114 174 234 294 352 413 474 534 594"),
  adds("replicaset", "49 155 243 341 449 570 639 722 821 926 1014 1118 1226 1334 1433 1543"),
  skips("statefulset", "statefulsets", "_ 14 18 25 25 38 38 38 38 38 38 38 38 38 38 38"),
  skips("statefulset", "pods", "_ _ _ _ _ _ 6 15 29 30 45 56 60 74 86 90"),
  adds("statefulset", "7 44 68 93 114 149 161 173 192 199 220 240 249 271 297 306"),
];

/** Four healthy minutes with 12 replicas instead of 3. No reconcile was skipped for pods. */
const LARGER = [
  skips("job", "jobs", "0 1 2 3 5"),
  adds("job", "0 8 19 29 40"),
  skips("replicaset", "replicasets", "0 38 91 132 210"),
  adds("replicaset", "0 125 258 380 532"),
  skips("statefulset", "statefulsets", "0 9 22 40 68"),
  adds("statefulset", "0 30 65 104 149"),
];

/** Repeats the first minutes of a run, because its healthy ones are fewer than an alert needs. */
function repeatFirst(first: number, run: readonly Series[]): Series[] {
  return run.map((series) => {
    const totals = (series.samples ?? "").split(" ").map((sample) => Number(sample) || 0);
    const at = (minute: number): number => totals[minute] ?? 0;
    const perRound = at(first) - at(0);
    const repeated = Array.from({ length: HEALTHY_MINUTES + 1 }, (_, minute) => {
      return Math.floor(minute / first) * perRound + at(minute % first);
    });
    return { ...series, samples: repeated.join(" ") };
  });
}

/** Returns the minute at which the alert has fired, by controller. */
function firstMinutes(series: readonly Series[], minutes: number, settings: RuleSettings = {}): Record<string, number> {
  const fired = firedAlerts(ruleFile({ controllerOnly: true, ...settings }), series, minutes);
  expect(fired.filter(({ labels }) => labels["alertname"] !== SKIPS)).toEqual([]);
  return Object.fromEntries(fired.map(({ labels, from }) => [labels["controller"] ?? "", from]));
}

describe.skipIf(promtoolMissing)("real skips of a program that nothing measures", { timeout: 180_000 }, () => {
  it("raise nothing during healthy rollouts", () => {
    expect(firstMinutes(repeatFirst(LATE_AT, RUN), HEALTHY_MINUTES)).toEqual({});
    expect(firstMinutes(repeatFirst(4, LARGER), HEALTHY_MINUTES)).toEqual({});
  });

  it("raise the alert during healthy rollouts if the user's threshold is below their share", () => {
    const fired = firstMinutes(repeatFirst(LATE_AT, RUN), HEALTHY_MINUTES, { thresholds: [[SKIPS, 0.2]] });
    expect(Object.keys(fired).toSorted()).toEqual(["replicaset", "statefulset"]);
  });

  it("raise the alert if pods are 45 s late, with two minutes left for an evaluation and group_wait", () => {
    const fired = firstMinutes(RUN, LAST_MINUTE);
    expect(fired["job"]).toBeLessThanOrEqual(LATE_AT + 8);
    expect(fired["replicaset"]).toBeLessThanOrEqual(LATE_AT + 8);
  });
});
