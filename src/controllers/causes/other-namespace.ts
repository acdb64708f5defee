import { kubectl } from "../../cluster/findings/index.ts";
import { isScopeCut } from "../../cluster/logs/index.ts";
import { namesSelection, type NamespaceScope, type Wait } from "../../cluster/profiles/index.ts";
import { instancesOf } from "../process/processes.ts";
import { settingThatExcludes } from "../process/scope.ts";
import { type AppsWorkload, kubectlKind } from "../process/workloads.ts";
import { type CauseEvidence, stateEvidence } from "./evidence.ts";
import type { ProgramFacts } from "./program.ts";

// Finds out whether objects are waiting because their controller doesn't watch their namespace. For example, an
// operator runs with `WATCH_NAMESPACE=ops`, and someone creates a Widget in `shop`. The limit can show in the pod
// template or in the log. Both are guesses, so a write in a supposedly excluded namespace overrules them.

/** After a rollout, the pod with the earlier settings may still reconcile for this long. */
const HANDOVER_MS = 2 * 60_000;
/** A word in the log which suggests that the program watches all namespaces. */
const ALL = /^(?:all|any|every|cluster-?wide|\w*all_namespaces)$/i;

/** Returns evidence if the program is limited to namespaces that contain none of the waiting objects. */
export function otherNamespace(waits: readonly Wait[], program: ProgramFacts, now: number): readonly CauseEvidence[] {
  return [...findLimitInSettings(waits, program, now), ...findLimitInLog(waits, program, now)];
}

/**
 * Looks for the watched namespaces in the log. It only accepts names that we know to be namespaces: the program's own,
 * or one that contains its objects.
 */
function findLimitInLog(waits: readonly Wait[], program: ProgramFacts, now: number): readonly CauseEvidence[] {
  const { log, process, pods, byType } = program;
  const { workload } = process;
  // Another instance may watch the other namespaces.
  if (typeof log !== "object" || !workload || waits.length === 0 || instancesOf(process).length > 1) return [];
  if (log.coveredFrom !== 0 || isScopeCut(log.scope)) return [];
  const words = new Set(log.scope.flatMap((line) => line.words));
  if (words.size === 0 || words.values().some((word) => ALL.test(word))) return [];
  if (waits.some(({ object: { metadata } }) => metadata.namespace === undefined || words.has(metadata.namespace)))
    return [];
  if (lastWriteIn(program, (namespace) => !words.has(namespace)) > (pods.startedAt ?? 0) + HANDOVER_MS) return [];
  const objects = [workload.object, ...byType.flatMap((one) => [...one.waits.objects()])];
  const known = new Set(objects.map(({ metadata }) => metadata.namespace));
  const said = log.scope.find((line) => line.namespaces.some((name) => known.has(name)));
  if (!said) return [];
  const listed = namespacesText(said.namespaces.filter((name) => known.has(name)));
  const text = `its log lists ${listed} as watched, but none of the namespaces with waiting objects`;
  const next = [
    {
      text: "Find the setting that lists the namespaces it watches. It may be in a ConfigMap.",
      command: describeCommand(workload),
    },
    { text: "If the waiting objects' namespace is missing from that setting, add it, or move the objects." },
  ];
  const evidence = stateEvidence("other-namespace", { cause: "other-namespace", text, next }, now);
  return [{ ...evidence, line: { text: said.text, isCause: true } }];
}

function findLimitInSettings(waits: readonly Wait[], program: ProgramFacts, now: number): readonly CauseEvidence[] {
  const { process } = program;
  const { workload } = process;
  const [scope, ...others] = waits.map(({ object }) => settingThatExcludes(process, object.metadata.namespace ?? ""));
  if (!workload || !scope || others.includes(undefined)) return [];
  const { setting, namespaces, isAmbiguous } = scope;
  const startedAt = program.pods.startedAt ?? Number.POSITIVE_INFINITY;
  if (isAmbiguous && mayHaveWrittenOutside(scope, program)) return [];
  // A reconcile disproves any setting. For example, a setting on another container means nothing to the program.
  const waitingIn = new Set(waits.map(({ object }) => object.metadata.namespace));
  const writtenAt = lastWriteIn(program, (namespace) => waitingIn.has(namespace));
  if (writtenAt > startedAt + HANDOVER_MS) return [];
  const where = namespacesText(namespaces);
  const read = { text: `Read ${setting} in its pod template.`, command: describeCommand(workload) };
  if (writtenAt > startedAt) {
    const caveat = `${setting} may limit it to ${where}, if the writes just after it started came from an earlier pod`;
    return [stateEvidence("possible-namespace", { text: caveat, next: [read] }, now)];
  }
  if (isAmbiguous && !namesSelection(setting)) {
    const caveat = `${setting} may limit it to ${where}, and it has reconciled nothing elsewhere since it started`;
    return [stateEvidence("possible-namespace", { text: caveat, next: [read] }, now)];
  }
  const fix = {
    text: `Move the objects, or change ${setting} in the workload's manifest. A restart won't help.`,
  };
  const text = `it ${isAmbiguous ? "probably " : ""}watches only ${where}, because of ${setting}`;
  return [stateEvidence("other-namespace", { cause: "other-namespace", text, next: [read, fix] }, now)];
}

function namespacesText(namespaces: readonly string[]): string {
  return `namespace${namespaces.length > 1 ? "s" : ""} ${namespaces.join(", ")}`;
}

function describeCommand(workload: AppsWorkload): string {
  return kubectl(workload.object)`describe ${kubectlKind(workload)}/${workload.object.metadata.name}`;
}

function mayHaveWrittenOutside({ namespaces }: NamespaceScope, program: ProgramFacts): boolean {
  const { startedAt } = program.pods;
  return startedAt === undefined || lastWriteIn(program, (namespace) => !namespaces.includes(namespace)) > startedAt;
}

/** Returns when the program last wrote to a reconciled object in such a namespace, or 0. */
function lastWriteIn({ byType }: ProgramFacts, includes: (namespace: string) => boolean): number {
  return byType
    .flatMap(({ waits }) => [...waits.objects()])
    .filter(
      ({ metadata: { namespace }, isReconciled }) => isReconciled && namespace !== undefined && includes(namespace),
    )
    .reduce((latest, { statusWrite, otherWrite }) => Math.max(latest, (statusWrite ?? otherWrite)?.at ?? 0), 0);
}
