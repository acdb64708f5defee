// How a trial finds the quiet time of a program that continues its work after pauses.
import { findRaces } from "stalewatch/testing";
import { describe, expect, it } from "vitest";
import { renderTrial } from "../../../src/cli/tables/race.ts";
import { programOf, RED, TEAMS } from "../teams.ts";

const trial = (define, isCorrect, more = {}) =>
  findRaces({
    program: programOf(define, isCorrect),
    types: [TEAMS],
    samples: [RED],
    resource: "configmaps",
    try: ["late"],
    ...more,
  });

/** Creates one child per stage, with a pause after each. The last stage counts its cache. `tick` runs every 3 seconds. */
const staged = (pausesMs, tick?) => (tools) => {
  const { own, create, env, enqueue, teams } = tools;
  const stages = new Map();
  const repeat = (count) => {
    for (const team of teams.values()) tick(tools, team, count).catch(() => {});
    env.clock.setTimer(() => repeat(count + 1), 3_000);
  };
  if (tick) repeat(0);
  return {
    async reconcile(team) {
      const { name, uid } = team.metadata;
      const stage = stages.get(uid) ?? { index: 0, dueAt: 0 };
      if (env.clock.monotonic() < stage.dueAt) return;
      const pauseMs = pausesMs[stage.index];
      if (pauseMs === undefined) {
        if (!(await own(team)).some(({ metadata }) => metadata.generateName)) await create(team);
        return;
      }
      await create(team, `${name}-stage-${stage.index}`);
      stages.set(uid, { index: stage.index + 1, dueAt: env.clock.monotonic() + pauseMs });
      env.clock.setTimer(() => enqueue(name), pauseMs);
    },
  };
};

const countUp = ({ setStatus }, team, count) => setStatus(team, { polls: count });
const addChild = ({ create }, team, count) => create(team, `tick-${count}`);

describe("a race after pauses", () => {
  it.each([
    [[1_000], undefined],
    [[5_000], 7],
    [[5_000, 12_000, 3_000], 14],
    [Array.from({ length: 8 }, () => 5_000), 7],
  ])("of %j ms is found, with steps that wait for %s seconds", async (pausesMs, pauseSeconds) => {
    const result = await trial(staged(pausesMs), false);
    expect(result.races.map(({ differences }) => differences[0].title)).toEqual(["created configmaps/red-*"]);
    expect(result.pauseSeconds).toBe(pauseSeconds);
    expect(renderTrial(result).includes("controller resumes work after pauses")).toBe(pauseSeconds !== undefined);
  });

  it("is found next to a counter in the status", async () => {
    const { races, pauseSeconds } = await trial(staged([5_000], countUp), false);
    expect([races.length, pauseSeconds]).toEqual([1, 7]);
  });

  it.each([
    ["of 20 seconds", [20_000], {}],
    ["with a shorter settleMs", [5_000], { settleMs: 2_000 }],
  ])("%s is not found", async (_, pausesMs, more) => {
    const { races, pauseSeconds } = await trial(staged(pausesMs), false, more);
    expect([races, pauseSeconds]).toEqual([[], undefined]);
  });
});

describe("a correct program", () => {
  it("is not accused for its pauses, in any scenario", async () => {
    const result = await trial(staged([5_000, 5_000]), true, { resource: undefined, try: undefined });
    expect(result).toMatchObject({ races: [], unconfirmed: [], unstable: [], pauseSeconds: 7 });
  });

  it("gets no further run if it does not pause", async () => {
    expect((await trial(staged([]), true)).runs).toBe(3);
    expect((await trial(staged([5_000]), true)).runs).toBe(4);
  });

  it.each([
    ["counts in its status", countUp, false],
    ["creates objects", addChild, true],
  ])("gets no longer steps for a timer that never ends and %s", async (_, tick, isNamed) => {
    const { races, pauseSeconds, notTried } = await trial(staged([], tick), true);
    expect([races, pauseSeconds]).toEqual([[], undefined]);
    expect(notTried.some(({ reason }) => reason.includes("a repeating timer"))).toBe(isNamed);
  });
});
