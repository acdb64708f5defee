// sources/: where objects come from: a list of a cluster, its watches, a dump or a recording.
// Start with source.ts, which is all that a feature can read.
export { type AnswerBase, answerFrom, type Query } from "./answer.ts";
export { lookupTypes, optionalTypes, recordedTypes, requiredTypes } from "./checked-types.ts";
export type { Details } from "./details/details.ts";
export { DumpSource } from "./dump/dump-source.ts";
export { type Bound, DumpTimes, MAX_PAUSE_MS } from "./dump/dump-times.ts";
export { Dump } from "./dump/dump.ts";
export { DumpedDigests } from "./dump/dumped-digests.ts";
export { CREATE_DUMP, type Recording } from "./dump/format.ts";
export { dumpName, type DumpOptions, type DumpProgress, readDump } from "./dump/read-dump.ts";
export { linkKey, type Links, type TypeLinks } from "./links/links.ts";
export { lacksAllStatusRights, lacksStatusRight } from "./links/status-rights.ts";
export { type ListedOptions, ListedSource, timeoutError } from "./listed/listed-source.ts";
export { itemsOfList, parseManifests } from "./manifests.ts";
export { OwnerDiscovery } from "./owner-discovery.ts";
export { findProfiledTypes, mayHideProfiledTypes } from "./profiled-types.ts";
export { StatusSchemas } from "./status-schemas.ts";
export { readRecording, type RecordedLine } from "./recording/format.ts";
export { record, type RecordOptions } from "./recording/record.ts";
export { type Change, recordedOwners } from "./recording/recorded-objects.ts";
export { isDigestLine, RecordedSource } from "./recording/recorded-source.ts";
export { twice } from "./recording/twice.ts";
export { cachedScope, cacheName, eachNamespace, isInNamespaces } from "./scopes.ts";
export type { Coverage, DigestObserver, Leases, ScrapedProcess, ServerLag, Source, Suspect } from "./source.ts";
export { sortedByType, type Unchecked, type UnreadableType, whyNotInNamespaces } from "./unchecked.ts";
export {
  describeUndecodable,
  countsPods,
  pluralOf,
  type Unread,
  unreadIn,
  unreadOfCronJobs,
  UnreadParts,
} from "./unread.ts";
export { type CacheHealth, staleness } from "./watched/cache-health.ts";
export { CachedObjects, type CacheReader } from "./watched/cached-objects.ts";
export { isExpected } from "./watched/checked-caches.ts";
export { serverLagOf } from "./watched/server-lag.ts";
export type { WatchedResource } from "./watched/watched-resources.ts";
export { type Task, type WatchedOptions, WatchedSource } from "./watched/watched-source.ts";
export { linkTypes } from "./links/link-reader.ts";
export { describeNote } from "./dump/notes.ts";
export { cacheTransformOf } from "./watched/cached-pod.ts";
export { noteMissingForCronJobs, noteMissingForJobs } from "./dump/missing-types.ts";
