import type { Clock } from "../base/index.ts";
import type { ControllerStatus } from "../controller/index.ts";
import { recommendLive } from "../tuning/index.ts";
import type {
  CachesAnswer,
  CacheView,
  DelayView,
  LateRequeuesView,
  QueuesAnswer,
  RequeuesAnswer,
  SyncPeriodAnswer,
} from "./answers.ts";
import { DEPRECATED_REQUEUES_PATH, deprecatedRequeuesView } from "./deprecated.ts";
import { pageCache, pageQueue, type PageState } from "./page/state.ts";
import type { StatusPart, Undated } from "./status-app.ts";
import {
  lateRequeuesViews,
  queueSource,
  type QueueSource,
  queueView,
  requeuesSource,
  type RequeuesSource,
  requeuesView,
} from "./views.ts";

/** Provides the data about controllers in this process. Called for every request. */
export interface ControllerSources {
  caches(): readonly CacheView[];
  delays(): readonly DelayView[];
  queues(): readonly QueueSource[];
  requeues(): readonly RequeuesSource[];
  lateRequeues(): readonly LateRequeuesView[];
  syncPeriods(): SyncPeriodAnswer["controllers"];
}

/** The sources that need only the status of the controllers. */
export function workSources(
  controllers: () => readonly ControllerStatus[],
  clock: Clock,
): Omit<ControllerSources, "caches" | "delays"> {
  return {
    queues: () => controllers().map(queueSource),
    requeues: () => controllers().map(requeuesSource),
    lateRequeues: () => lateRequeuesViews(controllers(), clock.monotonic()),
    syncPeriods: () => controllers().map(recommendLive),
  };
}

/** What every process tells about its own caches and controllers. */
export function controllerStatus(sources: ControllerSources, clock: Clock): Required<StatusPart> {
  const requeues = (limit: number): RequeuesAnswer["controllers"] =>
    sources.requeues().map((source) => requeuesView(source, clock, limit));
  return {
    routes: {
      caches: (): Undated<CachesAnswer> => ({
        caches: sources.caches(),
        delays: sources.delays(),
        lateRequeues: sources.lateRequeues(),
      }),
      queues: ({ limit }): Undated<QueuesAnswer> => ({
        controllers: sources.queues().map((source) => queueView(source, clock, limit)),
      }),
      requeues: ({ limit }): Undated<RequeuesAnswer> => ({
        controllers: requeues(limit),
        lateRequeues: sources.lateRequeues(),
      }),
      [DEPRECATED_REQUEUES_PATH]: ({ limit }) => ({ controllers: requeues(limit).map(deprecatedRequeuesView) }),
      "sync-period": (): Undated<SyncPeriodAnswer> => ({ controllers: sources.syncPeriods() }),
    },
    pageState: (): Omit<PageState, "at" | "process"> => ({
      caches: sources.caches().map(pageCache),
      queues: sources.queues().map((source) => pageQueue(queueView(source, clock, 1, 0))),
      lateRequeues: sources.lateRequeues(),
      syncPeriods: sources.syncPeriods(),
    }),
  };
}
