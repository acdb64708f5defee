import { expect, test } from "vitest";
import { VirtualClock } from "../../../src/library/base/index.ts";
import { openEmbedded } from "../../../src/testing/index.ts";

test.each([
  ['no matches for kind "PriorityClass" in version "scheduling.k8s.io/v1"', "PriorityClass"],
  ['no matches for kind "PriorityClass" in version "example.com/v1"', undefined],
  [
    "server APIs: scheduling.k8s.io/v1: no matches for scheduling.k8s.io/v1, Resource=",
    "the API group scheduling.k8s.io",
  ],
  ["server APIs: example.com/v1: no matches for example.com/v1, Resource=", undefined],
])("with the log %s, the embedded API server lacks %s", async (line, lacking) => {
  await using cluster = await openEmbedded([], new VirtualClock());
  expect(cluster.lacks?.([line])).toBe(lacking);
});
