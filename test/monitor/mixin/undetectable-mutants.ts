export const UNDETECTABLE_MUTANTS: readonly UndetectableMutant[] = [
  {
    rule: "instance:stalewatch_internal_read_wait_seconds:mean4m",
    change: /^line [78]: /,
    reason: "promtool 2.42 cannot load a native histogram.",
  },
  {
    rule: "instance:stalewatch_internal_read_wait_seconds:mean15m",
    change: /^line [78]: /,
    reason: "promtool 2.42 cannot load a native histogram.",
  },
];
