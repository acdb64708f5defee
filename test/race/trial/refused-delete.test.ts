import { Readable } from "node:stream";
import { expect, it } from "vitest";
import { runTrial } from "../../../src/race/trial/index.ts";
import { noopLog, VirtualClock } from "../../../src/library/base/index.ts";
import { embeddedConnection } from "../../../src/testing/transport/in-process-transport.ts";
import { openEmbedded } from "../../../src/testing/index.ts";
import { managerOf, RACES, TASK, TASKS } from "../controllers.ts";

/** A cluster whose webhook refuses the first deletes. */
async function openGuarded(clock, times) {
  const cluster = await openEmbedded([TASKS], clock);
  let refusals = 0;
  const exchange = (request) => {
    if (request.method !== "DELETE" || refusals++ >= times) return cluster.transport.exchange(request);
    const status = JSON.stringify({ kind: "Status", code: 403, message: "in use" });
    return Promise.resolve({ status: 403, headers: {}, body: Readable.from([Buffer.from(status)]) });
  };
  return { ...cluster, transport: { exchange } };
}

function startManager({ transport, namespace }, clock) {
  const stop = new AbortController();
  const options = { cluster: embeddedConnection(transport, namespace), env: { clock, log: noopLog } };
  const running = managerOf(RACES.duplicate, true, options).run({ signal: stop.signal });
  return {
    log: () => [],
    output: () => [],
    async [Symbol.asyncDispose]() {
      stop.abort();
      await running;
    },
  };
}

it.each([
  ["always", Infinity, [{ what: "deleting tasks.example.com", reason: "it was rejected: in use" }]],
  ["only at first", 1, []],
])("a trial continues if a webhook refuses the deletion of a sample %s", async (_, times, expected) => {
  const clock = new VirtualClock();
  const state = { isRunning: true };
  const trial = runTrial({
    openCluster: () => openGuarded(clock, times),
    startProgram: async (access) => startManager(access, clock),
    samples: [{ name: "a.yaml", objects: [TASK] }],
    delayMs: 1_000,
    resource: "jobs",
    latenesses: ["late"],
    clock,
    signal: new AbortController().signal,
  }).finally(() => (state.isRunning = false));
  while (state.isRunning) await clock.advance(100);
  const { races, notTried } = await trial;
  expect([races, notTried.filter(({ what }) => what.startsWith("deleting"))]).toEqual([[], expected]);
});
