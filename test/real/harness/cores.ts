import { execFileSync } from "node:child_process";

/** Returns the numbers of the cores on which this process may run. */
export function ownCores(): number[] {
  const answer = execFileSync("taskset", ["--pid", String(process.pid)], { encoding: "utf8" });
  const mask = BigInt(`0x${answer.trim().split(" ").at(-1)}`);
  const bits = mask.toString(2).split("").toReversed();
  return bits.flatMap((bit, core) => (bit === "1" ? [core] : []));
}
