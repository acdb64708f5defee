// Chooses the container that the user's program replaces, and merges its arguments with the command line.
//
// A chart may have an operator, a database and a migration Job. We try a series of guesses, and take the first that
// leaves exactly one container: the only Deployment, then one that fits the program, and finally one whose roles look
// like a controller's. If several Deployments remain, the user has to pass --workload.
import { basename } from "node:path";
import { isRecord, type Json, recordsIn } from "../../../library/base/index.ts";
import { fieldsAt } from "../../trial/index.ts";
import { clusterFlagsIn } from "./cluster-flags.ts";
import { badInstallation, readName, namespaceOf, textAt, valueAt, wordsAt } from "./objects.ts";
import { isOfBundle } from "./olm.ts";
import { fitsProgram, sharesWord } from "./program-name.ts";
import { mayBeController, mayWrite, subjectsFor } from "./roles.ts";

export interface OperatorPod {
  /** `NAME/CONTAINER`, as `--workload` takes it. */
  readonly title: string;
  readonly namespace: string;
  /** The object that has the pod template, such as a Deployment. */
  readonly owner: Json;
  /** A pod from that template. */
  readonly pod: Json;
  readonly container: Json;
}

/** What the trial knows about the container to replace. */
export interface WorkloadHints {
  readonly program: readonly string[];
  /** The value of `--workload`. */
  readonly wanted: string | undefined;
  readonly hasCustomTypes: boolean;
}

const SHELL = /^(?:ba|da|a)?sh$/;

/**
 * Returns the `wanted` container, or else the one that the program most likely stands in for. Throws if nothing has the
 * `wanted` name, or if that name or the Deployments leave several candidates.
 */
export function chooseWorkload(
  objects: readonly Json[],
  { program, wanted, hasCustomTypes }: WorkloadHints,
  namespace: string = "default",
): OperatorPod | undefined {
  const all = workloadsIn(objects, namespace);
  const named = all.filter(({ title }) => wanted === undefined || `${title}/`.startsWith(`${wanted}/`));
  const deployments = named.filter(({ owner }) => owner["kind"] === "Deployment" && !isOfBundle(owner));
  const possible = wanted === undefined ? named.filter(keepsRunning) : named;
  const fitting = (some: readonly OperatorPod[]): readonly OperatorPod[] =>
    some.filter((workload) => fitsProgram(workload.container, program));
  const withRole = possible.filter(({ owner, pod }) => isOfBundle(owner) || subjectsFor(objects, pod).length > 0);
  const areControllers = withRole.every(
    ({ owner, pod }) => isOfBundle(owner) || mayBeController(objects, pod, hasCustomTypes),
  );
  const hasDeployment = deployments.length > 0;
  // A database may be the only Deployment, while the operator is a StatefulSet.
  const controllers = withRole.filter(({ pod }) => hasCustomTypes && mayBeController(objects, pod, true));
  const areBystanders = controllers.length > 0 && !controllers.some((workload) => deployments.includes(workload));
  const insteadOfBystanders = areBystanders ? controllers : [];
  const onlyControllers = areControllers ? withRole : [];
  const rankings = [
    areBystanders ? [] : deployments,
    fitting(deployments),
    deployments.filter(({ container }) => sharesWord(container, program)),
    fitting(possible),
    wanted === undefined ? [] : named,
    hasDeployment ? insteadOfBystanders : onlyControllers,
  ];
  const [chosen] = rankings.find(({ length }) => length === 1) ?? [];
  if (chosen || (!hasDeployment && wanted === undefined)) return chosen;
  const problem =
    named.length === 0 ? `has no workload ${wanted}` : "has several containers that could be the controller";
  throw badInstallation(`the installation ${problem}`, workloadAdvice(all) ?? "remove --workload");
}

/**
 * Returns the containers whose roles would let them act as a controller. If we replace none of them, the program may be
 * running without the arguments that it needs.
 */
export function candidatesAmong(all: readonly OperatorPod[], objects: readonly Json[]): readonly OperatorPod[] {
  return all.filter(keepsRunning).filter(({ owner, pod }) => isOfBundle(owner) || mayWrite(objects, pod));
}

export function workloadAdvice(all: readonly OperatorPod[]): string | undefined {
  const lasting = all.filter(keepsRunning);
  const titles = (lasting.length > 0 ? lasting : all).map(({ title }) => title).join(", ");
  return titles ? `pass --workload with one of ${titles}` : undefined;
}

/** Returns each container of each pod template. An object without a namespace is in `fallback`. */
export function workloadsIn(objects: readonly Json[], fallback: string): readonly OperatorPod[] {
  // The Deployments of a bundle are among the objects, and a schema only describes pods.
  const owners = objects.filter(({ kind }) => kind !== "ClusterServiceVersion" && kind !== "CustomResourceDefinition");
  return owners.flatMap((owner) =>
    templatesIn(owner).flatMap((template) => {
      const namespace = namespaceOf(owner, fallback);
      const pod = podFrom(template, owner, namespace);
      return recordsIn(valueAt(pod, "spec", "containers")).map((container) => {
        return { title: `${readName(owner)}/${textAt(container, "name")}`, namespace, owner, pod, container };
      });
    }),
  );
}

function templatesIn(value: unknown): readonly Json[] {
  if (Array.isArray(value)) return value.flatMap(templatesIn);
  if (!isRecord(value)) return [];
  return Array.isArray(valueAt(value, "spec", "containers")) ? [value] : Object.values(value).flatMap(templatesIn);
}

function podFrom(template: Json, owner: Json, namespace: string): Json {
  const metadata = { ...fieldsAt(template, "metadata"), name: `${readName(owner)}-local`, namespace };
  const spec = fieldsAt(template, "spec");
  if (owner["kind"] !== "StatefulSet") return { apiVersion: "v1", kind: "Pod", metadata, spec };
  const labels = { ...fieldsAt(metadata, "labels"), "apps.kubernetes.io/pod-index": "0" };
  const claims = recordsIn(valueAt(owner, "spec", "volumeClaimTemplates")).map(readName);
  const others = recordsIn(spec["volumes"]).filter((volume) => !claims.includes(textAt(volume, "name")));
  const volumes = [...others, ...claims.map((name) => ({ name, emptyDir: {} }))];
  return { apiVersion: "v1", kind: "Pod", metadata: { ...metadata, labels }, spec: { ...spec, volumes } };
}

/** Rules out Jobs, which often use the operator's own image. */
function keepsRunning({ pod }: OperatorPod): boolean {
  return (valueAt(pod, "spec", "restartPolicy") ?? "Always") === "Always";
}

/** Returns the words of the container after its executable, or undefined if they are a script for a shell. */
export function containerArguments(container: Json, program: readonly string[]): readonly string[] | undefined {
  const command = wordsAt(container, "command");
  const words = [...command, ...wordsAt(container, "args")];
  // The entrypoint of an image, or one such as `tini --`, may run the first of `args`.
  const executables = command.length === 0 || command.at(-1) === "--" ? words.slice(0, command.length + 1) : command;
  const names = new Set(program.map((word) => basename(word)));
  const own = executables.findIndex(
    (word) => isStartScript(word, container) || (!word.startsWith("-") && names.has(basename(word))),
  );
  const rest = words.slice(own >= 0 ? own + 1 : Math.min(command.length, 1));
  return SHELL.test(basename(words[0] ?? "")) ? undefined : withoutRepeats(rest, program);
}

/** Whether the first of `args` is a script of the image, which would start the program. */
function isStartScript(word: string, container: Json): boolean {
  const mounts = recordsIn(container["volumeMounts"]).map((mount) => textAt(mount, "mountPath"));
  const isFirst = wordsAt(container, "command").length === 0 && word === wordsAt(container, "args")[0];
  return isFirst && /^\/.*\.sh$/.test(word) && !mounts.some((path) => word.startsWith(path));
}

/**
 * Drops the subcommands, files and flags that the user's command line already has, and flags that select another
 * cluster.
 */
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
