import { messageOf, oneLine, systemClock, type Transport, withTimeout } from "../runtime/base/index.ts";
import type { JobsAnswer } from "../monitor/jobs/index.ts";
import type { Finding } from "../monitor/findings/index.ts";
import { readBody } from "../runtime/kube/index.ts";

const MAX_LOGS = 10;
const TAIL_LINES = 20;
const MAX_BYTES = 64 * 1_024;

interface LogOptions {
  readonly transport: Transport;
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

/** Adds the last lines that failed containers have logged. A log that cannot be read becomes a note. */
export async function withLogs(answer: JobsAnswer, options: LogOptions): Promise<JobsAnswer> {
  const available = answer.findings.filter(({ log }) => log !== undefined);
  const selected = new Set(available.slice(0, MAX_LOGS));
  const notes: string[] = [];
  const addLog = async (finding: Finding): Promise<Finding> => {
    const { log, object } = finding;
    if (!log || !selected.has(finding)) return finding;
    try {
      return { ...finding, log: { ...log, lines: await readLog(object.namespace, log, options) } };
    } catch (error) {
      options.signal?.throwIfAborted();
      notes.push(oneLine(`cannot read the log of pod ${object.namespace}/${log.pod}: ${messageOf(error)}`));
      return finding;
    }
  };
  const findings = await Promise.all(answer.findings.map(addLog));
  if (available.length > MAX_LOGS) notes.push(`showing ${MAX_LOGS} of ${available.length} logs: select a --namespace`);
  if (available.length === 0 && findings.length > 0)
    notes.push("no logs: no failed Job has a pod with a failed container");
  return { ...answer, findings, notes: [...answer.notes, ...notes.toSorted()] };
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
