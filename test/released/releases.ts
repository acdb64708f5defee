import { readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";

/** Content of `names.json`. */
interface NameList {
  /** Oldest first. Each has a folder next to the list. */
  readonly releases: readonly string[];
  /**
   * By part of the product, and then by span: "since FIRST", or "FIRST to LAST". A span ends if later releases have other stored files,
   * or a wider declaration. Its names stay promised to the users of its releases.
   */
  readonly names: Record<string, Record<string, string[]>>;
}

export interface Release {
  readonly name: string;
  /** Has its stored files and programs. */
  readonly folder: string;
  /** By part of the product: what the release offered, one name or result per entry. */
  readonly names: Readonly<Record<string, readonly string[]>>;
}

export const NAMES_FILE = "names.json";

export const RELEASES_FOLDER: string = import.meta.dirname;

export function readRelease(folder: string): Release {
  const release = releases(dirname(folder)).find(({ name }) => name === basename(folder));
  if (!release) throw new Error(`${NAMES_FILE} lacks the release ${folder}: run scripts/freeze-release.ts`);
  return release;
}

/** Oldest first. */
export function releases(parent: string = RELEASES_FOLDER): readonly Release[] {
  const list = JSON.parse(readFileSync(join(parent, NAMES_FILE), "utf8")) as NameList;
  return list.releases.map((name) => {
    const names: Record<string, readonly string[]> = {};
    for (const [part, spans] of Object.entries(list.names)) {
      const own = Object.entries(spans).filter(([span]) => releasesIn(span, list.releases).includes(name));
      if (own.length > 0) names[part] = own.flatMap(([, entries]) => entries).toSorted();
    }
    return { name, folder: join(parent, name), names };
  });
}

function releasesIn(span: string, all: readonly string[]): readonly string[] {
  const [, first = "", last = all.at(-1) ?? ""] = /^since (\S+)$/.exec(span) ?? /^(\S+) to (\S+)$/.exec(span) ?? [];
  const covered = all.includes(first) ? all.slice(all.indexOf(first), all.indexOf(last) + 1) : [];
  if (covered.length === 0) throw new Error(`the span "${span}" in ${NAMES_FILE} has no release: correct it`);
  return covered;
}

/** Replaces the list. `all` has the oldest first. */
export function writeNames(parent: string, all: readonly Release[]): void {
  const list: NameList = { releases: all.map(({ name }) => name), names: {} };
  for (const part of new Set(all.flatMap(({ names }) => Object.keys(names)))) list.names[part] = spansOf(part, all);
  writeFileSync(join(parent, NAMES_FILE), `${JSON.stringify(list, undefined, 2)}\n`);
}

function spansOf(part: string, all: readonly Release[]): Record<string, string[]> {
  const offered = all.map(({ names }) => new Set(names[part]));
  const spans: Record<string, string[]> = {};
  for (const [first, release] of all.entries()) {
    const added = (release.names[part] ?? []).filter((name) => !offered[first - 1]?.has(name));
    for (const name of added) {
      const end = offered.findIndex((names, index) => index > first && !names.has(name));
      const span = end === -1 ? `since ${release.name}` : `${release.name} to ${all[end - 1]?.name}`;
      (spans[span] ??= []).push(name);
    }
  }
  return spans;
}
