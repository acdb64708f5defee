// Explains what Helm left behind after a hook failed, and what to do before the next upgrade.
//
// Suppose that a migration hook's delete policy is only `hook-succeeded`. The failed Job stays, so even a corrected
// upgrade would fail because its name is taken. We print the command that deletes it, but never run it.
import type { DeepReadonly, Job } from "../../../library/kube/index.ts";
import { changes, type NextStep, shell, shellQuoted } from "../../../cluster/findings/index.ts";
import { annotationNames } from "../../../cluster/objects/index.ts";
import type { ClusterSettings } from "../../flags/common.ts";
import { isBlocked } from "../report.ts";
import type { JobState } from "../steps.ts";
import { RELEASE_ANNOTATION } from "./ownership.ts";
import type { HelmCall } from "./programs.ts";

const DELETE_POLICY = "helm.sh/hook-delete-policy";

const AFTER_INSTALL: NextStep = {
  text: "The failed release keeps its name, unless Helm has removed it. helm upgrade --install works, but skips the pre-install and post-install hooks. To run those, uninstall the release first.",
};

/**
 * Whether Helm handles SIGTERM gracefully. Its other subcommands die before they can record that their operation ended.
 */
export function catchesSigterm({ subcommand }: HelmCall): boolean {
  return subcommand === "install" || subcommand === "upgrade";
}

export interface HelmFailure {
  readonly helm: HelmCall;
  /** The release's namespace. A hook can be in a different one. */
  readonly namespace: string;
  /** The Jobs of this call, after Helm has ended. */
  readonly jobs: readonly JobState[];
  readonly connection: ClusterSettings;
}

/** Returns what has to happen before a corrected upgrade can work. The commands select the cluster as Helm did, without credentials. */
export function stepsAfterFailure({ helm, namespace, jobs, connection }: HelmFailure): readonly NextStep[] {
  const { kubeconfig, context, server } = connection;
  const kubeFlags = { kubeconfig, context, server };
  const helmFlags = { kubeconfig, "kube-context": context, "kube-apiserver": server };
  const deletions = jobs.flatMap((state) => {
    if (!state.job || !blocksNextUpgrade(state.job, state)) return [];
    return changes.deleteJob(state.job, `Helm cannot replace Job ${state.name}. If the chart still uses that name`);
  });
  const badEvents = jobs.flatMap(({ job, outcome }) => (job && outcome !== "succeeded" ? eventsOf(job) : []));
  const steps = badEvents.length > 0 ? releaseSteps(helm, namespace, badEvents) : [];
  return [...deletions.map((step) => withFlags(step, kubeFlags)), ...steps.map((step) => withFlags(step, helmFlags))];
}

/** Such as `pre-upgrade`. Empty unless the Job is a hook. */
function eventsOf({ metadata }: DeepReadonly<Job>): readonly string[] {
  return listIn(metadata.annotations?.[annotationNames.helmHook]) ?? [];
}

function listIn(annotation: string | undefined): readonly string[] | undefined {
  return annotation?.split(",").map((word) => word.trim().toLowerCase());
}

function blocksNextUpgrade(job: DeepReadonly<Job>, state: JobState): boolean {
  const { annotations = {}, generateName } = job.metadata;
  if (state.isGone || generateName) return false;
  // A Job's pod template is immutable, so Helm can't fix one that can't succeed.
  if (!(annotationNames.helmHook in annotations))
    return RELEASE_ANNOTATION in annotations && (state.outcome === "failed" || isBlocked(state));
  // Without the annotation, the policy is before-hook-creation.
  return listIn(annotations[DELETE_POLICY])?.includes("before-hook-creation") === false;
}

/** Helm doesn't record a failed rollback or uninstall hook, so the release stays stuck in that operation's state. */
function releaseSteps(helm: HelmCall, namespace: string, badEvents: readonly string[]): readonly NextStep[] {
  const { subcommand, release: name, revision } = helm;
  const isOnlyForInstall = badEvents.every((event) => event.endsWith("-install"));
  if (subcommand === "install" || isOnlyForInstall) return [AFTER_INSTALL];
  if (name === undefined) return [];
  const release = { name, namespace };
  const look = (state: string): NextStep => ({
    text: `Check whether the release is still ${state}. If so, Helm refuses every upgrade.`,
    command: shell`helm -n ${namespace} history ${name}`,
  });
  if (subcommand === "rollback") return [look("pending-rollback"), changes.rollBackWithoutHooks(release, revision)];
  if (subcommand === "uninstall") return [look("uninstalling"), changes.uninstallWithoutHooks(release)];
  return [];
}

function withFlags(step: NextStep, flags: Readonly<Record<string, string | undefined>>): NextStep {
  if (step.command === undefined) return step;
  const words = Object.entries(flags).flatMap(([name, value]) => (value ? `--${name}=${shellQuoted(value)}` : []));
  return { ...step, command: [step.command, ...words].join(" ") };
}
