import { formatDuration } from "../../library/base/index.ts";
import { DEFAULT_SUITE_DELAY_MS } from "../../race/suite/index.ts";
import { DEFAULT_DELAY_MS, DEFAULT_LATENESSES, type Lateness, LATENESSES } from "../../race/trial/index.ts";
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
    "file or folder with the manifests that install your controller. PROGRAM runs locally in place of the " +
      "controller's container, with that container's arguments, variables and mounted files",
  ),
  workload: flag(
    "--workload NAME[/CONTAINER]",
    "the Deployment or other workload in --install whose container PROGRAM replaces",
    text,
    {
      ...ONLY_FLAG,
      defaultHelp:
        "a Deployment's only container, or else the container whose name, image or command resembles PROGRAM",
    },
  ),
  typePaths: repeatable("--crd PATH", "file or folder with the CustomResourceDefinitions to install"),
  samplePaths: repeatable(
    "--apply PATH",
    "file or folder with sample objects for the controller to reconcile, which are applied in the order given",
  ),
  scenario: flag(
    "--scenario COMMAND",
    "shell command that makes your own changes to the test cluster in each run, after --apply. KUBECONFIG " +
      "points the command at that cluster",
    text,
    ONLY_FLAG,
  ),
  tests: toggle(
    "--tests",
    "run your envtest suite while watch events are delayed, instead of running a controller against sample " +
      "objects",
    {
      ...ONLY_FLAG,
      conflicts: ["install", "workload", "crd", "apply", "scenario", "try", "settle", "context"],
    },
  ),
  delayMs: flag("--delay DURATION", "how long to delay watch events, or the responses to writes", duration, {
    ...ONLY_FLAG,
    defaultHelp: `${formatDuration(DEFAULT_DELAY_MS)}, or ${formatDuration(DEFAULT_SUITE_DELAY_MS)} with --tests`,
  }),
  resource: flag("--resource TYPE", "delay only this resource type, such as pods", text, {
    ...ONLY_FLAG,
    defaultHelp: "each type that the controller watches, one at a time",
  }),
  latenesses: list(
    "--try KIND",
    "how to delay. 'late' delays each watch event. 'together' holds watch events and delivers them in one " +
      "burst. 'answers' delays the response to a write until after its watch event. If you select only 'late', " +
      "race also skips its extra scenarios, such as deleting and recreating the sample objects",
    oneOf(...LATENESSES),
    { ...ONLY_FLAG, default: DEFAULT_LATENESSES },
  ),
  settleMs: flag(
    "--settle DURATION",
    "how long the cluster must stay unchanged before the test moves on to its next step, such as applying the next " +
      "sample object",
    duration,
    {
      ...ONLY_FLAG,
      defaultHelp: "2s, or more if the controller starts slowly or resumes work after a pause, as with RequeueAfter",
    },
  ),
  context: flag(
    "--context NAME",
    "run the test in the existing cluster that this kubeconfig context points to. The test creates and deletes objects there",
    text,
    {
      ...ONLY_FLAG,
      defaultHelp:
        "a local kube-apiserver from KUBEBUILDER_ASSETS, or else the API server that is embedded in Stalewatch",
    },
  ),
  artifacts: flag(
    "--artifacts DIR",
    "folder for the controller's log and API writes from each run. Secret values are masked",
    text,
    ONLY_FLAG,
  ),
  accept: repeatable(
    "--accept PATTERN",
    "do not let a known race change the exit code. PATTERN matches the title of a difference in the report, " +
      "where * matches any text and [*] matches an asterisk, as in 'created pods/web-[*]'",
  ),
  ...outputFlags,
};
