// The fields and words of a finding about the log of a container.

/** Where a log is, and its end once that has been read. The text may contain secrets: never put it into metrics, alerts, logs or files. */
export interface ContainerLog {
  readonly pod: string;
  readonly container: string;
  /** It is that of the run before the last restart. */
  readonly previous: boolean;
  /** The container has not ended by itself: it runs, or was killed. So no line is the cause. */
  readonly isUnfinished?: true;
  /** At most the last 20. If the cause is not among them, the first two give way to it and to the number of omitted lines. */
  readonly lines?: readonly string[];
  /** Missing if the log is empty. */
  readonly line?: LogLine;
  /** At most five lines that are worth reading, in the order of the log. `line` is among them. Missing if the log is empty. */
  readonly excerpt?: readonly string[];
}

export interface LogLine {
  readonly text: string;
  /** False if no line stands out, and this is only the last one that is worth reading. */
  readonly isCause: boolean;
}

/** Why a finding has no text of a log. */
export type NoLog =
  | "NotStarted"
  | "Deleted"
  | "Missed"
  | "NotKept"
  | "NotInDump"
  | "Forbidden"
  | "Unavailable"
  | "Skipped"
  | "Excluded";

export const WHY_NO_LOG: Readonly<Record<NoLog, string>> = {
  NotStarted: "the container has never started",
  Deleted: "it was deleted with its pod or container",
  Missed: "it was deleted before Stalewatch could save it",
  NotKept: "the sidecar has not kept it, so use kubectl logs",
  NotInDump: "the dump does not contain it",
  Forbidden: "reading it needs the permission to get pods/log",
  Unavailable: "the kubelet has not sent it, or not in time",
  Skipped: "too many other logs had to be read first",
  Excluded: "the sidecar reads no logs in its namespace",
};

interface Said {
  readonly message: string;
  readonly terminationMessage?: string;
  readonly log?: ContainerLog;
}

/** The message of a finding with what its container has said. Not safe to print. */
export function withWhatItSaid({ message, terminationMessage, log }: Said): string {
  const line = log?.line;
  if (terminationMessage === undefined) return withLogLine(message, line);
  if (!line?.isCause) return `${message}: ${terminationMessage}`;
  // With the policy FallbackToLogsOnError, the message is the end of the log.
  const said = terminationMessage.includes(line.text) ? message : `${message}: ${terminationMessage}`;
  return withLogLine(said, line);
}

/** A message may end with a sentence of Kubernetes. */
export function withLogLine(message: string, line: LogLine | undefined): string {
  return line ? `${message.replace(/\.$/, "")}. ${logSentence(line)}` : message;
}

export function logSentence({ text, isCause }: LogLine): string {
  return isCause ? `Its log says: ${text}` : `Only the last line of its log: ${text}`;
}
