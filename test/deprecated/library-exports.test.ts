import { readFileSync } from "node:fs";
import * as library from "stalewatch";
import * as testing from "stalewatch/testing";
import { describe, expect, test } from "vitest";
import { apiModel } from "../../scripts/generate/api-model.ts";
import released from "./library-exports.json" with { type: "json" };

/** Exports of d025546 whose feature no longer exists. */
const REMOVED = [
  "BucketLimiter",
  "clientGoLimiter",
  "CombinationRule",
  "combinationRules",
  "controllerRuntimeLimiter",
  "ExponentialLimiter",
  "MaxOfLimiter",
  "RateLimiter",
  "Workqueue",
  "WorkqueueOptions",
];

function read(path: string): string {
  return readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");
}

/** The names in the API report, which is made from the declarations. */
function reported(entry: "stalewatch" | "stalewatch/testing"): string[] {
  const declarations = /^export (?:(?:class|const|function|interface|type) |\{ (?:\w+ as )?)(\w+)/gm;
  return [...apiModel(entry).report.matchAll(declarations)].map(([, name = ""]) => name);
}

test("the list has all 252 exports of d025546", () => {
  expect(Object.values(released).flatMap(({ values, types }) => [...values, ...types])).toHaveLength(252);
});

test("no deprecated export is replaced by a type that users have to compute", () => {
  expect(read("src/library/deprecated/index.ts").match(/@deprecated.*(Parameters|ReturnType)<.*/g)).toBeNull();
});

test.each([
  ["stalewatch", "JobSpec"],
  ["stalewatch", "Counter"],
  ["stalewatch", "ExchangeRequest"],
  ["patterns", "RetryPolicyOptions"],
])("the reference of %s has %s", (page, name) => {
  expect(read(`docs/reference/${page}.md`)).toMatch(new RegExp(`^## \\w+ ${name}$`, "m"));
});

test.each([
  ["stalewatch", "IntervalSource"],
  ["patterns", "LagGuardOptions"],
  ["patterns", "RunOutcome"],
])("the reference of %s defines %s, which isn't exported", (page, name) => {
  expect(read(`docs/reference/${page}.md`)).toMatch(new RegExp(`^### \\w+ ${name}$`, "m"));
});

test("the reference gives the duration of a standard interval", () => {
  expect(read("docs/reference/patterns.md")).toMatch(/^## const DriftCheck\n\n.* its duration is 30m\.$/m);
});

describe.each([
  { entry: "stalewatch", module: library, removed: REMOVED, page: "stalewatch", deprecated: "(Pass|keyOf|RetryBase)" },
  { entry: "stalewatch/testing", module: testing, removed: [], page: "testing", deprecated: "PodFate" },
] as const)("$entry", ({ entry, module, removed, page, deprecated }) => {
  test("has every export of d025546, except those of removed features", { timeout: 120_000 }, () => {
    const { values, types } = released[entry];
    const declared = reported(entry);
    const missing = [
      ...values.filter((name) => !(name in module)),
      ...types.filter((name) => !declared.includes(name)),
    ];
    expect(new Set(missing)).toEqual(new Set(removed));
  });

  test("has no deprecated name in its reference", () => {
    expect(read(`docs/reference/${page}.md`)).not.toMatch(new RegExp(`@deprecated|^## \\w+ ${deprecated}$`, "m"));
  });
});
