/**
 * Returns the number of random trials of a test. `npm test` runs the `quick` share. `STALEWATCH_TRIALS=full npm test` runs all, also in the slow files.
 */
export function trials({ quick, full }: { quick: number; full: number }): number {
  return isFullRun ? full : quick;
}

/** For tests of which even one trial is not quick. */
export const isFullRun: boolean = process.env["STALEWATCH_TRIALS"] === "full";
