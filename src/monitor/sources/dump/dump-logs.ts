import { setImmediate } from "node:timers/promises";
import type { ContainerLog } from "../../findings/index.ts";
import type { LogFiles, LogSink } from "../../logs/index.ts";
import type { ArchivedFile } from "./archives.ts";
import type { Bytes } from "./bytes.ts";

/** Yields the files of an archive, from its start. */
export type ArchiveReader = () => AsyncIterable<ArchivedFile>;

/** The logs that are copied while an archive is read once. */
interface Reading {
  /** By the key of a log. */
  readonly sinks: Map<string, readonly LogSink[]>;
  /** The keys of the logs that were copied to their end. */
  readonly copied: Promise<ReadonlySet<string>>;
}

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
  readonly #readings: Map<ArchiveReader, Reading> = new Map();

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

  async copyLog(namespace: string, { pod, container, previous }: ContainerLog, sink: LogSink): Promise<boolean> {
    const key = keyOf(namespace, pod, container, previous);
    const open = this.#files.get(key);
    if (open) return await copy(open(), [sink]);
    const archive = this.#archived.get(key);
    if (!archive) return false;
    const { sinks, copied } = this.#readings.get(archive) ?? this.#planReading(archive);
    sinks.set(key, [...(sinks.get(key) ?? []), sink]);
    return (await copied).has(key);
  }

  #planReading(archive: ArchiveReader): Reading {
    const sinks: Reading["sinks"] = new Map();
    const copied = setImmediate().then(() => {
      this.#readings.delete(archive);
      return copyFrom(archive, sinks);
    });
    this.#readings.set(archive, { sinks, copied });
    return { sinks, copied };
  }
}

async function copyFrom(archive: ArchiveReader, sinks: Reading["sinks"]): Promise<ReadonlySet<string>> {
  const copied = new Set<string>();
  try {
    for await (const file of archive()) {
      const key = keyOfPath(file.path) ?? "";
      const waiting = sinks.get(key);
      if (!waiting || copied.has(key) || file.link !== undefined) continue;
      if (await copy(file.open(), waiting)) copied.add(key);
    }
  } catch {
    // The damage was reported when the objects were read.
  }
  return copied;
}

/** Resolves with false if the file is damaged. */
async function copy(bytes: Bytes, sinks: readonly LogSink[]): Promise<boolean> {
  try {
    for await (const chunk of bytes) for (const sink of sinks) sink.add(chunk);
    return true;
  } catch {
    return false;
  }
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
