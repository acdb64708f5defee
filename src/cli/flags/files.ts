import { flag, type Flags, list, text, time } from "./definition.ts";
import { splitPaths } from "./lists.ts";

/** Selects a dump instead of a cluster. */
export interface FileSettings {
  readonly files: readonly string[];
  readonly at?: number;
}

export const fileFlags: Flags<FileSettings> = {
  files: list(
    "-f, --filename FILE",
    "files, directories or archives to read instead of a cluster; - is standard input",
    text,
    { split: splitPaths },
  ),
  at: flag("--at TIME", "evaluate files as of this time", time, { defaultHelp: "the time of the dump" }),
};
