import { omitUndefined, type Supervisor } from "../../../runtime/base/index.ts";
import { type Discovery, isUndecodable, type Resource, resourceName, type Scope } from "../../../runtime/kube/index.ts";
import { digestResource, type Profile, profiledType, type ProfiledType } from "../../profiles/index.ts";
import { findProfiledTypes, type FoundTypes } from "../profiled-types.ts";
import { scopesOf } from "../scopes.ts";
import type { RecordingFile } from "./format.ts";
import { recordType, type TypeLines, type TypeOptions } from "./record-type.ts";

export interface DigestOptions extends Pick<TypeOptions, "client" | "env"> {
  readonly discovery: Discovery;
  /** Empty means all. */
  readonly namespaces: readonly string[];
  /** The user's profiles. */
  readonly profiles?: readonly Profile[] | undefined;
  /** Receives why a profiled type is not recorded, one line each. */
  readonly onNote?: (note: string) => void;
}

interface Shared {
  readonly file: RecordingFile;
  readonly parts: Supervisor;
  /** The types that control Jobs. More may appear later. */
  readonly owners: readonly Resource[];
}

/** Records the digests of the profiled types, also of those that are installed later. Rejects only with errors of the file. */
export async function recordDigests(options: DigestOptions, shared: Shared, signal: AbortSignal): Promise<void> {
  const { discovery, namespaces, profiles = [], onNote } = options;
  const recorders = new Map<string, AbortController>();
  let written: string | undefined;
  let noted: ReadonlySet<string> = new Set();
  for await (const served of discovery.follow(signal)) {
    const found = findProfiledTypes(served, { profiles, namespaces, others: shared.owners });
    const types = new Map(found.types.map(({ type, profile }) => [resourceName(type), profiledType(type, profile)]));
    for (const [name, recorder] of recorders) {
      if (types.has(name)) continue;
      recorder.abort();
      recorders.delete(name);
    }
    const fields = { types: found.types.map(typeFields), namespaces, unread: found.unread };
    if (JSON.stringify(fields) === written) continue;
    written = JSON.stringify(fields);
    await shared.file.write("PROFILES", fields);
    for (const { message } of found.unread) if (!noted.has(message)) onNote?.(message);
    noted = new Set(found.unread.map(({ message }) => message));
    for (const [name, type] of types) if (!recorders.has(name)) recorders.set(name, start(type, options, shared));
  }
}

function typeFields({
  type: { group, version, kind, resource, namespaced },
  profile,
}: FoundTypes["types"][number]): object {
  return { group, version, kind, resource, namespaced, profile };
}

function start(type: ProfiledType, options: DigestOptions, { file, parts }: Shared): AbortController {
  const { client, namespaces, onNote = () => {}, env } = options;
  const recorder = new AbortController();
  // The thresholds of a replay may select by labels.
  const resource = digestResource(type, "all");
  for (const scope of scopesOf(type, namespaces)) {
    const own = { client, resource, scope, lines: digestLines(file, type, scope), onProblem: onNote, env };
    parts.start((stop) => recordType(own, AbortSignal.any([stop, recorder.signal])));
  }
  return recorder;
}

function digestLines(file: RecordingFile, type: ProfiledType, { namespace }: Scope): TypeLines {
  const scope = { resource: resourceName(type), ...omitUndefined({ namespace }) };
  return {
    // An undecodable object is not a digest, and has all its annotations.
    recorded: (object) => (isUndecodable(object) ? { metadata: { uid: object.metadata.uid } } : object),
    list: ({ undecodable }, pages) => file.writeList("DIGESTS", { ...scope, undecodable, object: {} }, pages),
    event: (change, fields) => file.write("DIGEST", { ...scope, change, ...fields }),
    bookmark: () => file.write("DIGEST_WATCH", scope),
    async end(_reason, problem) {
      if (problem !== undefined) await file.write("DIGEST_WATCH", { ...scope, problem });
    },
  };
}
