import type { ControllersAnswer, Profile } from "../controllers/index.ts";
import type { CheckOptions } from "../evaluation/index.ts";
import type { DumpOptions } from "./dumps/read-dump.ts";

export interface ControllersInFilesOptions extends DumpOptions, CheckOptions {
  /** The user's profiles. A recording contains those that it was made with. */
  readonly profiles: readonly Profile[];
  /** Only objects in these namespaces count. Empty means all. */
  readonly namespaces: readonly string[];
  /** The maximum length of each list of objects. */
  readonly limit: number;
}

/** The last two fields are those of `jobs`, and only a dump has them. */
export interface ControllersInFiles extends ControllersAnswer {
  readonly oldestAt?: string;
  readonly atSource?: string;
}

/** Evaluates dumps, or one recording. Rejects with `NO_OBJECTS` if there is nothing to evaluate, or like the readers of the files. */
export function controllersInFiles(_options: ControllersInFilesOptions): Promise<ControllersInFiles> {
  return Promise.reject(new Error("controllers in files are not implemented yet"));
}
