import { describe, expect, it } from "vitest";
import { eventAbout } from "../../jobs/cronjobs/scene.ts";
import { at } from "../../cluster/builders.ts";
import { findingAt, jobOf, evaluationAt, ownerObject, time, conditionAt } from "./scene.ts";

const MINUTE = 60;
const HOUR = 3_600;
const message = 'create job: jobs.batch "network-apply" already exists';
const old = jobOf("network-apply", 1, { type: "Complete", at: 5 }, { ownerReferences: [] });
const blocked = ownerObject({ conditions: [conditionAt("Ready", "False", 100, { reason: "CreateError", message })] });
const withoutMessage = ownerObject({ conditions: [conditionAt("Ready", "False", 100, { reason: "Waiting" })] });
const event = eventAbout(withoutMessage, "CreateError", {
  message,
  firstTimestamp: time(150),
  lastTimestamp: time(HOUR),
});

describe("name-conflict", () => {
  it("counts from the condition with the error", () => {
    expect(findingAt(blocked, { jobs: [old] }, 100 + 5 * MINUTE - 1)).toMatchObject({
      check: "name-conflict",
      state: "pending",
    });
    expect(findingAt(blocked, { jobs: [old] }, 100 + 5 * MINUTE)).toMatchObject({
      check: "name-conflict",
      reason: "JobAlreadyExists",
      severity: "warning",
      since: time(100),
      sinceSource: "condition Ready",
    });
    expect(findingAt(blocked, { jobs: [old] }, 100 + 30 * MINUTE - 1)?.severity).toBe("warning");
    expect(findingAt(blocked, { jobs: [old] }, 100 + 30 * MINUTE)?.severity).toBe("warning");
  });

  it("reports nothing if the old Job is deleted or the owner is ready", () => {
    expect(findingAt(blocked, {}, 9 * HOUR)).toBeUndefined();
    const fine = ownerObject({ conditions: [conditionAt("Ready", "True", 100, { message })] });
    expect(findingAt(fine, { jobs: [old], events: [event] }, 9 * HOUR)).toBeUndefined();
  });

  it("looks up events of an owner that has not been ready for five minutes", () => {
    const around = { jobs: [old], events: [event] };
    expect(findingAt(withoutMessage, around, 100 + 5 * MINUTE - 1)).toBeUndefined();
    expect(findingAt(withoutMessage, around, 150 + 5 * MINUTE)).toMatchObject({
      check: "name-conflict",
      since: time(150),
      sinceSource: "event CreateError firstTimestamp",
    });
    expect(evaluationAt(withoutMessage, { jobs: [old] }, 5 * MINUTE).dueAt).toBe(at(100 + 5 * MINUTE));
  });

  it("ignores other errors", () => {
    const other = ownerObject({
      conditions: [conditionAt("Ready", "False", 100, { message: 'secrets "network-apply" already exists' })],
    });
    expect(findingAt(other, { jobs: [old] }, 9 * HOUR)).toBeUndefined();
  });
});
