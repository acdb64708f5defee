// A process that caches one type, and reads and writes it outside a reconcile.
import { type ExchangeRequest, noopLog, seededRandom, sleep, type Transport } from "../../../src/library/base/index.ts";
import type { Informer } from "../../../src/library/cache/index.ts";
import { Controller, ControllerGroup, type ControllerGroupOptions } from "../../../src/library/controller/index.ts";
import { KubeClient, type KubeObject, type Resource, resources, type Scope } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { runs } from "../controller/objects.ts";
import { RecordingMeter } from "../controller/recording.ts";

interface Options extends Pick<ControllerGroupOptions, "transformOf" | "auditEvery"> {
  readonly scope?: Scope;
}

export async function startWriting<T extends KubeObject>(resource: Resource<T>, { scope = {}, ...rest }: Options = {}) {
  const cluster = await EmbeddedCluster.start();
  cluster.register({ ...runs, subresources: ["status"] });
  cluster.objects.create(resources.namespaces, { metadata: { name: "shop" } });
  const { clock } = cluster;
  const meter = new RecordingMeter();
  const warnings: string[] = [];
  const log = { ...noopLog, warn: (message: string) => void warnings.push(message) };
  const env = { clock, meter, log, random: seededRandom(1) };
  /** The API server executes a request at once, and its response then takes this long. */
  const network = { responseMs: (_request: ExchangeRequest): number => 0 };
  const direct = cluster.transport();
  const transport: Transport = {
    close: () => direct.close(),
    async exchange(request) {
      const ms = network.responseMs(request);
      const response = await direct.exchange(request);
      if (ms > 0) await sleep(clock, ms, request.signal);
      return response;
    },
  };
  const controller = new Controller("idle", { for: { resource, scope }, reconcile() {} });
  const group = new ControllerGroup({ controllers: [controller], syncPeriod: 0, ...rest });
  const stop = new AbortController();
  const running = group.run({ signal: stop.signal, client: new KubeClient({ transport, env }), env });
  const advance = (seconds: number): Promise<void> => cluster.settle({ advance: seconds * 1_000 });
  await advance(0);
  const reads = group.access.cached(resource);
  return {
    cluster,
    faults: cluster.faults,
    network,
    meter,
    warnings,
    advance,
    reads,
    write: group.access.write,
    cache: [...group.informers()][0] as Informer,
    names: (objects = reads.list()): string[] => objects.map(({ metadata }) => metadata.name),
    async [Symbol.asyncDispose](): Promise<void> {
      stop.abort();
      await Promise.all([running, advance(1)]);
      await cluster[Symbol.asyncDispose]();
    },
  };
}
