import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { trials } from "../trials.ts";
import { parsers } from "./parsers.ts";
import { anyBytes, understood } from "./property.ts";

describe.each(Object.entries(parsers))("%s", (_, parser) => {
  it("understands each example, so that changed ones reach all of its code", async () => {
    for (const example of parser.examples) expect(await understood(parser, Buffer.from(example), 7)).not.toEqual([]);
  });

  it("gives a bounded result or an error with a code for any bytes", async () => {
    await fc.assert(anyBytes(parser, 65_536), { numRuns: trials({ quick: 200, full: 5_000 }) });
  });
});
