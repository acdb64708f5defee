import type { ExchangeRequest, Transport } from "../../src/library/base/index.ts";

/** A server to test against the contract. */
export interface ContractTarget {
  /** Kubernetes release of the server, for example `1.37`. */
  readonly release: string;
  readonly transport: Transport;
  /** A client without permissions, and one with unknown credentials. */
  readonly nobody: Transport;
  readonly stranger: Transport;
  /** Serves the custom resource type Widget (widgets.contract.test/v1) with a status subresource. */
  readonly widgets: string;
  /** Lets the server work for a short time. */
  tick(): Promise<void>;
  /** Compacts the history. */
  compact(): Promise<void>;
}

// oxlint-disable-next-line typescript/no-explicit-any -- the contract reads arbitrary JSON
export type Json = any;

export interface Reply {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly bytes: Buffer;
  readonly json: Json;
}

export interface Call {
  body?: unknown;
  /** Media type. Defaults to JSON. */
  type?: string;
  accept?: string;
  as?: "nobody" | "stranger";
}

const MANY_TICKS = 600;

/** A minimal HTTP client for the contract. */
export class Client {
  readonly target: ContractTarget;
  readonly namespace: string;

  constructor(target: ContractTarget, namespace: string) {
    this.target = target;
    this.namespace = namespace;
  }

  /** Returns `/api/v1/namespaces/NS/RESOURCE`, or the same path in a group. */
  path(resource: string, group = ""): string {
    return `/${group === "" ? "api/v1" : `apis/${group}`}/namespaces/${this.namespace}/${resource}`;
  }

  get configMaps(): string {
    return this.path("configmaps");
  }

  get jobs(): string {
    return this.path("jobs", "batch/v1");
  }

  get pods(): string {
    return this.path("pods");
  }

  get events(): string {
    return this.path("events");
  }

  get widgets(): string {
    return this.target.widgets.replace("NAMESPACE", this.namespace);
  }

  async call(method: ExchangeRequest["method"], path: string, options: Call = {}): Promise<Reply> {
    const transport = options.as ? this.target[options.as] : this.target.transport;
    return this.during(exchange(transport, method, path, options));
  }

  get(path: string, accept?: string): Promise<Reply> {
    return this.call("GET", path, accept === undefined ? {} : { accept });
  }

  /** Returns the object in the response of a write. Throws if the write fails. */
  async write(method: "POST" | "PUT" | "PATCH", path: string, body: unknown, type?: string): Promise<Json> {
    const reply = await this.call(method, path, type === undefined ? { body } : { body, type });
    if (reply.status >= 300) throw new Error(`${method} ${path}: ${reply.status} ${JSON.stringify(reply.json)}`);
    return reply.json;
  }

  create(path: string, body: unknown): Promise<Json> {
    return this.write("POST", path, body);
  }

  patch(path: string, body: unknown, kind: "merge" | "json" | "strategic-merge" = "merge"): Promise<Json> {
    return this.write("PATCH", path, body, `application/${kind}-patch+json`);
  }

  /** Returns the resourceVersion of a consistent list. */
  async version(path: string): Promise<string> {
    return (await this.get(`${path}?limit=1`)).json.metadata.resourceVersion as string;
  }

  /** Opens a watch and reads it in the background. */
  async watch(path: string, accept = "application/json"): Promise<Watch> {
    const aborter = new AbortController();
    const reply = await this.during(
      this.target.transport.exchange({
        method: "GET",
        path,
        headers: { accept, "user-agent": "contract" },
        pool: "watches",
        signal: aborter.signal,
      }),
    );
    const watch = new Watch(reply.status, reply.headers, () => aborter.abort());
    void watch.read(reply.body);
    return watch;
  }

  /** Ticks until `probe` returns a value. */
  async until<T>(what: string, probe: () => T | undefined | false | Promise<T | undefined | false>): Promise<T> {
    for (let tick = 0; tick < MANY_TICKS; tick += 1) {
      const found = await probe();
      if (found !== undefined && found !== false) return found;
      await this.target.tick();
    }
    throw new Error(`timed out waiting for ${what}`);
  }

  /** Ticks until the request completes. */
  async during<T>(work: Promise<T>): Promise<T> {
    const state = { isPending: true };
    const settled = work.finally(() => (state.isPending = false));
    settled.catch(() => {}); // The caller handles the rejection.
    await Promise.resolve();
    while (state.isPending) await this.target.tick();
    return settled;
  }
}

async function exchange(
  transport: Transport,
  method: ExchangeRequest["method"],
  path: string,
  call: Call,
): Promise<Reply> {
  const { body, type = "application/json", accept = "application/json" } = call;
  const text = typeof body === "string" ? body : JSON.stringify(body);
  const reply = await transport.exchange({
    method,
    path,
    headers: { accept, "user-agent": "contract", ...(body !== undefined && { "content-type": type }) },
    pool: "requests",
    ...(body !== undefined && { body: text }),
  });
  const chunks: Uint8Array[] = [];
  for await (const chunk of reply.body) chunks.push(chunk);
  const bytes = Buffer.concat(chunks);
  const { status, headers } = reply;
  const isJson = headers["content-type"]?.startsWith("application/json") ?? false;
  return { status, headers, bytes, json: isJson ? JSON.parse(bytes.toString()) : undefined };
}

export interface Frame {
  readonly type: string;
  readonly object: Json;
}

export class Watch {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  /** Grows while the watch is open. */
  bytes: Buffer = Buffer.alloc(0);
  state: "open" | "ended" | "broken" = "open";
  readonly stop: () => void;

  constructor(status: number, headers: Readonly<Record<string, string>>, stop: () => void) {
    this.status = status;
    this.headers = headers;
    this.stop = stop;
  }

  async read(body: AsyncIterable<Uint8Array>): Promise<void> {
    try {
      for await (const chunk of body) this.bytes = Buffer.concat([this.bytes, chunk]);
      this.state = "ended";
    } catch {
      this.state = "broken";
    }
  }

  /** The complete lines received so far, as JSON. */
  get frames(): Frame[] {
    const lines = this.bytes.toString().split("\n");
    return lines.slice(0, -1).map((line) => JSON.parse(line) as Frame);
  }

  get types(): string[] {
    return this.frames.map(({ type }) => type);
  }

  /** `TYPE name` of each event. */
  get story(): string[] {
    return this.frames
      .filter(({ type }) => type !== "BOOKMARK")
      .map(({ type, object }) => `${type} ${object.metadata.name as string}`);
  }
}

let counter = 0;

/** Returns a name that is unique in this run. */
export function fresh(prefix: string): string {
  counter += 1;
  return `${prefix}-${counter}`;
}

/** Returns a Job that no controller reconciles. */
export function idleJob(name: string, spec: object = {}, metadata: object = {}): object {
  const template = { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "busybox" }] } };
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name, ...metadata },
    spec: { managedBy: "contract.test/nobody", template, ...spec },
  };
}

export function configMap(
  name: string,
  more: { labels?: object; data?: object; [field: string]: unknown } = {},
): object {
  const { data = { k: "v" }, ...metadata } = more;
  return { metadata: { name, ...metadata }, data };
}

export function pod(name: string, spec: object = {}): object {
  return { metadata: { name }, spec: { containers: [{ name: "main", image: "busybox" }], ...spec } };
}

export function event(name: string, namespace: string): object {
  return {
    metadata: { name },
    involvedObject: { kind: "Job", name: "j", namespace },
    reason: "Contract",
    type: "Normal",
    message: "test event",
  };
}

export function names({ json }: Reply): string[] {
  return (json.items as Json[]).map(({ metadata }) => metadata.name as string);
}

/** Compares versions, which are decimal strings of any length. */
export function isAtLeast(version: string, floor: string): boolean {
  return BigInt(version) >= BigInt(floor);
}

/** Whether the server is Kubernetes 1.MINOR or newer. */
export function isReleaseFrom({ release }: ContractTarget, minor: number): boolean {
  return Number(release.split(".")[1]) >= minor;
}
