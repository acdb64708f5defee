import * as fc from "fast-check";
import { chunksOf, inputsOf } from "./inputs.ts";
import { hasCode, type Parser } from "./parsers.ts";

/** Returns what the parser has understood, or nothing if it refuses the input with an error that has a code. */
export async function understood(parser: Parser, bytes: Buffer, chunkSize: number): Promise<readonly unknown[]> {
  try {
    return await parser.parse(chunksOf(bytes, chunkSize));
  } catch (thrown) {
    if (hasCode(thrown)) return [];
    throw thrown;
  }
}

/** Defaults make an empty object about this large, and an escape makes a character six times as long. */
const GROWTH = { base: 1_000, perByte: 40 };

/** Any bytes give an error with a code, or a result whose size is bounded by theirs. `around` can measure each run. */
export function anyBytes(
  parser: Parser,
  maxRepeated: number,
  around: <T>(bytes: Buffer, run: () => Promise<T>) => Promise<T> = (_, run) => run(),
): fc.Property<[Buffer, number]> {
  return fc.property(inputsOf(parser, maxRepeated), fc.integer({ min: 1, max: 2_000 }), async (bytes, size) => {
    const result = await around(bytes, () => understood(parser, bytes, size));
    return JSON.stringify(result).length <= GROWTH.base + GROWTH.perByte * bytes.length;
  });
}
