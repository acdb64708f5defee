// Builds the text of one row in the list of findings. It can contain anything from the cluster, so callers must still
// sanitize it before printing.
import { byAge, type ContainerLog, type Finding, statusOf } from "../../../cluster/findings/index.ts";
import { formatAge } from "../../output.ts";
import { whyOf } from "../finding.ts";
import { excerptLines } from "../log.ts";
import type { Group, Problem } from "./problems.ts";

export const HEADER: readonly string[] = ["NAMESPACE", "OBJECT", "STATUS", "AGE", "CHECK", "WHY"];

const MAX_OWNERS = 5;

/** The cells before `WHY`. A row is as old as its oldest finding. */
export function cellsOf({ main, related, worst }: Pick<Problem, "main" | "related" | "worst">): readonly string[] {
  const [{ check, object }] = main;
  const [{ ageSeconds }] = [main, ...related].flat().toSorted(byAge) as [Finding];
  return [
    isInOneNamespace(main) ? object.namespace || "<none>" : "<multiple>",
    nameOf(main),
    statusOf(worst),
    ageSeconds === null ? "unknown" : formatAge(ageSeconds * 1_000),
    check,
  ];
}

/** `Job/export`, `3 Jobs of CronJob/backup`, or `3 Jobs` if they have several owners. */
export function nameOf(group: Group): string {
  const [{ object, owner }] = group;
  if (group.length === 1) return `${object.kind}/${object.name}`;
  const kinds = group.every((other) => other.object.kind === object.kind) ? `${object.kind}s` : "objects";
  return `${group.length} ${kinds}${ownersOf(group).length === 1 ? ` of ${owner.kind}/${owner.name}` : ""}`;
}

/** All in one line, for a pipe. */
export function whyInOneLine(problem: Problem): string {
  const log = logOf(problem);
  const sentences = [causeOf(problem, { ...problem.main[0], ...(log && { log }) }), ...remarksOf(problem)];
  return sentences.reduce((text, sentence) => `${withFullStop(text)} ${sentence}`);
}

/** The lines for a terminal. The reason comes first. The line that a log gives as the cause is not repeated in its excerpt. */
export function whyInLines(problem: Problem): readonly string[] {
  const log = logOf(problem);
  const { log: _, terminationMessage, ...bare } = problem.main[0];
  // With the policy FallbackToLogsOnError, the termination message is the end of the log.
  const isInLog = log?.line !== undefined && terminationMessage?.includes(log.line.text) === true;
  const cause = causeOf(problem, isInLog || terminationMessage === undefined ? bare : { ...bare, terminationMessage });
  if (!log?.line) return [cause, ...remarksOf(problem)];
  const { line, excerpt = [] } = log;
  if (line.isCause) return [cause, ...aroundLine(line.text, excerpt), ...remarksOf(problem)];
  return [cause, ...(excerpt.length > 1 ? excerptLines(log) : aroundLine(line.text, [])), ...remarksOf(problem)];
}

function aroundLine(line: string, excerpt: readonly string[]): readonly string[] {
  const at = excerpt.lastIndexOf(line);
  const before = excerpt.slice(0, Math.max(0, at)).map((text) => `  before: ${text.trim()}`);
  const after = excerpt.slice(at + 1).map((text) => `  after:  ${text.trim()}`);
  return [`From its log: ${line}`, ...before, ...after];
}

/** A blocked CronJob has no log, but the run that blocks it does. */
function logOf({ main, related }: Problem): ContainerLog | undefined {
  const blocking = related.map(([finding]) => finding).filter(({ causedBy }) => !causedBy);
  return [main[0], ...blocking].find(({ log }) => log?.line)?.log;
}

/** Returns the row's reason. If a problem that's still pending caused it, that comes first, and the effect follows. */
function causeOf({ pendingCause }: Problem, finding: Finding): string {
  if (!pendingCause) return whyOf(finding);
  const { causedBy: _, ...unlinked } = finding;
  const { message, check, object } = pendingCause;
  const effect = whyOf({ ...unlinked, message: finding.ownMessage ?? finding.message });
  return `${message.replace(/\.$/, "")} (${check} of ${object.kind}/${object.name}). ${effect}`;
}

/** The related findings, and the owners of a group that has several. */
function remarksOf({ main, related }: Problem): readonly string[] {
  // The CronJob's own finding already says that its run blocks it.
  const news = related.filter(([{ check }]) => check !== "run-blocked" || main[0].check !== check);
  const remarks = news.map((group) => {
    const [first] = group;
    const owners = ownersOf(group);
    const name = owners.length > 1 ? `${nameOf([first])} and ${group.length - 1} more` : nameOf(group);
    return `Also ${name} (${first.check}): ${first.ownMessage ?? first.message}`;
  });
  const owners = ownersOf(main);
  if (owners.length === 1) return remarks;
  const more = owners.length > MAX_OWNERS ? ` and ${owners.length - MAX_OWNERS} more (see -o wide)` : "";
  return [`Affects ${owners.slice(0, MAX_OWNERS).join(", ")}${more}`, ...remarks];
}

/** An object without a controller is its own owner. */
function ownersOf(group: Group): readonly string[] {
  const isLocal = isInOneNamespace(group);
  const names = group.map(({ object: { namespace }, owner: { kind, name } }) =>
    isLocal || namespace === "" ? `${kind}/${name}` : `${kind}/${name} in ${namespace}`,
  );
  return [...new Set(names)];
}

function isInOneNamespace(group: Group): boolean {
  return group.every(({ object }) => object.namespace === group[0].object.namespace);
}

function withFullStop(text: string): string {
  return text.endsWith(".") ? text : `${text}.`;
}
