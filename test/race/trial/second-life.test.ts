// The races that need a touch before a late program has seen the sample, or a second life of the samples.
import { findRaces } from "stalewatch/testing";
import { describe, expect, it } from "vitest";
import { renderRaces, renderTrial } from "../../../src/cli/tables/race.ts";
import { sleep } from "../../../src/library/base/index.ts";
import { programOf, RED, TEAMS } from "../teams.ts";

const trial = (define, isCorrect, more = {}) =>
  findRaces({ program: programOf(define, isCorrect), types: [TEAMS], samples: [RED], ...more });

/** Creates a child, and notes that in the status. */
const memo = ({ isCorrect, read, create, setStatus }) => ({
  async reconcile(cached) {
    const team = isCorrect ? await read(cached) : cached;
    if (!team || team.status?.started) return;
    await create(team);
    await setStatus(team, { started: true });
  },
});

/** Its first read of the children is fresh, as with a cache that starts on demand. Only one Team may exist at a time. */
function lazy({ isCorrect, env, teams, cached, read, create, setStatus }) {
  let hasCache = false;
  return {
    async reconcile(known) {
      const team = await read(known);
      if (!team || team.status?.phase) return;
      if (teams.size > 1) {
        await setStatus(team, { phase: "Failed", message: "there is another Team" });
        return;
      }
      const { name } = team.metadata;
      await create(team, name);
      await sleep(env.clock, 50);
      const isThere = isCorrect || !hasCache || cached.has(name);
      hasCache = true;
      await setStatus(team, isThere ? { phase: "Running" } : { phase: "Failed", message: `${name} was deleted` });
      await setStatus(team, { checks: 1 });
    },
  };
}

/** Fails in each run. If its cache lacks the child, it gives the refusal as the reason for good. */
const quoting = ({ own, read, create, setStatus }) => ({
  async reconcile(team) {
    if ((await read(team))?.status?.message?.includes("exists")) return;
    const { name } = team.metadata;
    const isRefused = (await own(team)).length === 0 && !(await create(team, name));
    await setStatus(team, {
      phase: "Failed",
      message: isRefused ? `configmaps "${name}" already exists` : "no device",
    });
  },
});

describe("a note in the status", () => {
  it("is a race, whose report begins with the extra object and the note that the cache lacked", async () => {
    const { races } = await trial(memo, false, { resource: "teams" });
    expect(races).toMatchObject([{ scenario: "second-life", harm: "created configmaps/red-*: 3 instead of 2" }]);
    expect(races[0].cause).toMatch(
      /^the controller created configmaps\/red-\w+, while its cache did not yet show that the controller changed teams.example.com\/red \(status.started\)$/,
    );
  });

  it("is not tried with late events alone", async () => {
    expect(await trial(memo, false, { resource: "teams", try: ["late"] })).toMatchObject({ races: [], runs: 3 });
  });
});

it("a cache that starts on demand is a race, whose report fits one screen and begins with the failed sample", async () => {
  const result = await trial(lazy, false, { resource: "configmaps" });
  const lines = (renderRaces(result.races, 1_000, { color: false }) + renderTrial(result)).split("\n");
  expect(lines.slice(0, 3)).toEqual([
    "Race with configmaps delayed by 1s, with an early update and recreated samples:",
    '  after the recreation of the samples, teams.example.com/red has phase=Failed: "red was deleted"',
    "  Also: after the recreation of the samples, teams.example.com/red lacks phase=Running",
  ]);
  expect(lines.length).toBeLessThan(40);
});

it("a status that still quotes a refused duplicate is a race, although the sample always fails", async () => {
  const { races } = await trial(quoting, false, { resource: "configmaps", try: ["late"] });
  expect(races[0].differences.map(({ title }) => title)).toEqual(["status refused-duplicate teams.example.com/red"]);
});

it.each([
  ["memo", memo],
  ["lazy", lazy],
  ["quoting", quoting],
])("the correct twin of %s is not accused", async (_, define) => {
  expect(await trial(define, true)).toMatchObject({ races: [], unconfirmed: [] });
});
