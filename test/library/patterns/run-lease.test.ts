import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { Job, Lease } from "../../../src/library/kube/index.ts";
import { runLeaseState } from "../../../src/library/patterns/index.ts";

const NOW = Date.UTC(2026, 0, 2);
const ACQUIRED = "captf.io/lease-acquired-at";
const rules = { acquiredAtAnnotation: ACQUIRED };
const NOT_FOUND = { job: null, podIsRunning: false };

function ago(seconds: number): string {
  return new Date(NOW - seconds * 1_000).toISOString();
}

/** Held by export-1 for 4500 s, and acquired this many seconds ago. */
function lease(seconds: number, spec: Lease["spec"] = {}, annotations?: Record<string, string>): Lease {
  return {
    metadata: {
      name: "captf-run-x",
      uid: "l",
      resourceVersion: "1",
      creationTimestamp: ago(9_000),
      ...(annotations && { annotations }),
    },
    spec: { holderIdentity: "export-1", leaseDurationSeconds: 4_500, acquireTime: ago(seconds), ...spec },
  };
}

function jobThat(...conditions: string[]): Job {
  const status = { conditions: conditions.map((type) => ({ type, status: "True" })) };
  return { metadata: { name: "export-1", uid: "j", resourceVersion: "1" }, spec: {}, status };
}

const running = jobThat();
const finished = jobThat("Complete");

describe("a run lease is free", () => {
  test.each([
    ["without a holder", lease(10, { holderIdentity: "" }), {}, "no holder"],
    ["without holderIdentity", { ...lease(10), spec: {} }, {}, "no holder"],
    [
      "after its duration, even if its holder is running",
      lease(4_501),
      { job: running, podIsRunning: true },
      "expired",
    ],
    ["once its holder has finished", lease(10), { job: finished, podIsRunning: false }, "holder finished"],
    ["once its holder has failed", lease(10), { job: jobThat("Failed"), podIsRunning: false }, "holder finished"],
    ["if its holder still does not exist after the grace period", lease(61), NOT_FOUND, "holder not found"],
  ])("%s", (_, lease, holder, why) => {
    expect(runLeaseState(lease, holder, NOW, rules)).toEqual({ held: false, why });
  });
});

describe("a run lease is held", () => {
  test.each([
    ["while its holder is running", lease(4_500), { job: running, podIsRunning: false }, "holder running"],
    [
      "while its holder has only the condition FailureTarget",
      lease(10),
      { job: jobThat("FailureTarget"), podIsRunning: false },
      "holder running",
    ],
    ["during the grace period, until its holder is created", lease(60), NOT_FOUND, "holder pending"],
    ["while a pod of its finished holder is running", lease(10), { job: finished, podIsRunning: true }, "pod running"],
    ["while a pod of its deleted holder is running", lease(61), { job: null, podIsRunning: true }, "pod running"],
  ])("%s", (_, lease, holder, why) => {
    expect(runLeaseState(lease, holder, NOW, rules)).toEqual({ held: true, holder: "export-1", why });
  });
});

describe("it requires only the reads that matter", () => {
  test.each([
    ["nothing without a holder", lease(10, { holderIdentity: "" }), {}, { held: false }],
    ["nothing after its duration", lease(4_501), {}, { held: false }],
    ["the Job", lease(10), {}, { held: "unknown", needs: "job" }],
    ["no pods of a running Job", lease(10), { job: running }, { held: true }],
    ["no pods during the grace period", lease(10), { job: null }, { held: true }],
    ["the pods of a finished Job", lease(10), { job: finished }, { held: "unknown", needs: "pods" }],
    ["the pods of a deleted Job", lease(61), { job: null }, { held: "unknown", needs: "pods" }],
  ])("%s", (_, lease, holder, state) => {
    expect(runLeaseState(lease, holder, NOW, rules)).toMatchObject(state);
  });
});

describe("the time of acquisition", () => {
  test("comes from the annotation, then from acquireTime, then from creationTimestamp", () => {
    const annotated = lease(10, {}, { [ACQUIRED]: ago(61) });
    expect(runLeaseState(annotated, NOT_FOUND, NOW, rules).held).toBe(false);
    expect(runLeaseState(annotated, NOT_FOUND, NOW).held).toBe(true);
    const { acquireTime: _, ...without } = lease(10).spec;
    expect(runLeaseState({ ...lease(10), spec: without }, NOT_FOUND, NOW).held).toBe(false);
  });

  test("can have microseconds or nanoseconds", () => {
    const micro = lease(0, { acquireTime: "2026-01-01T23:59:50.123456Z" });
    expect(runLeaseState(micro, NOT_FOUND, NOW).held).toBe(true);
    const nano = lease(0, {}, { [ACQUIRED]: "2026-01-01T23:58:50.123456789Z" });
    expect(runLeaseState(nano, NOT_FOUND, NOW, rules).held).toBe(false);
  });

  test("counts as now if it is in the future", () => {
    expect(runLeaseState(lease(-3_600), NOT_FOUND, NOW)).toMatchObject({ held: true, why: "holder pending" });
  });

  test("does not matter while the holder is running", () => {
    expect(runLeaseState(lease(3_600), { job: running }, NOW).held).toBe(true);
  });
});

describe("a lease with invalid fields", () => {
  test.each([
    ["acquireTime", { acquireTime: "yesterday" }, { [ACQUIRED]: "soon" }],
    ["the annotation", {}, { [ACQUIRED]: "" }],
  ])("%s: uses the next valid time", (_, spec, annotations) => {
    // It was created 9000 s ago and acquired 10 s ago.
    const isOld = "acquireTime" in spec;
    expect(runLeaseState(lease(10, spec, annotations), NOT_FOUND, NOW, rules).held).toBe(!isOld);
  });

  test("all times: it never expires", () => {
    const timeless = lease(10, { acquireTime: "", leaseDurationSeconds: 1 });
    delete timeless.metadata.creationTimestamp;
    expect(runLeaseState(timeless, NOT_FOUND, NOW)).toMatchObject({ held: true, why: "holder pending" });
    expect(runLeaseState(timeless, { job: finished, podIsRunning: false }, NOW).held).toBe(false);
  });

  test.each([0, -5, undefined])(
    "a duration of %s: expires after 75 minutes, or after maxAgeMs",
    (leaseDurationSeconds) => {
      const spec = { holderIdentity: "export-1", ...(leaseDurationSeconds !== undefined && { leaseDurationSeconds }) };
      const held = (seconds: number): Lease => ({ ...lease(10), spec: { ...spec, acquireTime: ago(seconds) } });
      expect(runLeaseState(held(75 * 60), { job: running }, NOW).held).toBe(true);
      expect(runLeaseState(held(75 * 60 + 1), { job: running }, NOW).held).toBe(false);
      expect(runLeaseState(held(11), { job: running }, NOW, { maxAgeMs: 10_000 }).held).toBe(false);
    },
  );
});

test("a free lease does not become held again with time", async () => {
  const holder = fc.record({ job: fc.constantFrom(null, running, finished), podIsRunning: fc.boolean() });
  await fc.assert(
    fc.property(holder, fc.nat(10_000), fc.nat(10_000), (status, seconds, more) => {
      const [sooner, later] = [seconds, seconds + more].map((age) => runLeaseState(lease(age), status, NOW).held);
      if (sooner === false) expect(later).toBe(false);
    }),
  );
});
