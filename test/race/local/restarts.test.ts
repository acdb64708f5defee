// A program that exits before the samples is started again.
import { describe, expect, it } from "vitest";
import { RestartingProgram } from "../../../src/race/local/restarts.ts";
import { Api, runTrial } from "../../../src/race/trial/index.ts";
import { sleep, VirtualClock } from "../../../src/library/base/index.ts";
import { openEmbedded } from "../../../src/testing/index.ts";

const MAPS = "/api/v1/namespaces/default/configmaps";
const LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases";

/** Each process does `work`, which returns whether it exits with 0. */
async function run(work: (api: Api, start: number, program: RestartingProgram) => Promise<boolean>, lifeMs: number) {
  const clock = new VirtualClock();
  await using cluster = await openEmbedded([], clock);
  await using program = new RestartingProgram(cluster.transport, clock);
  let starts = 0;
  const start = () => {
    const text = `start ${++starts}`;
    const working = sleep(clock, lifeMs).then(() => work(new Api(program.transport, clock), starts, program));
    const ended = working.then((isSuccess) => ({ isSuccess, text }));
    return { ended, log: () => [text], output: () => [{ at: 0, text }], async [Symbol.asyncDispose]() {} };
  };
  const running = program.run(start, () => {});
  await clock.advance(300_000);
  await running;
  return { starts, end: program.end?.text, log: program.log(), output: program.output().map(({ text }) => text) };
}

const fail = async () => false;
const write = async (api: Api, start: number) => {
  await api.require("POST", MAPS, { metadata: { name: `a${start}` } });
  return false;
};
const stop = async (_api: Api, _start: number, program: RestartingProgram) => {
  program.stopRestarts();
  return true;
};

describe("a program", () => {
  it.each([
    ["that fails at once", 4, fail, 100],
    ["that fails slowly", 1, fail, 10_000],
    ["that exits slowly with 0", 4, async () => true, 10_000],
    ["that fails slowly, each time after the same write", 2, write, 10_000],
    ["that exits once the samples have begun", 1, stop, 100],
  ])("%s is started %d times", async (_, starts, work, lifeMs) => {
    expect(await run(work, lifeMs)).toMatchObject({ starts, end: `start ${starts}`, log: [`start ${starts}`] });
  });

  it("keeps the output of each start", async () => {
    expect((await run(write, 10_000)).output).toEqual(["start 1", expect.stringContaining("restarted"), "start 2"]);
  });

  it("does not wait for its earlier Lease", async () => {
    const statuses: number[] = [];
    await run(async (api) => {
      const { status, body } = await api.send("POST", LEASES, { metadata: { name: "a" } });
      statuses.push(status);
      await api.send("PUT", `${LEASES}/a`, body);
      return false;
    }, 100);
    expect(statuses).toEqual([201, 201, 201, 201]);
  });
});

it("holds back the samples until the program watches again", async () => {
  const clock = new VirtualClock();
  const interruption = new AbortController();
  const order: string[] = [];
  const stopRestarts = (): void => {
    order.push("samples");
    interruption.abort();
  };
  const trial = runTrial({
    openCluster: () => openEmbedded([], clock),
    async startProgram({ transport, onRestart }) {
      const watch = () =>
        transport.exchange({ method: "GET", path: `${MAPS}?watch=true`, headers: {}, pool: "watches" });
      const live = async (): Promise<void> => {
        await sleep(clock, 500);
        onRestart?.();
        await sleep(clock, 10_000);
        await watch();
        order.push("watches again");
      };
      await watch();
      void live();
      return { end: undefined, log: () => [], output: () => [], stopRestarts, async [Symbol.asyncDispose]() {} };
    },
    samples: [],
    delayMs: 1_000,
    clock,
    signal: interruption.signal,
  });
  await Promise.allSettled([trial, clock.advance(60_000)]);
  expect(order).toEqual(["watches again", "samples"]);
});
