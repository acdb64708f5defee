import { expect, it } from "vitest";
import { ResponseStats } from "../../../src/controllers/followed/response-stats.ts";
import { POLICIES } from "../../../src/cluster/profiles/policy.ts";
import type { ProfiledType } from "../../../src/cluster/profiles/index.ts";

const ofKopf = { policy: POLICIES.user, profile: { handledSpec: "metadata.annotations[last].spec" } } as ProfiledType;

it.each([
  ["slow from the start", [300, 300], 900],
  ["slow only sometimes", [1, 100, 100], 0],
  ["late once", [1, 1, 40, 40], 0],
  ["back from a long outage", [1, ...Array.from({ length: 15 }, () => 600)], 0],
])("a controller that is %s, with reactions after %j s, gets %i s more", (_, seconds, more) => {
  const stats = new ResponseStats(ofKopf);
  for (const took of seconds) stats.addReconcile(took * 1_000);
  expect(stats.graceMs).toBe(more * 1_000);
});
