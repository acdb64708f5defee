import { formatDuration } from "../../runtime/base/index.ts";
import { DEFAULT_SUITE_DELAY_MS } from "../../race/suite/index.ts";
import { DEFAULT_DELAY_MS, type Lateness, LATENESSES } from "../../race/trial/index.ts";
import { duration, flag, type Flag, type Flags, list, oneOf, text, toggle } from "../flags/definition.ts";
import { outputFlags, type OutputSettings } from "../output.ts";

export interface RaceSettings extends OutputSettings {
  readonly tests: boolean;
  readonly installPaths: readonly string[];
  readonly workload?: string;
  readonly typePaths: readonly string[];
  readonly samplePaths: readonly string[];
  readonly scenario?: string;
  readonly delayMs?: number;
  readonly resource?: string;
  readonly latenesses: readonly Lateness[];
  readonly settleMs?: number;
  readonly context?: string;
  readonly artifacts?: string;
  readonly accept: readonly string[];
}

/** The command writes to a cluster, so no variable and no file may choose one. */
const ONLY_FLAG = { only: "flag" } as const;

/** A comma is part of the value. */
function repeatable(usage: string, help: string): Flag<readonly string[]> {
  return list(usage, `${help}; repeatable`, text, { ...ONLY_FLAG, split: (value) => [value] });
}

export const raceFlags: Flags<RaceSettings> = {
  installPaths: repeatable(
    "--install PATH",
    "manifests to apply before the program starts, which replaces one of their containers",
  ),
  workload: flag(
    "--workload NAME[/CONTAINER]",
    "the Deployment or other workload of --install that the program replaces",
    text,
    {
      ...ONLY_FLAG,
      defaultHelp: "the one that fits the program's name",
    },
  ),
  typePaths: repeatable("--crd PATH", "file or folder with the CustomResourceDefinitions to install"),
  samplePaths: repeatable("--apply PATH", "file or folder with samples, which are applied in this order"),
  scenario: flag("--scenario COMMAND", "shell command that changes the cluster, with KUBECONFIG set", text, ONLY_FLAG),
  tests: toggle("--tests", "run the project's envtest suite with late events, instead of a program with samples", {
    ...ONLY_FLAG,
    conflicts: ["install", "workload", "crd", "apply", "scenario", "try", "settle", "context"],
  }),
  delayMs: flag("--delay DURATION", "how late the events or answers arrive", duration, {
    ...ONLY_FLAG,
    defaultHelp: `${formatDuration(DEFAULT_DELAY_MS)}, or ${formatDuration(DEFAULT_SUITE_DELAY_MS)} with --tests`,
  }),
  resource: flag("--resource TYPE", "delay only this type, such as pods", text, {
    ...ONLY_FLAG,
    defaultHelp: "each watched type in turn",
  }),
  latenesses: list(
    "--try KIND",
    "kinds of lateness: late events, events together, and late answers to writes; late alone also leaves out the further scenarios",
    oneOf(...LATENESSES),
    { ...ONLY_FLAG, default: LATENESSES },
  ),
  settleMs: flag("--settle DURATION", "how long nothing must change for a step to end", duration, {
    ...ONLY_FLAG,
    defaultHelp: "2s, or more if the program starts slowly or continues after pauses",
  }),
  context: flag("--context NAME", "kubeconfig context of an existing cluster to write to", text, {
    ...ONLY_FLAG,
    defaultHelp: "an API server from KUBEBUILDER_ASSETS, or else the embedded one",
  }),
  artifacts: flag("--artifacts DIR", "folder that gets the masked log and the writes of each run", text, ONLY_FLAG),
  accept: repeatable("--accept PATTERN", "known race that does not change the exit code, such as 'created pods/web-*'"),
  ...outputFlags,
};
