import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { Daemon, freePort } from "./daemon.ts";
import { requireTool } from "./suites.ts";

/** A span from Jaeger's query API. A link is a reference of type FOLLOWS_FROM. */
export interface JaegerSpan {
  traceID: string;
  spanID: string;
  operationName: string;
  /** Wall time in microseconds. */
  startTime: number;
  /** In microseconds. */
  duration: number;
  references: { refType: "CHILD_OF" | "FOLLOWS_FROM"; traceID: string; spanID: string }[];
  tags: { key: string; value: unknown }[];
}

/** An in-memory trace backend that receives OTLP over HTTP. */
export class Jaeger implements AsyncDisposable {
  /** The value for OTEL_EXPORTER_OTLP_ENDPOINT. */
  readonly endpoint: string;
  readonly #query: string;
  readonly #daemon: Daemon;
  readonly #directory: string;

  private constructor(daemon: Daemon, directory: string, ports: { otlp: number; query: number }) {
    this.#daemon = daemon;
    this.#directory = directory;
    this.endpoint = `http://127.0.0.1:${ports.otlp}`;
    this.#query = `http://127.0.0.1:${ports.query}`;
  }

  static async start(): Promise<Jaeger> {
    const directory = mkdtempSync(join(tmpdir(), "stalewatch-jaeger-"));
    const listeners = {
      otlp: "collector.otlp.http",
      query: "query.http-server",
      otlpGrpc: "collector.otlp.grpc",
      queryGrpc: "query.grpc-server",
      collector: "collector.http-server",
      collectorGrpc: "collector.grpc-server",
      admin: "admin.http",
    };
    const ports: Record<string, number> = {};
    for (const name of Object.keys(listeners)) ports[name] = await freePort();
    const daemon = new Daemon({
      name: "jaeger",
      command: requireTool("jaeger"),
      directory,
      env: { COLLECTOR_OTLP_ENABLED: "true", SPAN_STORAGE_TYPE: "memory" },
      args: Object.entries(listeners).map(([name, flag]) => `--${flag}.host-port=127.0.0.1:${ports[name]}`),
    });
    const jaeger = new Jaeger(daemon, directory, { otlp: ports["otlp"] ?? 0, query: ports["query"] ?? 0 });
    await daemon.whenReady(async () => (await fetch(`${jaeger.#query}/api/services`)).ok);
    return jaeger;
  }

  /** Returns the spans of a service: all, or those of the traces in a range of wall time in milliseconds. */
  async spans(service: string, range?: { from: number; to: number }): Promise<JaegerSpan[]> {
    const times = range && { start: `${range.from * 1_000}`, end: `${range.to * 1_000}` };
    const parameters = new URLSearchParams({ service, limit: "1500", ...times });
    const response = await fetch(`${this.#query}/api/traces?${parameters.toString()}`);
    const { data } = (await response.json()) as { data: { spans: JaegerSpan[] }[] | null };
    return (data ?? []).flatMap(({ spans }) => spans);
  }

  /** Opens a trace in Jaeger's UI. This build has none, so an older release serves it, until the caller stops that. */
  async show(page: Page, traceId: string): Promise<AsyncDisposable> {
    const address = `127.0.0.1:${await freePort()}`;
    const ui = new Daemon({
      name: "jaeger-query",
      command: requireTool("jaeger-query"),
      directory: this.#directory,
      env: { SPAN_STORAGE_TYPE: "memory" },
      args: [
        `--query.http-server.host-port=${address}`,
        `--query.grpc-server.host-port=127.0.0.1:${await freePort()}`,
        `--admin.http.host-port=127.0.0.1:${await freePort()}`,
      ],
    });
    await ui.whenReady(async () => (await fetch(`http://${address}`)).ok);
    await page.route(
      ({ host }) => host !== address,
      (route) => route.abort(),
    );
    await page.route("**/api/**", (route) =>
      route.continue({ url: route.request().url().replace(`http://${address}`, this.#query) }),
    );
    await page.goto(`http://${address}/trace/${traceId}?uiEmbed=v0&uiTimelineHideMinimap=1`);
    return ui;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#daemon.kill();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
