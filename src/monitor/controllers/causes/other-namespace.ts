import { kubectl } from "../../findings/index.ts";
import { namesSelection, type NamespaceScope, type Wait } from "../../profiles/index.ts";
import { settingThatExcludes } from "../process/scope.ts";
import { kubectlKind } from "../process/workloads.ts";
import { type CauseEvidence, stateEvidence } from "./evidence.ts";
import type { ProgramFacts } from "./program.ts";

/** After a rollout, the pod with the earlier settings may still answer for this long. */
const HANDOVER_MS = 2 * 60_000;

/** Returns evidence if a setting of the program limits it to namespaces that contain none of the waiting objects. */
export function otherNamespace(waits: readonly Wait[], program: ProgramFacts, now: number): readonly CauseEvidence[] {
  const { process } = program;
  const { workload } = process;
  const [scope, ...others] = waits.map(({ object }) => settingThatExcludes(process, object.metadata.namespace ?? ""));
  if (!workload || !scope || others.includes(undefined)) return [];
  const { setting, namespaces, isAmbiguous } = scope;
  const startedAt = program.pods.startedAt ?? Number.POSITIVE_INFINITY;
  if (isAmbiguous && mayHaveAnsweredOutside(scope, program)) return [];
  // An answer refutes any setting. That of another container, for example, means nothing to the program.
  const ofWaits = new Set(waits.map(({ object }) => object.metadata.namespace));
  const answeredAt = lastAnswerIn(program, (namespace) => ofWaits.has(namespace));
  if (answeredAt > startedAt + HANDOVER_MS) return [];
  const where = `namespace${namespaces.length > 1 ? "s" : ""} ${namespaces.join(", ")}`;
  const command = kubectl(workload.object)`describe ${kubectlKind(workload)}/${workload.object.metadata.name}`;
  const read = { text: `Read ${setting} in its pod template.`, command };
  if (answeredAt > startedAt) {
    const doubt = `${setting} may limit it to ${where}, if the answers right after its start came from an earlier pod`;
    return [stateEvidence("possible-namespace", { text: doubt, next: [read] }, now)];
  }
  if (isAmbiguous && !namesSelection(setting)) {
    const doubt = `${setting} may limit it to ${where}, and it has answered nothing elsewhere since its start`;
    return [stateEvidence("possible-namespace", { text: doubt, next: [read] }, now)];
  }
  const cure = {
    text: `Move the objects, or change ${setting} where the workload comes from. A restart does not help.`,
  };
  const text = `it ${isAmbiguous ? "probably " : ""}watches only ${where}, because of ${setting}`;
  return [stateEvidence("other-namespace", { cause: "other-namespace", text, next: [read, cure] }, now)];
}

function mayHaveAnsweredOutside({ namespaces }: NamespaceScope, program: ProgramFacts): boolean {
  const { startedAt } = program.pods;
  return startedAt === undefined || lastAnswerIn(program, (namespace) => !namespaces.includes(namespace)) > startedAt;
}

/** Returns when the program last wrote to a reconciled object in such a namespace, or 0. */
function lastAnswerIn({ byType }: ProgramFacts, includes: (namespace: string) => boolean): number {
  return byType
    .flatMap(({ waits }) => [...waits.objects()])
    .filter(
      ({ metadata: { namespace }, isReconciled }) => isReconciled && namespace !== undefined && includes(namespace),
    )
    .reduce((latest, { statusWrite, otherWrite }) => Math.max(latest, (statusWrite ?? otherWrite)?.at ?? 0), 0);
}
