import { describe, expect, it } from "vitest";
import { active, cronJob, eventAbout, iso, LAST_MS, findingAt, run } from "../../jobs/cronjobs/scene.ts";

const MINUTE = 60_000;
const each = cronJob({ spec: { schedule: "* * * * *" } });
const firstEvent = LAST_MS + 101 * MINUTE;
const event = eventAbout(each, "TooManyMissedTimes", {
  message: "too many missed start times",
  firstTimestamp: iso(firstEvent),
  lastTimestamp: iso(firstEvent + 5 * MINUTE),
  count: 30,
});

function missedAt(ms: number) {
  return findingAt(each, { events: [event] }, ms);
}

function within(seconds: number) {
  return cronJob({ spec: { ...each.spec, startingDeadlineSeconds: seconds } });
}

describe("missed-runs", () => {
  it("counts from the event", () => {
    expect(missedAt(firstEvent)).toMatchObject({
      check: "missed-runs",
      reason: "TooManyMissedTimes",
      severity: "warning",
      since: iso(firstEvent),
      sinceSource: "event TooManyMissedTimes firstTimestamp",
    });
    expect(missedAt(firstEvent + 60 * MINUTE - 1_000)?.severity).toBe("warning");
    expect(missedAt(firstEvent + 60 * MINUTE)?.severity).toBe("warning");
  });

  it("reports run-overdue for 100 missed runs", () => {
    expect(findingAt(each, { events: [event] }, firstEvent - 1_000)?.check).toBe("run-overdue");
  });

  it("reports nothing after a run has started", () => {
    const started = cronJob({ spec: each.spec, status: { lastScheduleTime: iso(firstEvent + 6 * MINUTE) } });
    expect(findingAt(started, { events: [event] }, firstEvent + 6 * MINUTE + 1_000)).toBeUndefined();
  });

  it("leaves a suspended CronJob to its own check", () => {
    const suspended = cronJob({ spec: { ...each.spec, suspend: true } });
    expect(findingAt(suspended, { events: [event] }, firstEvent + 60 * MINUTE)?.check).toBe("cronjob-suspended");
  });

  it("considers startingDeadlineSeconds", () => {
    expect(findingAt(within(6_000), { events: [event] }, firstEvent + 60 * MINUTE)?.check).toBe("run-overdue");
    expect(findingAt(within(6_060), { events: [event] }, firstEvent + 60 * MINUTE)?.check).toBe("missed-runs");
  });

  it("reports run-blocked if a run is active", () => {
    const forbid = cronJob({ spec: { ...each.spec, concurrencyPolicy: "Forbid" }, status: active("export-1") });
    expect(findingAt(forbid, { events: [event], jobs: [run("export-1")] }, firstEvent + 60 * MINUTE)?.check).toBe(
      "run-blocked",
    );
  });

  it("reports run-overdue if the events are not known", () => {
    expect(findingAt(each, {}, firstEvent + 60 * MINUTE)).toMatchObject({
      check: "run-overdue",
      reason: "RunNotStarted",
    });
  });
});
