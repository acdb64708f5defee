import { type Log, type LogFields, noopLog, seededRandom } from "../../src/library/base/index.ts";
import type { ListenerUrls } from "../../src/library/server/index.ts";
import { Sidecar, type SidecarOptions } from "../../src/sidecar/index.ts";
import type { EmbeddedCluster } from "../../src/testing/index.ts";

export interface Line {
  readonly level: string;
  readonly message: string;
  readonly fields: LogFields;
}

interface Page {
  readonly status: number;
  readonly body: string;
}

/** A sidecar on the clock of an embedded cluster, and its endpoints. */
export interface Rig extends AsyncDisposable {
  readonly urls: ListenerUrls;
  readonly lines: readonly Line[];
  get(listener: keyof ListenerUrls, path: string): Promise<Page>;
  json<T>(path: string): Promise<T>;
  /** Settles like `run`. */
  readonly stopped: Promise<void>;
  stop(): Promise<void>;
}

const freePorts: Pick<SidecarOptions, "metricsBindAddress" | "healthProbeBindAddress" | "statusBindAddress"> = {
  metricsBindAddress: "127.0.0.1:0",
  healthProbeBindAddress: "127.0.0.1:0",
  statusBindAddress: "127.0.0.1:0",
};

export function optionsFor(
  cluster: EmbeddedCluster,
  more: Partial<SidecarOptions> = {},
): { options: SidecarOptions; lines: Line[] } {
  const lines: Line[] = [];
  const note =
    (level: string): Log["info"] =>
    (message, fields = {}) =>
      void lines.push({ level, message, fields });
  const log = { ...noopLog, info: note("info"), warn: note("warn"), error: note("error") };
  const server = { server: "embedded", transport: cluster.transport() };
  const env = { clock: cluster.clock, log, random: seededRandom(1) };
  return { options: { cluster: server, ...freePorts, version: "1.2.3", env, ...more }, lines };
}

/** Starts a sidecar and waits until it has nothing to do at the current time. */
export async function startSidecar(cluster: EmbeddedCluster, more: Partial<SidecarOptions> = {}): Promise<Rig> {
  const { options, lines } = optionsFor(cluster, more);
  const sidecar = new Sidecar(options);
  const stopping = new AbortController();
  const running = sidecar.run({ signal: stopping.signal });
  running.catch(() => {}); // `stop` rejects too
  const urls = await sidecar.whenListening();
  await cluster.settle();
  const get = async (listener: keyof ListenerUrls, path: string): Promise<Page> => {
    const response = await fetch(`${urls[listener]}${path}`, { headers: { connection: "close" } });
    return { status: response.status, body: await response.text() };
  };
  const stop = async (): Promise<void> => {
    stopping.abort();
    await cluster.settle({ advance: 1_000 });
    await running;
  };
  return {
    urls,
    lines,
    stopped: running,
    get,
    json: async <T>(path: string) => JSON.parse((await get("status", path)).body) as T,
    stop,
    [Symbol.asyncDispose]: stop,
  };
}
