import * as fc from "fast-check";
import { expect, it } from "vitest";
import { SharedFields } from "../../../src/library/client-node/shared-fields.ts";
import { trials } from "../../trials.ts";

const eventWith = (trees: readonly unknown[], spec: unknown = {}) => ({
  type: "ADDED",
  object: { metadata: { managedFields: trees.map((fieldsV1) => ({ fieldsV1, manager: "a" })) }, spec },
});

const podFields = (ip: string) => ({ "f:conditions": { "f:type": {} }, "f:podIPs": { [`k:{"ip":"${ip}"}`]: {} } });

it("objects share the equal parts of their trees, whether they were watched or listed", () => {
  const fields = new SharedFields();
  const watched = fields.parseEvent(JSON.stringify(eventWith([podFields("a")]))) as ReturnType<typeof eventWith>;
  const listed = eventWith([podFields("b")]);
  fields.shareIn(listed.object);
  const [first, second] = [watched, listed].map(
    ({ object }) => object.metadata.managedFields[0]?.fieldsV1 as ReturnType<typeof podFields>,
  );
  expect([first, second]).toEqual([podFields("a"), podFields("b")]);
  expect(first?.["f:conditions"]).toBe(second?.["f:conditions"]);
  expect(Object.isFrozen(first?.["f:conditions"])).toBe(true);
});

const outcomeOf = (parse: () => unknown): unknown => {
  try {
    return JSON.stringify(parse());
  } catch (thrown) {
    return (thrown as Error).name;
  }
};

it("an event parses as with JSON.parse, whatever came before it, and also if it's damaged", async () => {
  const key = fc.constantFrom(".", "f:a", 'k:{"a":"}"}', "é\\", "fieldsV1", 'a"fieldsV1', "__proto__", "0");
  const { tree } = fc.letrec((tie) => ({
    tree: fc.oneof(
      { maxDepth: 4 },
      { weight: 5, arbitrary: fc.constant({}) },
      { weight: 20, arbitrary: fc.array(fc.tuple(key, tie("tree")), { maxLength: 3 }).map(Object.fromEntries) },
      { weight: 1, arbitrary: fc.constantFrom(null, "text", [], undefined) },
    ),
  }));
  const events = fc.tuple(fc.array(tree, { maxLength: 3 }), tree, fc.option(fc.nat(200), { freq: 2 }));
  const fields = new SharedFields();
  const property = fc.property(events, ([trees, spec, lostAt]) => {
    const whole = JSON.stringify(eventWith(trees, spec));
    const text = lostAt === null ? whole : whole.slice(0, lostAt) + whole.slice(lostAt + 1);
    expect(outcomeOf(() => fields.parseEvent(text))).toBe(outcomeOf(() => JSON.parse(text)));
  });
  await fc.assert(property, { seed: 1, numRuns: trials({ quick: 500, full: 100_000 }) });
});
