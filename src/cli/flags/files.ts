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
    "read objects from these files, directories or archives instead of a cluster, such as the output of " +
      "kubectl get -o yaml; - is standard input",
    text,
    { split: splitPaths },
  ),
  at: flag("--at TIME", "evaluate the --filename files as of this time, such as 2026-01-02T03:04:05Z", time, {
    defaultHelp: "the time at which the objects were saved",
  }),
};
