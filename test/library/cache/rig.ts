import { seededRandom } from "../../../src/library/base/index.ts";
import { Informer, type InformerEvent, type InformerOptions } from "../../../src/library/cache/index.ts";
import { defineResource, type KubeObject, type Resource, type WatchEvent } from "../../../src/library/kube/index.ts";
import { VirtualClock } from "../../../src/testing/index.ts";
import { type LogLine, recordingLog, RecordingMeter } from "../controller/recording.ts";
import { rejected, ScriptedServer } from "./scripted-server.ts";

export const things: Resource = defineResource({ group: "", version: "v1", kind: "Thing", resource: "things" });

/** An informer with a scripted API server. Records events and log lines. */
export class Rig implements AsyncDisposable {
  readonly server: ScriptedServer = new ScriptedServer();
  readonly clock: VirtualClock = new VirtualClock();
  readonly meter: RecordingMeter = new RecordingMeter();
  readonly lines: LogLine[] = [];
  readonly events: string[] = [];
  readonly informer: Informer;
  readonly #stop: AbortController = new AbortController();
  #running: Promise<void> | undefined;

  constructor(options: Partial<InformerOptions<KubeObject>> = {}) {
    const env = { clock: this.clock, random: seededRandom(1), meter: this.meter, log: recordingLog(this.lines) };
    this.informer = new Informer({ client: this.server, resource: things, env, ...options });
    this.informer.addHandler((event) => this.events.push(describe(event)));
  }

  /** Starts the informer. Unless `streams`, rejects WatchList, so that the test can respond to a paged list. */
  async start(options: { streams?: boolean } = {}): Promise<void> {
    this.#running = this.informer.run({ signal: this.#stop.signal });
    await this.rest();
    if (options.streams) return;
    await this.failWatch(rejected());
    this.lines.length = 0;
  }

  /** Starts the informer and responds to its first list. */
  async started(version: number, items: readonly KubeObject[] = []): Promise<void> {
    await this.start();
    await this.respond(String(version), items);
    this.events.length = 0;
  }

  /** Responds to the last list. Like `send` and `failWatch`, waits until the informer has reacted. */
  respond(version: string, items: readonly KubeObject[]): Promise<void> {
    this.server.lastList.respond(version, items);
    return this.rest();
  }

  send(...events: WatchEvent<KubeObject>[]): Promise<void> {
    this.server.lastWatch.send(...events);
    return this.rest();
  }

  failWatch(error: Error): Promise<void> {
    this.server.lastWatch.fail(error);
    return this.rest();
  }

  /** Waits for everything that happens without the passing of time. */
  rest(): Promise<void> {
    return this.clock.advance(0);
  }

  /** Waits for something that takes several turns of the event loop. */
  async until(condition: () => boolean): Promise<void> {
    for (let turns = 0; turns < 1_000 && !condition(); turns += 1) await this.rest();
  }

  keys(): string[] {
    return this.informer.lister.list().map(({ metadata }) => `${metadata.name}@${metadata.resourceVersion}`);
  }

  restarts(reason: string): number {
    return this.meter.total("stalewatch_watch_restarts_total", { reason });
  }

  relists(reason: string): number {
    return this.meter.total("stalewatch_relists_total", { reason });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }
}

/** `update a@4 -> a@5 (watch)`. */
export function describe(event: InformerEvent<KubeObject>): string {
  const text = ({ metadata }: typeof event.object): string => `${metadata.name}@${metadata.resourceVersion}`;
  const what = event.type === "update" ? `${text(event.old)} -> ${text(event.object)}` : text(event.object);
  return `${event.type} ${what} (${event.type === "delete" && event.tombstone ? "tombstone, " : ""}${event.cause})`;
}
