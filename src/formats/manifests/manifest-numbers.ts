// Reads the numbers of a manifest as kubectl does, whose parser takes the literals of Go and ignores each underscore.

export const MAY_BE_NUMBER: RegExp = /^(?:[-+]_*\.?)?\d[\w.+-]*$/;
const INTEGER = /^([-+]?)(0x[\da-f]+|0b[01]+|0o?[0-7]+|0|[1-9]\d*)$/i;
const FLOAT = /^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:e[-+]?\d+)?$/i;

/** Node has this, but TypeScript does not declare it. `JSON.stringify` writes the text of the result as it is. */
const { rawJSON } = JSON as unknown as { readonly rawJSON: (text: string) => object };

/** Returns a bigint for an integer of Kubernetes that a number would round, and the word if it is not a number. */
export function readNumber(word: string): number | bigint | string {
  const plain = word.replaceAll("_", "");
  const [, sign, digits] = INTEGER.exec(plain) ?? [];
  if (digits !== undefined) {
    const integer = BigInt(digits.replace(/^0(?=\d)/, "0o")) * (sign === "-" ? -1n : 1n);
    if (isLargeInteger(integer)) return integer;
    if (fitsInt64(integer) || BigInt.asUintN(64, integer) === integer) return Number(integer);
  }
  return FLOAT.test(plain) && Number.isFinite(Number(plain)) ? Number(plain) : word;
}

/** Returns a copy as JSON data, in which each bigint is an object that `JSON.stringify` writes with all digits. */
export function asExactJson(data: unknown): unknown {
  const exact = new Set<string>();
  const text = JSON.stringify(data, (_, value: unknown) => {
    if (typeof value !== "bigint") return value;
    exact.add(String(value));
    return rawJSON(String(value));
  });
  return JSON.parse(text, (_, value: unknown, { source = "" }: { readonly source?: string } = {}) =>
    exact.has(source) ? rawJSON(source) : value,
  );
}

function isLargeInteger(integer: bigint): boolean {
  return fitsInt64(integer) && !Number.isSafeInteger(Number(integer));
}

function fitsInt64(integer: bigint): boolean {
  return BigInt.asIntN(64, integer) === integer;
}
