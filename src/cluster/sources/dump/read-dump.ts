// Walks the paths that the user passed, and hands each file's text to the parsers.
//
// Suppose that the path is a tar.gz from a support ticket. We recognize the compression and the archive by their first
// bytes, and unpack them as a stream, without writing to disk. A damaged file becomes a note on the dump, and the other
// files are still read.
import { createReadStream, type Stats } from "node:fs";
import { lstat, readdir, realpath, stat } from "node:fs/promises";
import { join, posix, relative, resolve } from "node:path";
import { fileProblem, oneLine, parseTime, StalewatchError } from "../../../library/base/index.ts";
import { type ArchivedFile, archiveFormat, tarFiles, zipFiles } from "./archives.ts";
import { type Bytes, CHUNK_BYTES, decompressed, isXz, unsupportedCompression } from "./bytes.ts";
import { Dump, type DumpFile, type DumpSettings } from "./dump.ts";
import type { ArchiveReader } from "./dump-logs.ts";
import { FolderFiles, TIMESTAMP } from "./folder-files.ts";
import { isRecording, type Recording } from "./format.ts";
import type { OpenLog } from "./marked-logs.ts";
import { SectionParser } from "./sections.ts";
import { textChunks } from "./text.ts";
import { UnpackedSize } from "./unpacked-size.ts";

export interface DumpOptions extends DumpSettings {
  /** Files, directories and archives. "-" is standard input. */
  readonly paths: readonly string[];
  readonly stdin: AsyncIterable<Uint8Array>;
  readonly now: number;
  /** Called after each chunk. */
  readonly onProgress?: (progress: DumpProgress) => void;
  readonly signal?: AbortSignal;
  /** Receives the files that are recordings. Each can be read until the call resolves. */
  readonly onRecording?: (recording: Recording, isNamed: boolean) => Promise<void>;
  /** Whether each file in `paths` is a recording or an archive, however it starts. */
  readonly expectsRecording?: boolean;
}

export interface DumpProgress {
  readonly file: string;
  /** Bytes read from this file. */
  readonly read: number;
  /** The size of the file in bytes. Undefined for standard input. */
  readonly size: number | undefined;
  /** Objects kept from all files so far. */
  readonly objects: number;
}

interface DumpInput extends DumpFile {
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
  const { paths, now } = options;
  const dump = new Dump(now, options);
  const files = await Promise.all(paths.map(async (path) => await filesIn(path, dump, options)));
  for (const file of files.flat()) {
    let read = 0;
    const onProgress = (progress: DumpProgress): void => {
      ({ read } = progress);
      options.onProgress?.(progress);
    };
    const unpacked = new UnpackedSize(() => file.size || read);
    const reading = { ...options, dump, unpacked, isInArchive: false, isInTar: false, isInXz: false };
    await readInput({ ...file, open: () => withProgress(file, dump, { ...options, onProgress }) }, reading);
  }
  dump.end();
  return dump;
}

/** Returns the name of a path in messages. */
export function dumpName(path: string): string {
  return path === "-" ? "standard input" : oneLine(path);
}

const OUTSIDE_ROOT = /^[\\/]|^[a-z]:[\\/]|(?:^|[\\/])\.\.[\\/]/i;

/** Searches directories recursively, without following links. */
async function filesIn(path: string, dump: Dump, { stdin, paths }: DumpOptions): Promise<readonly DumpInput[]> {
  if (path === "-") return [{ name: dumpName(path), modifiedMs: undefined, isNamed: true, open: () => stdin }];
  try {
    const stats = await stat(path);
    if (!stats.isDirectory()) return [{ ...fileAt(path, stats), isNamed: true }];
    const entries = await readdir(path, { recursive: true, withFileTypes: true });
    const named = new Set(paths.map((each) => resolve(each)));
    const folder = new FolderFiles(oneLine(path), dump);
    const all = entries.filter((entry) => !entry.isDirectory());
    const regular = new Map(all.map((entry) => [join(entry.parentPath, entry.name), entry.isFile()]));
    const names: string[] = [];
    for (const name of [...regular.keys()].toSorted()) {
      if (regular.get(name)) dump.logs.addFile(name, () => createReadStream(name));
      if (named.has(resolve(name))) folder.addNamed();
      else if (!regular.get(name))
        folder.skipSpecial(relative(path, name), oneLine(name), await leadsInto(name, paths));
      else if (await folder.includes(relative(path, name), oneLine(name), () => createReadStream(name)))
        names.push(name);
    }
    folder.end(true);
    return await Promise.all(names.map(async (name) => fileAt(name, await stat(name))));
  } catch (error) {
    const message = `cannot read ${oneLine(path)}: ${fileProblem(error)}`;
    throw new StalewatchError("FILE_UNREADABLE", message, "check its path and its permissions", { cause: error });
  }
}

/** Whether it is a link to one of these files, or into one of these directories. */
async function leadsInto(link: string, paths: readonly string[]): Promise<boolean> {
  const [target, ...roots] = await Promise.all([link, ...paths].map((path) => realpath(path).catch(() => undefined)));
  if (target === undefined || !(await lstat(link)).isSymbolicLink()) return false;
  return roots.some((root) => root !== undefined && !OUTSIDE_ROOT.test(`${relative(root, target)}/`));
}

function fileAt(path: string, { size, mtimeMs }: Stats): DumpInput {
  // Size the buffer to the file, because full chunks for thousands of small files cause a lot of garbage collection. A
  // pipe has no size.
  const highWaterMark = size > 0 && size < CHUNK_BYTES ? size : undefined;
  return {
    name: oneLine(path),
    path,
    size,
    modifiedMs: mtimeMs,
    open: () => createReadStream(path, { highWaterMark }),
  };
}

/** The state of reading one file on disk. */
interface ReadState extends Pick<DumpOptions, "signal" | "onRecording" | "expectsRecording"> {
  readonly dump: Dump;
  readonly unpacked: UnpackedSize;
  readonly isInArchive: boolean;
  readonly isInTar: boolean;
  readonly isInXz: boolean;
}

/** A file shorter than this was cut off within its magic number, so only its name shows that it was an archive. */
const MAGIC_BYTES = 6;
const PACKED = /\.(?:t?[gx]z|zip|tar)$/i;

function isCutArchive({ name }: DumpInput, start: string): boolean {
  return start.length < MAGIC_BYTES && PACKED.test(name);
}

async function readInput(file: DumpInput, reading: ReadState): Promise<void> {
  const { dump, signal, isInArchive, isInTar, isInXz } = reading;
  try {
    const content = await decompressed(file.open(), { xz: !isInXz });
    const { start, close, usesXz = false, isCompressed } = content;
    // A plain file has already been counted as part of its tar archive.
    const bytes = isInTar && !isCompressed ? content.bytes : reading.unpacked.counted(content.bytes);
    try {
      if (!isCompressed && isCutArchive(file, start)) throw new Error("unexpected end of file");
      const format = archiveFormat(start);
      const compression = unsupportedCompression(start);
      if (compression) dump.noteUnread(file.name, undefined, `is compressed with ${compression}: unpack it first`);
      else if (format === undefined && !isXz(start)) await readContent(file, start, bytes, reading);
      else if (format === undefined || isInArchive) {
        dump.noteUnread(
          file.name,
          undefined,
          "is skipped, because it is an archive within an archive: unpack the outer one",
        );
      } else {
        const files = format === "tar" ? tarFiles(bytes) : zipFiles(file.path ?? bytes);
        await readArchive(file, files, { ...reading, isInArchive: true, isInTar: format === "tar", isInXz: usesXz });
      }
    } finally {
      await close();
    }
  } catch (error) {
    noteDamage(file.name, error, dump, signal);
  }
}

async function readContent(file: DumpInput, start: string, bytes: Bytes, reading: ReadState): Promise<void> {
  const { dump, onRecording, expectsRecording } = reading;
  const { name, path, size, isNamed = false } = file;
  // A tar archive without files consists of zeros.
  if (name.endsWith(".tar") && !isNamed && /^\0+$/.test(start)) return undefined;
  // A pipe has no size.
  const reopen = path !== undefined && size ? () => file.open() : undefined;
  if (!onRecording || !((expectsRecording && isNamed) || isRecording(start))) {
    const openLog = dump.logs.within(path !== undefined && size ? () => contentOf(path) : undefined);
    return await readFile(file, bytes, dump, openLog);
  }
  return await onRecording({ name, bytes, reopen }, isNamed);
}

async function readArchive(archive: DumpInput, files: AsyncIterable<ArchivedFile>, reading: ReadState): Promise<void> {
  const { dump, signal } = reading;
  let count = 0;
  const folder = new FolderFiles(archive.name, dump);
  const reread = archive.path !== undefined && archive.size ? readerOf(archive.path) : undefined;
  for await (const file of files) {
    signal?.throwIfAborted();
    reading.unpacked.check();
    // A slice alone would keep the whole path in memory.
    const path = structuredClone(file.path.slice(-MAX_PATH_LENGTH));
    const name = `${archive.name}/${oneLine(path)}`;
    if (file.link !== undefined) {
      const leaves = posix.isAbsolute(file.link) || OUTSIDE_ROOT.test(posix.join(path, "..", file.link, "/"));
      folder.skipSpecial(path, name, !leaves);
      continue;
    }
    if (reread) dump.logs.addArchived(path, reread);
    if (!(await folder.includes(path, name, () => file.open()))) continue;
    count += 1;
    if (count > MAX_FILES) throw new Error(`more than ${MAX_FILES} files`);
    if (OUTSIDE_ROOT.test(file.path)) {
      dump.noteUnread(
        name,
        undefined,
        "is skipped, because its path points outside the archive: pack the dump with tar -czf dump.tar.gz DIRECTORY",
      );
      continue;
    }
    await readInput({ name, modifiedMs: file.modifiedMs, open: () => file.open() }, reading);
  }
  folder.end(archive.isNamed === true);
}

async function* contentOf(path: string): Bytes {
  const { bytes } = await decompressed(createReadStream(path));
  yield* bytes;
}

function readerOf(path: string): ArchiveReader {
  return async function* () {
    const { start, bytes, close } = await decompressed(createReadStream(path));
    try {
      yield* archiveFormat(start) === "tar" ? tarFiles(bytes) : zipFiles(path);
    } finally {
      await close();
    }
  };
}

/** The most files to read from one archive. A must-gather has one per pod, and a cluster has at most 150,000 pods. */
const MAX_FILES = 500_000;
const MAX_PATH_LENGTH = 1_024;

function noteDamage(file: string, error: unknown, dump: Dump, signal: AbortSignal | undefined): void {
  signal?.throwIfAborted();
  if (error instanceof StalewatchError) return dump.noteUnread(file, undefined, error.message);
  return dump.noteWithRemedy(
    file,
    `cannot be read completely (${oneLine(fileProblem(error))}): copy it again, or ${dump.remedy}`,
  );
}

// oxlint-disable-next-line no-control-regex -- text has no such characters
const BINARY = /^[^]{0,64}[\0-\u0008\u000e-\u001a]/;

async function readFile(file: DumpFile, bytes: Bytes, dump: Dump, openLog: OpenLog): Promise<void> {
  const { name } = file;
  const text = textChunks(bytes);
  dump.startFile(file);
  try {
    const { start, chunks } = await peek(text);
    if (TIMESTAMP.test(name)) return dump.times.addStart(parseGoTime(start));
    if (BINARY.test(start))
      return dump.noteWithRemedy(name, `is a binary file, or UTF-16 without a byte order mark: ${dump.remedy}`);
    const sections = new SectionParser(
      (parsed) => dump.add(name, parsed),
      (problem) => dump.noteWithRemedy(name, problem),
      dump.remedy,
      openLog,
    );
    try {
      for await (const chunk of chunks) sections.add(chunk);
    } finally {
      sections.flush();
    }
    sections.end();
  } finally {
    await text.return();
    await dump.endFile(name);
  }
}

/** Parses a time such as "2026-01-02 03:04:05.123456789 +0000 UTC m=+0.123456789". Returns NaN for any other text. */
function parseGoTime(text: string): number {
  const time = parseTime(text.replace(/ m=.*|\n.*/s, "").replace(/\.\d+/, ""));
  return typeof time === "object" && !time.lacks ? time.ms : Number.NaN;
}

async function* withProgress(file: DumpInput, dump: Dump, { onProgress, signal }: DumpOptions): Bytes {
  let read = 0;
  for await (const chunk of file.open()) {
    signal?.throwIfAborted();
    yield chunk;
    read += chunk.length;
    onProgress?.({ file: file.name, read, size: file.size, objects: dump.kept });
  }
}

type TextChunks = AsyncGenerator<string, void, void>;

/** The most chunks that `peek` reads, because a file can consist of whitespace. */
const MAX_PEEKED = 16;

/** Returns the first lines that are not whitespace, and all chunks including them. */
async function peek(text: TextChunks): Promise<{ readonly start: string; readonly chunks: TextChunks }> {
  const read: string[] = [];
  let start = "";
  while (start === "" && read.length < MAX_PEEKED) {
    const next = await text.next();
    if (next.done) break;
    if (next.value !== "") read.push(next.value);
    start = next.value.trimStart();
  }
  return { start, chunks: chained(read, text) };
}

async function* chained(read: readonly string[], rest: TextChunks): TextChunks {
  yield* read;
  yield* rest;
}
