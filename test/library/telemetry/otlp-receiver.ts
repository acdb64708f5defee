import { createServer, type IncomingHttpHeaders, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { gunzipSync } from "node:zlib";

/** A span as OTLP's JSON carries it (https://opentelemetry.io/docs/specs/otlp/#json-protobuf-encoding). */
export interface ReceivedSpan {
  readonly name: string;
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly kind: number;
  readonly startTimeUnixNano: string;
  readonly endTimeUnixNano: string;
  readonly attributes: readonly { key: string; value: Record<string, unknown> }[];
  readonly links?: readonly { traceId: string; spanId: string; attributes: ReceivedSpan["attributes"] }[];
  readonly status: { code?: number; message?: string };
}

export interface ReceivedPoint {
  readonly attributes: readonly { key: string; value: { stringValue?: string } }[];
  readonly asDouble?: number;
  readonly bucketCounts?: readonly number[];
  readonly explicitBounds?: readonly number[];
  readonly count?: number;
  readonly sum?: number;
}

interface ReceivedPoints {
  readonly dataPoints: readonly ReceivedPoint[];
  readonly isMonotonic?: boolean;
  readonly aggregationTemporality?: number;
}

export interface ReceivedMetric {
  readonly name: string;
  readonly description?: string;
  readonly unit?: string;
  readonly sum?: ReceivedPoints;
  readonly gauge?: ReceivedPoints;
  readonly histogram?: ReceivedPoints;
}

interface Resource {
  attributes: { key: string; value: Record<string, unknown> }[];
}

interface ExportRequest {
  resourceSpans?: { resource: Resource; scopeSpans: { spans: ReceivedSpan[] }[] }[];
  resourceMetrics?: { resource: Resource; scopeMetrics: { metrics: ReceivedMetric[] }[] }[];
}

/** An OTLP/HTTP endpoint in this process that takes JSON. */
export class OtlpReceiver implements AsyncDisposable {
  readonly spans: ReceivedSpan[] = [];
  /** Metrics of the last request. */
  metrics: readonly ReceivedMetric[] = [];
  readonly paths: string[] = [];
  readonly headers: IncomingHttpHeaders[] = [];
  readonly resource: Record<string, unknown> = {};
  /** Status of all responses. */
  status = 200;
  /** Set, it takes connections and never responds. */
  mute = false;
  readonly #server: Server;

  private constructor() {
    this.#server = createServer((request, response) => {
      this.paths.push(request.url ?? "");
      this.headers.push(request.headers);
      if (this.mute) return;
      const chunks: Buffer[] = [];
      request.on("data", (chunk: Buffer) => chunks.push(chunk));
      request.on("end", () => {
        const bytes = Buffer.concat(chunks);
        const text = request.headers["content-encoding"] === "gzip" ? gunzipSync(bytes) : bytes;
        this.#take(JSON.parse(text.toString()) as ExportRequest);
        response.writeHead(this.status, { "content-type": "application/json" }).end("{}");
      });
    });
  }

  static async start(): Promise<OtlpReceiver> {
    const receiver = new OtlpReceiver();
    await new Promise<void>((resolve) => receiver.#server.listen(0, "127.0.0.1", resolve));
    return receiver;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  named(name: string): ReceivedSpan[] {
    return this.spans.filter((span) => span.name === name);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  #take({ resourceSpans = [], resourceMetrics = [] }: ExportRequest): void {
    for (const { resource } of [...resourceSpans, ...resourceMetrics]) {
      for (const { key, value } of resource.attributes) this.resource[key] = Object.values(value)[0];
    }
    this.spans.push(...resourceSpans.flatMap(({ scopeSpans }) => scopeSpans.flatMap(({ spans }) => spans)));
    if (resourceMetrics.length === 0) return;
    this.metrics = resourceMetrics.flatMap(({ scopeMetrics }) => scopeMetrics.flatMap(({ metrics }) => metrics));
  }
}
