import { once } from "node:events";
import { open } from "node:fs/promises";
import type { Writable } from "node:stream";
import { finished, pipeline } from "node:stream/promises";
import { constants, createGzip, type Gzip } from "node:zlib";
import {
  type Clock,
  fileProblem,
  isRecord,
  type Json,
  oneLine,
  parseJson,
  type Sample,
  StalewatchError,
  type Timer,
} from "../../../library/base/index.ts";
import type { Recording } from "../dump/format.ts";
import type { UnreadParts } from "../unread.ts";
import { type DigestLine, parseDigestLine } from "./digest-lines.ts";
import { isEarlyEnd, type RawLine, linesOf } from "./lines.ts";
import { migrateLine } from "./migrations.ts";

/**
 * Increases only if an earlier Stalewatch would misread the recording: new fields and types do not need it. A recording
 * without `formatVersion` has version 1 or 2.
 */
const FORMAT_VERSION = 2;

/** The delay of a gzip flush. Even a busy process then has each line in the file within five seconds. A flush costs about 50 bytes. */
const FLUSH_AFTER_MS = 2_000;

/**
 * A line of a recording (docs/reference/files.md). Times are milliseconds here, and RFC 3339 with milliseconds in the file.
 * `sentAt` is when a list or scrape was requested; without it, lag has no upper bound. digest-lines.ts has the lines about digests.
 */
export type RecordedLine = { readonly at: number; readonly line: number; readonly sentAt: number | undefined } & (
  | {
      readonly type: "LISTED";
      /** A List with `metadata.resourceVersion`. Objects that it lacks no longer exist. */
      readonly object: Json;
      /** The list contains only this namespace. */
      readonly namespace?: string;
      /**
       * Metadata of objects that exist but could not be decoded, and so keep their findings. Undefined if not even that could be. In the
       * file, each entry has `why` and `object`.
       */
      readonly undecodable: readonly (Json | undefined)[];
    }
  | {
      readonly type: "ADDED" | "MODIFIED" | "DELETED" | "BOOKMARK";
      readonly object: Json;
      /** The line contains only the object's metadata. In the file, `undecodable` says why. */
      readonly isUndecodable: boolean;
    }
  /** The reason `NotFound` means that the type is not installed. */
  | { readonly type: "WATCH_ENDED"; readonly apiVersion: string; readonly kind: string; readonly reason: string }
  | { readonly type: "TARGET"; readonly target: string; readonly samples: readonly Sample[] }
  | { readonly type: "END" }
  | DigestLine
);

/**
 * Writes lines in the order of the calls, each with its time, and the first with the format version. Compresses them if the name of the
 * file ends with .gz. A process that is killed loses only the lines of its last seconds.
 */
export class RecordingFile {
  readonly #path: string;
  readonly #clock: Clock;
  readonly #out: Writable;
  readonly #gzip: Gzip | undefined;
  readonly #closed: Promise<void>;
  #lastAt = 0;
  #isEmpty = true;
  #drained: Promise<void> | undefined;
  /** Set while gzip may hold back lines. */
  #flushTimer: Timer | undefined;

  private constructor(path: string, clock: Clock, file: Writable) {
    this.#path = path;
    this.#clock = clock;
    const gzip = path.endsWith(".gz") ? createGzip() : undefined;
    this.#gzip = gzip;
    this.#out = gzip ?? file;
    this.#closed = gzip ? pipeline(gzip, file) : finished(file);
    this.#closed.catch(() => {}); // thrown by the next call
  }

  /** Creates the file for its owner only, and never overwrites one. Rejects with `FILE_UNWRITABLE`, as all methods do. */
  static async create(path: string, clock: Clock): Promise<RecordingFile> {
    const file = await open(path, "wx", 0o600).catch((error: unknown) => {
      throw unwritable(path, error);
    });
    return new RecordingFile(path, clock, file.createWriteStream());
  }

  /** Writes one line. Resolves when the file accepts more. */
  async write(type: RecordedLine["type"], fields: object = {}): Promise<void> {
    await this.#write([this.#line(type, fields), "\n"]);
  }

  /** Writes a list as one line. Each of `pages` is a JSON array of items, and not empty. */
  async writeList(
    type: "LISTED" | "DIGESTS",
    fields: { readonly object: object; readonly [name: string]: unknown },
    pages: readonly string[],
  ): Promise<void> {
    const { object, ...rest } = fields;
    const line = this.#line(type, { ...rest, object: { ...object, items: [] } });
    const items = pages.flatMap((page, index) => [index === 0 ? "" : ",", page.slice(1, -1)]);
    const tail = "]}}";
    await this.#write([line.slice(0, -tail.length), ...items, tail, "\n"]);
  }

  /** Writes the END line, and resolves when the file is complete. */
  async close(): Promise<void> {
    try {
      await this.write("END");
    } finally {
      this.#flushTimer?.cancel();
    }
    this.#out.end();
    await this.#checked(this.#closed);
  }

  /** Serializes a line. Its time is never before that of the previous one, even if the clock is set back. */
  #line(type: RecordedLine["type"], fields: object): string {
    this.#lastAt = Math.max(this.#lastAt, this.#clock.now());
    const version = this.#isEmpty ? { formatVersion: FORMAT_VERSION } : {};
    this.#isEmpty = false;
    return JSON.stringify({ at: new Date(this.#lastAt).toISOString(), type, ...version, ...fields });
  }

  /** Writes all texts synchronously, so that no other line separates them. */
  async #write(texts: readonly string[]): Promise<void> {
    let hasRoom = true;
    for (const text of texts) hasRoom = this.#out.write(text) && hasRoom;
    this.#flushSoon();
    if (hasRoom) return;
    this.#drained ??= this.#checked(Promise.race([once(this.#out, "drain"), this.#closed])).finally(() => {
      this.#drained = undefined;
    });
    await this.#drained;
  }

  #flushSoon(): void {
    const gzip = this.#gzip;
    if (!gzip) return;
    this.#flushTimer ??= this.#clock.setTimer(() => {
      this.#flushTimer = undefined;
      gzip.flush(constants.Z_SYNC_FLUSH);
    }, FLUSH_AFTER_MS);
  }

  async #checked(done: Promise<unknown>): Promise<void> {
    await done.catch((error: unknown) => {
      throw unwritable(this.#path, error);
    });
  }
}

function unwritable(path: string, error: unknown): StalewatchError {
  if ((error as NodeJS.ErrnoException).code === "EEXIST") {
    // The cause would only repeat the message.
    return new StalewatchError("FILE_UNWRITABLE", `${oneLine(path)} already exists`, "choose another name");
  }
  const message = `cannot write ${oneLine(path)}: ${fileProblem(error)}`;
  const remedy = "check the path, its permissions and the free space";
  return new StalewatchError("FILE_UNWRITABLE", message, remedy, { cause: error });
}

/** Receives what a recording lacks, as `UnreadParts` does. */
type RecordingGaps = Pick<UnreadParts, "addFile" | "addRemark">;

const IGNORED: RecordingGaps = { addFile: () => {}, addRemark: () => {} };

/**
 * Yields the lines of a recording in order of time. Skips what is beyond a limit, and the types of lines that later versions may write.
 * Throws `BAD_RECORDING` with the number of an invalid line, or `RECORDING_TOO_NEW` at a line with a newer format version, after all lines
 * before it. A file may end anywhere after its first line, as that of a killed recorder does.
 */
export async function* readRecording(
  { name, bytes }: Recording,
  gaps: RecordingGaps = IGNORED,
): AsyncGenerator<RecordedLine, void, void> {
  let line = 0;
  /** Whether an error would come from reading the next line, and not from parsing this one. */
  let isReading = true;
  let lastAt = Number.NEGATIVE_INFINITY;
  let lastType: string | undefined;
  let skipped: string | undefined;
  /** If the file is truncated, what it has of its last line. */
  let cut: string | undefined;
  const skip = (message: string): void => {
    skipped ??= message;
    gaps.addFile(message);
  };
  try {
    for await (const next of linesOf(bytes)) {
      line += 1;
      isReading = false;
      if (lastType !== undefined && isCutLine(next)) {
        cut = next.text;
        continue;
      }
      const json = parseLineJson(next, `${name} line ${line}`, skip);
      if (json) {
        checkVersion(json, name);
        const at = requireTime(json, lastAt);
        const read = parseLine(json, at, line);
        lastAt = at;
        lastType = read?.type ?? lastType;
        if (read) yield read;
        else gaps.addRemark(describeUnknown(requireText(json, "type")));
      }
      isReading = true;
    }
  } catch (error) {
    if (lastType === undefined || !isEarlyEnd(error)) {
      throw badRecordingError(error, { name, line, isReading, lastAt });
    }
    cut ??= "";
  }
  if (lastType !== undefined) reportEnd({ name, lastType, lastAt, cut }, gaps);
  else if (skipped !== undefined) throw new StalewatchError("BAD_RECORDING", skipped);
}

interface RecordingEnd {
  readonly name: string;
  readonly lastType: string;
  readonly lastAt: number;
  readonly cut: string | undefined;
}

const LIST_START = /^\{"at":"[^"]*","type":"(?:LISTED|DIGESTS)"/;

function reportEnd({ name, lastType, lastAt, cut }: RecordingEnd, gaps: RecordingGaps): void {
  // The recording may have no other list of this type.
  if (LIST_START.test(cut ?? "")) gaps.addFile(`${name} ends in the middle of a list, whose objects are skipped`);
  if (lastType !== "END") gaps.addRemark(describeOpenEnd(name, lastAt));
  else if (cut !== undefined) gaps.addRemark(`${name} is truncated after its END line`);
}

function isCutLine({ text, isOpen }: RawLine): boolean {
  return isOpen === true && text.startsWith("{") && parseJson(text) === undefined;
}

interface ReadPosition extends Pick<RecordingEnd, "name" | "lastAt"> {
  readonly line: number;
  readonly isReading: boolean;
}

function badRecordingError(cause: unknown, { name, line, isReading, lastAt }: ReadPosition): StalewatchError {
  if (cause instanceof StalewatchError && cause.code !== "FILE_UNREADABLE") return cause;
  const where = `${name} line ${isReading ? line + 1 : line}`;
  const mayBeDump = lastAt === Number.NEGATIVE_INFINITY && !isReading;
  const remedy = mayBeDump ? "use stalewatch jobs -f to read a dump" : "";
  return new StalewatchError("BAD_RECORDING", `cannot read ${where}: ${fileProblem(cause)}`, remedy, { cause });
}

function describeUnknown(type: string): string {
  return `lines of the unknown type "${oneLine(type.slice(0, 40))}" are skipped: a newer Stalewatch may be able to read them`;
}

/** Every release ends a recording with END. The file of a recorder that still runs lacks it too, and nothing before it. */
function describeOpenEnd(name: string, lastAt: number): string {
  const at = new Date(lastAt).toISOString();
  return `${name} has no END line, so it is truncated or still being written: it shows nothing after ${at}`;
}

/** Returns undefined for an empty or skipped line. A list loses only its items that are beyond a limit, which count as undecodable. */
function parseLineJson({ text, excess }: RawLine, where: string, skip: (message: string) => void): Json | undefined {
  const stored = text.trim() === "" ? undefined : (JSON.parse(text) as unknown);
  if (stored !== undefined && !isRecord(stored)) throw new Error("it is not a JSON object");
  const json = stored && migrateLine(stored);
  if (excess === undefined) return json;
  if (json?.["type"] !== "LISTED" && json?.["type"] !== "DIGESTS") {
    skip(`${where} is skipped: it has ${excess}`);
    return undefined;
  }
  skip(`a part of ${where} is skipped: it has ${excess}`);
  const object = requireObject(json);
  const items = Array.isArray(object["items"]) ? object["items"].filter((item) => item !== null) : [];
  const undecodable = [...undecodableIn(json).map((each) => ({ object: each })), {}];
  return { ...json, object: { ...object, items }, undecodable };
}

/** Any line may have a version, because a file may be joined from several recordings. */
function checkVersion({ formatVersion: version = FORMAT_VERSION }: Json, name: string): void {
  if (typeof version !== "number" || !Number.isInteger(version) || version < 1) {
    throw new Error('"formatVersion" is not a positive integer');
  }
  if (version <= FORMAT_VERSION) return;
  const message = `${name} has format version ${version}, but this Stalewatch reads only versions up to ${FORMAT_VERSION}`;
  throw new StalewatchError("RECORDING_TOO_NEW", message, "upgrade Stalewatch");
}

/** Throws an error that says in a few words what is wrong. */
function parseLine(json: Json, at: number, line: number): RecordedLine | undefined {
  const sentAt = typeof json["sentAt"] === "string" ? Date.parse(json["sentAt"]) : Number.NaN;
  const position = { at, line, sentAt: Number.isNaN(sentAt) ? undefined : sentAt };
  const type = requireText(json, "type");
  switch (type) {
    case "LISTED": {
      const { namespace } = json;
      const scope = typeof namespace === "string" ? { namespace } : {};
      return { ...position, type, object: requireObject(json), undecodable: undecodableIn(json), ...scope };
    }
    case "ADDED":
    case "MODIFIED":
    case "DELETED":
    case "BOOKMARK": {
      const isUndecodable = json["undecodable"] !== undefined;
      return { ...position, type, object: requireObject(json), isUndecodable };
    }
    case "WATCH_ENDED": {
      const [apiVersion, kind] = [requireText(json, "apiVersion"), requireText(json, "kind")];
      return { ...position, type, apiVersion, kind, reason: requireText(json, "reason") };
    }
    case "TARGET":
      return { ...position, type, target: requireText(json, "target"), samples: samplesIn(json) };
    case "END":
      return { ...position, type };
    default: {
      const read = parseDigestLine(json);
      return read && { ...position, ...read };
    }
  }
}

function requireText(json: Json, key: string): string {
  const text = json[key];
  if (typeof text !== "string") throw new Error(`"${key}" is missing`);
  return text;
}

function requireTime(json: Json, lastAt: number): number {
  const at = Date.parse(requireText(json, "at"));
  if (Number.isNaN(at)) throw new Error('"at" is not a time');
  if (at < lastAt) throw new Error("it is older than the previous line");
  return at;
}

function requireObject({ object }: Json): Json {
  if (!isRecord(object)) throw new Error('"object" is missing');
  return object;
}

function undecodableIn({ undecodable = [] }: Json): readonly (Json | undefined)[] {
  if (!Array.isArray(undecodable)) throw new Error('"undecodable" is not a list');
  return undecodable.map((each: unknown) => (isRecord(each) && isRecord(each["object"]) ? each["object"] : undefined));
}

function samplesIn({ samples }: Json): readonly Sample[] {
  if (!Array.isArray(samples)) throw new Error('"samples" is missing');
  return samples.map((sample: unknown) => {
    if (!isRecord(sample) || typeof sample["name"] !== "string" || typeof sample["value"] !== "number") {
      throw new Error("a sample has no name or no value");
    }
    const labels = isRecord(sample["labels"]) ? Object.entries(sample["labels"]) : [];
    return {
      name: sample["name"],
      labels: new Map(labels.map(([label, value]) => [label, String(value)])),
      value: sample["value"],
    };
  });
}
