import type { RequestListener } from "node:http";
import type { Express, Request } from "express";
import { type Clock, messageOf, terminalJson } from "../base/index.ts";
import { parseLabelSelector } from "../kube/index.ts";
import { type AppEnv, createApp, Pages, queryValues, sendError } from "../server/index.ts";
import { renderDocument } from "./page/document.ts";
import { EventStream } from "./page/event-stream.ts";
import type { Layout } from "./page/layout.ts";
import type { PageState, ProcessInfo } from "./page/state.ts";
import { parseView, searchOf, type View } from "./page/view.ts";

/** A report before the server adds its time. */
export type Undated<A extends { readonly at: string }> = Omit<A, "at">;

interface Query {
  readonly limit: number;
  readonly all: boolean;
  readonly logs?: boolean;
  readonly namespaces: readonly string[];
  /** A valid label selector. */
  readonly selector?: string | undefined;
  readonly name?: string | undefined;
  readonly owner?: string | undefined;
}

/** Called for every request, with the values of `?limit=`, `?all`, `?logs`, `?namespace=`, `?selector=`, `?name=` and `?owner=`. */
export type Routes = Readonly<Record<string, (query: Query) => object | Promise<object>>>;

/** What a part of a process adds to the API and the page. */
export interface StatusPart {
  /** By their paths below `/api/v1/`. */
  readonly routes?: Routes;
  /** The fields that its sections read. Called every two seconds while a page is open. */
  readonly pageState?: () => object;
}

/** The script and the styles of a page. */
export interface PageAssets {
  readonly script: string;
  readonly styles: string;
}

/** Keeps a large state small. It is separate from the layout, so that the browser doesn't load it. */
export interface StateLimits<S extends PageState = PageState> {
  /** Limits the size of the whole state, and keeps what the view is looking for. */
  cut(state: S, view: View): S;
  /** The state as the server sends it, with entries that compress better. */
  pack(state: S): S;
}

export interface StatusSources {
  readonly parts: readonly StatusPart[];
  /** The script has the same layout. */
  readonly page: { readonly layout: Layout; readonly limits?: StateLimits; readonly assets: () => Promise<PageAssets> };
  readonly process: Omit<ProcessInfo, "isScraped" | "scrapeNotes"> & {
    readonly metrics: { readonly unreadMs: number };
    /** Called only while nothing scrapes the process. */
    readonly scrapeNotes?: () => readonly string[];
  };
  /** Aborted on shutdown. */
  readonly signal: AbortSignal;
}

const DEFAULT_LIMIT = 500;
const MAX_LIMIT = 10_000;

/** Serves the status page, and the JSON API under `/api/v1/`, as described in docs/reference/api.md. */
export function statusApp(sources: StatusSources, env: AppEnv): RequestListener {
  const { clock } = env;
  const pages = new Pages("status", env);
  return createApp("status", env, (app) => {
    app.use((request, response, next) => {
      if (!isCrossSite(request)) return next();
      sendError(
        response,
        403,
        "CROSS_SITE",
        "this request came from another site: open the address directly in your browser",
      );
    });
    addPage(app, pages, sources, env);
    for (const [path, route] of sources.parts.flatMap(({ routes = {} }) => Object.entries(routes))) {
      // oxlint-disable-next-line oxc/no-async-endpoint-handlers -- Express 5 handles rejections
      app.get(`/api/v1/${path}`, async (request, response) => {
        const limit = limitOf(request);
        if (limit === undefined) {
          return sendError(response, 400, "BAD_QUERY", `limit must be an integer from 0 to ${MAX_LIMIT}`);
        }
        const isSet = (key: string): boolean => queryValues(request, key).some((value) => value !== "false");
        const namespaces = queryValues(request, "namespace");
        const [selector, name, owner] = ["selector", "name", "owner"].map((key) => queryValues(request, key).at(-1));
        try {
          parseLabelSelector(selector ?? "");
        } catch (error) {
          return sendError(response, 400, "BAD_QUERY", messageOf(error));
        }
        const query = { limit, all: isSet("all"), logs: isSet("logs"), namespaces, selector, name, owner };
        await pages.send(request, response, JSON.stringify([path, query]), async () => {
          const json = JSON.stringify({
            at: new Date(clock.now()).toISOString(),
            ...(await route(query)),
          });
          return { contentType: "application/json; charset=utf-8", body: Buffer.from(`${terminalJson(json)}\n`) };
        });
      });
    }
  });
}

/** Other sites may link to this one, as alerts do. Their scripts cannot read responses, but could use up the streams. */
function isCrossSite({ headers }: Request): boolean {
  return (
    ["cross-site", "same-site"].includes(String(headers["sec-fetch-site"])) && headers["sec-fetch-dest"] !== "document"
  );
}

const PAGE_POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

function addPage(app: Express, pages: Pages, sources: StatusSources, env: AppEnv): void {
  const read = (): PageState => pageState(sources, env.clock);
  const { layout, limits, assets } = sources.page;
  const file = (path: string, type: string, render: (query: string) => string | Promise<string>): void => {
    app.get(path, (request, response) => {
      response.setHeader("content-security-policy", PAGE_POLICY);
      return pages.send(request, response, request.url, async () => {
        return {
          contentType: `text/${type}; charset=utf-8`,
          body: Buffer.from(await render(queryIn(request))),
        };
      });
    });
  };
  const cut = (state: PageState, view: View): PageState => limits?.cut(state, view) ?? state;
  file("/", "html", (query) => {
    const view = parseView(query);
    return renderDocument(layout, { state: cut(read(), view), view, now: env.clock.now() });
  });
  file("/page.js", "javascript", async () => (await assets()).script);
  file("/page.css", "css", async () => (await assets()).styles);
  const readForSearches = (): ((search: string) => PageState) => {
    const state = read();
    return (search) => limits?.pack(cut(state, parseView(search))) ?? state;
  };
  const events = new EventStream(readForSearches, sources.signal, env);
  app.get("/api/v1/events", (request, response) => {
    if (events.isFull) return sendError(response, 503, "BUSY", "too many open pages: close some");
    const once = request.method === "HEAD" || request.query["once"] !== undefined;
    const search = searchOf(parseView(queryIn(request)));
    events.add(response, {
      encoding: request.acceptsEncodings("br") || request.acceptsEncodings("gzip"),
      once,
      search,
    });
  });
}

function queryIn({ url }: Request): string {
  return url.replace(/^[^?]*/, "");
}

/** Prometheus needs a scrape at least every two minutes. */
const UNSCRAPED_AFTER_MS = 180_000;

function pageState({ parts, process: { metrics, ...process } }: StatusSources, clock: Clock): PageState {
  const isScraped = metrics.unreadMs < UNSCRAPED_AFTER_MS;
  const common = {
    at: new Date(clock.now()).toISOString(),
    cutFor: null,
    process: { ...process, isScraped, scrapeNotes: isScraped ? [] : (process.scrapeNotes?.() ?? []) },
  };
  return Object.assign(common, ...parts.map((part) => part.pageState?.())) as PageState;
}

function limitOf(request: Request): number | undefined {
  const text = queryValues(request, "limit").at(-1) ?? String(DEFAULT_LIMIT);
  const limit = Number(text);
  return /^\d+$/.test(text) && limit <= MAX_LIMIT ? limit : undefined;
}
