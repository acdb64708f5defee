import { beforeEach, describe, expect, it } from "vitest";
import { byPriority, Coverage, isSavedProblem, ProblemTable } from "../../src/problems/index.ts";

const MINUTE = 60_000;
const DAY = 24 * 60 * MINUTE;
const subject = { id: "a", namespace: "shop", parts: ["widgets"] };
const rating = {
  thresholds: { warningMs: 10 * MINUTE, criticalMs: Infinity },
  detail: { text: "shown", secret: "hidden" },
};
const format = { save: ({ text }) => ({ text }), restore: (saved) => saved };
const ALL = new Coverage([]);
const BROKEN = new Coverage([{ part: "widgets" }]);
const REFUSED = new Coverage([{ part: "widgets", isRefused: true }]);

let table;
let problems;

function start() {
  table = new ProblemTable();
  problems = table.addKind("widget", format);
}

/** A judge looks at the subject, whose own timestamp is always new. */
function failing(now, coverage = ALL, which = subject) {
  problems.review(coverage, now);
  return problems.failing(which, now, now, rating);
}

beforeEach(start);

describe("a problem", () => {
  it("opens once it has been seen to last for its threshold", () => {
    const states = [0, 10 * MINUTE - 1, 10 * MINUTE].map((now) => failing(now).state);
    expect(states).toEqual(["pending", "pending", "open"]);
  });

  it.each([
    [5 * MINUTE, { state: "open", sinceMs: 0 }],
    [5 * MINUTE + 1, { state: "pending", sinceMs: 25 * MINUTE + 1 }],
  ])("ends with a success at once, and after %i ms a new failure is %j", (pauseMs, expected) => {
    failing(0);
    problems.fine("a", 20 * MINUTE);
    problems.fine("a", 21 * MINUTE);
    expect(problems.get("a").state).toBe("recovering");
    expect(failing(20 * MINUTE + pauseMs)).toMatchObject(expected);
  });

  it("has a new age if its subject was gone in between", () => {
    failing(0);
    problems.gone("a");
    expect(failing(MINUTE).sinceMs).toBe(MINUTE);
  });

  it("keeps its start while it can't be seen, but doesn't open", () => {
    failing(0);
    expect(failing(60 * MINUTE, BROKEN)).toMatchObject({ state: "pending", seenMs: 0, unseenMs: 60 * MINUTE });
    expect(failing(61 * MINUTE)).toMatchObject({ state: "open", sinceMs: 0, unseenMs: undefined });
  });

  it("is still seen if one of its parts can be read", () => {
    const both = { ...subject, parts: ["widgets", "gadgets"] };
    failing(0, ALL, both);
    expect([failing(2 * DAY, REFUSED, both).state, problems.canSee(both)]).toEqual(["open", false]);
  });

  it.each([
    ["fails", BROKEN, 30 * DAY, "open"],
    ["is refused", REFUSED, DAY - 1, "open"],
    ["is refused", REFUSED, DAY, "expired"],
  ])("whose type %s is, %j and %i ms later, %s", (_, coverage, afterMs, state) => {
    failing(0);
    failing(10 * MINUTE);
    problems.review(coverage, 10 * MINUTE + afterMs);
    expect(problems.get("a").state).toBe(state);
    expect(failing(10 * MINUTE + afterMs, coverage).state).toBe(state);
    expect(table.save()).toHaveLength(Number(state === "open"));
  });
});

describe("coverage", () => {
  it.each([
    [[], "shop", true],
    [[{}], "shop", false],
    [[{ part: "gadgets" }], "shop", true],
    [[{ part: "widgets", namespace: "bank" }], "shop", true],
    [[{ part: "widgets", namespace: "shop" }], "shop", false],
    [[{ part: "widgets", namespace: "bank" }], "", false],
  ])("with the gaps %j has read the Widgets in %j: %s", (gaps, namespace, isRead) => {
    expect(new Coverage(gaps).isRead("widgets", namespace)).toBe(isRead);
  });

  it("starts with nothing read", () => {
    expect(problems.canSee(subject)).toBe(false);
  });

  it("has read all parts if only refused ones are missing", () => {
    expect([REFUSED, BROKEN].map((coverage) => coverage.isRead("*", ""))).toEqual([true, false]);
  });
});

function restart(now) {
  const saved = JSON.parse(JSON.stringify(table.save()));
  expect(saved.every(isSavedProblem)).toBe(true);
  start();
  table.restore(saved, now);
  return saved;
}

describe("a saved problem", () => {
  it("is open at once, with only the public part of its detail", () => {
    failing(0);
    failing(25 * MINUTE);
    restart(60 * MINUTE);
    expect(problems.get("a")).toMatchObject({ state: "open", sinceMs: 0, seenMs: 20 * MINUTE, isRestored: true });
    expect(problems.get("a").detail).toEqual({ text: "shown" });
  });

  it("has only its start if it was pending", () => {
    failing(0);
    expect(JSON.stringify(restart(60 * MINUTE))).not.toContain("shown");
    expect(problems.get("a").state).toBe("pending");
    expect(failing(60 * MINUTE).state).toBe("open");
  });

  it.each([
    [4, 0],
    [6, 26],
  ])("that had ended %i minutes before a new failure gives it the start %i", (minutes, since) => {
    failing(0);
    problems.fine("a", 20 * MINUTE);
    restart(21 * MINUTE);
    expect(failing((20 + minutes) * MINUTE).sinceMs).toBe(since * MINUTE);
  });

  it("only adds its start to a problem that this process has found too", () => {
    failing(0);
    const saved = table.save();
    start();
    failing(30 * MINUTE);
    table.restore(saved, 30 * MINUTE);
    expect(problems.get("a")).toMatchObject({ sinceMs: 0, isRestored: false, detail: rating.detail });
  });

  it.each([{ parts: [] }, { id: 1 }, { sinceMs: "1" }, { severity: "info" }])("is invalid with %j", (damage) => {
    failing(0);
    expect(isSavedProblem({ ...table.save()[0], ...damage })).toBe(false);
  });

  it("outranks pending ones if it's open, and the later ones of a crowded namespace", () => {
    const names = ["ci/pending", "ci/a", "ci/b", "ci/c", "shop/hook"];
    const all = names.map((id) => ({
      id,
      namespace: id.split("/")[0],
      severity: id.endsWith("pending") ? undefined : "warning",
    }));
    expect(byPriority(all).map(({ id }) => id)).toEqual(["ci/a", "shop/hook", "ci/b", "ci/c", "ci/pending"]);
  });
});
