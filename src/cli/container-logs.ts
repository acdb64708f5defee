import { messageOf, oneLine, systemClock, type Transport, withTimeout } from "../runtime/base/index.ts";
import type { JobsAnswer } from "../monitor/jobs/index.ts";
import type { Finding } from "../monitor/findings/index.ts";
import { readBody } from "../runtime/kube/index.ts";

export const MAX_LOGS = 10;
const TAIL_LINES = 20;
const MAX_BYTES = 64 * 1_024;

export interface LogOptions {
  readonly transport: Transport;
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

/** A finding, or something else that names a container. */
export interface LogSource extends Pick<Finding, "log"> {
  readonly object: { readonly namespace: string };
}

/** Adds the last lines that failed containers have logged. */
export async function withLogs(answer: JobsAnswer, options: LogOptions): Promise<JobsAnswer> {
  const { items: findings, notes } = await addLogs(answer.findings, options);
  const available = findings.filter(({ log }) => log !== undefined);
  if (available.length > MAX_LOGS) notes.push(`showing ${MAX_LOGS} of ${available.length} logs: select a --namespace`);
  if (available.length === 0 && findings.length > 0)
    notes.push("no logs: no failed Job has a pod with a failed container");
  return { ...answer, findings, notes: [...answer.notes, ...notes.toSorted()] };
}

/** Adds the last lines to the first `MAX_LOGS` logs. A log that cannot be read becomes a note. */
export async function addLogs<T extends LogSource>(
  sources: readonly T[],
  options: LogOptions,
): Promise<{ readonly items: readonly T[]; readonly notes: string[] }> {
  const selected = new Set(sources.filter(({ log }) => log !== undefined).slice(0, MAX_LOGS));
  const notes: string[] = [];
  const addLog = async (source: T): Promise<T> => {
    const { log, object } = source;
    if (!log || !selected.has(source)) return source;
    try {
      return { ...source, log: { ...log, lines: await readLog(object.namespace, log, options) } };
    } catch (error) {
      options.signal?.throwIfAborted();
      notes.push(oneLine(`cannot read the log of pod ${object.namespace}/${log.pod}: ${messageOf(error)}`));
      return source;
    }
  };
  return { items: await Promise.all(sources.map(addLog)), notes };
}

async function readLog(
  namespace: string,
  { pod, container, previous }: NonNullable<Finding["log"]>,
  { transport, timeoutMs: ms, signal }: LogOptions,
): Promise<readonly string[]> {
  const query = new URLSearchParams({
    container,
    previous: `${previous}`,
    tailLines: `${TAIL_LINES}`,
    limitBytes: `${MAX_BYTES}`,
  });
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${encodeURIComponent(pod)}/log?${query.toString()}`;
  return await withTimeout({ clock: systemClock, ms, signal, timeoutError }, async (limited) => {
    const { status, body } = await transport.exchange({
      method: "GET",
      path,
      headers: {},
      pool: "requests",
      signal: limited,
    });
    const text = (await readBody(body, MAX_BYTES)).toString().trimEnd();
    if (status === 403) throw new Error("you need permission to get pods/log");
    if (status >= 300) throw new Error(`HTTP status ${status}: run kubectl logs for details`);
    return text === "" ? [] : text.split(/\r?\n/).slice(-TAIL_LINES);
  });
}

function timeoutError(): Error {
  return new Error("timed out: check its node, or increase --request-timeout");
}
