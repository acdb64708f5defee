import { describe, expect, it } from "vitest";
import { cronJob, eventAbout, evaluationOf, iso, evaluationAt, LAST_MS, findingAt } from "../../jobs/cronjobs/scene.ts";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const due = LAST_MS + HOUR;

function lateAt(ms: number) {
  return findingAt(cronJob(), {}, ms);
}

describe("run-overdue for a run that has not started", () => {
  it("counts from the run that was due", () => {
    expect(lateAt(due + 9_000)).toBeUndefined();
    expect(lateAt(due + 2 * MINUTE - 1_000)).toMatchObject({ check: "run-overdue", state: "pending" });
    expect(lateAt(due + 2 * MINUTE)).toMatchObject({
      check: "run-overdue",
      reason: "RunNotStarted",
      severity: "warning",
      since: iso(due),
      cause: "CronJob controller",
    });
  });

  it.each([
    ["critical", "no event explains it", {}, { events: [] }],
    ["warning", "the events are not known", {}, {}],
    ["warning", "a starting deadline may skip every run", { startingDeadlineSeconds: 1 }, { events: [] }],
  ])("is %s at any age if %s", (severity, _, spec, around) => {
    for (const ageMs of [HOUR + 2 * MINUTE, 100 * HOUR]) {
      expect(findingAt(cronJob({ spec }), around, due, due + ageMs)).toMatchObject({
        reason: "RunNotStarted",
        state: "stuck",
        severity,
      });
    }
  });

  it("is due ten seconds after the next run", () => {
    expect(evaluationAt(cronJob(), {}, LAST_MS).dueAt).toBe(due + 10_000);
  });

  it("counts from the creation before the first run", () => {
    const { lastScheduleTime: _, ...status } = cronJob().status;
    const fresh = { ...cronJob({ metadata: { creationTimestamp: iso(LAST_MS + 5 * MINUTE) } }), status };
    expect(findingAt(fresh, {}, due + 2 * MINUTE)).toMatchObject({
      since: iso(due),
      sinceSource: "CronJob metadata.creationTimestamp + spec.schedule",
    });
  });

  it("waits for the second run if there is a starting deadline", () => {
    const strict = cronJob({ spec: { startingDeadlineSeconds: 60 } });
    const second = due + HOUR;
    expect(findingAt(strict, {}, due, second + 2 * MINUTE - 1_000)).toMatchObject({ state: "pending" });
    expect(findingAt(strict, {}, due, second + 2 * MINUTE)).toMatchObject({ state: "stuck", since: iso(due) });
  });

  it("reports no run if the CronJob is suspended or the run has started", () => {
    expect(findingAt(cronJob({ spec: { suspend: true } }), {}, due + 9 * HOUR)?.check).toBe("cronjob-suspended");
    expect(findingAt(cronJob({ status: { lastScheduleTime: iso(due) } }), {}, due + 30 * MINUTE)).toBeUndefined();
  });

  describe("after a suspension of ten hours", () => {
    const resumed = due + 9 * HOUR + 30 * MINUTE;
    const next = due + 10 * HOUR;
    const strict = cronJob({ spec: { ...cronJob().spec, startingDeadlineSeconds: 60 } });

    it.each([
      ["without a starting deadline", cronJob()],
      ["with a starting deadline", strict],
    ])("waits for the next run %s", (_, object) => {
      const before = (suspend: boolean) => cronJob({ spec: { ...object.spec, suspend } });
      const at = (ms: number, suspend = true) =>
        evaluationOf([
          [before(suspend), LAST_MS],
          [object, resumed],
          [object, ms],
        ]);
      expect(at(resumed)).toMatchObject({ finding: undefined, dueAt: next + 10_000 });
      expect(at(resumed, false).finding).toMatchObject({ state: "stuck", since: iso(due) });
      expect(at(next + 9_000).finding).toBeUndefined();
      expect(at(next + 2 * HOUR + 2 * MINUTE).finding).toMatchObject({ state: "stuck", since: iso(next) });
    });

    it("is possible in a dump only if the controller skips old runs", () => {
      expect(evaluationAt(strict, {}, resumed)).toMatchObject({ finding: undefined, dueAt: next + 10_000 });
      expect(findingAt(cronJob(), {}, resumed)).toMatchObject({ state: "stuck", since: iso(due) });
    });
  });

  it("reports why the Job cannot be created", () => {
    const event = eventAbout(cronJob(), "FailedCreate", {
      message: "Error creating job: exceeded quota: jobs",
      lastTimestamp: iso(due + MINUTE),
    });
    expect(findingAt(cronJob(), { events: [event] }, due + MINUTE)).toMatchObject({ reason: "RunNotStarted" });
    const found = findingAt(cronJob(), { events: [event] }, due + 2 * MINUTE);
    expect(found).toMatchObject({ reason: "FailedCreate", severity: "warning" });
    expect(found?.message).toContain("exceeded quota: jobs");
    expect(found?.cause).toBe("quota shop/jobs");
    expect(found?.next[0]?.command).toBe("kubectl -n shop describe resourcequota jobs");
    const old = { ...event, lastTimestamp: iso(due - 1_000) };
    expect(findingAt(cronJob(), { events: [old] }, due + 2 * MINUTE)?.reason).toBe("RunNotStarted");
  });

  it("considers daylight saving time", () => {
    const last = Date.parse("2026-03-28T03:00:00+01:00");
    const daily = cronJob({
      spec: { schedule: "0 3 * * *", timeZone: "Europe/Berlin" },
      status: { lastScheduleTime: iso(last) },
    });
    expect(findingAt(daily, {}, last + 23 * HOUR + 2 * MINUTE)).toMatchObject({
      state: "stuck",
      since: iso(last + 23 * HOUR),
    });
  });
});

describe("run-overdue for an invalid schedule", () => {
  it.each([
    ["UnparseableSchedule", { schedule: "61 * * * *" }],
    ["UnparseableSchedule", { schedule: "" }],
    ["UnknownTimeZone", { timeZone: "Mars/Olympus" }],
    ["InvalidSchedule", { schedule: "0 0 30 2 *" }],
  ])("reports %s for %j", (reason, spec) => {
    const at = (ms: number) => findingAt(cronJob({ spec: { ...cronJob().spec, ...spec } }), {}, ms);
    expect(at(LAST_MS + 2 * MINUTE - 1_000)).toMatchObject({ check: "run-overdue", reason, state: "pending" });
    expect(at(LAST_MS + 2 * MINUTE)).toMatchObject({
      check: "run-overdue",
      reason,
      severity: "warning",
      since: iso(LAST_MS),
    });
    expect(at(LAST_MS + 2 * HOUR)?.severity).toBe("warning");
  });

  it("leaves a suspended CronJob to its own check", () => {
    expect(findingAt(cronJob({ spec: { schedule: "61 * * * *", suspend: true } }), {}, due)?.check).toBe(
      "cronjob-suspended",
    );
  });

  it("escapes the schedule and the time zone", () => {
    const found = findingAt(cronJob({ spec: { schedule: "\u001b[2J* * *", timeZone: "\u001b[31m" } }), {}, due);
    expect(JSON.stringify(found)).not.toContain("\\u001b");
    expect(found?.message).toContain("\\x1b");
  });
});

function findingOf(schedule: string, timeZone: string, lastScheduleTime: string, at: string) {
  const metadata = { creationTimestamp: "2023-01-01T00:00:00Z" };
  const status = { lastScheduleTime, lastSuccessfulTime: lastScheduleTime };
  return findingAt(cronJob({ metadata, spec: { schedule, timeZone }, status }), { events: [] }, Date.parse(at));
}

describe("run-overdue if the controller computes other times", () => {
  // 02:00 in Bogota is 07:00 UTC.
  it.each([
    ["the same offset", "America/Bogota", "0 2 * * *", "07:00", "07:02"],
    ["clocks that are an hour behind", "America/Bogota", "0 2 * * *", "08:00", "08:02"],
    [
      "clocks that are an hour ahead, which may have been corrected since",
      "America/Bogota",
      "0 2 * * *",
      "06:00",
      "07:02",
    ],
    ["another schedule", "America/Bogota", "0 2 * * *", "09:00", "07:02"],
    ["another schedule, because UTC has no rules", "UTC", "0 7 * * *", "08:00", "07:02"],
  ])("follows a last run that shows %s", (_, zone, schedule, last, overdue) => {
    const lastAt = `2024-12-20T${last}:00Z`;
    const overdueMs = Date.parse(`2024-12-21T${overdue}:00Z`);
    expect(findingOf(schedule, zone, lastAt, iso(overdueMs - 1_000))?.state).toBe("pending");
    expect(findingOf(schedule, zone, lastAt, iso(overdueMs))).toMatchObject({ state: "stuck", severity: "critical" });
  });

  it.each([
    ["Fridays in Cairo", "0 6 * * 5", "Africa/Cairo", "2024-04-19T04:00:00Z", "2024-05-03T03:00:00Z"],
    ["each day in Cairo", "0 6 * * *", "Africa/Cairo", "2024-04-25T04:00:00Z", "2024-04-26T03:00:00Z"],
    ["Saturdays in Cairo", "0 0 * * 6", "Africa/Cairo", "2024-04-19T22:00:00Z", "2024-04-26T21:00:00Z"],
    ["Sundays in Beirut", "0 6 * * 0", "Asia/Beirut", "2024-03-24T04:00:00Z", "2024-04-07T03:00:00Z"],
    ["Sundays in Havana", "0 6 * * 0", "America/Havana", "2024-03-03T11:00:00Z", "2024-03-10T10:00:00Z"],
  ])(
    "expects the run of the controller's library around a day without midnight: %s",
    (_, schedule, zone, last, next) => {
      expect(findingOf(schedule, zone, last, "2024-06-01T00:00:00Z")).toMatchObject({
        reason: "RunNotStarted",
        since: next,
      });
    },
  );
});
