import { expect, it } from "vitest";
import { stepsForMissingToken } from "../../../src/cluster/logs/missing-token.ts";

it.each([
  ["Kubernetes cluster", 1],
  ["Shop", 0],
])("an unreachable %s on localhost:8080 has %i steps for a missing token", (what, count) => {
  const text = `Error: ${what} unreachable: Get "http://localhost:8080/version": connection refused`;
  expect(stepsForMissingToken("shop", { pod: "a", line: { text } } as never)).toHaveLength(count);
});
