import { expect, test } from "vitest";
import { durationOrZero, parseFlag } from "../../../src/cli/flags/definition.ts";
import { inputFlags } from "../../../src/cli/flags/tune.ts";

test.each([
  ["objects", "1.000", 1, ['--x "1.000" is read as 1; if you mean 1000, omit the dot']],
  ["objects", "1.00", 1, []],
  ["objects", "1000", 1_000, []],
  ["callsPerReconcile", "1.500", 1.5, ['--x "1.500" is read as 1.5; if you mean 1500, omit the dot']],
  ["callsPerReconcile", "0.500", 0.5, []],
  ["callsPerReconcile", "1.501", 1.501, []],
] as const)("%s of %s keeps its value", (name, text, value, expected) => {
  const warnings: string[] = [];
  const remarks = { note: () => {}, warn: (message: string) => void warnings.push(message) };
  expect(parseFlag(inputFlags[name], [text], "--x", remarks)).toBe(value);
  expect(warnings).toEqual(expected);
});

test.each(["0\u00b5s", "0\u03bcs"])("%s is zero", (text) => {
  expect(durationOrZero.parse(text)).toBe(0);
});
