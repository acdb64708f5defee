import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { LeaderElector, LeadershipLostError } from "../../../../src/library/controller/index.ts";
import { KubeClient, resources } from "../../../../src/library/kube/index.ts";
import { Election, LEASE } from "./candidates.ts";
import { RecordingMeter } from "../recording.ts";

const HOUR_MS = 3_600_000;
const { leases } = resources;

let election: Election;
beforeEach(async () => {
  election = await Election.create();
});
afterEach(async () => {
  await election[Symbol.asyncDispose]();
  expect(election.violations).toEqual([]);
});

describe("a candidate", () => {
  test("creates the lease and leads, while a second one waits", async () => {
    const first = await election.start("a");
    const second = await election.start("b");
    await election.advance(60_000);
    expect(election.leaders()).toEqual(["a"]);
    expect(first.elector.mayWrite()).toBe(true);
    expect(second.elector.mayWrite()).toBe(false);
    expect(second.elector.lease?.spec.holderIdentity).toBe("a");
    expect(election.lease?.spec).toMatchObject({ holderIdentity: "a", leaseDurationSeconds: 15, leaseTransitions: 0 });
  });

  test("leads alone if two start at the same time", async () => {
    await Promise.all([election.start("a"), election.start("b")]);
    await election.advance(30_000);
    expect(election.leaders()).toHaveLength(1);
  });

  test("notices a takeover without a response at the next try", async () => {
    await election.start("a");
    await election.start("b");
    await election.advance(5_000);
    election.cluster.faults.loseAnswers({ match: { resource: "leases", verb: "patch" }, times: 1 });
    election.candidates[0]?.process.pause();
    await election.advance(30_000);
    expect(election.holder).toBe("b");
    expect(election.candidates[1]?.leads).toBe(true);
    expect(election.lease?.spec.leaseTransitions).toBe(1);
  });

  test("has a unique identity by default", () => {
    const client = new KubeClient({ transport: election.cluster.transport() });
    const [one, other] = [1, 2].map(() => new LeaderElector({ client, lease: LEASE }).identity);
    expect(one).toMatch(/^.+_[0-9a-f]{8}-[0-9a-f-]{27}$/);
    expect(one).not.toBe(other);
  });
});

describe("a leader that stops", () => {
  test("releases the lease, so that another candidate takes it within one retry", async () => {
    const first = await election.start("a");
    const second = await election.start("b");
    await election.advance(10_000);
    first.stop();
    await election.advance(4_400);
    expect(await first.ended).toBeUndefined();
    expect(second.leads).toBe(true);
    expect(election.lease?.spec).toMatchObject({ holderIdentity: "b", leaseTransitions: 1 });
  });

  test("renews the lease until the lead function has ended", async () => {
    const { promise: drained, resolve: finish } = Promise.withResolvers<void>();
    const first = await election.start("a", { drain: () => drained });
    const second = await election.start("b");
    first.stop();
    await election.advance(60_000);
    expect(first.elector.mayWrite()).toBe(true);
    expect(second.leads).toBe(false);
    finish();
    await election.advance(4_400);
    expect(await first.ended).toBeUndefined();
    expect(second.leads).toBe(true);
  });

  test("rejects if it loses the lease meanwhile", async () => {
    const first = await election.start("a", {
      drain: (lost) => new Promise((end) => lost.addEventListener("abort", () => end())),
    });
    first.stop();
    first.process.network = "drop requests";
    await election.advance(12_000);
    expect(await first.ended).toBeInstanceOf(LeadershipLostError);
    expect(first.lost).toBe(await first.ended);
  });

  test("does not touch the lease if it never held it", async () => {
    await election.start("a");
    const second = await election.start("b");
    second.stop();
    await election.advance(0);
    expect(await second.ended).toBeUndefined();
    expect(election.holder).toBe("a");
  });

  test.each([
    ["after a renewal without a response", "drop responses", ""],
    ["but not if another candidate holds it", "ok", "intruder"],
  ] as const)("releases the lease %s", async (_what, network, holder) => {
    const first = await election.start("a");
    first.process.network = network;
    await election.advance(2_500);
    first.process.network = "ok";
    if (holder !== "") election.cluster.objects.patch(leases, LEASE, { spec: { holderIdentity: holder } });
    first.stop();
    await election.advance(0);
    expect(await first.ended).toBeUndefined();
    expect(election.holder).toBe(holder);
  });

  test("does not wait long for the API server", async () => {
    const first = await election.start("a");
    first.process.network = "drop requests";
    first.stop();
    await election.advance(5_000);
    expect(await first.ended).toBeUndefined();
    expect(first.lines.at(-1)?.message).toBe("Cannot release lease, it will expire");
    expect(election.holder).toBe("a");
  });

  test.each([
    ["returns", () => Promise.resolve(), undefined],
    ["fails", () => Promise.reject(new Error("broken")), "broken"],
  ])("releases the lease if the lead function %s", async (_what, lead, message) => {
    const client = new KubeClient({ transport: election.cluster.transport(), env: { clock: election.clock } });
    const elector = new LeaderElector({ client, lease: LEASE, env: { clock: election.clock } });
    const run = elector.run({ signal: new AbortController().signal, lead }).catch((error: Error) => error.message);
    await election.advance(0);
    expect(await run).toBe(message);
    expect(election.holder).toBe("");
    expect(elector.mayWrite()).toBe(false);
  });
});

describe("a leader that cannot renew its lease", () => {
  test("stops before another candidate can take over", async () => {
    const first = await election.start("a");
    await election.advance(2_500); // The last renewal was 500 ms ago.
    election.cluster.faults.unreachable(true);
    await election.advance(9_400);
    expect(first.elector.mayWrite()).toBe(true);
    expect(first.leads).toBe(true);
    await election.advance(100);
    expect(first.elector.mayWrite()).toBe(false);
    expect(await first.ended).toMatchObject({ name: "LeadershipLostError", code: "LEADERSHIP_LOST" });
    expect(first.leads).toBe(false);
    expect(first.lost).toBe(await first.ended);
  });

  test("reports it immediately, even if the lead function continues", async () => {
    const first = await election.start("a", { drain: () => new Promise(() => {}) });
    first.process.network = "refuse connections";
    await election.advance(10_000);
    expect(first.hasEnded).toBe(true);
    expect(first.leads).toBe(true);
    expect(() => first.elector.requireLeadership()).toThrow(/does not hold lease default\/lock/);
  });

  test("logs later errors of the lead function", async () => {
    const first = await election.start("a", { drain: () => Promise.reject(new Error("failed to stop")) });
    first.process.network = "refuse connections";
    await election.advance(10_000);
    expect(await first.ended).toBeInstanceOf(LeadershipLostError);
    expect(first.lines.at(-1)).toMatchObject({ fields: { error: "failed to stop" } });
  });

  test("stops on time if a renewal never gets a response", async () => {
    const first = await election.start("a");
    await election.advance(2_500);
    first.process.network = "drop responses";
    await election.advance(9_500);
    expect(await first.ended).toBeInstanceOf(LeadershipLostError);
  });

  test("continues if the API server is back before the renew deadline", async () => {
    const first = await election.start("a");
    await election.advance(2_500);
    first.process.network = "drop requests";
    await election.advance(5_000);
    first.process.network = "ok";
    await election.advance(20_000);
    expect(first.leads).toBe(true);
    expect(election.lease?.spec.leaseTransitions).toBe(0);
  });

  test("is replaced after its lease has expired, at most 24 s after the last renewal", async () => {
    const first = await election.start("a");
    await election.start("b");
    await election.start("c");
    await election.advance(30_000);
    const lastRenewal = Date.parse(election.lease?.spec.renewTime ?? "");
    first.process.pause();
    await election.advance(lastRenewal + 15_000 - election.clock.now());
    expect(election.holder).toBe("a");
    await election.advance(lastRenewal + 24_000 - election.clock.now());
    expect(["b", "c"]).toContain(election.holder);
    expect(first.hasEnded).toBe(false);
    first.process.resume();
    await election.advance(0);
    expect(await first.ended).toBeInstanceOf(LeadershipLostError);
  });

  test("stops if another client has changed the holder", async () => {
    const first = await election.start("a");
    election.cluster.objects.patch(leases, LEASE, { spec: { holderIdentity: "intruder", leaseDurationSeconds: 15 } });
    await election.advance(2_000);
    expect(await first.ended).toMatchObject({ code: "LEADERSHIP_LOST" });
    expect(String(await first.ended)).toContain('"intruder" holds it now');
    expect(election.holder).toBe("intruder");
  });
});

describe("other clients", () => {
  test.each([
    ["changing labels of the lease", 500, true],
    ["doing nothing", HOUR_MS, false],
  ])("%s do not end the leadership", async (_what, everyMs, slow) => {
    const meter = new RecordingMeter();
    const first = await election.start("a", { meter });
    for (let at = 0; at < 30_000; at += 500) {
      if (at % everyMs === 0) election.cluster.objects.patch(leases, LEASE, { metadata: { labels: { at: `${at}` } } });
      await election.advance(500);
    }
    expect(first.leads).toBe(true);
    const taken = meter.value("leader_election_slowpath_total", { name: "lock" }) ?? 0;
    expect(taken > 1).toBe(slow);
  });

  test("changing labels do not extend the lease of a paused holder", async () => {
    const first = await election.start("a");
    const second = await election.start("b");
    first.process.pause();
    for (let at = 0; at < 24; at += 1) {
      election.cluster.objects.patch(leases, LEASE, { metadata: { labels: { at: `${at}` } } });
      await election.advance(1_000);
    }
    expect(second.leads).toBe(true);
  });

  test("causing a conflict at each renewal end the leadership after the renew deadline", async () => {
    const first = await election.start("a");
    election.cluster.faults.failRequests({ match: { resource: "leases", verb: "patch" }, status: 409 });
    await election.advance(10_000);
    expect(await first.ended).toBeInstanceOf(LeadershipLostError);
  });

  test("deleting the lease: the holder creates it again", async () => {
    const first = await election.start("a");
    await election.start("b");
    await election.advance(10_000);
    election.cluster.objects.delete(leases, LEASE);
    await election.advance(30_000);
    expect(first.leads).toBe(true);
    expect(election.holder).toBe("a");
  });

  test("deleting the lease: other candidates wait until it would have expired", async () => {
    const first = await election.start("a");
    const second = await election.start("b");
    await election.advance(10_000);
    first.process.network = "drop requests";
    await election.advance(1_000);
    election.cluster.objects.delete(leases, LEASE);
    await election.advance(15_000);
    expect(second.leads).toBe(false);
    await election.advance(9_000);
    expect(second.leads).toBe(true);
  });

  test("removing the holder: the leader takes the lease again", async () => {
    const first = await election.start("a");
    election.cluster.objects.patch(leases, LEASE, { spec: { holderIdentity: "" } });
    await election.advance(2_000);
    expect(first.leads).toBe(true);
    expect(election.lease?.spec).toMatchObject({ holderIdentity: "a", leaseTransitions: 1 });
  });

  test.each([
    ["a duration that is not a number", { holderIdentity: "x", leaseDurationSeconds: "soon" }],
    ["a negative duration", { holderIdentity: "x", leaseDurationSeconds: -1 }],
    ["a holder that is not a string", { holderIdentity: 7, leaseDurationSeconds: 15 }],
    ["transitions that are not a number", { holderIdentity: "", leaseDurationSeconds: 15, leaseTransitions: "many" }],
  ])("writing an invalid lease: candidates report it and leave it alone: %s", async (_what, spec) => {
    election.cluster.objects.create(leases, { metadata: LEASE, spec });
    const first = await election.start("a");
    await election.advance(60_000);
    expect(first.leads).toBe(false);
    expect(election.lease?.spec).toEqual(spec);
    const warnings = first.lines.filter(({ message }) => message === "Cannot read or write lease");
    expect(warnings.length).toBeLessThan(32); // one per retry
    expect(warnings[0]?.fields["error"]).toMatch(/lease default\/lock was not written by leader election: delete it/);
  });

  test.each([
    ["without a spec", undefined, 0],
    ["without a duration and with invalid times", { holderIdentity: "x", renewTime: "yesterday" }, 15_000],
    ["with its own duration", { holderIdentity: "x", leaseDurationSeconds: 40 }, 40_000],
  ])("writing a lease %s: a candidate takes it on time", async (_what, spec, afterMs) => {
    election.cluster.objects.create(leases, { metadata: LEASE, ...(spec && { spec }) });
    const first = await election.start("a");
    await election.advance(Math.max(0, afterMs - 1));
    expect(first.leads).toBe(afterMs === 0);
    await election.advance(4_402);
    expect(first.leads).toBe(true);
  });
});

describe("a clock change", () => {
  test.each([
    ["forward", HOUR_MS],
    ["back", -HOUR_MS],
  ])("%s by one hour does not affect a candidate", async (_what, byMs) => {
    const first = await election.start("a");
    const second = await election.start("b");
    await election.advance(5_000);
    second.process.shiftWall(byMs);
    await election.advance(60_000);
    expect(first.leads).toBe(true);
    first.process.pause();
    await election.advance(24_000);
    expect(second.leads).toBe(true);
    expect(election.lease?.spec.leaseTransitions).toBe(1);
  });

  test("back by one hour does not extend the leadership", async () => {
    const first = await election.start("a");
    await election.start("b");
    await election.advance(5_000);
    first.process.shiftWall(-HOUR_MS);
    await election.advance(20_000);
    expect(first.leads).toBe(true);
    first.process.network = "drop requests";
    first.process.shiftWall(-HOUR_MS);
    await election.advance(10_000);
    expect(await first.ended).toBeInstanceOf(LeadershipLostError);
  });

  test("forward by one hour ends the leadership immediately", async () => {
    const first = await election.start("a");
    await election.advance(5_000);
    first.process.shiftWall(HOUR_MS);
    expect(first.elector.mayWrite()).toBe(false);
    await election.advance(2_000);
    expect(await first.ended).toBeInstanceOf(LeadershipLostError);
  });

  test("that stops the wall clock does not affect renewals", async () => {
    const first = await election.start("a");
    const second = await election.start("b");
    for (let tick = 0; tick < 600; tick += 1) {
      await election.clock.advance(100);
      first.process.shiftWall(-100);
    }
    expect(first.leads).toBe(true);
    expect(second.leads).toBe(false);
  });

  test("during a suspend is noticed immediately after it", async () => {
    const first = await election.start("a");
    expect(first.elector.mayWrite()).toBe(true);
    first.process.suspend();
    await election.advance(20_000);
    first.process.resume();
    expect(first.elector.mayWrite()).toBe(false);
    await election.advance(2_000);
    expect(await first.ended).toBeInstanceOf(LeadershipLostError);
  });
});

test("an elector cannot run twice", async () => {
  const first = await election.start("a");
  first.process.network = "refuse connections";
  await election.advance(10_000);
  expect(await first.ended).toBeInstanceOf(LeadershipLostError);
  const again = first.elector.run({ signal: AbortSignal.abort(), lead: () => Promise.resolve() });
  await expect(again).rejects.toMatchObject({ code: "ELECTION_STARTED" });
});

test("the identity cannot be empty, because that is the holder of a released lease", () => {
  const client = new KubeClient({ transport: election.cluster.transport() });
  expect(() => new LeaderElector({ client, lease: LEASE, identity: "" })).toThrow(
    /empty identity for lease default\/lock/,
  );
});

test("leader_election_master_status is 1 for the leader", async () => {
  const [a, b] = [new RecordingMeter(), new RecordingMeter()];
  const status = (): unknown[] => [a, b].map((meter) => meter.value("leader_election_master_status", { name: "lock" }));
  const first = await election.start("a", { meter: a });
  const second = await election.start("b", { meter: b });
  expect(status()).toEqual([1, 0]);
  first.stop();
  await election.advance(5_000);
  expect(status()).toEqual([0, 1]);
  second.process.network = "refuse connections";
  await election.advance(10_000);
  expect(status()).toEqual([0, 0]);
});

test.each([
  [{ leaseDurationMs: 10_000 }, /lease duration must exceed the renew deadline/],
  [{ retryPeriodMs: 9_000 }, /1.2 times the retry period/],
  [{ retryPeriodMs: Number.NaN }, /retry period NaN ms/],
  [{ leaseDurationMs: Number.POSITIVE_INFINITY }, /lease duration Infinity ms/],
])("rejects periods that could lead to two leaders: %j", (periods, message) => {
  const client = new KubeClient({ transport: election.cluster.transport() });
  const options = { client, lease: LEASE, identity: "a" };
  expect(() => new LeaderElector({ ...options, ...periods })).toThrow(message);
  expect(() => new LeaderElector(options)).not.toThrow();
});
