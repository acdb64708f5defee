import { readFileSync } from "node:fs";
import * as library from "stalewatch";
import * as testing from "stalewatch/testing";
import { describe, expect, test } from "vitest";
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

/** The names in the API report, which `npm run generate` writes from the declarations. */
function reported(entry: string): string[] {
  const declarations = /^export (?:(?:class|const|function|interface|type) |\{ (?:\w+ as )?)(\w+)/gm;
  return [...read(`etc/${entry.replace("/", "-")}.api.md`).matchAll(declarations)].map(([, name = ""]) => name);
}

test("the list has all 252 exports of d025546", () => {
  expect(Object.values(released).flatMap(({ values, types }) => [...values, ...types])).toHaveLength(252);
});

test("no deprecated export is replaced by a type that users have to compute", () => {
  expect(read("src/runtime/deprecated/index.ts").match(/@deprecated.*(Parameters|ReturnType)<.*/g)).toBeNull();
});

test.each([
  ["stalewatch", "JobSpec"],
  ["stalewatch", "Counter"],
  ["stalewatch", "ExchangeRequest"],
  ["patterns", "RetryPolicyOptions"],
])("the reference of %s has %s", (page, name) => {
  expect(read(`docs/reference/${page}.md`)).toMatch(new RegExp(`^## \\w+ ${name}$`, "m"));
});

describe.each([
  { entry: "stalewatch", module: library, removed: REMOVED, page: "stalewatch", deprecated: "(Pass|keyOf|RetryBase)" },
  { entry: "stalewatch/testing", module: testing, removed: [], page: "testing", deprecated: "PodFate" },
] as const)("$entry", ({ entry, module, removed, page, deprecated }) => {
  test("has every export of d025546, except those of removed features", () => {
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
