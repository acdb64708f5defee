import { decodeText, fileProblem, oneLine, pluralize } from "../../../library/base/index.ts";
import { archiveFormat } from "./archives.ts";
import { type Bytes, decompressed, isXz, unsupportedCompression } from "./bytes.ts";
import type { Dump } from "./dump.ts";

const DUMP = /\.(?:k?ya?ml|json|jsonl|ndjson)(?:\.[gx]z)?$/i;
const ARCHIVE = /\.(?:zip|tgz|txz|tar(?:\.gz|\.xz)?)$/i;
/** A must-gather writes into this file when it starts and ends. */
export const TIMESTAMP: RegExp = /(?:^|[\\/])timestamp$/;
/** Documents, which are zip archives too, but never contain objects. */
const DOCUMENT = /\.(?:docx|xlsx|pptx|od[tsp]|jar)$/i;
/** macOS adds such a file for the attributes of each file in an archive. */
const ATTRIBUTES = /(?:^|[\\/])\._/;
/** Logs, of which a must-gather has thousands, hidden files, and the directories of a zip archive. */
const NEVER_A_DUMP = /(?:\.log|logs\.txt)(?:\.[\d-]+)?(?:\.(?:[gx]z|bz2|zst))?$|(?:^|[\\/])\.[^./\\]|\/$/i;
/** A must-gather includes the Insights Operator's archives, which have older samples of the same cluster's objects. */
const INSIGHTS_ARCHIVE = /(?:^|[\\/])insights-\d{4}-\d\d-\d\d-\d{6}\.tar\.gz$/;
const OBJECT = /^[\s-]*apiVersion: \S|"apiVersion": *"/m;
const MAX_NAMED = 5;

/** Chooses by name which files of one directory or archive to read, and notes those that it skips. Paths are relative to the folder. */
export class FolderFiles {
  readonly #name: string;
  readonly #dump: Dump;
  readonly #named: string[] = [];
  #skipped = 0;
  #hasDumps = false;

  constructor(name: string, dump: Dump) {
    this.#name = name;
    this.#dump = dump;
  }

  /** Returns true if the file is to be read. `name` is how notes refer to it. */
  async includes(path: string, name: string, open: () => Bytes): Promise<boolean> {
    if (INSIGHTS_ARCHIVE.test(path)) return false;
    if ([DUMP, TIMESTAMP, ARCHIVE].some((pattern) => pattern.test(path)) && !ATTRIBUTES.test(path)) {
      this.#hasDumps = true;
      return true;
    }
    if (NEVER_A_DUMP.test(path)) return false;
    const problem = DOCUMENT.test(path) ? undefined : await problemOfSkipping(open());
    if (problem === undefined) this.#skip(path);
    else this.#dump.noteUnread(name, undefined, problem);
    return false;
  }

  /** Counts a file that is read anyway, because the user has also named it. */
  addNamed(): void {
    this.#hasDumps = true;
  }

  /** Notes that a link, a pipe or a device is skipped. `isCovered`: it is a link to a file that is read anyway. */
  skipSpecial(path: string, name: string, isCovered: boolean): void {
    if (isCovered || NEVER_A_DUMP.test(path)) return;
    const problem =
      "is skipped, because it links to another location or is not a regular file: pass it with -f, or remove it";
    this.#dump.noteUnread(name, undefined, problem);
  }

  #skip(path: string): void {
    this.#skipped += 1;
    if (this.#named.length < MAX_NAMED) this.#named.push(oneLine(path));
  }

  /** Notes the skipped files, or that there was no dump. `isNamed`: the user named the folder, and so expects objects in it. */
  end(isNamed: boolean): void {
    const more = this.#skipped - this.#named.length;
    const names = `${this.#named.join(", ")}${more > 0 ? ` and ${pluralize(more, "other file")}` : ""}`;
    if (isNamed && !this.#hasDumps) {
      this.#dump.noteUnread(this.#name, undefined, "contains no YAML or JSON files");
    } else if (this.#skipped > 0) {
      this.#dump.noteAside(this.#name, undefined, `has files other than YAML and JSON, which are skipped: ${names}`);
    }
  }
}

/** Returns a note for a skipped file that seems to contain objects or cannot be read, and otherwise undefined. */
async function problemOfSkipping(bytes: Bytes): Promise<string | undefined> {
  try {
    // The decoder of xz must read each stream to its end.
    const { start, close } = await decompressed(bytes, { xz: false });
    await close();
    if (isXz(start) || archiveFormat(start) || unsupportedCompression(start)) {
      return "may contain objects, but is skipped: unpack it, or remove the file";
    }
    if (!OBJECT.test(decodeText(Buffer.from(start, "latin1")))) return undefined;
    return "contains objects, but is skipped because of its name: add .yaml or .json to it, or remove the file";
  } catch (error) {
    return `cannot be read (${oneLine(fileProblem(error))}): copy it again, or remove the file`;
  }
}
