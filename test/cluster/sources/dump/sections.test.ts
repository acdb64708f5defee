// The shortcut for indented JSON must not change any result. A space after each opening brace turns it off.
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { SectionParser } from "../../../../src/cluster/sources/dump/sections.ts";

function job(index: number, more: object = {}): object {
  const metadata = { name: `job-${index}`, annotations: { note: 'a "quoted" } brace\n' } };
  return { apiVersion: "batch/v1", kind: "Job", metadata, status: { conditions: [{ type: "Failed" }] }, ...more };
}

function listOf(items: readonly object[]): string {
  return `${JSON.stringify({ apiVersion: "v1", items, kind: "List" }, undefined, 4)}\n`;
}

function parse(text: string, linesPerChunk: number = Number.POSITIVE_INFINITY): readonly object[] {
  return parseAll(text, linesPerChunk).map((one) => ({ ...one, isDetached: undefined }));
}

function parseAll(text: string, linesPerChunk: number): readonly object[] {
  const results: object[] = [];
  const add = (result: object): void => void results.push(result);
  const sections = new SectionParser(
    add,
    (problem) => add({ problem }),
    "",
    () => undefined,
  );
  const lines = text.split(/(?<=\n)/);
  while (lines.length > 0) sections.add(lines.splice(0, linesPerChunk).join(""));
  sections.flush();
  sections.end();
  return results;
}

const DAMAGE = [
  "",
  "{\n",
  "}\n",
  "        },\n",
  "        {\n",
  "...\n",
  "tru\n",
  '"a": ***,\n',
  "Warning: old\n",
  "```\n",
];
const nested = (levels: number): object => (levels === 1 ? {} : { a: nested(levels - 1) });

describe("indented JSON", () => {
  it.each([1, 7, 1_000])("bypasses the tokenizer for each item, in chunks of %d lines", (linesPerChunk) => {
    const items = Array.from({ length: 2_000 }, (_, index) => job(index));
    const detached = parseAll(listOf(items), linesPerChunk).filter((one) => "isDetached" in one);
    expect(detached).toHaveLength(items.length);
  });

  it("gives the same objects, lines and problems as the tokenizer, however it is damaged", async () => {
    const stream = [job(1), { items: [job(2)] }, job(3)]
      .map((one) => `${JSON.stringify(one, undefined, 2)}\n`)
      .join("");
    const limits = listOf([job(1, { spec: nested(99) }), job(2, { spec: nested(100) }), job(3, { spec: "huge" })]);
    const texts = [listOf([job(1), job(2), job(3)]), stream, limits.replace('"huge"', "1e999")];
    const edit = fc.tuple(fc.nat(), fc.nat(1), fc.constantFrom(...DAMAGE));
    const property = fc.property(
      fc.constantFrom(...texts),
      fc.array(edit, { maxLength: 2 }),
      fc.integer({ min: 1, max: 100 }),
      (whole, edits, linesPerChunk) => {
        const lines = whole.split(/(?<=\n)/);
        for (const [at, removed, added] of edits) lines.splice(at % lines.length, removed, added);
        const text = lines.join("");
        expect(parse(text, linesPerChunk)).toEqual(parse(text.replaceAll("{\n", "{ \n")));
      },
    );
    await fc.assert(property, { seed: 1, numRuns: 300 });
  });
});
