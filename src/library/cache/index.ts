// cache/: informers. Each keeps a local copy of one resource type.
// Follow a watch event: reflector.ts, sink.ts, delta-queue.ts, store.ts, event-handlers.ts. informer.ts connects them.
// A watch's states and transitions are in reflector-states.ts.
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
export type { HoldPolicy } from "./held-events.ts";
export { defineIndex, type Index } from "./indexes.ts";
export { InformerSet, type InformerSetOptions } from "./informer-set.ts";
export { Informer, type InformerOptions } from "./informer.ts";
export {
  CLIENT_NODE_PREFIX,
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
export type { RelayingClient } from "./served-scope.ts";
export { Reflector } from "./reflector.ts";
export { Retries } from "./retries.ts";
export type { Draft, Sink } from "./sink.ts";
export { ADVICE, remedyOf, STALE_REASONS, type StaleReason } from "./stale-reasons.ts";
export { StuckVersion } from "./stuck-version.ts";
export { DEAD_WATCHES, type WatchEvidence, type WatchSource } from "./watch-evidence.ts";
export { mayHideConversion, WatchFailures } from "./watch-failures.ts";
export { type WatchFailure, WatchLog } from "./watch-log.ts";
