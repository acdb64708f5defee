// How a finding refers to the log of a container, quotes it, or says why it cannot.

/** Where a log is, and its end once that has been read. The text may contain secrets: never put it into metrics, alerts, logs or files. */
export interface ContainerLog {
  readonly pod: string;
  readonly container: string;
  /** Whether the log is that of the container before its last restart, as with `kubectl logs --previous`. */
  readonly previous: boolean;
  /** The container has not ended by itself: it runs, or was killed. So no line is the cause. */
  readonly isUnfinished?: true;
  /** At most the last 20 lines. If the cause is not among them, it and the number of omitted lines replace the first two. */
  readonly lines?: readonly string[];
  /** The one line to quote in the message. Missing if the log is empty. */
  readonly line?: QuotedLogLine;
  /** At most five lines that are worth reading, in the order of the log. `line` is among them. Missing if the log is empty. */
  readonly excerpt?: readonly string[];
}

export interface QuotedLogLine {
  readonly text: string;
  /** Whether the line looks like the cause. False if no line stands out, and this is only the last one that is worth reading. */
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
  NotStarted: "the container never started",
  Deleted: "it was deleted with its pod or container",
  Missed: "it was deleted before Stalewatch could save it",
  NotKept: "the sidecar did not keep it, so use kubectl logs",
  NotInDump: "the dump does not contain it",
  Forbidden: "reading it requires permission to get pods/log",
  Unavailable: "the kubelet did not send it",
  Skipped: "too many other logs had to be read first",
  Excluded: "the sidecar does not read logs in its namespace",
};

interface FindingTexts {
  readonly message: string;
  readonly sharedText?: string;
  readonly failedInARow?: number;
  readonly terminationMessage?: string;
  readonly log?: ContainerLog;
}

/** Appends the container's termination message and log line to the message of a finding. Not safe to print. */
export function withOutput({ message, terminationMessage, log }: FindingTexts): string {
  const line = log?.line;
  if (terminationMessage === undefined) return withLogLine(message, line);
  if (!line?.isCause) return `${message}: ${terminationMessage}`;
  // With the policy FallbackToLogsOnError, the message is the end of the log.
  const said = terminationMessage.includes(line.text) ? message : `${message}: ${terminationMessage}`;
  return withLogLine(said, line);
}

/** A streak's message begins with how many runs have failed. This moves that to the end, where it matters less if the text is cut off. */
export function causeFirst({ message, sharedText, failedInARow }: FindingTexts): string {
  if (failedInARow === undefined || !sharedText || !message.endsWith(`: ${sharedText}`)) return message;
  return `${sharedText.replace(/\.$/, "")}. ${message.slice(0, -sharedText.length - 2)}`;
}

/** Like `withOutput`, but begins with the container's own error, for a row that may be cut off. Not safe to print. */
export function errorFirst(finding: FindingTexts): string {
  const { terminationMessage, log } = finding;
  const message = causeFirst(finding);
  const line = log?.line?.isCause ? log.line.text : undefined;
  // With the policy FallbackToLogsOnError, the termination message is the end of the log.
  const isRepeated = line !== undefined && terminationMessage?.includes(line) === true;
  const errors = [isRepeated ? undefined : terminationMessage, line].flatMap((text) => text?.trim() || []);
  return errors.length > 0 ? [...errors, message].join(" – ") : withLogLine(message, log?.line);
}

/** Appends the log line as a sentence. The message may end with a full stop if it quotes Kubernetes. */
export function withLogLine(message: string, line: QuotedLogLine | undefined): string {
  return line ? `${message.replace(/\.$/, "")}. ${logSentence(line)}` : message;
}

export function logSentence({ text, isCause }: QuotedLogLine): string {
  return isCause ? `Its log says: ${text}` : `Its log ends with: ${text}`;
}
