export const UNDETECTABLE_MUTANTS: readonly UndetectableMutant[] = [
  {
    rule: "StalewatchControllerDown",
    change: /: (?:-1.00 instead of 0|2.40 instead of 3)$/,
    reason: "The scores are whole numbers, and only their order matters.",
  },
  {
    rule: "StalewatchControllerRestarting",
    change: /: 2.40 instead of 3$/,
    reason: "The number of restarts is a whole number.",
  },
  {
    rule: "instance:stalewatch_internal_read_wait:mean4m",
    change: /^line [34]: /,
    reason: "promtool 2.42 cannot load a native histogram.",
  },
  {
    rule: "instance:stalewatch_internal_read_wait:mean15m",
    change: /^line [34]: /,
    reason: "promtool 2.42 cannot load a native histogram.",
  },
];
