import { expect, it } from "vitest";
import { reportOf, widget } from "../small-dumps.ts";

it.each([
  [[], "UnreadableStatus"],
  [[{ type: "Ready", status: "False", reason: "NoBackend" }], "NoBackend"],
])("an object with a malformed condition, and these others: %j", async (others, reason) => {
  const status = { observedGeneration: 1, conditions: ["Ready", ...others] };
  const { failingObjects } = await reportOf([widget("a", { generation: 1, status })]);
  expect(failingObjects).toMatchObject([{ reason }]);
});
