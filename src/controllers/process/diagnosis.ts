// Explains a silent controller by the state of its Lease and its workload.
//
// If objects are waiting and the Deployment has no ready pod, that's the cause, and the next steps lead to the pods. If
// the Lease is still being renewed, the process is alive, and we use whatever its own metrics show.
import { compareText, oneLine, pluralize } from "../../library/base/index.ts";
import { type DeepReadonly, keyOf, type KubeObject } from "../../library/kube/index.ts";
import { type NextStep, rfc3339, shell } from "../../cluster/findings/index.ts";
import type { ControllerCause } from "../report.ts";
import type { ControllerProcess } from "./processes.ts";
import { nameOfWorkload, restartStep, kubectlKind, type AppsWorkload } from "./workloads.ts";

/** Why a process does not respond, as far as that is known. */
export interface ProcessDiagnosis {
  readonly cause: ControllerCause | null;
  /** A clause to append to the message about the waiting objects. May be empty. */
  readonly remark: string;
  readonly next: readonly NextStep[];
}

/** Returns the cause and next steps that follow from the Lease and the workload. `inside` is what the process's own metrics show. */
export function diagnose(process: ControllerProcess, inside: ProcessDiagnosis | undefined): ProcessDiagnosis {
  const { state, lease, workload } = process;
  const steps = workload && workload.object.replicas !== 0 ? suggestWorkloadSteps(workload) : [];
  if (state === "uninstalled") return { cause: "not-installed", remark: ": it was uninstalled", next: [] };
  if (state === "scaled-to-zero" && workload)
    return {
      cause: state,
      remark: `: ${nameOfWorkload(workload)} is scaled to zero${guessRemark(process.link)}`,
      next: [],
    };
  if (state === "no-leader" || state === "not-running") {
    const namespace = (workload?.object ?? lease)?.metadata.namespace ?? "";
    const check = { text: "Check that its pods are running.", command: shell`kubectl -n ${namespace} get pods` };
    return { cause: state, remark: `: ${describeStop(process)}`, next: [check, ...steps] };
  }
  const remark = state === "leading" ? ", although its lease is still being renewed" : "";
  return { cause: null, remark, ...inside, next: [...(inside?.next ?? []), ...steps] };
}

/** Says that the workload has no ready pod, or else that the Lease has no leader, in a sentence without a full stop. */
export function describeStop({ lease, workload, link }: ControllerProcess): string {
  const noLeader = lease ? `Lease ${keyOf(lease.metadata)} has no leader` : "";
  const fact = workload?.object.downSince === undefined ? noLeader : `${nameOfWorkload(workload)} has no ready pod`;
  return `${fact}${guessRemark(link)}`;
}

function guessRemark(link: ControllerProcess["link"]): string {
  return link?.isGuess ? " (workload guessed from its name)" : "";
}

/** Describes the Lease and the workload, and how they were found. One line per fact. */
export function processFacts({ state, lease, workload, link }: ControllerProcess): readonly string[] {
  const lines = [];
  if (lease) {
    const { holderIdentity: holder, renewTime = "never" } = lease.spec;
    const how =
      state === "leading" ? `is renewed by ${holder}` : `was last renewed at ${renewTime.replace(/\.\d+/, "")}`;
    lines.push(`Lease ${keyOf(lease.metadata)} ${how}`);
  }
  if (workload) {
    const { replicas = 1, downSince } = workload.object;
    const down = downSince === undefined ? "" : `, and none has been ready since ${rfc3339(downSince)}`;
    lines.push(`${nameOfWorkload(workload)} wants ${pluralize(replicas, "pod")}${down}`);
  }
  if (link && link.reasons.length > 0) {
    const reasons = `it ${link.reasons.join(", and ")}`;
    lines.push(link.isGuess ? `The workload is a guess: ${reasons}` : `This is its workload: ${reasons}`);
  } else if (link && link.candidates.length > 0)
    lines.push(`Workload unknown: it may be ${candidateNames(link.candidates)}`);
  if (lines.length > 0) return lines.map(oneLine);
  return [link ? "Workload unknown: no Lease or workload matches" : "No Lease or workload was found for it"];
}

const SHOWN_CANDIDATES = 5;

function candidateNames(workloads: readonly AppsWorkload[]): string {
  const names = workloads.map(nameOfWorkload).toSorted(compareText);
  const more = names.length - SHOWN_CANDIDATES;
  return [...names.slice(0, SHOWN_CANDIDATES), ...(more > 0 ? [`${more} more`] : [])].join(" or ");
}

/** Returns the Lease and the workload. Annotations on these can silence the controller. */
export function objectsOf({ lease, workload }: ControllerProcess): readonly DeepReadonly<KubeObject>[] {
  return [lease ?? [], workload?.object ?? []].flat();
}

function suggestWorkloadSteps(workload: AppsWorkload): readonly NextStep[] {
  const { metadata, downSince } = workload.object;
  const { namespace = "", name } = metadata;
  const type = kubectlKind(workload);
  const log = shell`kubectl -n ${namespace} logs ${type}/${name} --tail=100`;
  if (downSince !== undefined) {
    const describe = shell`kubectl -n ${namespace} describe ${type}/${name}`;
    return [
      { text: "If a pod is crashing, read the log from its last run.", command: `${log} --previous` },
      { text: "If there is no pod, find out why.", command: describe },
    ];
  }
  return [{ text: "Read its log.", command: log }, restartStep(workload, "If it is running but doing nothing")];
}
