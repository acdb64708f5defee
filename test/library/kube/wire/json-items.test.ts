import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Span } from "../../../../src/library/kube/wire/frames.ts";
import { JsonItems } from "../../../../src/library/kube/wire/json-items.ts";

const parsed = ({ bytes, start, end }: Span): unknown => JSON.parse(bytes.toString("utf8", start, end));

test("finds the same items as JSON.parse, wherever the chunks end", async () => {
  const tricky = fc.string({ unit: fc.constantFrom('"', "\\", ",", "[", "]", "{", "}", "ü", '"items":[') });
  const value = fc.oneof(fc.jsonValue(), tricky, fc.dictionary(tricky, fc.record({ items: fc.array(tricky) })));
  const property = fc.property(
    fc.array(value),
    value,
    fc.integer({ min: 1, max: 40 }),
    fc.nat(2),
    (items, other, size, indent) => {
      const list = { before: other, rows: [1, 2], items, metadata: { continue: other } };
      const bytes = Buffer.from(JSON.stringify(list, undefined, indent));
      const splitter = new JsonItems();
      const found: unknown[] = [];
      for (let at = 0; at < bytes.length; at += size) {
        const chunk = Buffer.from(bytes.subarray(at, at + size));
        for (const item of splitter.push(chunk)) found.push(parsed(item));
        chunk.fill(0); // The next read may reuse the buffer.
      }
      expect(JSON.stringify(found)).toBe(JSON.stringify(items));
      expect(JSON.stringify(parsed(splitter.envelope()))).toBe(JSON.stringify({ ...list, items: [] }));
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

test("hands over an item before the rest of the page has arrived", () => {
  const first = new JsonItems().push(Buffer.from('{"items":[{"a":1},{"b":'));
  expect(Array.from(first, parsed)).toEqual([{ a: 1 }]);
});
