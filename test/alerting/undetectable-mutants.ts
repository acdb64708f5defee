export const UNDETECTABLE_MUTANTS: readonly UndetectableMutant[] = [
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
