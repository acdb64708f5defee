import { decodeText, oneLine, pluralize } from "../../../runtime/base/index.ts";
import { type Bytes, decompressed } from "./bytes.ts";
import type { Dump } from "./dump.ts";

const DUMP = /\.(?:ya?ml|json)(?:\.gz)?$/i;
const ARCHIVE = /\.(?:zip|tgz|txz|tar(?:\.gz|\.xz)?)$/i;
/** A must-gather writes into this file when it starts and ends. */
export const TIMESTAMP: RegExp = /(?:^|[\\/])timestamp$/;
/** The extension in the examples of `stalewatch record`. */
const RECORDING = /\.ndjson(?:\.gz)?$/i;
/** macOS adds such a file for the attributes of each file in an archive. */
const ATTRIBUTES = /(?:^|[\\/])\._/;
/** Logs, of which a must-gather has thousands, hidden files, and the directories of a zip archive. */
const NEVER_A_DUMP = /(?:\.log|logs\.txt)(?:\.[\d-]+)?(?:\.gz)?$|(?:^|[\\/])\.[^./\\]|\/$/i;
const OBJECT = /^[\s-]*apiVersion: \S|"apiVersion": *"/m;
const MAX_NAMED = 5;

/** Chooses the files of one directory or archive by their names, and notes the others. Paths are relative to it. */
export class FolderFiles {
  readonly #name: string;
  readonly #dump: Dump;
  readonly #named: string[] = [];
  #skipped = 0;
  #hasDumps = false;
  #hasRecordings = false;

  constructor(name: string, dump: Dump) {
    this.#name = name;
    this.#dump = dump;
  }

  /** Returns true if the file is to be read. `name` is how notes refer to it. */
  async includes(path: string, name: string, open: () => Bytes): Promise<boolean> {
    if ([DUMP, TIMESTAMP, ARCHIVE].some((pattern) => pattern.test(path)) && !ATTRIBUTES.test(path)) {
      this.#hasDumps = true;
      return true;
    }
    if (NEVER_A_DUMP.test(path)) return false;
    if (RECORDING.test(path)) this.#hasRecordings = true;
    else if (await startsWithObject(open())) {
      const problem =
        "contains objects, but is skipped because of its name: add .yaml or .json to it, or remove the file";
      this.#dump.noteUnread(name, undefined, problem);
      return false;
    }
    this.skip(path);
    return false;
  }

  /** Counts a file that is read anyway, because the user has also named it. */
  addNamed(): void {
    this.#hasDumps = true;
  }

  /** Notes a file that is not read, whatever it contains. */
  skip(path: string): void {
    if (NEVER_A_DUMP.test(path)) return;
    this.#skipped += 1;
    if (this.#named.length < MAX_NAMED) this.#named.push(oneLine(path));
  }

  /** Call this after the last file. `isNamed`: the user expects objects in it. */
  end(isNamed: boolean): void {
    const more = this.#skipped - this.#named.length;
    const names = `${this.#named.join(", ")}${more > 0 ? ` and ${pluralize(more, "other file")}` : ""}`;
    if (isNamed && !this.#hasDumps) {
      const hint = this.#hasRecordings ? ": use stalewatch replay for its recordings" : "";
      this.#dump.noteUnread(this.#name, undefined, `contains no YAML or JSON files${hint}`);
    } else if (this.#skipped > 0) {
      this.#dump.note(
        this.#name,
        undefined,
        `has links or files other than YAML and JSON, which are skipped: ${names}`,
      );
    }
  }
}

async function startsWithObject(bytes: Bytes): Promise<boolean> {
  try {
    const { start, close } = await decompressed(bytes, { xz: false });
    await close();
    return OBJECT.test(decodeText(Buffer.from(start, "latin1")));
  } catch {
    return false; // the file is named as skipped
  }
}
