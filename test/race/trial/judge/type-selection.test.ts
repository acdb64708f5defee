import { expect, it } from "vitest";
import { selectTypes } from "../../../../src/race/trial/judge/type-selection.ts";

const run = (watched, facts = []) => ({ watched: new Map(Object.entries(watched)), facts });

it("delays the types that have changed in any run: first those that the program creates, then A to Z", () => {
  const facts = [
    { kind: "deleted", resource: "pods" },
    { kind: "created", resource: "secrets" },
  ];
  const baseline = [run({ pods: true, secrets: false, nodes: false }), run({ secrets: true, endpoints: true }, facts)];
  expect(selectTypes(baseline, undefined)).toEqual({
    changed: ["secrets", "endpoints", "pods"],
    unchanged: ["nodes"],
    unwanted: [],
  });
});

it.each([
  ["jobs", ["jobs.batch"], ["jobs.example.com"], ["cronjobs.batch"]],
  ["Jobs.batch", ["jobs.batch"], [], ["cronjobs.batch", "jobs.example.com"]],
  ["job", [], [], ["cronjobs.batch", "jobs.batch", "jobs.example.com"]],
])("selects for %s the changed %j and the unchanged %j", (wanted, changed, unchanged, unwanted) => {
  const baseline = [run({ "jobs.batch": true, "jobs.example.com": false, "cronjobs.batch": true })];
  expect(selectTypes(baseline, wanted)).toEqual({ wanted, changed, unchanged, unwanted });
});
