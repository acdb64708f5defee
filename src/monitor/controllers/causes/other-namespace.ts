import { kubectl } from "../../findings/index.ts";
import { namesSelection, type NamespaceScope, type Wait } from "../../profiles/index.ts";
import { settingThatExcludes } from "../process/scope.ts";
import { kubectlKind } from "../process/workloads.ts";
import { type CauseEvidence, stateEvidence } from "./evidence.ts";
import type { ProgramFacts } from "./program.ts";

/** Returns evidence if a setting of the program limits it to namespaces that contain none of the waiting objects. */
export function otherNamespace(waits: readonly Wait[], program: ProgramFacts, now: number): readonly CauseEvidence[] {
  const { process } = program;
  const { workload } = process;
  const [scope, ...others] = waits.map(({ object }) => settingThatExcludes(process, object.metadata.namespace ?? ""));
  if (!workload || !scope || others.includes(undefined)) return [];
  const { setting, namespaces, isAmbiguous } = scope;
  if (isAmbiguous && mayHaveAnsweredOutside(scope, program)) return [];
  const where = `namespace${namespaces.length > 1 ? "s" : ""} ${namespaces.join(", ")}`;
  const command = kubectl(workload.object)`describe ${kubectlKind(workload)}/${workload.object.metadata.name}`;
  const read = { text: `Read ${setting} in its pod template.`, command };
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

function mayHaveAnsweredOutside(
  { namespaces }: NamespaceScope,
  { byType, pods: { startedAt } }: ProgramFacts,
): boolean {
  if (startedAt === undefined) return true;
  const objects = byType.flatMap(({ waits }) => [...waits.objects()]);
  return objects.some(
    ({ metadata: { namespace }, isReconciled, statusWrite, otherWrite }) =>
      namespace !== undefined &&
      !namespaces.includes(namespace) &&
      isReconciled &&
      ((statusWrite ?? otherWrite)?.at ?? 0) > startedAt,
  );
}
