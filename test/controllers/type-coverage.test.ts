import { expect, it } from "vitest";
import { typeCoverage } from "../../src/controllers/type-coverage.ts";

it.each([
  ["widgets.example.com", "unreadable", "1 type checked, and 1 could not be read"],
  ["widgets.example.com", "too-many-objects", "1 type checked, and 1 could not be read"],
  ["widgets.example.com", "no-status", "1 type checked"],
  ["widgets.example.com", "forbidden", "1 type checked. To check 1 more, run stalewatch doctor"],
  ["services", "forbidden", "1 type checked"],
] as const)("an all-clear without %s, which is %s, says: %s", (type, reason, brief) => {
  const unchecked = [{ type, reason, message: "" }];
  expect(typeCoverage({ checked: ["deployments.apps"], unchecked }).brief).toBe(brief);
});
