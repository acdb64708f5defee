const DECIMAL: Readonly<Record<string, number>> = { n: -9, u: -6, m: -3, "": 0, k: 3, M: 6, G: 9, T: 12, P: 15, E: 18 };
const BINARY = "KMGTPE";

/** Reads a quantity such as `1.2Gi`, `1288490188800m` or `129e6`. NaN for any other text. */
export function parseQuantity(text: string): number {
  const [, amount, binary, decimal = ""] =
    /^([+-]?[\d.]+(?:[eE][+-]?\d+)?)(?:([KMGTPE])i|([numkMGTPE]))?$/.exec(text) ?? [];
  return Number(amount) * (binary ? 1_024 ** (BINARY.indexOf(binary) + 1) : 10 ** (DECIMAL[decimal] ?? 0));
}
