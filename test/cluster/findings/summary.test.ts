import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type Finding, groupByCause } from "../../../src/cluster/findings/index.ts";
import { at, job, evaluateJob } from "../builders.ts";

const webhook = "webhook deny.example.com";

function finding(name: string, more: Partial<Finding> = {}): Finding {
  const { finding: found } = evaluateJob(job({ metadata: { name, uid: name }, status: {} }), [], at(600));
  return { ...(found as Finding), cause: webhook, ...more };
}

describe("groupsOf", () => {
  it("groups findings with the same cause, the oldest first", () => {
    const later = "2026-01-02T04:00:00Z";
    const findings = [
      finding("b", { since: later, reason: "Other" }),
      finding("a"),
      finding("c", { since: later }),
      finding("d", { cause: "node worker-3" }),
    ];
    expect(groupByCause(findings)).toEqual([
      {
        cause: webhook,
        check: "job-ignored",
        reason: "StatusEmpty",
        since: "2026-01-02T03:04:05Z",
        members: 3,
        objects: ["shop/a", "shop/b", "shop/c"],
      },
    ]);
  });

  it.each<[string, Partial<Finding>]>([
    ["is pending", { state: "pending" }],
    ["is silenced", { silencedUntil: "2026-02-01T00:00:00Z" }],
    ["has another cause", { cause: "node worker-3" }],
  ])("ignores a finding that %s", (_, more) => {
    expect(groupByCause([finding("a"), finding("b")])).toHaveLength(1);
    expect(groupByCause([finding("a"), finding("b", more)])).toEqual([]);
  });

  it("counts all members and names the 20 oldest, in any order", async () => {
    const findings = Array.from({ length: 200 }, (_, index) => finding(`a-${index}`));
    const [expected] = groupByCause(findings);
    expect(expected).toMatchObject({ members: 200 });
    expect(expected?.objects).toHaveLength(20);
    await fc.assert(
      fc.property(fc.shuffledSubarray(findings, { minLength: 200 }), (shuffled) => {
        expect(groupByCause(shuffled)).toEqual([expected]);
      }),
    );
  });
});
