import { similarName, StalewatchError } from "../base/index.ts";

/** Name of the feature gate that makes controllers of a kind wait for their own writes. It is on by default. */
export function consistencyGate(kind: string): string {
  return `StaleControllerConsistency${kind}`;
}

/**
 * Parses feature gates in the format of Kubernetes: "StaleControllerConsistencyJob=true,StaleControllerConsistencyPod=false". Throws
 * `BAD_FEATURE_GATE` for a gate that is not in `known`, and for any value except true and false.
 */
export function parseFeatureGates(text: string, known: readonly string[]): ReadonlyMap<string, boolean> {
  const gates = new Map<string, boolean>();
  for (const part of text.split(",").map((piece) => piece.trim())) {
    if (part === "") continue;
    const [gate = "", value = "", ...rest] = part.split("=").map((piece) => piece.trim());
    if (!known.includes(gate)) {
      const remedy = known.length === 0 ? "there are none" : `did you mean ${similarName(gate, known, Infinity)}?`;
      throw new StalewatchError("BAD_FEATURE_GATE", `unknown feature gate "${gate}"`, remedy);
    }
    if (rest.length > 0 || !/^(true|false)$/i.test(value)) {
      const message = `feature gate "${part}" is neither true nor false`;
      throw new StalewatchError("BAD_FEATURE_GATE", message, `write ${gate}=false`);
    }
    gates.set(gate, value.toLowerCase() === "true");
  }
  return gates;
}
