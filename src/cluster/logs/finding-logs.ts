import { BEFORE_START, type ContainerLog, type Finding, type NoLog } from "../findings/index.ts";
import { forEachLimited } from "./reading/for-each-limited.ts";
import { stepsForMissingToken } from "./missing-token.ts";
import { type LogReadOptions, readLog } from "./read-log.ts";

const MAX_LOGS = 50;
const CONCURRENT_READS = 10;

/** A finding, or something else that names a container. */
export interface LogSubject extends Partial<Pick<Finding, "check" | "log" | "noLog" | "next">> {
  readonly object: Pick<Finding["object"], "namespace">;
}

/** Reads the log that each finding names, and adds its text or why there is none. `timeoutMs` is for all of them together. */
export async function withLogs<T extends LogSubject>(
  subjects: readonly T[],
  options: LogReadOptions,
): Promise<readonly T[]> {
  const { clock, timeoutMs, signal } = options;
  const deadline = clock.monotonic() + timeoutMs;
  const results = new Map<T, ContainerLog | NoLog>();
  const wanted = subjects.filter(({ log }) => log).slice(0, MAX_LOGS);
  await forEachLimited(wanted, CONCURRENT_READS, async (subject) => {
    const leftMs = deadline - clock.monotonic();
    if (!subject.log || leftMs <= 0) return;
    results.set(subject, await readLog(subject.object.namespace, subject.log, { ...options, timeoutMs: leftMs }));
  });
  signal?.throwIfAborted();
  return subjects.map((subject) => {
    if (!subject.log) return BEFORE_START.has(subject.check) ? withResult(subject, "NotStarted") : subject;
    return withResult(subject, results.get(subject) ?? "Skipped");
  });
}

export function withResult<T extends LogSubject>(subject: T, result: ContainerLog | NoLog): T {
  if (typeof result === "string") return { ...subject, noLog: result };
  const next = subject.next && [...stepsForMissingToken(subject.object.namespace, result), ...subject.next];
  const { noLog: _, ...others } = next ? { ...subject, next } : subject;
  return { ...others, log: result } as T;
}

/** Drops the last lines of a finding's log, and keeps only the excerpt and the quoted line. */
export function withoutLogLines(finding: Finding): Finding {
  if (!finding.log?.lines) return finding;
  const { lines: _, ...log } = finding.log;
  return { ...finding, log };
}
