import { describe, expect, it } from "vitest";
import { at, job, evaluateJob } from "../cluster/builders.ts";

function silenced(annotation: string, seconds: number) {
  const annotations = { "stalewatch.dev/silence": annotation };
  return evaluateJob(job({ metadata: { annotations }, status: {} }), [], at(seconds));
}

describe("the annotation stalewatch.dev/silence", () => {
  it("silences the finding until the given second", () => {
    const until = "2026-01-02T04:04:05Z";
    expect(silenced(`job-ignored=${until}`, 3_599).finding).toMatchObject({ state: "stuck", silencedUntil: until });
    expect(silenced(`job-ignored=${until}`, 3_599).dueAt).toBe(at(3_600));
    expect(silenced(`job-ignored=${until}`, 3_600).finding).not.toHaveProperty("silencedUntil");
  });

  it("silences only the named checks, until the latest of two dates", () => {
    expect(silenced("manager-inactive=2026-02-01", 600).finding).not.toHaveProperty("silencedUntil");
    expect(silenced("manager-inactive=2026-02-01, job-ignored=2026-03-01", 600).finding?.silencedUntil).toBe(
      "2026-03-01T00:00:00Z",
    );
    expect(silenced("job-ignored=2026-04-01,job-ignored=2026-03-01", 600).finding?.silencedUntil).toBe(
      "2026-04-01T00:00:00Z",
    );
  });

  it.each(["2026-02-01T11:00:00.000Z", "2026-02-01 11:00:00 UTC", "2026-02-01T13:00+0200"])("accepts %s", (until) => {
    expect(silenced(`job-ignored=${until}`, 600).finding?.silencedUntil).toBe("2026-02-01T11:00:00Z");
    expect(silenced(`job-ignored=${until}`, 600).finding).not.toHaveProperty("silenceMistakes");
  });

  it.each([
    ["2026-06-31", "does not exist"],
    ["2026-13-01", "does not exist"],
    ["2026-02-01T00:00", "needs a time zone, such as Z or +02:00"],
  ])("reports that %s %s", (until, mistake) => {
    const { finding } = silenced(`job-ignored=${until}`, 600);
    expect(finding).not.toHaveProperty("silencedUntil");
    expect(finding?.evidence.at(-1)).toBe(`annotation stalewatch.dev/silence: "${until}" ${mistake}`);
    expect(finding?.silenceMistakes).toEqual(finding?.evidence.slice(-1));
  });

  it.each([
    "“job-ignored=2026-02-01”",
    "job-ignored\u00a0=\t‘2026-02-01’",
    "job-ignored=2026-02-01\u00a000:00\u00a0UTC",
  ])("accepts %j, as documents write it", (annotation) => {
    expect(silenced(annotation, 600).finding?.silencedUntil).toBe("2026-02-01T00:00:00Z");
  });

  it("reports an unknown check", () => {
    const { finding } = silenced("job-ignord=2026-02-01", 600);
    expect(finding).not.toHaveProperty("silencedUntil");
    expect(finding?.evidence.at(-1)).toBe('annotation stalewatch.dev/silence: there is no check "job-ignord"');
  });

  it.each([
    "job-ignored",
    "job-ignored=",
    "job-ignored=soon",
    "job-ignored=2026",
    "job-ignored 2026-02-01",
    "\u001b[2J",
  ])("reports the invalid entry %j", (annotation) => {
    const { finding } = silenced(annotation, 600);
    expect(finding).toMatchObject({ state: "stuck" });
    expect(finding).not.toHaveProperty("silencedUntil");
    expect(finding?.evidence.at(-1)).not.toContain("\u001b");
    expect(finding?.evidence.at(-1)).toMatch(/^annotation stalewatch\.dev\/silence: ".*" must have the form /);
  });
});
