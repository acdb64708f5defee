import type { DeepReadonly, Event, Pod } from "../../../runtime/kube/index.ts";
import type { ClusterView } from "../cluster/cluster-view.ts";
import { kubectl, type NextStep, quoted, readEvents } from "../../findings/index.ts";
import { latestFirst } from "./events.ts";

/** How a run of a container ended. */
export interface ContainerExit {
  readonly exitCode?: number;
  /** The kubelet's reason, such as `OOMKilled`. */
  readonly reason?: string;
}

/** Conventions of shells and container runtimes. A process that a signal ends has 128 plus its number. */
const EXIT_CODES: Readonly<Record<number, string>> = {
  126: "command is not executable",
  127: "command not found",
  130: "interrupted by SIGINT",
  132: "illegal instruction",
  134: "aborted by SIGABRT",
  135: "bus error",
  137: "killed by SIGKILL",
  139: "segmentation fault",
  141: "broken pipe",
  143: "stopped by SIGTERM",
};

const NOT_STARTED = "it could not start";

/** The kubelet makes up an exit code for these reasons. */
const NO_PROCESS: ReadonlyMap<string, string> = new Map([
  ["StartError", NOT_STARTED],
  ["ContainerCannotRun", NOT_STARTED],
  ["ContainerStatusUnknown", "the kubelet has lost it"],
]);

/** Completes "Container main …", for a run that has failed. `words` is the message of an event that `explainsExit`. */
export function describeExit({ exitCode = 0, reason = "" }: ContainerExit, words = ""): string {
  const [, file] = MISSING_FILE.exec(words) ?? [];
  if (file && hasNeverRun({ reason })) return `could not start: its image has no ${quoted(file)}`;
  const probe = failedProbe({ exitCode, reason }, words);
  if (probe) return `was killed because it failed its ${probe}`;
  if (reason === "OOMKilled") return `ran out of memory (exit code ${exitCode})`;
  return `exited with code ${exitCode} (${NO_PROCESS.get(reason) ?? EXIT_CODES[exitCode] ?? "application error"})`;
}

const MISSING_FILE = /exec: "([^"]+)": .*(?:no such file|not found)/;
const FAILED_PROBE = /^(?:Init c|C)ontainer \S+ failed ((?:liveness|startup) probe)/;

/** Whether only an event can say why the container ended: it never ran, or a signal stopped it. */
export function needsWords(exit: ContainerExit): boolean {
  return hasNeverRun(exit) || isSignaled(exit);
}

export function explainsExit({ message = "" }: DeepReadonly<Event>): boolean {
  return MISSING_FILE.test(message) || FAILED_PROBE.test(message);
}

/** Returns the `words` for a container of a pod that still exists. May need a lookup. */
export function wordsAboutExit(pod: DeepReadonly<Pod>, exit: ContainerExit, cluster: ClusterView): string | undefined {
  return needsWords(exit) ? cluster.eventsAbout(pod)?.filter(explainsExit).sort(latestFirst)[0]?.message : undefined;
}

function isSignaled({ exitCode, reason }: ContainerExit): boolean {
  return reason !== "OOMKilled" && (exitCode === 137 || exitCode === 143);
}

function failedProbe(exit: ContainerExit, words: string): string | undefined {
  return isSignaled(exit) ? FAILED_PROBE.exec(words)?.[1] : undefined;
}

export function hasNeverRun({ reason = "" }: ContainerExit): boolean {
  return NO_PROCESS.get(reason) === NOT_STARTED;
}

/** Whether the container's log can say why it ended. */
export function hasTellingLog({ reason = "" }: ContainerExit): boolean {
  return reason !== "OOMKilled" && !NO_PROCESS.has(reason);
}

/** Returns what to do about a failed run of a container. `previous`: the container has started again since then, or waits for that. */
export function stepsAfterExit(
  pod: DeepReadonly<Pod>,
  container: string,
  exit: ContainerExit,
  previous: boolean,
  words = "",
): readonly NextStep[] {
  const { name } = pod.metadata;
  const probe = failedProbe(exit, words);
  if (probe) return [{ ...readEvents("Pod", pod), text: `Correct or remove the ${probe} where the Job comes from.` }];
  if (hasTellingLog(exit)) {
    const command = kubectl(pod)`logs ${name} -c ${container} --tail=50`;
    const text = "Read the log of the failed container.";
    return [{ text, command: previous ? `${command} --previous` : command }, readEvents("Pod", pod)];
  }
  const text =
    exit.reason === "OOMKilled"
      ? "Read the container's memory limit, and raise it where the Job comes from."
      : "Read the container's last state, and check its command and its image.";
  return [{ ...readEvents("Pod", pod), text }];
}
