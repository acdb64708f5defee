import { expect, test } from "vitest";
import { Features } from "../../../src/monitor/answers/answers.ts";
import { evaluateDump } from "../../../src/monitor/jobs/index.ts";
import { DumpedDigests, DumpSource } from "../../../src/monitor/sources/index.ts";
import { resolveEnv, systemClock } from "../../../src/runtime/base/index.ts";
import { doneJob, dumpOf, jsonList, wireJob } from "../sources/files.ts";

test.each([{}, { name: "done-7" }])(
  "an answer that gives the event loop turns is the same for the query %j",
  async (query) => {
    const jobs = [wireJob("ignored"), ...Array.from({ length: 1_200 }, (_, index) => doneJob(`done-${index}`))];
    const source = new DumpSource(await dumpOf(jsonList(jobs)), new DumpedDigests([], true), "earliest");
    let now = 0;
    const env = resolveEnv({ clock: { ...systemClock, monotonic: () => (now += 10) } });
    const features = new Features(source, () => evaluateDump(source, {}), {}, env);
    let hasTurned = false;
    const turn = setImmediate(() => (hasTurned = true));
    const answer = await features.jobsInSlices(query);
    clearImmediate(turn);
    expect(answer).toEqual(features.jobs(query));
    expect([answer.counts.succeeded, hasTurned]).toEqual("name" in query ? [1, false] : [1_200, true]);
  },
);
