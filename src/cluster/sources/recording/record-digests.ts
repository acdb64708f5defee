// Records the digests that the controller checks need, following the API server's types as they come and go.
//
// Suppose that someone installs cert-manager during a recording. Discovery finds its types, we write a new PROFILES
// line, and only then start a recorder for each of them, because a replay rejects digests of a type that it hasn't been
// told about. A recorder stops when its type is no longer served, or loses its watch slot.
import { omitUndefined, type Supervisor } from "../../../library/base/index.ts";
import {
  type Discovery,
  isUndecodable,
  type KubeClient,
  type ListerWatcher,
  type Resource,
  resourceName,
  type Scope,
} from "../../../library/kube/index.ts";
import { digestResource, type Profile, profiledType, type ProfiledType } from "../../profiles/index.ts";
import type { ObjectLimit } from "../discovered/exclusions.ts";
import { type WatchSlot, WatchSlots } from "../discovered/watch-slots.ts";
import { LinkReader } from "../links/link-reader.ts";
import { findProfiledTypes, type TypesToCheck } from "../profiled-types.ts";
import { StatusSchemas } from "../status-schemas.ts";
import { scopesOf } from "../scopes.ts";
import { sortedByType } from "../unchecked.ts";
import { RECORDED_ORIGINS } from "./digest-lines.ts";
import type { RecordingFile } from "./format.ts";
import { recordType, type TypeLines, type RecordTypeOptions } from "./record-type.ts";

export interface DigestOptions extends Pick<RecordTypeOptions, "env">, ObjectLimit {
  readonly client: ListerWatcher & Pick<KubeClient, "quiet" | "reviewRules">;
  readonly discovery: Discovery;
  readonly namespaces: readonly string[];
  /** The user's profiles. */
  readonly profiles?: readonly Profile[] | undefined;
  /** Receives why a profiled type is not recorded, one line each. */
  readonly onNote?: (note: string) => void;
}

interface RecordingRun {
  readonly file: RecordingFile;
  readonly parts: Supervisor;
  /** The types that control Jobs. More may appear later. */
  readonly owners: readonly Resource[];
}

/** Records the digests of the types that a sidecar would watch, even if they are installed later. Rejects only with errors of the file. */
export async function recordDigests(options: DigestOptions, shared: RecordingRun, signal: AbortSignal): Promise<void> {
  const { discovery, namespaces, profiles = [], onNote = () => {} } = options;
  const slots = new WatchSlots(options);
  const linkReader = new LinkReader(options);
  const schemas = new StatusSchemas(options);
  const recorders = new Map<string, AbortController>();
  const started = new WeakSet<WatchSlot>();
  let latest: TypesToCheck | undefined;
  let written: string | undefined;
  let noted: ReadonlySet<string> = new Set();
  shared.parts.start(async (stop) => {
    for await (const served of discovery.follow(stop)) {
      const withStatus = await schemas.typesWithStatus(served, stop);
      latest = findProfiledTypes(served, { profiles, namespaces, others: shared.owners, withStatus });
      linkReader.setTypes([...latest.types.map(({ type }) => type), ...latest.candidates], served);
      slots.setCandidates(latest.candidates);
    }
  });
  await slots.run(signal, async () => {
    if (!latest) return;
    const { links } = linkReader;
    shared.parts.start(async (stop) => {
      await linkReader.refresh(stop);
      if (linkReader.links !== links) slots.wake();
    });
    const { unread } = latest;
    const types = new Map(latest.types.map((one) => [resourceName(one.type), one]));
    for (const [name, recorder] of recorders) {
      if (types.has(name)) continue;
      recorder.abort();
      recorders.delete(name);
    }
    const admitted = slots.admitted();
    const all = [
      ...latest.types.map(({ type, profile }) => typeFields(profiledType(type, profile), profile)),
      ...admitted.map(({ type }) => typeFields(type)),
    ];
    const fields = {
      types: all,
      namespaces,
      unread,
      unchecked: sortedByType(latest.unchecked, slots.unchecked()),
      unreadable: slots.unreadable(),
      links,
    };
    const text = JSON.stringify(fields);
    if (text === written && admitted.every((slot) => started.has(slot))) return;
    written = text;
    await shared.file.write("PROFILES", fields);
    for (const { message } of unread) if (!noted.has(message)) onNote(message);
    noted = new Set(unread.map(({ message }) => message));
    for (const [name, { type, profile }] of types) {
      if (recorders.has(name)) continue;
      const recorder = new AbortController();
      recorders.set(name, recorder);
      startRecorder(
        { ...options, type: profiledType(type, profile), onProblem: onNote, signal: recorder.signal, linkReader },
        shared,
      );
    }
    for (const slot of admitted.filter((other) => !started.has(other))) {
      started.add(slot);
      startRecorder({ ...options, ...slot, onProblem: () => {}, linkReader }, shared);
    }
  });
}

/** Returns the entry of a type in a PROFILES line. `profile` is as it was given, without the conventions. */
function typeFields({ group, version, kind, resource, namespaced, origin }: ProfiledType, profile?: Profile): object {
  return { group, version, kind, resource, namespaced, origin: RECORDED_ORIGINS[origin], profile };
}

interface TypeRecorder
  extends Pick<DigestOptions, "namespaces">, Pick<RecordTypeOptions, "client" | "onProblem" | "env"> {
  readonly type: ProfiledType;
  readonly signal: AbortSignal;
  readonly linkReader: LinkReader;
}

function startRecorder(
  { type, client, namespaces, onProblem, signal, linkReader, env }: TypeRecorder,
  { file, parts }: RecordingRun,
): void {
  // Keep all labels, because a replay may use thresholds that select by any of them.
  const resource = digestResource(type, "all");
  for (const scope of scopesOf(type, namespaces)) {
    const own = { client, resource, scope, lines: digestLines(file, type, scope, linkReader), onProblem, env };
    parts.start((stop) => recordType(own, AbortSignal.any([stop, signal])));
  }
}

function digestLines(file: RecordingFile, type: ProfiledType, { namespace }: Scope, linkReader: LinkReader): TypeLines {
  const scope = { resource: resourceName(type), ...omitUndefined({ namespace }) };
  return {
    // An undecodable object wasn't reduced to a digest and still has its annotations, so only record its UID.
    recorded: (object) => (isUndecodable(object) ? { metadata: { uid: object.metadata.uid } } : object),
    list: ({ undecodable }, pages) => file.writeList("DIGESTS", { ...scope, undecodable, object: {} }, pages),
    event(change, fields) {
      if (change === "ADDED" && type.profile.replicas !== undefined) linkReader.noteWorkload();
      return file.write("DIGEST", { ...scope, change, ...fields });
    },
    bookmark: () => file.write("DIGEST_WATCH", scope),
    async end(_reason, problem) {
      if (problem !== undefined) await file.write("DIGEST_WATCH", { ...scope, problem });
    },
  };
}
