import { describe, expect, it } from "vitest";
import { chooseChild, hasStalled, isSameScene, rankAttempts } from "../../../../src/race/trial/judge/attempts.ts";

/** Parses a text such as `program created pods/a`. */
function writeOf(text) {
  const [actor, verb, resource, name] = text.split(/[ /]/);
  return { actor, verb, resource, name };
}

it.each([
  [{ name: "competition", raisesGeneration: true, child: "pods" }, true],
  [{ name: "samples", raisesGeneration: true }, false],
  [{ name: "competition" }, false],
])("%j shares a baseline with the competition that raises the generation: %s", (scene, expected) => {
  expect(isSameScene(scene, { name: "competition", raisesGeneration: true })).toBe(expected);
});

it.each([
  ["the first type from A to Z", ["created secrets/a", "created configmaps/a"], "configmaps"],
  ["a workload before that", ["created configmaps/a", "created pods/a", "created jobs.batch/a"], "jobs.batch"],
  ["a generated name before that", ["created pods/a", "created services/a-*", "created secrets/a-*"], "secrets"],
  ["a type that remains before that", ["created pods/a-*", "created secrets/a", "remains secrets/a"], "secrets"],
  ["no type that is not watched", ["created nodes/a-*", "created secrets/a"], "secrets"],
  ["no type that the controller has not created", ["remains pods/a", "deleted secrets/a"], undefined],
])("the main child is of %s", (_, texts, expected) => {
  const facts = texts.map((text) => writeOf(`program ${text}`)).map(({ verb, ...fact }) => ({ ...fact, kind: verb }));
  const watched = new Map(["configmaps", "jobs.batch", "pods", "secrets", "services"].map((type) => [type, true]));
  expect(chooseChild({ facts, watched })).toBe(expected);
});

describe("the attempts", () => {
  const writes = [
    "scenario created readSamples/a",
    "scenario created writtenSamples/a",
    "program changed writtenSamples/a",
    "program created written/a",
    "program created children/a",
  ].map(writeOf);
  const baseline = [{ writes: [] }, { writes }];

  it("begin with the main child, and end with the types that the program only reads", () => {
    const ranked = ["children", "writtenSamples", "written", "readSamples", "read"];
    const attempts = rankAttempts(baseline, { changed: ranked.toReversed() }, ["late"], "children");
    expect(attempts).toEqual(ranked.map((type) => ["late", type]));
  });

  it("delay responses only for a type that the program writes", () => {
    expect(rankAttempts(baseline, { changed: ["written", "readSamples"] }, ["answers", "together"])).toEqual([
      ["together", "written"],
      ["answers", "written"],
      ["together", "readSamples"],
    ]);
  });
});

it.each([
  [["scenario deleted pods/a"], true],
  [["scenario deleted pods/a", "program created pods/a"], false],
  [["scenario created tasks/a"], false],
  [["program deleted pods/a", "scenario deleted pods/b"], true],
])("after %j, a run has stalled: %s", (texts, expected) => {
  expect(hasStalled({ writes: texts.map(writeOf) })).toBe(expected);
});
