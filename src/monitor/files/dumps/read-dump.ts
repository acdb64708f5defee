import { createReadStream, type Stats } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { fileProblem, oneLine, parseTime, StalewatchError } from "../../../runtime/base/index.ts";
import { type ArchivedFile, archiveFormat, tarFiles, zipFiles } from "./archives.ts";
import { type Bytes, decompressed } from "./bytes.ts";
import { Dump, type DumpFile, type DumpSettings } from "./dump.ts";
import { jsonObjects } from "./json.ts";
import { textPieces } from "./text.ts";
import { yamlObjects } from "./yaml.ts";

export interface DumpOptions extends DumpSettings {
  /** Files, directories and archives. "-" is standard input. */
  readonly paths: readonly string[];
  readonly stdin: AsyncIterable<Uint8Array>;
  /** Wall time in milliseconds. */
  readonly now: number;
  /** Called after each chunk. */
  readonly onProgress?: (progress: DumpProgress) => void;
  readonly signal?: AbortSignal;
}

export interface DumpProgress {
  readonly file: string;
  /** Bytes read from this file. */
  readonly read: number;
  /** Undefined for standard input. */
  readonly size: number | undefined;
  /** Objects kept from all files so far. */
  readonly objects: number;
}

/** The remedy for a file that is not a dump. */
export const CREATE_DUMP = "create a dump with kubectl get jobs,pods,cronjobs,events,leases -A -o yaml";

/** A file on disk, or standard input. */
interface Input extends DumpFile {
  readonly path?: string;
  readonly size?: number;
  open(): Bytes;
}

/**
 * Reads objects from files: Lists, YAML documents, JSON objects, and directories or archives such as a must-gather. Memory depends on what
 * is kept, not on the size of the files. Problems within a file become notes of the dump.
 *
 * Rejects with `FILE_UNREADABLE` if a path cannot be read.
 */
export async function readDump(options: DumpOptions): Promise<Dump> {
  const { paths, now, signal } = options;
  const dump = new Dump(now, options);
  const files = await Promise.all(paths.map(async (path) => await filesIn(path, options.stdin, dump)));
  for (const file of files.flat()) {
    await readInput(file, dump, options).catch((error: unknown) => noteDamage(file.name, error, dump, signal));
  }
  dump.end(paths.map(dumpName).join(", "));
  return dump;
}

/** How messages refer to a path. */
export function dumpName(path: string): string {
  return path === "-" ? "standard input" : oneLine(path);
}

/** Files that are read from a directory or archive. A must-gather also contains logs and archives. */
const DUMP = /\.(?:ya?ml|json)(?:\.gz)?$/i;
/** A must-gather writes into this file when it starts and ends. */
const TIMESTAMP = /(?:^|[\\/])timestamp$/;
/** The extension in the examples of `stalewatch record`. */
const RECORDING = /\.ndjson(?:\.gz)?$/i;

/** macOS adds such a file for the attributes of each file in an archive. */
const ATTRIBUTES = /(?:^|\/)\._/;
const OUTSIDE_ROOT = /^[\\/]|^[a-z]:[\\/]|(?:^|[\\/])\.\.[\\/]/i;

function isPartOfDump(path: string): boolean {
  return (DUMP.test(path) || TIMESTAMP.test(path)) && !ATTRIBUTES.test(path);
}

/** Searches directories recursively, without following links. */
async function filesIn(path: string, stdin: AsyncIterable<Uint8Array>, dump: Dump): Promise<readonly Input[]> {
  if (path === "-") return [{ name: dumpName(path), modifiedMs: undefined, isNamed: true, open: () => stdin }];
  try {
    const stats = await stat(path);
    if (!stats.isDirectory()) return [{ ...fileAt(path, stats), isNamed: true }];
    const entries = await readdir(path, { recursive: true, withFileTypes: true });
    const files = entries.filter((entry) => entry.isFile() && isPartOfDump(entry.name));
    if (files.length === 0) {
      const hasRecording = entries.some(({ name }) => RECORDING.test(name));
      const hint = hasRecording ? ": use stalewatch replay for its recordings" : "";
      dump.noteUnread(oneLine(path), undefined, `contains no YAML or JSON files${hint}`);
    }
    const names = files.map((entry) => join(entry.parentPath, entry.name)).toSorted();
    return await Promise.all(names.map(async (name) => fileAt(name, await stat(name))));
  } catch (error) {
    const message = `cannot read ${oneLine(path)}: ${fileProblem(error)}`;
    throw new StalewatchError("FILE_UNREADABLE", message, "", { cause: error });
  }
}

function fileAt(path: string, { size, mtimeMs }: Stats): Input {
  return { name: oneLine(path), path, size, modifiedMs: mtimeMs, open: () => createReadStream(path) };
}

async function readInput(file: Input, dump: Dump, options: DumpOptions): Promise<void> {
  const { start, bytes, close } = await decompressed(withProgress(file, dump, options));
  try {
    const format = archiveFormat(start);
    if (format === undefined) await readFile(file, bytes, dump);
    else if (format === "tar") await readArchive(file.name, tarFiles(bytes), dump, options.signal);
    else if (file.path !== undefined) await readArchive(file.name, zipFiles(file.path), dump, options.signal);
    else dump.noteUnread(file.name, undefined, "is a zip archive: save it, and run stalewatch jobs -f FILE");
  } finally {
    await close();
  }
}

async function readArchive(
  archive: string,
  files: AsyncIterable<ArchivedFile>,
  dump: Dump,
  signal: AbortSignal | undefined,
): Promise<void> {
  let count = 0;
  for await (const file of files) {
    signal?.throwIfAborted();
    if (!isPartOfDump(file.path)) continue;
    count += 1;
    if (count > MAX_FILES) throw new Error(`more than ${MAX_FILES} files`);
    // A slice alone would keep the whole path in memory.
    const name = `${archive}/${oneLine(structuredClone(file.path.slice(-MAX_PATH_LENGTH)))}`;
    if (OUTSIDE_ROOT.test(file.path)) {
      dump.noteUnread(
        name,
        undefined,
        "is skipped, because its path leaves the archive: pack the dump with tar -czf dump.tar.gz DIRECTORY",
      );
      continue;
    }
    try {
      // Not xz: its decoder reads one stream at a time, which may be this archive.
      const { bytes } = await decompressed(file.open(), { xz: false });
      await readFile({ name, modifiedMs: file.modifiedMs }, bytes, dump);
    } catch (error) {
      noteDamage(name, error, dump, signal);
    }
  }
}

/** A must-gather has a file per pod, and a cluster has at most 150,000 pods. */
const MAX_FILES = 500_000;
const MAX_PATH_LENGTH = 1_024;

function noteDamage(file: string, error: unknown, dump: Dump, signal: AbortSignal | undefined): void {
  signal?.throwIfAborted();
  dump.noteUnread(
    file,
    undefined,
    `cannot be read completely (${oneLine(fileProblem(error))}): copy it again, or ${CREATE_DUMP}`,
  );
}

/** What users pass by mistake, by the start of its text. */
const NOT_A_DUMP: readonly (readonly [RegExp, string])[] = [
  // oxlint-disable-next-line no-control-regex -- text has no such characters
  [/^[^]{0,64}[\0-\u0008\u000e-\u001a]/, "is a binary file"],
  [/^Name: {2,}\S/, "is the output of kubectl describe"],
  [/^(?:NAMESPACE|NAME|LAST SEEN) {2,}[A-Z]/, "is a table"],
];

async function readFile(file: DumpFile, bytes: Bytes, dump: Dump): Promise<void> {
  const { name } = file;
  const text = textPieces(bytes);
  dump.startFile(file);
  try {
    const { start, pieces } = await peek(text);
    if (TIMESTAMP.test(name)) return dump.times.addStart(parseGoTime(start));
    const [, mistake] = NOT_A_DUMP.find(([pattern]) => pattern.test(start)) ?? [];
    if (mistake !== undefined) return dump.noteUnread(name, undefined, `${mistake}: ${CREATE_DUMP}`);
    const lines = objectLines(pieces, (problem) => dump.noteUnread(name, undefined, `${problem}: ${CREATE_DUMP}`));
    const objects = /^[[{]/.test(start) ? jsonObjects(lines) : yamlObjects(lines);
    for await (const object of objects) dump.add(name, object);
  } finally {
    await text.return();
    await dump.endFile(name);
  }
}

/** `kubectl cluster-info dump` prints logs between its Lists. The end follows on the same line if the log's last line is incomplete. */
const LOG_START = "==== START logs for container ";
const LOG_END = "==== END logs for container ";
/** PowerShell appends UTF-16 to any file. */
// oxlint-disable-next-line no-control-regex -- every other byte is zero
const UTF_16 = /\0[^\0]\0|^\0\n$/;

/** Empties the lines that are not part of objects, so that the others keep their numbers. */
async function* objectLines(batches: Batches, onProblem: (problem: string) => void): Batches {
  let isInLog = false;
  let hasOtherEncoding = false;
  const filter = (piece: string): string => {
    if (isInLog || piece.startsWith(LOG_START)) isInLog = !piece.includes(LOG_END);
    else if (piece.includes("\0") && UTF_16.test(piece)) hasOtherEncoding = true;
    // The second byte of a line break in UTF-16 starts the next line.
    else return hasOtherEncoding && piece.startsWith("\0") ? piece.slice(1) : piece;
    return piece.endsWith("\n") ? "\n" : "";
  };
  for await (const pieces of batches) yield pieces.map(filter);
  if (hasOtherEncoding) onProblem("has lines in another encoding, which are skipped");
  if (isInLog) onProblem("is truncated within the log of a container");
}

/** Parses a time such as "2026-01-02 03:04:05.123456789 +0000 UTC m=+0.123456789". Returns NaN for any other text. */
function parseGoTime(text: string): number {
  const time = parseTime(text.replace(/ m=.*|\n.*/s, "").replace(/\.\d+/, ""));
  return typeof time === "object" && !time.lacks ? time.ms : Number.NaN;
}

async function* withProgress(
  file: Input,
  dump: Dump,
  { onProgress, signal }: DumpOptions,
): AsyncGenerator<Uint8Array, void, void> {
  let read = 0;
  for await (const chunk of file.open()) {
    signal?.throwIfAborted();
    yield chunk;
    read += chunk.length;
    onProgress?.({ file: file.name, read, size: file.size, objects: dump.kept });
  }
}

type Batches = AsyncGenerator<readonly string[], void, void>;

/** A file can consist of whitespace. */
const MAX_PEEKED = 16;

/** Returns the first lines that are not whitespace, and all pieces including them. */
async function peek(batches: Batches): Promise<{ readonly start: string; readonly pieces: Batches }> {
  const read: (readonly string[])[] = [];
  let start = "";
  while (start === "" && read.length < MAX_PEEKED) {
    const next = await batches.next();
    if (next.done) break;
    if (next.value.length > 0) read.push(next.value);
    start = next.value.join("").trimStart();
  }
  return { start, pieces: chained(read, batches) };
}

async function* chained(read: readonly (readonly string[])[], rest: Batches): Batches {
  yield* read;
  yield* rest;
}
