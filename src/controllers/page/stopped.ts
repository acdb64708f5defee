import { logSentence } from "../../cluster/findings/page/index.ts";
import type { PageController } from "../page-state.ts";

type JoinableRow = Pick<PageController, "name" | "program" | "status" | "why" | "resources" | "waiting" | "finding"> & {
  readonly loops: readonly unknown[];
  readonly evidence?: readonly string[];
};

/** Whether the whole process of a controller has stopped. */
export function isStopped({ finding }: Pick<JoinableRow, "finding">): boolean {
  return finding?.reason === "NoLeader" || finding?.reason === "NotRunning";
}

/** Merges the rows of one stopped program into one, for display. A row with waiting objects or write loops stays separate. */
export function joinStopped<R extends JoinableRow>(rows: readonly R[]): readonly R[] {
  const groups = new Map<unknown, [R, ...R[]]>();
  for (const row of rows) {
    const isBare = isStopped(row) && row.waiting + row.loops.length === 0;
    const key = isBare ? JSON.stringify([row.program, row.status, row.why, row.finding?.silencedUntil]) : row;
    groups.set(key, [...(groups.get(key) ?? []), row] as [R, ...R[]]);
  }
  return Array.from(groups.values(), (same) => {
    if (same.length === 1) return same[0];
    const resources = same.flatMap((row) => row.resources);
    const evidence = [...new Set(same.flatMap((row) => row.evidence ?? []))];
    return { ...same[0], name: same[0].program, resources, evidence };
  });
}

/** Returns the lines "Ruled out" and "Not checked" of a finding that only suspects its cause. */
export function ruledOutLines(finding: JoinableRow["finding"]): readonly string[] {
  const lists = { "Ruled out": finding?.ruledOut ?? [], "Not checked": finding?.notChecked ?? [] };
  return Object.entries(lists).flatMap(([title, items]) => (items.length > 0 ? `${title}: ${items.join("; ")}.` : []));
}

/** Returns the sentence that quotes the log, unless `why` ends with it. */
export function quoteOfLog({ why, finding, log }: Pick<PageController, "why" | "finding" | "log">): string | undefined {
  const isInWhy = finding !== null && why !== finding.message;
  return log?.line && !isInWhy ? logSentence(log.line) : undefined;
}
