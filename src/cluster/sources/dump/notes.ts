import { omitUndefined } from "../../../library/base/index.ts";

/** A problem in a file of a dump, such as an object that cannot be decoded or a time without a zone. */
export interface DumpNote {
  /** First affected file. */
  readonly file: string;
  /** First affected line, from 1. Absent if the note is about the whole file. */
  readonly line?: number;
  /** First affected object, such as `Job shop/export-1`. Absent if the message names it. */
  readonly object?: string;
  readonly message: string;
  /** Number of occurrences in all files. */
  readonly times: number;
  readonly files: number;
}

export function describeNote({ file, line, object, message, times, files }: DumpNote): string {
  const where = line === undefined ? file : `${file} line ${line}`;
  const what = object === undefined ? where : `${where}, ${object}`;
  return `${what}: ${message}${times > 1 ? ` (${times} times${files > 1 ? ` in ${files} files` : ""})` : ""}`;
}

/** Collects up to `max` different notes. Equal messages count as one, even across files: a must-gather has hundreds of them. */
export class DumpNotes {
  readonly #max: number;
  readonly #notes: Map<
    string,
    { readonly first: Omit<DumpNote, "times" | "files">; readonly files: Set<string>; times: number }
  > = new Map();

  constructor(max: number) {
    this.#max = max;
  }

  add(file: string, line: number | undefined, message: string, object?: string): void {
    const fits = this.#notes.size < this.#max || this.#notes.has(message);
    const first = fits
      ? { file, message, ...omitUndefined({ line, object }) }
      : { file, message: "more notes like these are omitted" };
    const note = this.#notes.getOrInsertComputed(first.message, () => ({ first, files: new Set<string>(), times: 0 }));
    note.files.add(file);
    note.times += 1;
  }

  list(): readonly DumpNote[] {
    return Array.from(this.#notes.values(), ({ first, files, times }) => ({ ...first, times, files: files.size }));
  }
}
