import { setImmediate } from "node:timers/promises";
import type { ContainerLog, NoLog } from "../../findings/index.ts";
import { type LogFiles, Tail } from "../../logs/index.ts";
import type { ArchivedFile } from "./archives.ts";
import type { Bytes } from "./bytes.ts";

/** Yields the files of an archive, from its start. */
export type ArchiveReader = () => AsyncIterable<ArchivedFile>;

type Lines = readonly string[] | NoLog;

/** Of a support bundle, and of a must-gather. */
const PATHS: readonly RegExp[] = [
  /(?:^|\/)pods\/logs\/(?<namespace>[^/]+)\/(?<pod>[^/]+)\/(?<container>[^/]+?)(?<previous>-previous)?\.log$/,
  /(?:^|\/)namespaces\/(?<namespace>[^/]+)\/pods\/(?<pod>[^/]+)\/(?<container>[^/]+)\/[^/]+\/logs\/(?:current|(?<previous>previous))\.log$/,
];

/** Remembers where the logs of containers are, and reads one only when it is asked for. */
export class DumpLogs implements LogFiles {
  readonly #files: Map<string, () => Bytes> = new Map();
  readonly #archived: Map<string, ArchiveReader> = new Map();
  /** An archive is read once for all who wait. */
  readonly #readings: Map<
    ArchiveReader,
    { readonly wanted: Set<string>; readonly read: Promise<ReadonlyMap<string, Lines>> }
  > = new Map();

  get isEmpty(): boolean {
    return this.#files.size + this.#archived.size === 0;
  }

  /** Ignores a file that is not the log of a container. */
  addFile(path: string, open: () => Bytes): void {
    const key = keyOfPath(path);
    if (key !== undefined) this.#files.set(key, open);
  }

  addArchived(path: string, archive: ArchiveReader): void {
    const key = keyOfPath(path);
    if (key !== undefined) this.#archived.set(key, archive);
  }

  async linesOf(namespace: string, { pod, container, previous }: ContainerLog): Promise<Lines> {
    const key = keyOf(namespace, pod, container, previous);
    const open = this.#files.get(key);
    if (open) return await tailOf(open()).catch(() => "NotInDump");
    const archive = this.#archived.get(key);
    if (!archive) return "NotInDump";
    const reading = this.#readings.get(archive) ?? this.#planReading(archive);
    reading.wanted.add(key);
    return (await reading.read).get(key) ?? "NotInDump";
  }

  #planReading(archive: ArchiveReader): {
    readonly wanted: Set<string>;
    readonly read: Promise<ReadonlyMap<string, Lines>>;
  } {
    const wanted = new Set<string>();
    const read = setImmediate().then(() => {
      this.#readings.delete(archive);
      return tailsIn(archive, wanted);
    });
    this.#readings.set(archive, { wanted, read });
    return { wanted, read };
  }
}

async function tailsIn(archive: ArchiveReader, wanted: ReadonlySet<string>): Promise<ReadonlyMap<string, Lines>> {
  const tails = new Map<string, Lines>();
  try {
    for await (const file of archive()) {
      const key = keyOfPath(file.path);
      if (key !== undefined && wanted.has(key) && file.link === undefined) tails.set(key, await tailOf(file.open()));
    }
  } catch {
    // The damage was reported when the objects were read.
  }
  return tails;
}

async function tailOf(bytes: Bytes): Promise<readonly string[]> {
  const tail = new Tail();
  for await (const chunk of bytes) tail.add(chunk);
  return tail.end();
}

function keyOfPath(path: string): string | undefined {
  const found = path.endsWith(".log")
    ? PATHS.map((pattern) => pattern.exec(path.replaceAll("\\", "/"))).find(Boolean)
    : undefined;
  const { namespace, pod = "", container = "", previous } = found?.groups ?? {};
  return namespace === undefined ? undefined : keyOf(namespace, pod, container, previous !== undefined);
}

function keyOf(namespace: string, pod: string, container: string, previous: boolean): string {
  return JSON.stringify([namespace, pod, container, previous]);
}
