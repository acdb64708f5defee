import type { ContainerStatus, DeepReadonly, KubeObject, Pod, PodContainer } from "../../../runtime/kube/index.ts";
import { CONTAINERS } from "../causes/containers.ts";
import { stepsByRules } from "../causes/rule.ts";
import type { ClusterView, ContainerExit } from "../cluster/cluster-view.ts";
import {
  kubectl,
  type NextStep,
  printObject,
  quoted,
  type RawFinding,
  readEvents,
  shell,
  showEvents,
} from "../../findings/index.ts";
import { gistOf } from "./events.ts";
import { containerOf } from "./pod.ts";
import { fatalCheckIn, storyOf, whyKilled, whyNotStarted } from "./story.ts";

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

/** A rule with the action `RestartAllContainers` has matched, maybe for another container. */
const RESTARTING_ALL = "RestartingAllContainers";

/** The kubelet makes up an exit code for these reasons. */
const NO_PROCESS: ReadonlyMap<string, string> = new Map([
  ["StartError", NOT_STARTED],
  ["ContainerCannotRun", NOT_STARTED],
  ["ContainerStatusUnknown", "the kubelet has lost it"],
  [RESTARTING_ALL, "a rule restarts all containers of its pod"],
]);

type Terminated = NonNullable<NonNullable<DeepReadonly<ContainerStatus>["state"]>["terminated"]>;

export function exitOf(pod: DeepReadonly<Pod>, container: string, ended: Terminated): ContainerExit {
  const { exitCode = 0, reason = "", startedAt = "", message } = ended;
  const spec = containerOf(pod, container);
  const memory = spec?.resources?.limits?.["memory"];
  const startedMs = Date.parse(startedAt);
  return {
    exitCode,
    reason: quoted(reason),
    ...(startedMs > 0 && { startedMs }),
    ...(memory !== undefined && { memoryLimit: quoted(memory) }),
    ...(spec && hasFatalCheck(spec) && { isProbed: true }),
    ...(hasNeverRun({ reason }) && { startError: gistOf(message) }),
  };
}

function hasFatalCheck({ livenessProbe, startupProbe, lifecycle }: DeepReadonly<PodContainer>): boolean {
  return (livenessProbe ?? startupProbe ?? lifecycle?.postStart) !== undefined;
}

/** Completes "Container main …", for a run that has failed. `words` is what an event says about its end. */
export function describeExit(exit: ContainerExit, words = ""): string {
  const { exitCode = 0, reason = "", startError = "" } = exit;
  if (hasNeverRun(exit) && (words || startError)) return `could not start: ${startProblem(words || startError)}`;
  if (isRemovedByRule(exit)) return `was removed because ${NO_PROCESS.get(reason)}`;
  if (isLostByRuntime(exit)) return `was lost, as after a restart of its node (exit code ${exitCode})`;
  const check = failedCheck(exit, words);
  if (check) return `was killed because it failed its ${check}`;
  if (reason === "OOMKilled") return `ran out of memory${limitClause(exit)} (exit code ${exitCode})`;
  return `exited with code ${exitCode} (${NO_PROCESS.get(reason) ?? EXIT_CODES[exitCode] ?? "application error"})`;
}

function limitClause({ memoryLimit }: ContainerExit): string {
  return memoryLimit === undefined ? "" : ` with a limit of ${memoryLimit}`;
}

/** As runc and crun report it. */
const MISSING_FILE = /exec: "([^"]+)": .*(?:no such file|not found)|executable file `([^`]+)` not found/;

/** Returns the command that an image lacks, if the error of the container runtime is about that. */
export function missingExecutableIn(error: string): string | undefined {
  const [, ofRunc, ofCrun] = MISSING_FILE.exec(error) ?? [];
  return ofRunc ?? ofCrun;
}

/** Each layer of the container runtime says that it has failed, before the innermost says why. */
const LAYERS = /^.*(?:unable to start container process|starting container process caused|OCI runtime \w+ failed):? /;

function startProblem(error: string): string {
  const file = missingExecutableIn(error);
  if (file) return `its image has no executable ${quoted(file)}`;
  return gistOf(error.replace(LAYERS, "").replace(/: unknown$/, ""));
}

/** Whether only an event can say why the container ended: it never ran, or the kubelet may have stopped it. */
export function needsWords(exit: ContainerExit): boolean {
  return hasNeverRun(exit) || mayBeKilled(exit);
}

/** Returns the `words` for a container of a pod that still exists. May need a lookup. */
export function wordsAboutExit(
  { pod, container, exit }: FailedRun,
  cluster: Pick<ClusterView, "eventsAbout">,
): string | undefined {
  if (!needsWords(exit)) return undefined;
  const story = storyOf(pod, cluster.eventsAbout(pod));
  if (hasNeverRun(exit)) return whyNotStarted(story, container)?.message;
  const kill = whyKilled(story, container);
  // Any other code may be the container's own, so the kill must belong to this run.
  return kill && (isSignaled(exit) || kill.atMs >= (exit.startedMs ?? 0)) ? kill.message : undefined;
}

export function isSignaled({ exitCode, reason }: ContainerExit): boolean {
  return reason !== "OOMKilled" && reason !== RESTARTING_ALL && (exitCode === 137 || exitCode === 143);
}

export function isRemovedByRule({ reason }: ContainerExit): boolean {
  return reason === RESTARTING_ALL;
}

/** containerd makes up this code for a container whose process it no longer finds. The log still exists. */
function isLostByRuntime({ exitCode, reason }: ContainerExit): boolean {
  return reason === "Unknown" && exitCode === 255;
}

/** A process that handles SIGTERM chooses its exit code. */
function mayBeKilled(exit: ContainerExit): boolean {
  if (isRemovedByRule(exit) || isLostByRuntime(exit)) return false;
  return isSignaled(exit) || (exit.isProbed === true && exit.reason !== "OOMKilled");
}

function failedCheck(exit: ContainerExit, words: string): string | undefined {
  return mayBeKilled(exit) ? fatalCheckIn(words) : undefined;
}

export function hasNeverRun({ reason = "" }: ContainerExit): boolean {
  return NO_PROCESS.get(reason) === NOT_STARTED;
}

/** Whether the container's log can say why it ended. */
function hasTellingLog(exit: ContainerExit): boolean {
  return exit.reason !== "OOMKilled" && hasProcess(exit) && !isLostByRuntime(exit);
}

/** Whether the exit code and the message are those of a process, and not made up by the kubelet. */
export function hasProcess({ reason = "" }: ContainerExit): boolean {
  return !NO_PROCESS.has(reason);
}

/** A failed run of a container in a pod that still exists. */
export interface FailedRun {
  readonly pod: DeepReadonly<Pod>;
  readonly container: string;
  readonly exit: ContainerExit;
  /** The container has started again since then, or waits for that. */
  readonly previous: boolean;
}

export interface ExitExplanation extends Pick<RawFinding, "next" | "log" | "noLog"> {
  /** Completes "Container main …". */
  readonly what: string;
}

/** Says why a run has failed, and what to do about it. */
export function explainExit(run: FailedRun, words: string = ""): ExitExplanation {
  return { what: describeExit(run.exit, words), next: stepsAfterExit(run, words), ...logOfRun(run, words) };
}

export function logOfRun(run: FailedRun, words: string = ""): Pick<RawFinding, "log" | "noLog"> {
  const { pod, container, exit, previous } = run;
  if (!hasProcess(exit)) return { noLog: hasNeverRun(exit) ? "NotStarted" : "Deleted" };
  const wasKilled =
    exit.reason === "OOMKilled" || isSignaled(exit) || isLostByRuntime(exit) || failedCheck(exit, words) !== undefined;
  return { log: { pod: pod.metadata.name, container, previous, ...(wasKilled && { isUnfinished: true }) } };
}

/** For a pod of this name, which may be gone. Undefined unless `words` name a probe or a hook. */
export function stepAfterKill(
  inNamespaceOf: DeepReadonly<KubeObject>,
  pod: string,
  words: string,
): NextStep | undefined {
  const check = fatalCheckIn(words);
  return check === undefined
    ? undefined
    : showEvents(inNamespaceOf, pod, `Read why the ${check} fails, and correct or remove it where the Job comes from.`);
}

function stepsAfterExit({ pod, container, exit, previous }: FailedRun, words: string): readonly NextStep[] {
  const { name } = pod.metadata;
  const events = readEvents("Pod", pod);
  if (hasTellingLog(exit)) {
    const command = kubectl(pod)`logs ${name} -c ${container} --tail=50`;
    const log = {
      text: "Read the log of the failed container.",
      command: previous ? `${command} --previous` : command,
    };
    const afterKill = stepAfterKill(pod, name, words);
    return afterKill ? [afterKill, log] : [log, events];
  }
  if (exit.reason === "OOMKilled") {
    return [{ ...events, text: "Read the container's memory limit, and raise it where the Job comes from." }];
  }
  if (isLostByRuntime(exit)) {
    const text = "Check whether the node or its container runtime has restarted.";
    return [
      pod.spec.nodeName ? { text, command: shell`kubectl describe node ${pod.spec.nodeName}` } : { text },
      events,
    ];
  }
  if (isRemovedByRule(exit)) {
    const text =
      "Find the container whose restartPolicyRules have the action RestartAllContainers: its exit is the cause.";
    return [printObject("pod", pod, text), events];
  }
  const known = stepsByRules(CONTAINERS, words || (exit.startError ?? ""), { pod }) ?? [];
  return [...known, { ...events, text: "Read the container's last state, and check its command and its image." }];
}
