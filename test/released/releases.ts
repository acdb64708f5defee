import { globSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";

export interface Release {
  readonly name: string;
  /** Has the files that a user of the release has stored. */
  readonly folder: string;
  /** What the release itself concluded from those files, by the part of the product that reads them. */
  readonly expected: Readonly<Record<string, readonly string[]>>;
}

export const EXPECTED_FILE = "expected.json";

export const RELEASES_FOLDER: string = import.meta.dirname;

export function readRelease(folder: string): Release {
  const expected = JSON.parse(readFileSync(join(folder, EXPECTED_FILE), "utf8")) as Release["expected"];
  return { name: basename(folder), folder, expected };
}

/** Oldest first. The first two have no version number, and are named after their commits. */
export function releases(parent: string = RELEASES_FOLDER): readonly Release[] {
  const order = ({ name }: Release): string => (name.includes(".") ? name : `0.0.${name}`);
  return globSync(join(parent, "*", EXPECTED_FILE))
    .map((file) => readRelease(dirname(file)))
    .toSorted((a, b) => order(a).localeCompare(order(b), "en", { numeric: true }));
}
