import type { RequestListener } from "node:http";
import type { Express, Request } from "express";
import { type Clock, terminalJson } from "../base/index.ts";
import type { IntervalAccount } from "../controller/index.ts";
import type {
  CachesAnswer,
  CacheView,
  CronJobsAnswer,
  DelayView,
  IntervalView,
  JobsAnswer,
  LateRequeuesView,
  QueuesAnswer,
  QueueView,
  RequeuesAnswer,
  RequeuesView,
  SyncPeriodAnswer,
  TargetsAnswer,
  TargetView,
  WaitingView,
} from "./answers.ts";
import { type AppEnv, createApp, Pages, queryValues, sendError } from "../server/index.ts";
import { DEPRECATED_REQUEUES_PATH, deprecatedRequeuesView } from "./deprecated.ts";
import assets from "./page/assets.json" with { type: "json" };
import { renderDocument } from "./page/document.ts";
import { EventStream } from "./page/event-stream.ts";
import {
  pageCache,
  pageCronJobs,
  pageFindings,
  pageQueues,
  type PageState,
  pageTarget,
  type ProcessInfo,
} from "./page/state.ts";
import { parseView } from "./page/view.ts";

/** Provides the data about controllers in this process. Called for every request. */
export interface ControllerSources {
  caches(): readonly CacheView[];
  delays(): readonly DelayView[];
  queues(): readonly QueueSource[];
  requeues(): readonly RequeuesSource[];
  lateRequeues(): readonly LateRequeuesView[];
  syncPeriods(): SyncPeriodAnswer["controllers"];
}

/** Provides the data about the cluster. Called for every request. */
export interface ClusterSources {
  targets(): readonly TargetView[];
  jobs(options: { all: boolean }): Omit<JobsAnswer, "at">;
  /** For the page, which reads it every two seconds. Unlike `jobs`, it visits no healthy Job and updates no ages. */
  findings(): Pick<JobsAnswer, "findings"> & NonNullable<PageState["jobs"]>;
  cronJobs(): Omit<CronJobsAnswer, "at">;
}

export interface StatusSources {
  readonly controllers: ControllerSources;
  /** Without it, the API has no paths for Jobs and targets. */
  readonly cluster?: ClusterSources;
  readonly process: Omit<ProcessInfo, "isScraped" | "scrapeNotes"> & {
    readonly metrics: { readonly unreadMs: number };
    /** Called only while nothing scrapes the process. */
    readonly scrapeNotes?: () => readonly string[];
  };
  /** Aborted on shutdown. */
  readonly signal: AbortSignal;
}

/** The queue of a controller. Times are monotonic milliseconds. */
export interface QueueSource {
  readonly controller: string;
  depths(): Iterable<{ readonly priority: number; readonly depth: number }>;
  processing(): Iterable<{ readonly key: string; readonly since: number }>;
  waiting(): Iterable<Waiting>;
}

/** The requeues of a controller. */
export interface RequeuesSource {
  readonly controller: string;
  readonly accounts: readonly IntervalAccount[];
  readonly recoveredTriggers: RequeuesView["recoveredTriggers"];
  waiting(): Iterable<Waiting>;
}

/** A key that waits for a retry or requeue. Times are monotonic milliseconds. */
interface Waiting {
  readonly key: string;
  readonly interval?: string | undefined;
  readonly since: number;
  readonly dueAt: number;
}

const DEFAULT_LIMIT = 500;
const MAX_LIMIT = 10_000;

/** Serves the status page, and the JSON API under `/api/v1/`, as described in docs/api.md. */
export function statusApp(sources: StatusSources, env: AppEnv): RequestListener {
  const { controllers, cluster } = sources;
  const { clock } = env;
  const pages = new Pages("status", env);
  return createApp("status", env, (app) => {
    app.use((request, response, next) => {
      if (!isCrossSite(request)) return next();
      sendError(
        response,
        403,
        "CROSS_SITE",
        "another site has sent this request: open the address in the browser itself",
      );
    });
    addPage(app, pages, sources, env);
    const get = <A extends { readonly at: string }>(
      path: string,
      answer: (limit: number, all: boolean) => Omit<A, "at">,
    ): void => {
      // oxlint-disable-next-line oxc/no-async-endpoint-handlers -- Express 5 handles rejections
      app.get(`/api/v1/${path}`, async (request, response) => {
        const limit = limitOf(request);
        if (limit === undefined) {
          return sendError(response, 400, "BAD_QUERY", `limit must be an integer from 0 to ${MAX_LIMIT}`);
        }
        const all = queryValues(request, "all").some((value) => value !== "false");
        await pages.send(request, response, `${path} ${limit} ${all}`, () => {
          const json = JSON.stringify({ at: new Date(clock.now()).toISOString(), ...answer(limit, all) });
          return { contentType: "application/json; charset=utf-8", body: Buffer.from(`${terminalJson(json)}\n`) };
        });
      });
    };
    get<CachesAnswer>("caches", () => ({
      caches: controllers.caches(),
      delays: controllers.delays(),
      lateRequeues: controllers.lateRequeues(),
    }));
    get<QueuesAnswer>("queues", (limit) => ({
      controllers: controllers.queues().map((source) => queueView(source, clock, limit)),
    }));
    get<RequeuesAnswer>("requeues", (limit) => ({
      controllers: controllers.requeues().map((source) => requeuesView(source, clock, limit)),
      lateRequeues: controllers.lateRequeues(),
    }));
    get(DEPRECATED_REQUEUES_PATH, (limit) => ({
      controllers: controllers.requeues().map((source) => deprecatedRequeuesView(requeuesView(source, clock, limit))),
    }));
    get<SyncPeriodAnswer>("sync-period", () => ({ controllers: controllers.syncPeriods() }));
    if (!cluster) return;
    get<TargetsAnswer>("targets", () => ({ targets: cluster.targets() }));
    get<JobsAnswer>("jobs", (_limit, all) => cluster.jobs({ all }));
    get<CronJobsAnswer>("cronjobs", () => cluster.cronJobs());
  });
}

/** Other sites may link to this one, as alerts do. Their scripts cannot read answers, but could use up the streams. */
function isCrossSite({ headers }: Request): boolean {
  return (
    ["cross-site", "same-site"].includes(String(headers["sec-fetch-site"])) && headers["sec-fetch-dest"] !== "document"
  );
}

const PAGE_POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

function addPage(app: Express, pages: Pages, sources: StatusSources, env: AppEnv): void {
  const read = (): PageState => pageState(sources, env.clock);
  const file = (path: string, type: string, render: (query: string) => string): void => {
    app.get(path, (request, response) => {
      response.setHeader("content-security-policy", PAGE_POLICY);
      return pages.send(request, response, request.url, () => {
        return {
          contentType: `text/${type}; charset=utf-8`,
          body: Buffer.from(render(request.url.replace(/^[^?]*/, ""))),
        };
      });
    });
  };
  file("/", "html", (query) => renderDocument({ state: read(), view: parseView(query), now: env.clock.now() }));
  file("/page.js", "javascript", () => assets.script);
  file("/page.css", "css", () => assets.styles);
  const events = new EventStream(read, sources.signal, env);
  app.get("/api/v1/events", (request, response) => {
    if (events.isFull) return sendError(response, 503, "BUSY", "too many open pages: close some");
    const once = request.method === "HEAD" || request.query["once"] !== undefined;
    events.add(response, { encoding: request.acceptsEncodings("br") || request.acceptsEncodings("gzip"), once });
  });
}

/** Prometheus needs a scrape at least every two minutes. */
const UNSCRAPED_AFTER_MS = 180_000;

function pageState({ controllers, cluster, process: { metrics, ...process } }: StatusSources, clock: Clock): PageState {
  const jobs = cluster?.findings();
  const targets = cluster?.targets();
  const isScraped = metrics.unreadMs < UNSCRAPED_AFTER_MS;
  return {
    at: new Date(clock.now()).toISOString(),
    process: { ...process, isScraped, scrapeNotes: isScraped ? [] : (process.scrapeNotes?.() ?? []) },
    findings: jobs ? pageFindings(jobs.findings) : null,
    jobs: jobs
      ? {
          objects: jobs.objects,
          notes: jobs.notes.slice(0, 10),
          isStarting: jobs.isStarting,
          unread: jobs.unread.filter(({ required }) => required).slice(0, 1),
        }
      : null,
    cronJobs: cluster ? pageCronJobs(cluster.cronJobs()) : null,
    targets: targets?.map(pageTarget) ?? null,
    caches: controllers.caches().map(pageCache),
    queues: pageQueues(
      controllers.queues().map((source) => queueView(source, clock, 1, 0)),
      targets ?? [],
    ),
    lateRequeues: controllers.lateRequeues(),
    syncPeriods: controllers.syncPeriods(),
  };
}

function limitOf(request: Request): number | undefined {
  const text = queryValues(request, "limit").at(-1) ?? String(DEFAULT_LIMIT);
  const limit = Number(text);
  return /^\d+$/.test(text) && limit <= MAX_LIMIT ? limit : undefined;
}

function queueView(source: QueueSource, clock: Clock, limit: number, waitingLimit = limit): QueueView {
  const now = clock.monotonic();
  const depthByPriority = [...source.depths()].sort((a, b) => b.priority - a.priority);
  const processing = [...source.processing()].sort((a, b) => a.since - b.since);
  const waiting = [...source.waiting()];
  return {
    controller: source.controller,
    totals: {
      depth: depthByPriority.reduce((sum, { depth }) => sum + depth, 0),
      processing: processing.length,
      waiting: waiting.length,
    },
    depthByPriority,
    processing: processing
      .slice(0, limit)
      .map(({ key, since }) => ({ key, since: wallTime(since, clock), ageSeconds: seconds(now - since) })),
    waiting: waitingLimit > 0 ? waitingViews(waiting, clock, waitingLimit) : [],
  };
}

function requeuesView(source: RequeuesSource, clock: Clock, limit: number): RequeuesView {
  const waiting = [...source.waiting()];
  return {
    controller: source.controller,
    intervals: source.accounts.map(intervalView),
    recoveredTriggers: source.recoveredTriggers,
    totals: { waiting: waiting.length },
    waiting: waitingViews(waiting, clock, limit),
  };
}

function intervalView({ interval, lateness, ...account }: IntervalAccount): IntervalView {
  const { requested, fired, superseded, dropped, recoveredTriggers } = account;
  const waiting = requested - fired - superseded - dropped;
  return {
    name: interval.name,
    type: interval.type,
    seconds: interval.ms / 1_000,
    source: interval.source,
    requeues: { requested, fired, superseded, dropped, waiting, recoveredTriggers },
    latenessSeconds: fired === 0 ? null : { mean: seconds(lateness.mean), max: seconds(lateness.max) },
  };
}

function waitingViews(waiting: Iterable<Waiting>, clock: Clock, limit: number): readonly WaitingView[] {
  const now = clock.monotonic();
  const soonest = [...waiting].sort((a, b) => a.dueAt - b.dueAt).slice(0, limit);
  return soonest.map(({ key, interval, since, dueAt }) => ({
    key,
    interval: interval ?? null,
    since: wallTime(since, clock),
    dueAt: wallTime(dueAt, clock),
    dueInSeconds: seconds(dueAt - now),
  }));
}

/** Converts a monotonic time to RFC 3339. */
function wallTime(at: number, clock: Clock): string {
  return new Date(Math.round(at + clock.now() - clock.monotonic())).toISOString();
}

function seconds(ms: number): number {
  return Math.round(ms) / 1_000;
}
