import { expect, test } from "vitest";
import { readTime, withClock } from "../../../src/cluster/sources/index.ts";
import { noopLog, type Transport, VirtualClock } from "../../../src/library/base/index.ts";

const HOUR = 3_600_000;

/** The virtual clock has the true time. `local` and `server` say how far the other two are off. */
function rig(local: number) {
  const truth = new VirtualClock();
  const off = { local, server: 0, status: 200, strays: 0, leaseStatus: 200 };
  const start = truth.now();
  /** The ages of the Leases, by namespace. Those that are an hour old aren't being renewed. */
  const leases: Record<string, readonly number[]> = {};
  const seen = { lists: 0, warnings: [] as unknown[] };
  const transport: Transport = {
    async exchange({ path }) {
      const [, namespace] = /namespaces\/(.+)\/leases/.exec(path) ?? [];
      if (namespace) seen.lists++;
      const items = (leases[namespace ?? ""] ?? []).map((age) => ({
        spec: { renewTime: new Date((age < HOUR ? truth.now() : start) - age) },
      }));
      return {
        status: namespace ? off.leaseStatus : off.status,
        headers: { date: new Date(truth.now() + off.server + (namespace ? 0 : off.strays)).toUTCString() },
        body: (async function* () {
          yield Buffer.from(JSON.stringify({ items }));
        })(),
      };
    },
    close: async () => {},
  };
  const cluster = withClock(
    { transport, namespace: "shop" },
    { now: () => truth.now() + off.local, monotonic: () => truth.monotonic(), setTimer: truth.setTimer.bind(truth) },
    { ...noopLog, warn: (_, fields) => seen.warnings.push(fields) },
  );
  const error = () => Math.abs(cluster.clock.now() - truth.now());
  return { truth, off, leases, seen, error, respond: () => readTime(cluster, new AbortController().signal) };
}

test.each([-HOUR, 600_000, 10_000])("corrects a local clock that is off by %i ms", async (local) => {
  const { truth, error, respond } = rig(local);
  await respond();
  await truth.advance(HOUR);
  expect(error()).toBeLessThan(1_000);
});

test.each([0, -2_000, 4_000])("keeps a local clock that is off by %i ms", async (local) => {
  const { error, respond } = rig(local);
  await respond();
  expect(error()).toBe(Math.abs(local));
});

test("ignores a step of the local clock, even without a new response", async () => {
  const { off, error, respond } = rig(0);
  await respond();
  off.local = HOUR;
  expect(error()).toBeLessThan(1_000);
  await respond();
  expect(error()).toBeLessThan(1_000);
});

test("doesn't jump if one of several API servers has a wrong clock", async () => {
  const { truth, off, error, respond } = rig(0);
  for (let turn = 0; turn < 30; turn += 1) {
    off.server = turn % 3 === 2 ? HOUR : 0;
    await respond();
    expect(error()).toBe(0);
    await truth.advance(10_000);
  }
});

test("follows the API server when its clock is corrected", async () => {
  const { truth, off, error, respond } = rig(-HOUR);
  off.server = HOUR;
  await respond();
  off.server = 0;
  await truth.advance(60_000);
  await respond();
  expect(error()).toBeLessThan(1_000);
});

test("doesn't take the time from a load balancer's error page", async () => {
  const { off, error, respond } = rig(0);
  Object.assign(off, { server: HOUR, status: 502 });
  expect(await respond()).toBe(false);
  expect(error()).toBe(0);
});

test.each([
  ["a proxy that is ahead", 0, 600_000, { "kube-system": [2_000] }],
  ["a proxy that is behind", 0, -HOUR, { "kube-system": [2_000] }],
  ["a proxy that is as far behind as an expired Lease", 0, -HOUR, { "kube-system": [HOUR, 2_000] }],
  ["a proxy, in the user's own namespace", 0, 600_000, { shop: [2_000] }],
  ["a local clock that is ahead", 600_000, 0, { "kube-system": [2_000] }],
  ["a local clock that is as far behind as two expired Leases", -HOUR, 0, { "kube-system": [HOUR, HOUR, 2_000] }],
])("lets a fresh Lease overrule %s, and asks only once", async (_, local, server, ages) => {
  const { truth, off, leases, seen, error, respond } = rig(local);
  off.server = server;
  Object.assign(leases, ages);
  const errors = Promise.all([respond().then(error), respond().then(error)]);
  await truth.advance(HOUR);
  expect(Math.max(...(await errors))).toBeLessThan(1_000);
  await respond();
  expect(error()).toBeLessThan(1_000);
  expect(seen).toEqual({ lists: 1 + Number("shop" in ages) + Number(server > 0), warnings: [] });
});

test("doesn't let an expired Lease confirm a local clock that is just as far behind", async () => {
  const { truth, leases, seen, error, respond } = rig(-HOUR);
  leases["kube-system"] = [HOUR];
  await Promise.all([respond(), truth.advance(3_000)]);
  expect(error()).toBeLessThan(1_000);
  expect(seen.warnings).toHaveLength(1);
});

test("uses the header without a fresh Lease, warns once, and looks again later", async () => {
  const { truth, off, leases, seen, error, respond } = rig(0);
  off.server = 600_000;
  leases["kube-system"] = [HOUR];
  await respond();
  await respond();
  expect(seen.lists).toBe(2);
  await truth.advance(600_000);
  await respond();
  expect(error()).toBeGreaterThan(599_000);
  expect(seen.warnings).toEqual([{ localClock: expect.stringMatching(/^60[01]s behind$/) as string }]);
  leases["kube-system"] = [2_000];
  await truth.advance(600_000);
  await Promise.all([respond(), truth.advance(3_000)]);
  expect(error()).toBe(0);
});

test("doesn't go back in time for one old response, even without a Lease", async () => {
  const { off, seen, error, respond } = rig(0);
  off.strays = -HOUR;
  await respond();
  expect([error(), seen.warnings]).toEqual([0, []]);
});

test("doesn't take the time of a refusal as evidence", async () => {
  const { off, seen, respond } = rig(0);
  Object.assign(off, { strays: 600_000, leaseStatus: 403 });
  await respond();
  expect(seen.warnings).toHaveLength(1);
});

test("lists no Leases for a difference of under a minute", async () => {
  const { seen, respond } = rig(50_000);
  await respond();
  expect(seen).toEqual({ lists: 0, warnings: [] });
});
