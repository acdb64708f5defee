import { describe, expect, test } from "vitest";
import { consistencyGate, parseFeatureGates } from "../../../src/library/controller/feature-gates.ts";

const known = [consistencyGate("Job"), consistencyGate("Pod")];

describe("feature gates", () => {
  test("use the format of Kubernetes", () => {
    const text = " StaleControllerConsistencyJob=false , StaleControllerConsistencyPod=TRUE,";
    expect([...parseFeatureGates(text, known)]).toEqual([
      ["StaleControllerConsistencyJob", false],
      ["StaleControllerConsistencyPod", true],
    ]);
    expect(parseFeatureGates("", known).size).toBe(0);
  });

  test.each([
    [
      "StaleControllerConsistencyJobs=true",
      /unknown feature gate "StaleControllerConsistencyJobs": did you mean .*Job\?/,
    ],
    ["StaleControllerConsistencyJob", /"StaleControllerConsistencyJob" is neither true nor false/],
    ["StaleControllerConsistencyJob=yes", /is neither true nor false: write StaleControllerConsistencyJob=false/],
    ["StaleControllerConsistencyJob=true=false", /is neither true nor false/],
  ])("cannot be %s", (text, message) => {
    expect(() => parseFeatureGates(text, known)).toThrow(message);
  });

  test("cannot be set if there are none", () => {
    expect(() => parseFeatureGates("Anything=true", [])).toThrow(/unknown feature gate "Anything": there are none/);
  });
});
