import { describe, expect, it } from "vitest";
import { cronJob, dueRun, eventAbout, findingAt, iso, LAST_MS } from "./scene.ts";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

describe("a CronJob without a time zone", () => {
  // Its last run was at 03:00 UTC.
  const inShanghai = cronJob({ spec: { schedule: "0 11 * * *" } });

  it("is due in the zone that its last run shows", () => {
    expect(findingAt(inShanghai, { events: [] }, LAST_MS + DAY)).toBeUndefined();
  });

  it.each([
    ["warning", "a guess", inShanghai],
    ["critical", "set", cronJob({ spec: { ...inShanghai.spec, timeZone: "Asia/Shanghai" } })],
    ["critical", "UTC", cronJob({ spec: { schedule: "0 3 * * *" } })],
  ])("is %s when it is overdue and its zone is %s", (severity, _, object) => {
    expect(findingAt(object, { events: [] }, LAST_MS + DAY + 2 * MINUTE)).toMatchObject({
      state: "stuck",
      severity,
      since: iso(LAST_MS + DAY),
    });
  });

  it("may follow daylight saving time", () => {
    const last = Date.parse("2026-10-24T05:00:00+02:00");
    const object = cronJob({ spec: { schedule: "0 5 * * *" }, status: { lastScheduleTime: iso(last) } });
    expect(findingAt(object, {}, last + 25 * HOUR)).toBeUndefined();
    expect(findingAt(object, {}, last + 25 * HOUR + 2 * MINUTE)?.state).toBe("stuck");
  });

  it("is pending while its runs fit both UTC and a zone in which the day's runs are over", () => {
    const object = cronJob({ spec: { schedule: "0 1-9 * * *" } });
    const now = LAST_MS + 2 * HOUR;
    expect(findingAt(object, { events: [] }, now)?.state).toBe("pending");
    expect(findingAt(object, { events: [] }, LAST_MS + DAY)?.state).toBe("stuck");
    const rejection = eventAbout(object, "FailedCreate", { lastTimestamp: iso(now) });
    expect(findingAt(object, { events: [rejection] }, now)?.state).toBe("stuck");
  });

  it("uses earlier runs to tell zones apart", () => {
    const object = cronJob({ spec: { schedule: "0 11,17 * * *" } });
    const now = LAST_MS + 9 * HOUR;
    expect(findingAt(object, {}, now)).toBeUndefined();
    expect(findingAt(object, { jobs: [dueRun(LAST_MS - 18 * HOUR, "Complete")] }, now)).toMatchObject({
      state: "stuck",
      since: iso(LAST_MS + 6 * HOUR),
    });
  });
});
