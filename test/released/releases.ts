import { globSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";

/** Content of a release's `names.json`. */
export interface FrozenNames {
  /** RFC 3339. Orders the releases. */
  readonly frozenAt: string;
  /** By part of the product: what the release offered, one name or result per entry. */
  readonly names: Readonly<Record<string, readonly string[]>>;
}

/** A folder with the stored files, the names and the programs of one release. */
export interface Release extends FrozenNames {
  readonly name: string;
  readonly folder: string;
}

export const NAMES_FILE = "names.json";

/** Each of its folders with a `names.json` is a release. */
export const RELEASES_FOLDER: string = import.meta.dirname;

export function readRelease(folder: string): Release {
  const frozen = JSON.parse(readFileSync(join(folder, NAMES_FILE), "utf8")) as FrozenNames;
  return { ...frozen, name: basename(folder), folder };
}

/** Oldest first. */
export function releases(): readonly Release[] {
  return globSync(`*/${NAMES_FILE}`, { cwd: RELEASES_FOLDER })
    .map((file) => readRelease(join(RELEASES_FOLDER, dirname(file))))
    .toSorted((a, b) => a.frozenAt.localeCompare(b.frozenAt));
}
