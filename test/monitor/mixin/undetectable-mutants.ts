/** Mutants of `npm run rules:mutate` that promtool cannot tell from the rule. It skips them, and counts them apart. */
export interface UndetectableMutant {
  readonly rule: string;
  /** Matches the change as the script prints it. An entry that matches none fails the script. */
  readonly change: RegExp;
  readonly reason: string;
}

const NEVER_EXACT = "Rounding keeps a quotient of two rates over 15 minutes off its exact threshold.";

export const UNDETECTABLE_MUTANTS: readonly UndetectableMutant[] = [
  {
    rule: "controller:stalewatch_reported:group",
    change: /^line 6: severity=~/,
    reason: "What is reported as critical holds back the warnings too.",
  },
  {
    rule: "job:stalewatch_frozen_cache:group",
    change: /^line 3: 360 /,
    reason: "For a longer wait, the alert is true without this rule. It matters only with a higher threshold.",
  },
  {
    rule: "job:stalewatch_silent_watches:group",
    change: /^line 3: >= /,
    reason: "The limit lies between two counts.",
  },
  {
    rule: "controller:stale_sync_skips:ratio1m",
    change: /^line 1: (?:>=|-1.00) /,
    reason: "The comparison only saves series: a share of 0 is below each threshold.",
  },
  { rule: "controller:stale_sync_skips:lasting", change: /^line 1: >= instead of >$/, reason: NEVER_EXACT },
  { rule: "StalewatchStaleSkips", change: /^line 8: >= /, reason: NEVER_EXACT },
  {
    rule: "cache:stale_sync_wait_seconds:max3m",
    change: /^line 1: (?:>=|-1.00) |^line 2: >= /,
    reason: "Without a wait, the mean is not a number, and loses the comparison. Of equal values, either may be taken.",
  },
  {
    rule: "job:consistency_wait_seconds:usual3m",
    change: /^line 1: (?:-?1.00|>=|24.0) |^line 2: (?:>=|-1.00) /,
    reason: "For a classic histogram, the series only holds the alert back, which has the same conditions.",
  },
  {
    rule: "job:consistency_wait_seconds:usual3m",
    change: /^line [34]: /,
    reason: "promtool 2.42 cannot load a native histogram.",
  },
  {
    rule: "StalewatchStaleReads",
    change: /^line 3: (?:>=|-1.00) /,
    reason: "The sum of a histogram does not grow without its count.",
  },
];
