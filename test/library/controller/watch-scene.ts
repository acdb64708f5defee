// A controller that only reads Jobs, with each kind of cache. `makeInformer` has only event handlers, and restarts at once after an error.
import { Registry } from "prom-client";
import { InformerController } from "../../../src/client-node.ts";
import { type LogFields, noopLog, type Transport, whenAborted } from "../../../src/library/base/index.ts";
import { HealingInformer } from "../../../src/library/client-node/healing-informer.ts";
import { targetOfPath, targetOfType } from "../../../src/library/client-node/make-informer.ts";
import { Controller, ControllerGroup, type ControllerGroupOptions } from "../../../src/library/controller/index.ts";
import { keyOf, KubeClient, type KubeObject, type Resource, resources } from "../../../src/library/kube/index.ts";
import { ApplicationMeter } from "../../../src/library/telemetry/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { batchOf, connectTo } from "../client-node/application.ts";

const { jobs } = resources;
const spec = { suspend: true, template: { spec: { restartPolicy: "Never", containers: [{ name: "a", image: "a" }] } } };

type Kind = "Manager" | "informerSource" | "makeInformer" | "sidecar";

interface Options {
  readonly resource?: Resource;
  readonly namespaces?: string[];
  readonly delaySeconds?: number;
  readonly auditEvery?: string | number;
  readonly labelSelector?: string;
  readonly transformOf?: ControllerGroupOptions["transformOf"];
}

export async function start(kind: Kind, options: Options = {}) {
  const {
    resource = jobs,
    namespaces = ["shop"],
    delaySeconds,
    auditEvery = "10m",
    labelSelector,
    transformOf = () => undefined,
  } = options;
  const selectors = labelSelector ? { labelSelector } : {};
  const cluster = await EmbeddedCluster.start();
  const { clock, faults } = cluster;
  const registry = new Registry();
  const lines: LogFields[] = [];
  const messages: string[] = [];
  const note = (message: string, fields?: LogFields): void => {
    messages.push(message);
    if (message.startsWith("Cache ")) lines.push({ message, ...fields });
  };
  const env = { clock, random: () => 0.5, log: { ...noopLog, info: note, warn: note } };
  const scene = {
    lists: 0,
    requests: 0,
    seen: new Set<string>(),
    rewrite: (path: string, _isAudit: boolean) => path,
  };
  /** The paths of all metadata lists. */
  const audits: string[] = [];
  const direct = cluster.transport();
  const transport: Transport = {
    close: () => direct.close(),
    exchange(request) {
      scene.requests += 1;
      const isAudit = JSON.stringify(request.headers).includes("PartialObjectMetadata");
      if (isAudit) audits.push(request.path);
      else if (/limit=500$|limit=500&label|sendInitialEvents/.test(request.path)) scene.lists += 1;
      return direct.exchange({ ...request, path: scene.rewrite(request.path, isAudit) });
    },
  };
  const client = new KubeClient({ transport, env });
  const connect = connectTo(transport);
  const reconcile = ({ key }: { key: string }): undefined => void scene.seen.add(key);
  const stop = new AbortController();
  const { signal } = stop;
  const run = async (): Promise<void> => {
    if (kind === "informerSource") {
      const informer = new HealingInformer<KubeObject>({ ...targetOfType(resource, selectors), connect });
      return new InformerController("a", { for: informer, reconcile, registry, env, auditEvery }).run({ signal });
    }
    if (kind === "makeInformer") {
      const list = () => ((scene.lists += 1), batchOf(cluster).listJobForAllNamespaces(selectors));
      const target = targetOfPath("/apis/batch/v1/jobs", list, labelSelector);
      const informer = new HealingInformer<KubeObject>({ ...target, connect }, { registry, env, auditEvery });
      informer.on("change", ({ metadata }: KubeObject) => reconcile({ key: keyOf(metadata) }));
      informer.on("error", () => !signal.aborted && informer.stop().then(() => informer.start()));
      await informer.start();
      return whenAborted(signal).then(() => informer.stop());
    }
    const controllers = namespaces.map(
      (namespace) => new Controller(namespace, { for: { resource, scope: { namespace, ...selectors } }, reconcile }),
    );
    const group = new ControllerGroup({ controllers, auditEvery, transformOf, supervisesCaches: kind === "Manager" });
    return group.run({ signal, client, env: { ...env, meter: ApplicationMeter.of(registry, env) } });
  };
  const create = (name: string, namespace = "shop"): void =>
    void cluster.objects.create(resource, { metadata: { name, namespace }, spec });
  const advance = (seconds: number): Promise<void> => cluster.settle({ advance: seconds * 1_000 });
  const find = async (pattern: RegExp): Promise<string> =>
    Array.from((await registry.metrics()).matchAll(pattern), (match) => match.slice(1).join(" ")).join();
  create("first");
  if (delaySeconds) faults.delay(resource, delaySeconds * 1_000);
  const running = run();
  await advance(10);
  return Object.assign(scene, {
    lists: 0,
    requests: 0,
    cluster,
    faults,
    lines,
    messages,
    audits,
    create,
    advance,
    find,
    stale: () => find(/^stalewatch_own_cache_stale_info.*state="(\w+)",reason="(\w+)"\} 1/gm),
    renewals: () => find(/^stalewatch_watch_renewals_total.*result="(\w+)"\} (\d+)/gm),
    async [Symbol.asyncDispose](): Promise<void> {
      stop.abort();
      await Promise.all([running, advance(1)]);
      await cluster[Symbol.asyncDispose]();
    },
  });
}
