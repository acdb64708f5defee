import { parseLabelSelector } from "../../library/kube/index.ts";
import { UsageError } from "../errors.ts";
import { flag, type Flags, text, toggle } from "./definition.ts";

export interface SelectorSettings {
  readonly selector?: string;
}

export const selectorFlags: Flags<SelectorSettings> = {
  selector: flag(
    "-l, --selector SELECTOR",
    "include only objects with these labels, such as app=web,tier!=test",
    { parse: parseSelector },
    { only: "flag" },
  ),
};

function parseSelector(value: string): string {
  parseLabelSelector(value);
  return text.parse(value.trim());
}

export interface WatchSettings {
  readonly watch: boolean;
}

export const watchFlags: Flags<WatchSettings> = {
  watch: toggle("-w, --watch", "keep running, and print each row that changes", { only: "flag" }),
};

interface Conflicting {
  readonly files: readonly string[];
  readonly at?: number;
  readonly sidecar?: string;
  readonly exitCode?: boolean;
  readonly logs?: boolean;
}

/** Throws a `UsageError` for a setting that `--watch` would have to ignore. */
export function checkWatch({ files, at, sidecar, exitCode, logs }: Conflicting): void {
  if (files.length > 0) throw conflict("--filename", "stalewatch replay shows the changes in a recording");
  if (sidecar !== undefined) throw conflict("--sidecar", "watch the cluster, or open the sidecar's status page");
  if (exitCode) throw conflict("--exit-code", "it runs until you interrupt it");
  if (logs) throw conflict("--logs", "use stalewatch jobs NAME --logs");
  if (at !== undefined) throw new UsageError("--at requires --filename");
}

function conflict(other: string, remedy: string): UsageError {
  return new UsageError(`--watch cannot be used with ${other}`, remedy);
}
