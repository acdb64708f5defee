/**
 * Returns the number of random trials of a test. `npm test` runs the `quick` share. `STALEWATCH_TRIALS=full npm test` runs all.
 */
export function trials({ quick, full }: { quick: number; full: number }): number {
  return process.env["STALEWATCH_TRIALS"] === "full" ? full : quick;
}
