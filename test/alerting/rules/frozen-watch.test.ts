import { describe, expect, it } from "vitest";
import { ruleFile, type RuleSettings } from "../../../src/alerting/rules/rule-file.ts";
import { firedAlerts, renderedAlerts, type Series } from "../evaluate.ts";
import { promtoolMissing } from "../promtool.ts";
import { OPERATOR, series as seriesNamed } from "../rule-case.ts";

const ALERT = "StalewatchWatchStalled";
const MINUTES = 55;
const THAW = 25;
const CACHE = { ...OPERATOR, instance: "a", name: "operator", group: "batch", resource: "jobs" };

/** Returns the alerts for a watch that freezes in minute 0. `missingAt` gets the seconds since then. No reconcile waits. */
function alertsOf(missingAt: (seconds: number) => number, settings: RuleSettings = {}, reason = "silent"): string[] {
  const sampled = (metric: string, labels: object, valueAt: (seconds: number) => number): Series => {
    const values = Array.from({ length: MINUTES + 1 }, (_, minute) => (minute < THAW ? valueAt(minute * 60 + 1) : 0));
    return { metric, labels: { ...CACHE, ...labels }, value: undefined, samples: values.join(" ") };
  };
  const series = [
    sampled("stalewatch_cache_missing_write_seconds", {}, missingAt),
    sampled("stalewatch_own_cache_state", { state: "stalled" }, (seconds) => Number(seconds >= 90)),
  ];
  const info = seriesNamed("stalewatch_own_cache_stale_info", { ...CACHE, state: "stalled", reason }, 1);
  series.push({ ...info, from: 2, until: THAW });
  const fired = firedAlerts(ruleFile({ controllerOnly: true, ...settings }), series, MINUTES);
  return fired.map(({ labels, from, until, wasInterrupted }) => {
    return `${labels["alertname"]} from ${from} until ${until}${wasInterrupted ? " with an interruption" : ""}`;
  });
}

describe.skipIf(promtoolMissing)("a watch that is frozen for 25 minutes, without a sidecar", () => {
  it.each([
    [3, "silent", 300, 1],
    [16, "silent", 900, 1],
    [3, "silent", 900, 0],
    [3, "forbidden", 900, 1],
  ])(
    "pages in minute %i for the reason %s, a threshold of %i s and %i missing writes",
    (minute, reason, threshold, writes) => {
      const fired = alertsOf((seconds) => writes * seconds, { thresholds: [[ALERT, threshold]] }, reason);
      expect(fired).toEqual([`${ALERT} from ${minute} until 31`]);
    },
  );

  it.each([2, 5, 15])("waits for the user's own %i minutes, and no longer", (minutes) => {
    const settings: RuleSettings = { durations: [[ALERT, `${minutes}m`]] };
    expect(alertsOf((seconds) => seconds, settings)).toEqual([`${ALERT} from ${2 + minutes} until 31`]);
    expect(alertsOf(() => 0, settings, "unreachable")).toEqual([`${ALERT} from ${6 + minutes} until 31`]);
  });

  it("pages despite a raised threshold if a list brings the write every two minutes", () => {
    expect(alertsOf((seconds) => seconds % 120, { thresholds: [[ALERT, 900]] })).toEqual([`${ALERT} from 11 until 31`]);
  });

  it.each([0, 600])("names the stalled cache, if a write is missing for %i s", (seconds) => {
    const series = [
      seriesNamed("stalewatch_own_cache_state", { ...CACHE, state: "stalled" }, 1, 0),
      seriesNamed("stalewatch_own_cache_state", { ...CACHE, resource: "pods", state: "stalled" }, 0, 0),
      seriesNamed("stalewatch_cache_missing_write_seconds", CACHE, seconds, 0),
    ];
    const rendered = renderedAlerts(ruleFile({ controllerOnly: true }), series, { [ALERT]: 20 });
    expect(rendered).toMatchObject([{ summary: "operator in ops has a stalled watch of jobs" }]);
  });
});
