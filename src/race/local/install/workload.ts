// Chooses the container that the program replaces, and merges its arguments with the command line.
import { basename } from "node:path";
import { type Json, recordsIn } from "../../../runtime/base/index.ts";
import { fieldsAt } from "../../trial/index.ts";
import { clusterFlagsIn } from "./cluster-flags.ts";
import { badInstallation, readName, namespaceOf, textAt, wordsAt } from "./objects.ts";

export interface OperatorPod {
  /** `DEPLOYMENT/CONTAINER`, as `--workload` takes it. */
  readonly title: string;
  readonly namespace: string;
  /** A pod from the template of the Deployment. */
  readonly pod: Json;
  readonly container: Json;
}

const SHELL = /^(?:ba|da|a)?sh$/;

/** Returns the container that is `wanted`, or named like the program. Throws unless just one fits, or none exists and none is `wanted`. */
export function chooseWorkload(
  objects: readonly Json[],
  program: readonly string[],
  wanted: string | undefined,
): OperatorPod | undefined {
  const all = objects.filter(({ kind }) => kind === "Deployment").flatMap(workloadsIn);
  const named = all.filter(({ title }) => wanted === undefined || `${title}/`.startsWith(`${wanted}/`));
  const fitting = named.length > 1 ? named.filter((workload) => fitsProgram(workload, program)) : named;
  if (fitting.length === 1 || (all.length === 0 && wanted === undefined)) return fitting[0];
  const problem = named.length === 0 ? `has no workload ${wanted}` : "has several containers that the program may be";
  const titles = all.map(({ title }) => title).join(", ");
  throw badInstallation(
    `the installation ${problem}`,
    titles ? `pass --workload with one of ${titles}` : "remove --workload",
  );
}

function workloadsIn(deployment: Json): readonly OperatorPod[] {
  const template = fieldsAt(fieldsAt(deployment, "spec"), "template");
  const namespace = namespaceOf(deployment, "default");
  const metadata = { ...fieldsAt(template, "metadata"), name: `${readName(deployment)}-local`, namespace };
  const pod = { apiVersion: "v1", kind: "Pod", metadata, spec: template["spec"] };
  return recordsIn(fieldsAt(pod, "spec")["containers"]).map((container) => {
    return { title: `${readName(deployment)}/${textAt(container, "name")}`, namespace, pod, container };
  });
}

function fitsProgram({ container }: OperatorPod, program: readonly string[]): boolean {
  const image = basename(textAt(container, "image")).replace(/[:@].*/, "");
  const names = [textAt(container, "name"), image, basename(wordsAt(container, "command")[0] ?? "")];
  return program.some((word) => names.some((name) => `-${name}`.endsWith(`-${basename(word)}`)));
}

/** Returns the words of the container after its executable, or undefined if they are a script for a shell. */
export function containerArguments(container: Json, program: readonly string[]): readonly string[] | undefined {
  const command = wordsAt(container, "command");
  const words = [...command, ...wordsAt(container, "args")];
  // The entrypoint of an image, or one such as `tini --`, may run the first of `args`.
  const executables = command.length === 0 || command.at(-1) === "--" ? words.slice(0, command.length + 1) : command;
  const names = new Set(program.map((word) => basename(word)));
  const own = executables.findIndex((word) => !word.startsWith("-") && names.has(basename(word)));
  const rest = words.slice(own >= 0 ? own + 1 : Math.min(command.length, 1));
  return SHELL.test(basename(words[0] ?? "")) ? undefined : withoutRepeats(rest, program);
}

/** Leaves out the subcommands, files and flags that the command line has, and the flags for another cluster. */
function withoutRepeats(words: readonly string[], program: readonly string[]): readonly string[] {
  const flags = new Set([...clusterFlagsIn(words), ...program.flatMap((word) => flagName(word) ?? [])]);
  const names = new Set(program.map((word) => basename(word)));
  return words.filter((word, index) => {
    const previous = words[index - 1] ?? "";
    const flag = flagName(word) ?? (previous.includes("=") ? undefined : flagName(previous));
    return flag === undefined ? !names.has(basename(word)) : !flags.has(flag);
  });
}

function flagName(word: string): string | undefined {
  return /^--?([^=]+)/.exec(word)?.[1];
}
