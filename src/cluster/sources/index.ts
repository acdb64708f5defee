// Reads Kubernetes objects for the checks. Start with source.ts, the interface that all four sources implement: listed/
// lists a cluster once, watched/ uses informers, dump/ reads files such as `kubectl get -o yaml` output, and recording/
// reads the watch events that `stalewatch record` saved. discovered/ limits which types are read, links/ finds
// controllers by their RBAC rules, and details/ reads their Events and pods.
//
// Jobs are checked from whole objects. Other controllers are checked from "digests", which hold the few fields that
// show whether an object is waiting to be reconciled (see ../profiles/).
//
// A "requested" type has a profile, or was named by the user. If it can't be read, it's "unread", and the result is
// incomplete. A "discovered" type is any other one with a status. It's "unchecked" in that case, and the reason decides
// whether that's a gap in the result. A "note" is a line in a report about its input.
//
// An empty list of namespaces means all of them. Times are wall time in milliseconds, unless they're called monotonic.
export { type ReportBase, reportFrom, type ObjectFilter } from "./report.ts";
export { lookupTypes, optionalTypes, recordedTypes, requiredTypes } from "./checked-types.ts";
export { coverageOf } from "./coverage.ts";
export type { DetailReader } from "./details/details.ts";
export { DumpSource } from "./dump/dump-source.ts";
export { type TimeBound, DumpTimes, MAX_PAUSE_MS } from "./dump/dump-times.ts";
export { Dump } from "./dump/dump.ts";
export { DumpedDigests } from "./dump/dumped-digests.ts";
export { CREATE_DUMP, type Recording } from "./dump/format.ts";
export { dumpName, type DumpOptions, type DumpProgress, readDump } from "./dump/read-dump.ts";
export { linkKey, type RbacLinks, type TypeLinks } from "./links/links.ts";
export { lacksAllStatusRights, lacksLeaseRight, lacksStatusRight } from "./links/status-rights.ts";
export { type ListedOptions, ListedSource } from "./listed/listed-source.ts";
export { apiTimeout } from "./api-timeout.ts";
export { OwnerDiscovery } from "./owner-discovery.ts";
export { findProfiledTypes, mayHideProfiledTypes } from "./profiled-types.ts";
export { StatusSchemas } from "./status-schemas.ts";
export { readRecording, type RecordedLine } from "./recording/format.ts";
export { recordCluster, type RecordOptions } from "./recording/record.ts";
export { type ChangedObject, recordedOwners } from "./recording/recorded-objects.ts";
export { deletedNamespaceIn, isDigestLine, RecordedSource } from "./recording/recorded-source.ts";
export { openTwice } from "./recording/open-twice.ts";
export { cachedScope, cacheName, eachNamespace, isInNamespaces } from "./scopes.ts";
export type {
  DigestCoverage,
  DigestObserver,
  KnownLeases,
  ScrapedProcess,
  ServerLag,
  ObjectSource,
  ObjectToConfirm,
} from "./source.ts";
export { sortedByType, type Unchecked, type UnreadableType, whyNotInNamespaces } from "./unchecked.ts";
export * from "./unread.ts";
export { type CacheHealth, staleness } from "./watched/cache-health.ts";
export { CachedObjects, type CacheLateness, type CacheReader } from "./watched/cached-objects.ts";
export { isExpected } from "./watched/checked-caches.ts";
export { serverLagOf } from "./watched/server-lag.ts";
export type { WatchedResource } from "./watched/watched-resources.ts";
export { type SourceTask, type WatchedOptions, WatchedSource } from "./watched/watched-source.ts";
export { LinkReader, linkTypes } from "./links/link-reader.ts";
export { describeNote } from "./dump/notes.ts";
export { skipUndecodable } from "./skip-undecodable.ts";
export { cacheTransformOf } from "./watched/cached-pod.ts";
export { noteMissingForCronJobs, noteMissingForJobs } from "./dump/missing-types.ts";
export { type ClusterWithClock, readTime, withClock } from "./cluster-clock.ts";
