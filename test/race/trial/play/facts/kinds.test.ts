// The races that need the contents of objects, another kind of lateness, or the second scenario.
import { findRaces } from "stalewatch/testing";
import { describe, expect, it } from "vitest";
import { Api } from "../../../../../src/race/trial/index.ts";
import { sleep } from "../../../../../src/library/base/index.ts";
import { FAULTS, programOf, RED, TEAM_PATH, TEAMS } from "../../../teams.ts";

const trial = (program, more = {}) => findRaces({ program, types: [TEAMS], samples: [RED], ...more });

function summaryOf({ races }) {
  return races.map(({ lateness, scenario, delayed, differences }) => [
    lateness,
    scenario,
    delayed,
    ...differences.map(({ message }) => message),
  ]);
}

/** Enlarges a Team just after its first status. */
async function grow({ cluster, env }) {
  const api = new Api(cluster.transport, env.clock);
  await api.require("POST", TEAM_PATH, RED);
  while (!(await api.require("GET", `${TEAM_PATH}/red`)).status) await sleep(env.clock, 30);
  await sleep(env.clock, 200);
  await api.require("PATCH", `${TEAM_PATH}/red`, { spec: { size: 3 } });
}

/** Creates two more Teams in quick succession, as a file with several samples does. */
async function compete({ cluster, env }) {
  const api = new Api(cluster.transport, env.clock);
  for (const name of ["blue", "green"]) await api.require("POST", TEAM_PATH, { ...RED, metadata: { name } });
}

const duplicating = ({ own, create }) => ({
  reconcile: async (team) => (await own(team)).length > 0 || create(team, undefined, { data: { a: "b" } }),
});

const seatInSecret = (tools) =>
  FAULTS.seat({
    ...tools,
    all: async () => (await tools.all()).map(decoded),
    create: (team, name, { data }) => tools.create(team, name, { data: { seat: btoa(data.seat) } }),
  });

/** Takes the spare child if its cache shows it, or else creates its own. Its status says which one it got. */
const pooling = ({ cached, create, patch, read, setStatus, env }) => ({
  async reconcile(team) {
    if ((await read(team)).status) return;
    await create(team, "spare");
    await sleep(env.clock, 50);
    const name = cached.has("spare") ? "spare" : "own";
    if (name === "own") await create(team, name);
    else await patch(name, { metadata: { annotations: { adopted: "yes" } } }).then(() => create(team, "refill"));
    await setStatus(team, { child: name });
  },
});

/** Runs `onDuplicate` if its late cache has made it send a second create. */
const withDuplicates =
  (onDuplicate, fields = () => ({})) =>
  (tools) => ({
    async reconcile(team) {
      if ((await tools.own(team)).length > 0) return;
      if (!(await tools.create(team, team.metadata.name, fields(tools)))) await onDuplicate(tools, team);
    },
  });

const fileOf = ({ env }, members) => ({
  data: { file: `the members of this team are: ${members}, ${env.random().toFixed(6)}` },
});

const copyAnnotations = ({ patch }, { metadata }) =>
  patch(metadata.name, { data: { all: JSON.stringify(metadata.annotations) } });

const copying = (tools) => ({
  reconcile: async (team) => (await tools.create(team, team.metadata.name), copyAnnotations(tools, team)),
});

/** Goes through two stages, and writes the last status only if its cache lacks the child. */
const withStages =
  (last) =>
  ({ own, create, setStatus }) => ({
    async reconcile(team) {
      if ((await own(team)).length > 0) return;
      const isFirst = await create(team, team.metadata.name);
      for (const status of isFirst ? [{ stage: "submitted" }, { stage: "requested" }] : [last])
        await setStatus(team, status);
    },
  });

describe("a trial", () => {
  it.each([
    [
      "seat",
      { scenario: compete },
      [
        "late",
        "samples",
        "configmaps",
        'after the scenario, configmaps/green-seat has "2" instead of "3" in data.seat',
      ],
    ],
    [
      "password",
      {},
      [
        "late",
        "samples",
        "configmaps",
        "replaced the generated data.password of configmaps/red-login, which it otherwise sets once",
      ],
    ],
    ["marker", {}, ["late", "samples", "configmaps", "after sample 1, configmaps/red lacks the annotation createdAt"]],
    [
      "skip",
      {},
      [
        "late",
        "samples",
        "teams.example.com",
        'after sample 1, teams.example.com/red has "2" instead of nothing in status.pending',
      ],
    ],
    ["generation", {}, ["late", "competition", "configmaps", "created configmaps/red-*: 4 instead of 2"]],
    [
      "lost",
      { try: ["together"] },
      [
        "together",
        "competition",
        "configmaps",
        "after the deletion of a child and its replacement, remaining configmaps/red-*: 1 instead of 2",
      ],
    ],
    [
      "overtaken",
      {},
      [
        "answers",
        "competition",
        "configmaps",
        "after the deletion of a child and its replacement, remaining configmaps/red-*: 1 instead of 2",
      ],
    ],
    [
      "writeback",
      { samples: [], scenario: grow },
      ["answers", "samples", "teams.example.com", "after the scenario, remaining configmaps/red-2: 0 instead of 1"],
    ],
  ])("finds the fault %s, and not its correct twin", async (fault, more, race) => {
    expect(summaryOf(await trial(programOf(FAULTS[fault], false), more)).map((found) => found.slice(0, 4))).toEqual([
      race,
    ]);
    expect(await trial(programOf(FAULTS[fault], true), more)).toMatchObject({ races: [], unconfirmed: [] });
  });

  it("has only the runs with late events if no other kind is chosen", async () => {
    const result = await trial(programOf(FAULTS.generation, false), { try: ["late"] });
    expect(result).toMatchObject({ races: [], runs: 4, alsoTried: [] });
    expect(result.notTried).toEqual([{ what: "the delay kinds answers", reason: "another kind was chosen" }]);
  });

  it("prints no value of an object that is only extra", async () => {
    const { races } = await trial(programOf(duplicating, false));
    expect(races[0].differences.map(({ kind }) => kind)).toEqual(["created", "remains"]);
  });

  it("never prints the value of a Secret", async () => {
    expect(summaryOf(await trial(programOf(seatInSecret, false, "secrets"), { scenario: compete }))[0].at(3)).toBe(
      "after the scenario, secrets/green-seat has a different value in data.seat",
    );
  });

  it("names no cause for a state", async () => {
    expect((await trial(programOf(FAULTS.marker, false))).races).toMatchObject([{ cause: "", timeline: [] }]);
  });

  it("does not accuse a program that falls back to creating an object", async () => {
    expect((await trial(programOf(pooling, false), { try: ["late"] })).races).toEqual([]);
  });
});

const decoded = ({ data }) => ({ data: { seat: atob(data.seat) } });

describe("a status that passes its usual value", () => {
  it.each([
    ["gets further", { stage: "running", driver: "up" }, []],
    ["goes back", { stage: "submitted" }, ["value status.stage teams.example.com"]],
  ])("and %s gives the races %j", async (_, status, titles) => {
    const { races } = await trial(programOf(withStages(status), false), { resource: "configmaps", try: ["late"] });
    expect(races.map(({ differences }) => differences[0].title)).toEqual(titles);
  });
});

const trialOf = (onDuplicate, fields) =>
  trial(programOf(withDuplicates(onDuplicate, fields), false), { resource: "configmaps", try: ["late"] });

describe("a value that only a delay overwrites", () => {
  it.each([
    ["runtime", 'has "new" instead of "old" in data.runtime'],
    ["message", 'has "new" instead of "old" in data.message'],
    ["password", "has a different value in data.password"],
  ])("is a race in data.%s", async (key, text) => {
    const overwrite = ({ patch }, team) => patch(team.metadata.name, { data: { [key]: "new" } });
    const result = await trialOf(overwrite, () => ({ data: { [key]: "old" } }));
    expect(summaryOf(result)[0].at(3)).toBe(`after sample 1, configmaps/red ${text}`);
  });

  it("is named as not compared in status.message", async () => {
    const { races, notTried } = await trialOf(({ setStatus }, team) => setStatus(team, { message: "new" }));
    expect([races, notTried.at(-1).what]).toEqual([[], "comparing teams.example.com status.message"]);
  });
});

describe("a correct program", () => {
  it.each([
    [
      "counts its conflicts",
      async ({ read, setStatus }, team) =>
        setStatus(team, { conflicts: ((await read(team)).status?.conflicts ?? 0) + 1 }),
    ],
    [
      "notes a time, a version and a message",
      ({ setStatus }, team) => setStatus(team, { seenAt: "noon", observedGeneration: 7, message: "again", took: "2s" }),
    ],
    [
      "keeps its notes in a ConfigMap",
      ({ patch }, team) =>
        patch(team.metadata.name, { data: { attempts: "2", lastError: "exists", seenAt: "12:00:00" } }),
    ],
    ["marks a retry", ({ patch }, team) => patch(team.metadata.name, { metadata: { annotations: { retries: "1" } } })],
  ])("is not accused if it %s", async (_, onDuplicate) => {
    expect(
      await trial(programOf(withDuplicates(onDuplicate), false), { resource: "configmaps", try: ["late"] }),
    ).toMatchObject({ races: [], unconfirmed: [] });
  });

  it("is not accused if it edits a file with a random part on its way, and that file is named as not compared", async () => {
    const define = withDuplicates(
      (tools, team) => tools.patch(team.metadata.name, fileOf(tools, 2)),
      (tools) => fileOf(tools, 1),
    );
    const { races, notTried } = await trial(programOf(define, false), { resource: "configmaps", try: ["late"] });
    expect([races, notTried[0].what]).toEqual([[], "comparing configmaps data.file"]);
  });

  it("is not accused if it copies the touch into its child", async () => {
    expect((await trial(programOf(copying, false), { try: ["late"] })).notTried[0].what).toBe(
      "comparing configmaps data.all",
    );
  });

  it.each([
    [
      "crashes",
      () => {
        throw new Error("unknown field");
      },
      /has failed \(unknown field\)/,
    ],
    ["stops working", (teams) => (teams.set = () => teams), /may not be able to read the added field/],
  ])("that %s at the added field is tried without it", async (_, onField, reason) => {
    const define = (tools) => ({
      ...FAULTS.lost(tools),
      onTeam: (team) => "stalewatchTouch" in team && (tools.teams.clear(), onField(tools.teams)),
    });
    const { races, alsoTried, notTried } = await trial(programOf(define, true), { resource: "configmaps" });
    expect([races, alsoTried.length]).toEqual([[], 3]);
    expect(notTried[0]).toEqual({ what: "incrementing the generation", reason: expect.stringMatching(reason) });
  });
});
