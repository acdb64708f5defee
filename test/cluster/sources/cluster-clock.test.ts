import { expect, test } from "vitest";
import { readTime, withClock } from "../../../src/cluster/sources/index.ts";
import { type Transport, VirtualClock } from "../../../src/library/base/index.ts";

const HOUR = 3_600_000;

/** The virtual clock has the true time. `local` and `server` say how far the other two are off. */
function rig(local: number) {
  const truth = new VirtualClock();
  const off = { local, server: 0, status: 200 };
  const transport: Transport = {
    exchange: async () => ({
      status: off.status,
      headers: { date: new Date(truth.now() + off.server).toUTCString() },
      body: (async function* () {})(),
    }),
    close: async () => {},
  };
  const cluster = withClock(
    { transport },
    { now: () => truth.now() + off.local, monotonic: () => truth.monotonic(), setTimer: truth.setTimer.bind(truth) },
  );
  const error = () => Math.abs(cluster.clock.now() - truth.now());
  return { truth, off, error, respond: () => readTime(cluster, new AbortController().signal) };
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
