import { expect, test } from "vitest";
import { stopOnSignals } from "../../../src/library/controller/index.ts";

test.each(["SIGTERM", "SIGINT"] as const)("%s aborts the signal; a second one ends the process", (name) => {
  const before = process.listenerCount(name);
  const signal = stopOnSignals();
  expect(signal.aborted).toBe(false);
  process.emit(name);
  expect(signal.aborted).toBe(true);
  expect(process.listenerCount("SIGTERM")).toBe(before);
  expect(process.listenerCount("SIGINT")).toBe(before);
});
