// Inputs for parsers: valid examples with a few changes, since random bytes alone rarely get past the first check.
import * as fc from "fast-check";

/** What the inputs of a parser are made of. */
export interface Material {
  readonly examples: readonly (string | Buffer)[];
  /** Parts that mean something in the format. */
  readonly tokens: readonly (string | Buffer)[];
}

type Change = (bytes: Buffer) => Buffer;

const position = fc.noBias(fc.nat());

function replaced(bytes: Buffer, at: number, count: number, part: (old: Buffer) => Uint8Array): Buffer {
  const start = at % (bytes.length + 1);
  const end = start + count;
  return Buffer.concat([bytes.subarray(0, start), part(bytes.subarray(start, end)), bytes.subarray(end)]);
}

function repeated(part: Uint8Array, size: number): Uint8Array {
  return part.length === 0 ? part : Buffer.alloc(size - (size % part.length), part);
}

/** Repetitions of up to `maxRepeated` bytes show parsers that need quadratic time or a deep stack. */
export function inputsOf({ examples, tokens }: Material, maxRepeated: number): fc.Arbitrary<Buffer> {
  const token = fc.constantFrom(...tokens).map((one) => Buffer.from(one));
  const part = fc.oneof(token, fc.uint8Array({ maxLength: 4 }));
  const size = fc.noBias(
    fc.oneof({ weight: 30, arbitrary: fc.nat(maxRepeated >> 6) }, { weight: 1, arbitrary: fc.nat(maxRepeated) }),
  );
  const changes: fc.WeightedArbitrary<Change>[] = [
    {
      weight: 12,
      arbitrary: fc.tuple(position, fc.nat(4), part).map(
        ([at, count, other]) =>
          (bytes) =>
            replaced(bytes, at, count, () => other),
      ),
    },
    { weight: 2, arbitrary: position.map((at) => (bytes) => bytes.subarray(0, at % (bytes.length + 1))) },
    {
      weight: 1,
      arbitrary: fc.tuple(position, token, size).map(
        ([at, other, total]) =>
          (bytes) =>
            replaced(bytes, at, 0, () => repeated(other, total)),
      ),
    },
    {
      weight: 1,
      arbitrary: fc.tuple(position, fc.nat(60), size).map(
        ([at, count, total]) =>
          (bytes) =>
            replaced(bytes, at, count, (old) => repeated(old, total)),
      ),
    },
  ];
  const start = fc.oneof(
    { weight: 8, arbitrary: fc.constantFrom(...examples).map((one) => Buffer.from(one)) },
    { weight: 1, arbitrary: fc.array(token, { maxLength: 30 }).map((all) => Buffer.concat(all)) },
    { weight: 1, arbitrary: fc.uint8Array({ maxLength: 200, size: "max" }).map((bytes) => Buffer.from(bytes)) },
  );
  return fc
    .tuple(start, fc.array(fc.oneof(...changes), { maxLength: 4 }))
    .map(([bytes, all]) => all.reduce<Buffer>((changed, change) => change(changed), bytes));
}

/** Splits the input as a network would, into at most 200 chunks. */
export function chunksOf(bytes: Buffer, wantedSize: number): Buffer[] {
  const size = Math.max(wantedSize, Math.ceil(bytes.length / 200));
  return Array.from({ length: Math.ceil(bytes.length / size) }, (_, at) => bytes.subarray(at * size, (at + 1) * size));
}
