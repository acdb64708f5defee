/** Mutants of `npm run rules:mutate` that promtool cannot tell from the rule. It skips them, and counts them apart. */
export interface UndetectableMutant {
  readonly rule: string;
  /** Matches the change as the script prints it. An entry that matches none fails the script. */
  readonly change: RegExp;
  readonly reason: string;
}

const NEVER_EXACT = "Rounding keeps a quotient of two rates over 15 minutes off its exact threshold.";

export const UNDETECTABLE_MUTANTS: readonly UndetectableMutant[] = [
  { rule: "StalewatchStaleSkips", change: /^line 1[34]: >= instead of >$/, reason: NEVER_EXACT },
  {
    rule: "cache:stalewatch_internal_watch_symptoms:max",
    change: /^line 5: >= /,
    reason: "The limit lies between two counts.",
  },
  {
    rule: "program:stalewatch_internal_read_wait_seconds:usual3m",
    change: /^line (?:1[89]|2\d): /,
    reason: "promtool 2.42 cannot load a native histogram.",
  },
];
