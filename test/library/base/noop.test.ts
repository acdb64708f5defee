import { describe, expect, test } from "vitest";
import {
  noopLog,
  noopMeter,
  noopTracer,
  resolveEnv,
  seededRandom,
  systemClock,
  systemRandom,
} from "../../../src/library/base/index.ts";

describe("resolveEnv", () => {
  test("defaults to the system without telemetry", () => {
    expect(resolveEnv()).toEqual({
      clock: systemClock,
      random: systemRandom,
      log: noopLog,
      meter: noopMeter,
      tracer: noopTracer,
    });
  });

  test("keeps given values", () => {
    const random = seededRandom(1);
    expect(resolveEnv({ random })).toMatchObject({ random, clock: systemClock });
  });
});

describe("no-op telemetry", () => {
  test("creates no series", () => {
    const counters = noopMeter.counter({
      name: "x",
      type: "counter",
      help: "x",
      labels: { a: "open" },
      stability: "ALPHA",
    });
    expect(counters.labels({ a: "1" })).toBe(counters.labels({ a: "2" }));
  });

  test("disables tracing and reuses one span", () => {
    expect(noopTracer.enabled).toBe(false);
    const span = noopTracer.startSpan("a");
    expect(noopTracer.startSpan("b", { parent: span })).toBe(span);
    expect(span.context).toBeUndefined();
  });
});
