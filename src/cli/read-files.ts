import { systemClock } from "../library/base/index.ts";
import type { ReportBase, DumpProgress } from "../cluster/sources/index.ts";
import type { Context } from "./commands/definition.ts";
import { showProgress } from "./terminal.ts";

/** Says as of when a dump was evaluated. Collecting a dump may take hours. */
export function renderTime({ at, oldestAt = at, atSource }: Pick<ReportBase, "at" | "oldestAt" | "atSource">): string {
  if (atSource === undefined) return "";
  const [from, to] = [oldestAt, at].map((time) => `${time.slice(0, 19)}Z`);
  return `Evaluated as of ${from === to ? to : `${from} to ${to}`} (${atSource}).\n`;
}

/** Smaller files are read before a user notices a delay. */
const LARGE_FILE = 8 << 20;
const PROGRESS_INTERVAL_MS = 200;

export function progressOf(terminal: Context["terminal"]): (progress: DumpProgress) => void {
  let shownAt = Number.NEGATIVE_INFINITY;
  return ({ file, read, size, objects }) => {
    const now = systemClock.monotonic();
    if (read < LARGE_FILE || now - shownAt < PROGRESS_INTERVAL_MS) return;
    shownAt = now;
    const total = size === undefined ? "" : ` of ${megabytes(size)}`;
    showProgress(terminal, `Reading ${file}: ${megabytes(read)}${total}, ${objects} objects`);
  };
}

function megabytes(bytes: number): string {
  return `${Math.round(bytes / 1e6)} MB`;
}

/** Whether an argument is probably a path whose `-f` is missing. */
export function looksLikeDump(argument: string): boolean {
  return /\.(ya?ml|json|gz|tgz|tar|xz|zip)$|\/$/.test(argument);
}
