import { resolve } from "node:path";
import { setImmediate } from "node:timers/promises";
import { withoutEscapes } from "../../../library/base/index.ts";
import { resources } from "../../../library/kube/index.ts";
import type { ContainerLog } from "../../findings/index.ts";
import type { LogFiles, LogSink } from "../../logs/index.ts";
import type { ClusterSnapshot } from "../../objects/index.ts";
import type { ArchivedFile } from "./archives.ts";
import type { Bytes } from "./bytes.ts";
import { LogEnds, MarkedLogs, type OpenLog } from "./marked-logs.ts";
import { textPieces } from "./text.ts";

/** Yields the files of an archive, from its start. */
export type ArchiveReader = () => AsyncIterable<ArchivedFile>;

type LogSinks = Map<string, readonly LogSink[]>;

/** Reads a file with many logs once. Resolves with the keys of those that it has copied to their end. */
type LogCopier = (sinks: LogSinks) => Promise<ReadonlySet<string>>;

interface PendingCopy {
  readonly sinks: LogSinks;
  readonly copied: Promise<ReadonlySet<string>>;
}

/** The paths of container logs in a support bundle, and in a must-gather. */
const PATHS: readonly RegExp[] = [
  /(?:^|\/)pods\/logs\/(?<namespace>[^/]+)\/(?<pod>[^/]+)\/(?<container>[^/]+?)(?<previous>-previous)?\.log$/,
  /(?:^|\/)namespaces\/(?<namespace>[^/]+)\/pods\/(?<pod>[^/]+)\/(?<container>[^/]+)\/[^/]+\/logs\/(?:current|(?<previous>previous))\.log$/,
];

/** `kubectl cluster-info dump --output-directory` writes the logs of all containers of a pod into one file. */
const POD_PATH = /(?:^|[\\/])(?<namespace>[^\\/]+)[\\/](?<pod>[^\\/]+)[\\/]logs\.txt$/;

/** The most log locations to remember. That's enough for any cluster, which has at most 300,000 containers. */
const MAX_MARKED_LOGS = 500_000;

/**
 * Remembers where each container log is in a dump, and only reads one when `copyLog` asks for it.
 *
 * A support bundle may hold gigabytes of logs, and we don't know which ones matter until the checks have run. So we
 * note the locations while reading the objects, and read the file again later. Input from a pipe can't be read twice,
 * so the ends of the logs between its objects stay in memory (see `LogEnds`).
 */
export class DumpLogs implements LogFiles {
  readonly #snapshot: ClusterSnapshot;
  readonly #files: Map<string, () => Bytes> = new Map();
  /** By the key of a log or a pod. */
  readonly #copiers: Map<string, LogCopier> = new Map();
  readonly #byArchive: Map<ArchiveReader, LogCopier> = new Map();
  /** The reads that haven't started yet. Requests from the same turn of the event loop share one pass over a file. */
  readonly #pending: Map<LogCopier, PendingCopy> = new Map();
  readonly #ends: LogEnds = new LogEnds();

  constructor(snapshot: ClusterSnapshot) {
    this.#snapshot = snapshot;
  }

  get isEmpty(): boolean {
    return this.#files.size + this.#copiers.size + this.#ends.size === 0;
  }

  /** Remembers a file if its path is that of a container's log. */
  addFile(path: string, open: () => Bytes): void {
    const key = keyOfPath(path);
    if (key !== undefined) this.#files.set(key, open);
    const pod = podOfPath(resolve(path));
    if (pod !== undefined) this.#copiers.set(pod, (sinks) => copyMarked(open(), sinks));
  }

  addArchived(path: string, archive: ArchiveReader): void {
    const key = keyOfPath(path) ?? podOfPath(path);
    if (key === undefined) return;
    const copier = this.#byArchive.getOrInsertComputed(archive, () => (sinks: LogSinks) => copyFrom(archive, sinks));
    this.#copiers.set(key, copier);
  }

  /**
   * Returns the handler for logs that appear between a file's objects. Without `reopen`, their ends are kept in memory.
   */
  within(reopen: (() => Bytes) | undefined): OpenLog {
    const copier = reopen && ((sinks: LogSinks) => copyMarked(reopen(), sinks));
    return ({ namespace, pod, container }) => {
      const key = logKey(namespace, pod, container, false);
      if (!copier) return this.#ends.open(key);
      if (this.#copiers.size < MAX_MARKED_LOGS) this.#copiers.set(key, copier);
      return undefined;
    };
  }

  async copyLog(namespace: string, log: ContainerLog, sink: LogSink): Promise<boolean> {
    const key = this.#keyOfRun(namespace, log);
    const open = this.#files.get(key);
    if (open) return await copy(open(), [sink]);
    const copier = this.#copiers.get(key) ?? this.#copiers.get(keyOfPod(namespace, log.pod));
    if (!copier) return this.#ends.copy(key, sink);
    const { sinks, copied } = this.#pending.get(copier) ?? this.#planCopy(copier);
    sinks.set(key, [...(sinks.get(key) ?? []), sink]);
    return (await copied).has(key);
  }

  /**
   * Returns the key under which a log is stored. While a container is waiting to restart, the kubelet serves its
   * previous run as the current log, so we can fall back on that.
   */
  #keyOfRun(namespace: string, { pod, container, previous }: ContainerLog): string {
    const key = logKey(namespace, pod, container, previous);
    if (!previous || this.#files.has(key) || this.#copiers.has(key)) return key;
    const { containerStatuses = [], initContainerStatuses = [] } =
      this.#snapshot.find(resources.pods, { namespace, name: pod })?.status ?? {};
    const status = [...containerStatuses, ...initContainerStatuses].find(({ name }) => name === container);
    return status?.state?.waiting ? logKey(namespace, pod, container, false) : key;
  }

  #planCopy(copier: LogCopier): PendingCopy {
    const sinks: LogSinks = new Map();
    const copied = setImmediate().then(() => {
      this.#pending.delete(copier);
      return copier(sinks);
    });
    this.#pending.set(copier, { sinks, copied });
    return { sinks, copied };
  }
}

async function copyFrom(archive: ArchiveReader, sinks: LogSinks): Promise<ReadonlySet<string>> {
  const copied = new Set<string>();
  try {
    for await (const file of archive()) {
      if (file.link !== undefined) continue;
      const pod = podOfPath(file.path);
      if (pod !== undefined && sinks.keys().some((key) => key.startsWith(pod)))
        await copyMarked(file.open(), sinks, copied);
      const key = keyOfPath(file.path) ?? "";
      const waiting = sinks.get(key);
      if (waiting && !copied.has(key) && (await copy(file.open(), waiting))) copied.add(key);
    }
  } catch {
    // The damage was reported when the objects were read.
  }
  return copied;
}

/** Adds the keys of the logs that it has copied to `copied`, and returns that. */
async function copyMarked(
  bytes: Bytes,
  sinks: LogSinks,
  copied: Set<string> = new Set(),
): Promise<ReadonlySet<string>> {
  const logs = new MarkedLogs(({ namespace, pod, container }) => {
    const key = logKey(namespace, pod, container, false);
    const waiting = sinks.get(key);
    if (!waiting || copied.has(key)) return undefined;
    return {
      add: (text) => waiting.forEach((sink) => sink.add(Buffer.from(text))),
      end: () => copied.add(key),
    };
  });
  try {
    for await (const pieces of textPieces(bytes)) {
      for (const piece of pieces) logs.add(withoutEscapes(piece));
      if (copied.size === sinks.size) break;
    }
  } catch {
    // The logs after the damage count as missing.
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
  return namespace === undefined ? undefined : logKey(namespace, pod, container, previous !== undefined);
}

function podOfPath(path: string): string | undefined {
  const { namespace, pod = "" } = (path.endsWith("logs.txt") ? POD_PATH.exec(path)?.groups : undefined) ?? {};
  return namespace === undefined ? undefined : keyOfPod(namespace, pod);
}

function keyOfPod(namespace: string, pod: string): string {
  return JSON.stringify([namespace, pod]);
}

/** Returns the key of a log, which starts with the key of its pod. */
function logKey(namespace: string, pod: string, container: string, previous: boolean): string {
  return keyOfPod(namespace, pod) + JSON.stringify([container, previous]);
}
