import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ObjectTable } from "../../../src/testing/storage/object-table.ts";

const steps = fc.array(
  fc.record({
    action: fc.constantFrom("put", "put", "put", "delete", "list", "copy"),
    key: fc.constantFrom("a/x", "a/y", "a-b/x", "b/10", "b/9", "B/x", "c", "d"),
  }),
  { maxLength: 60, size: "max" },
);

function sortedOf(objects) {
  return [...objects.keys()].toSorted((a, b) => (a < b ? -1 : 1)).map((key) => objects.get(key));
}

test("a table lists its current objects by key, and later writes change no earlier list or copy", async () => {
  const property = fc.property(steps, (history) => {
    const table = new ObjectTable();
    const objects = new Map();
    const earlier = [];
    for (const [version, { action, key }] of history.entries()) {
      if (action === "list") {
        const list = table.sorted();
        earlier.push({ read: () => list, expected: sortedOf(objects) });
      } else if (action === "copy") {
        const copy = table.copy();
        earlier.push({ read: () => copy.sorted(), expected: sortedOf(objects) });
      } else if (action === "delete") {
        objects.delete(key);
        table.set(key, undefined);
      } else {
        objects.set(key, { metadata: { name: key, resourceVersion: String(version) } });
        table.set(key, objects.get(key));
      }
    }
    expect(table.sorted()).toEqual(sortedOf(objects));
    for (const { read, expected } of earlier) expect(read()).toEqual(expected);
  });
  await fc.assert(property, { numRuns: 300 });
});
