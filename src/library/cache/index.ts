// Informers, each of which keeps a local copy of one resource type, and notices when that copy is stale.
//
// Start by following a watch event through reflector.ts, sink.ts, delta-queue.ts, store.ts and event-handlers.ts, which
// informer.ts connects. reflector-states.ts has a watch's states and transitions. watch-renewals.ts replaces a silent
// watch, and audit.ts finds lost events. pending-writes.ts is the table of the process's own writes, and
// overlay.ts lets reads see them.
export type {
  HandlerRegistration,
  InformerEvent,
  InformerHandler,
  InformerStatus,
  Lister,
  ObservedWatch,
  RelistRequest,
  VersionedStore,
  WatchObserver,
} from "./api.ts";
export { AUDIT_EVERY_MS } from "./audit-reads.ts";
export { compare } from "./differences.ts";
export type { HoldPolicy } from "./held-events.ts";
export { defineIndex, type Index } from "./indexes.ts";
export { InformerSet, type InformerSetOptions, uniqueCacheName } from "./informer-set.ts";
export { Informer, type InformerOptions } from "./informer.ts";
export {
  cacheLabels,
  cacheMetrics,
  type FailureReason,
  handlerErrors,
  type HeadCounters,
  headCounters,
  type HeadRestartReason,
  listFailures,
  reasonOf,
} from "./metrics.ts";
export type { Holder, OwnWrite, WriteOutcome } from "./own-write.ts";
export { READ_WAIT_LIMIT_MS } from "./read-back.ts";
export { Reflector } from "./reflector.ts";
export { Retries } from "./retries.ts";
export type { Draft, Sink } from "./sink.ts";
export { ADVICE, remedyOf, STALE_REASONS, type StaleReason } from "./stale-reasons.ts";
export { StuckVersion } from "./stuck-version.ts";
export { DEAD_WATCHES, type WatchEvidence, type WatchSource } from "./watch-evidence.ts";
export { type WatchFailure, WatchLog } from "./watch-log.ts";
