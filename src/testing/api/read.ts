// Serves gets, lists and watches, with kube-apiserver's rules for resourceVersions.
//
// Suppose that the store is at revision 50, and the replica's watch cache at 47. A list without a resourceVersion
// returns 50, and one with "0" returns 47. One with "49" waits for the cache, and gets a 504 if that takes more than 3
// s. Later pages read the revision in their continue token, until it's compacted.
import { countLeading, parseJson } from "../../library/base/index.ts";
import { keyOf } from "../../library/kube/index.ts";
import { badRequest, expired, notFound, tooLargeVersion } from "../errors.ts";
import { fieldsOf } from "../resources/fields.ts";
import type { ServedResource, StoredObject } from "../storage/served-resource.ts";
import type { Store } from "../storage/store.ts";
import type { Replica } from "../watching/replica.ts";
import type { WatchSetup, WatchStream } from "../watching/watch-stream.ts";
import type { Codec, ListMeta } from "../wire/codec.ts";
import { invalidListVersion, type ReadOptions, type Selection, invalidVersion } from "./read-options.ts";
import type { Backend } from "./backend.ts";
import { type ResourceRequest, respond, type ServerResponse } from "./request.ts";

/** Gets one object: from the store, or from the replica's cache if the request has a resourceVersion. */
export async function readOne({ store }: Backend, request: ResourceRequest, codec: Codec): Promise<ServerResponse> {
  const { resource, path, ref, replica } = request;
  const asked = path.query.get("resourceVersion") ?? "";
  const wanted = asked === "" ? 0 : store.scale.revision(asked);
  if (wanted === undefined) throw invalidVersion(asked);
  if (wanted > 0) await waitForVersion(store, replica, asked, wanted);
  const object = store.get(resource, keyOf(ref), asked === "" ? store.revision : replica.horizon);
  if (!object) throw notFound(resource, ref.name);
  return respond(200, codec.contentType, codec.object(resource, object));
}

export interface List {
  readonly meta: ListMeta;
  readonly items: readonly StoredObject[];
}

/** The state that a list reads, and where its page starts. */
interface Position {
  /** The list contains the objects as of this revision. */
  readonly revision: number;
  /** The list's resourceVersion. It's newer than `revision` if the cache has seen progress without any events. */
  readonly version: number;
  /** The last key of the previous page. */
  readonly after: string | undefined;
  readonly limit: number;
}

/** A list or a watch. */
type CollectionRequest = ResourceRequest & { readonly selection: Selection; readonly options: ReadOptions };

/** Lists objects by the rules of https://kubernetes.io/docs/reference/using-api/api-concepts/#resource-versions. */
export async function list(store: Store, request: CollectionRequest): Promise<List> {
  const { resource, selection } = request;
  const { namespace } = request.path;
  const position = await choosePosition(store, request);
  const all = store.read(resource, position.revision);
  const items: StoredObject[] = [];
  let remaining = 0;
  const { after } = position;
  const start = after === undefined ? 0 : countLeading(all, ({ metadata }) => keyOf(metadata) <= after);
  for (let index = start; index < all.length; index += 1) {
    const object = all[index] as StoredObject;
    if (namespace !== undefined && object.metadata.namespace !== namespace) continue;
    if (position.limit > 0 && items.length === position.limit) {
      remaining += 1;
      if (selection.selective) break;
    } else if (selection.matches(object)) items.push(object);
  }
  const resourceVersion = store.scale.text(position.version);
  const last = items.at(-1);
  if (remaining === 0 || !last) return { items, meta: { resourceVersion } };
  const more = { continue: encodeToken(resourceVersion, keyOf(last.metadata)) };
  // With a selector, the number of remaining items is unknown.
  return { items, meta: { resourceVersion, ...more, ...(!selection.selective && { remainingItemCount: remaining }) } };
}

async function choosePosition(store: Store, { replica, resource, options }: CollectionRequest): Promise<Position> {
  const { limit, resourceVersion: asked, match } = options;
  if (options.continue !== "") return positionFromToken(store, options);
  if (asked === "") {
    const revision = await consistentRevision(store, replica, resource);
    return { revision, version: revision, after: undefined, limit };
  }
  const wanted = store.scale.revision(asked);
  if (wanted === undefined) throw invalidListVersion(asked);
  // For compatibility, kube-apiserver treats a resourceVersion with a limit as `Exact`.
  if (asked !== "0" && (match === "Exact" || (match === "" && limit > 0))) {
    await waitForVersion(store, replica, asked, wanted);
    if (wanted < store.compacted) throw expired("The resourceVersion for the provided list is too old.");
    return { revision: wanted, version: wanted, after: undefined, limit };
  }
  if (asked !== "0") await waitForVersion(store, replica, asked, wanted);
  const version = Math.max(replica.knownRevision(resource), asked === "0" ? 0 : wanted);
  // The watch cache does not return pages.
  return { revision: replica.horizon, version, after: undefined, limit: asked === "0" && resource.cached ? 0 : limit };
}

/** Waits until the replica's cache contains everything that is committed now. If that takes too long, the read uses the store. */
async function consistentRevision(store: Store, replica: Replica, resource: ServedResource): Promise<number> {
  const revision = store.revision;
  if (await replica.catchUp(revision)) replica.confirm(resource, revision);
  // That revision may have been compacted during the wait. A newer one is just as consistent.
  return Math.max(revision, store.compacted);
}

/** Waits until the replica's cache contains a version. Throws 504 ResourceVersionTooLarge if that takes too long. */
async function waitForVersion(store: Store, replica: Replica, asked: string, wanted: number): Promise<void> {
  if (await replica.catchUp(wanted)) return;
  throw tooLargeVersion(asked, store.scale.text(replica.horizon));
}

const TOKEN_FORMAT = "meta.k8s.io/v1";
/** A token with this version continues from the latest state. */
const ANY_VERSION = "-1";

function encodeToken(rv: string, start: string): string {
  return Buffer.from(JSON.stringify({ v: TOKEN_FORMAT, rv, start })).toString("base64url");
}

/** Throws 400 for an invalid token and 410 for one whose version was compacted. */
function positionFromToken(store: Store, { continue: token, limit, resourceVersion }: ReadOptions): Position {
  if (resourceVersion !== "" && resourceVersion !== "0") {
    throw badRequest("specifying resource version is not allowed when using continue");
  }
  const { rv, start } = decodeToken(token);
  if (rv === ANY_VERSION) return { revision: store.revision, version: store.revision, after: start, limit };
  const revision = store.scale.revision(rv);
  if (revision === undefined) throw badRequest("invalid continue token: incorrect encoded start resourceVersion");
  if (revision < store.compacted || revision > store.revision) {
    throw expired(TOKEN_TOO_OLD, encodeToken(ANY_VERSION, start));
  }
  return { revision, version: revision, after: start, limit };
}

const TOKEN_TOO_OLD =
  "The provided continue parameter is too old to display a consistent list result. You can start a new list without the " +
  "continue parameter, or use the continue token in this response to retrieve the remainder of the results. Continuing with " +
  "the provided token results in an inconsistent list - objects that were created, modified, or deleted between the time the " +
  "first chunk was returned and now may show up in the list.";

function decodeToken(token: string): { rv: string; start: string } {
  const { v, rv, start } = fieldsOf(parseJson(Buffer.from(token, "base64url").toString()));
  if (v === TOKEN_FORMAT && typeof rv === "string" && typeof start === "string") return { rv, start };
  throw badRequest("invalid continue token: continue key is not valid");
}

/** Without timeoutSeconds, a watch lasts for 30 to 60 minutes (kube-apiserver --min-request-timeout). */
const MIN_TIMEOUT_MS = 1_800_000;

/** Opens a watch. Like kube-apiserver, reports errors that occur after validation as an ERROR event in the stream. */
export async function watch(backend: Backend, request: CollectionRequest, codec: Codec): Promise<WatchStream> {
  const { resource, replica, selection, options } = request;
  const { store, random, watches } = backend;
  const { resourceVersion: asked, allowWatchBookmarks: bookmarks, timeoutSeconds } = options;
  const wanted = asked === "" ? 0 : store.scale.revision(asked);
  if (wanted === undefined) throw invalidVersion(asked);
  const timeoutMs = timeoutSeconds ? timeoutSeconds * 1_000 : MIN_TIMEOUT_MS * (1 + random());
  const setup: WatchSetup = { resource, codec, selection, replica, bookmarks, timeoutMs };
  const fromState =
    asked === "" || asked === "0" ? options.sendInitialEvents !== false : options.sendInitialEvents === true;
  if (fromState) return fromPresentState(backend, setup, options, wanted);
  const stream = watches.open(setup);
  const start = asked === "" || asked === "0" ? replica.horizon : wanted;
  if (start < store.compacted) {
    stream.endWithError(expired(`too old resource version: ${asked} (${store.scale.text(store.compacted)})`).status);
  } else stream.replayFrom(start);
  return stream;
}

async function fromPresentState(
  backend: Backend,
  setup: WatchSetup,
  { resourceVersion: asked, sendInitialEvents = false }: ReadOptions,
  wanted: number,
): Promise<WatchStream> {
  const { resource, replica, bookmarks } = setup;
  const { store, watches } = backend;
  const read = asked === "" ? await consistentRevision(store, replica, resource) : 0;
  const isTooLarge = asked !== "" && asked !== "0" && !(await replica.catchUp(wanted));
  const stream = watches.open(setup);
  if (isTooLarge) {
    stream.endWithError(tooLargeVersion(asked, store.scale.text(replica.horizon)).status);
    return stream;
  }
  // If the replica lags too far behind for a consistent read, the store serves it.
  const revision = Math.max(replica.horizon, read);
  const endMark = sendInitialEvents && bookmarks ? Math.max(replica.knownRevision(resource), wanted, read) : undefined;
  stream.replayState(store.read(resource, revision), revision, endMark);
  return stream;
}
