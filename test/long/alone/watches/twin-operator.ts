// The controller of the twin-watches suite, with a Manager, with client-node alone, or with client-node and our informer.
// tools/real-components/cmd/widget-operator has it in Go.
//
// - It prints each change of a Widget that it receives.
// - Within 5 s of each SIGUSR2, it creates a child for the current round, unless its cache has one. Every third signal starts a new round.
//   The signals set the pace, so that two programs that are equally blind create equally many.
// - On each SIGUSR2, it sends a request that has nothing to do with its caches and lasts 10 s.
// - Its index function takes 10 ms per event for the Widget "slow", and never returns for the Widget "blocking".
import { createServer } from "node:http";
import { parseArgs } from "node:util";
import type { KubernetesObject } from "@kubernetes/client-node";

const text = { type: "string", default: "" } as const;
const options = { group: text, namespace: text, metrics: text, mode: text, secrets: text, "audit-every": text };
const { values } = parseArgs({ options: { ...options, twin: { type: "boolean" } } });
const { group, namespace, metrics, mode, secrets, "audit-every": auditEvery } = values;

const SIGNALS_PER_ROUND = 3;
const REQUEST_SECONDS = 10;
/** The backlog ends on time, even if a busy machine stretches each wait. */
const SLOW_MS = 160_000;

interface Metadata {
  readonly name?: string | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
}

let signals = 0;
let signalsAtLastTurn = 0;
let slowUntil: number | undefined;

function currentRound(): string {
  return String(Math.floor(signals / SIGNALS_PER_ROUND));
}

/** Returns true once per signal. */
function takeTurn(): boolean {
  const isDue = signals > signalsAtLastTurn;
  signalsAtLastTurn = signals;
  return isDue;
}

function newChild(): { metadata: { namespace: string; generateName: string; labels: Record<string, string> } } {
  return { metadata: { namespace, generateName: "child-", labels: { round: currentRound() } } };
}

function block(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

function roundOf({ name, labels }: Metadata = {}): string | undefined {
  if (name === "blocking") block(Infinity);
  if (name === "slow") {
    slowUntil ??= Date.now() + SLOW_MS;
    if (Date.now() < slowUntil) block(5);
  }
  return labels?.["round"];
}

function printChange({ name, labels }: Metadata = {}): void {
  console.log(labels?.["updated"] ? "updated" : "reconciled", name);
}

function printFailedChild(thrown: unknown): void {
  console.log("cannot create child:", String(thrown));
}

function sendOnSignal(request: () => Promise<unknown>): void {
  process.on("SIGUSR2", () => {
    signals += 1;
    request().then(
      () => console.log("request succeeded"),
      (thrown: unknown) => console.log("request failed:", String(thrown)),
    );
  });
}

async function runManager(): Promise<void> {
  const library = await import("../../../../src/index.ts");
  const { Controller, defineIndex, defineInterval, defineResource, defineWatch, Manager, resources } = library;
  const widgets = defineResource({ group, version: "v1", kind: "Widget", resource: "widgets" });
  const secretType = defineResource({ group: "", version: "v1", kind: "Secret", resource: "secrets" });
  const byRound = defineIndex("round", ({ metadata }) => roundOf(metadata));
  const again = defineInterval({ name: "Again", type: "wait", duration: "5s" });
  const controller = new Controller("widget", {
    for: { resource: widgets, scope: { namespace } },
    watches: secrets ? [defineWatch({ resource: secretType, scope: { namespace: secrets } }, () => [])] : [],
    intervals: [again],
    onDeleted: ({ name }) => console.log("deleted", name),
    async reconcile({ object, cached, write, requeue }) {
      printChange(object.metadata);
      if (object.metadata.name !== "first") return undefined;
      if (takeTurn() && cached(widgets).byIndex(byRound, currentRound()).length === 0)
        await write.create(widgets, newChild(), { owner: false }).catch(printFailedChild);
      return requeue.after(again);
    },
  });
  // The request shares the Manager's connections.
  const cluster = await library.loadCluster();
  const client = new library.KubeClient({ transport: cluster.transport });
  const watch = { namespace, resourceVersion: "0", timeoutSeconds: REQUEST_SECONDS };
  sendOnSignal(() => Array.fromAsync(client.watch(resources.services, watch)));
  await new Manager({
    controllers: [controller],
    cluster,
    metricsBindAddress: metrics,
    healthProbeBindAddress: "0",
    auditEvery,
    cacheSyncTimeoutMs: 3_600_000,
  }).run({ signal: library.stopOnSignals() });
}

async function runAlone(): Promise<void> {
  const { CoreV1Api, CustomObjectsApi, KubeConfig, ListWatch, Watch } = await import("@kubernetes/client-node");
  const kubeConfig = new KubeConfig();
  kubeConfig.loadFromDefault();
  const api = kubeConfig.makeApiClient(CustomObjectsApi);
  const type = { group, version: "v1", namespace, plural: "widgets" };
  const services = `/api/v1/namespaces/${namespace}/services`;
  sendOnSignal(async () => {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const done = (thrown: unknown): void => (thrown ? reject(thrown) : resolve());
    await new Watch(kubeConfig).watch(services, { timeoutSeconds: REQUEST_SECONDS }, () => undefined, done);
    return promise;
  });

  /** client-node has no indexes, so the function runs just before the store: for the old and the new object, as in the others. */
  class IndexingWatch extends Watch {
    override watch(...[path, query, onEvent, done]: Parameters<InstanceType<typeof Watch>["watch"]>) {
      const index: typeof onEvent = (phase, object, event) => {
        roundOf(object.metadata);
        roundOf(object.metadata);
        onEvent(phase, object, event);
      };
      return super.watch(path, query, index, done);
    }
  }

  const ours = mode === "informer" ? await import("../../../../src/client-node.ts") : undefined;
  const registry = ours && (await import("prom-client")).register;
  const ourInformer = (path: string, list: () => Promise<{ items: KubernetesObject[] }>) => {
    const informer = ours?.makeInformer(kubeConfig, path, list, undefined, { registry, auditEvery });
    informer?.on("change", ({ metadata }) => [roundOf(metadata), roundOf(metadata)]);
    return informer;
  };
  const follow = (path: string, list: ConstructorParameters<typeof ListWatch<KubernetesObject>>[2]) => {
    const informer = ourInformer(path, list) ?? new ListWatch(path, new IndexingWatch(kubeConfig), list, false);
    informer.on("error", () => setTimeout(() => void informer.start().catch(console.error), 5_000));
    return informer;
  };
  const page = (): Promise<string> => registry?.metrics() ?? Promise.resolve("up 1\n");
  createServer((_, response) => void page().then((text) => response.end(text))).listen(
    Number(metrics.split(":")[1]),
    "127.0.0.1",
  );
  const listSecrets = () => kubeConfig.makeApiClient(CoreV1Api).listNamespacedSecret({ namespace: secrets });
  if (secrets) await follow(`/api/v1/namespaces/${secrets}/secrets`, listSecrets).start();
  const widgets = follow(`/apis/${group}/v1/namespaces/${namespace}/widgets`, () =>
    api.listNamespacedCustomObject(type),
  );
  widgets.on("add", ({ metadata }) => printChange(metadata));
  widgets.on("update", ({ metadata }) => printChange(metadata));
  widgets.on("delete", ({ metadata }) => console.log("deleted", metadata?.name));
  await widgets.start();
  setInterval(() => {
    if (!takeTurn()) return;
    if (widgets.list().some(({ metadata }) => metadata?.labels?.["round"] === currentRound())) return;
    const body = { apiVersion: `${group}/v1`, kind: "Widget", ...newChild() };
    api.createNamespacedCustomObject({ ...type, body }).catch(printFailedChild);
  }, 5_000);
}

await (mode === "manager" ? runManager() : runAlone());
