// The twin of tools/real-components/cmd/widget-operator, as a Manager, as an InformerController, or with only event handlers on
// our informer or on that of client-node.
import { createServer } from "node:http";
import { parseArgs } from "node:util";
import {
  Controller,
  defineInterval,
  defineResource,
  defineWatch,
  Manager,
  resources,
  stopOnSignals,
} from "../../../../src/index.ts";

const text = { type: "string", default: "" } as const;
const flag = { type: "boolean", default: false } as const;
const options = { group: text, namespace: text, metrics: text, mode: text, idle: text, writes: flag, elects: flag };
const { values } = parseArgs({
  options: { ...options, filters: flag, "audit-every": { type: "string", default: "10m" } },
});
const { group, namespace, metrics, mode, idle, writes, elects, filters, "audit-every": auditEvery } = values;
const widgets = defineResource({ group, version: "v1", kind: "Widget", resource: "widgets" });
const scope = { namespace };
const ofNode = { fieldSelector: "spec.nodeName=node-7" };
const withLabel = { labelSelector: "app=mine" };
/** Each has a ConfigMap informer that never gets an event. */
const idleNamespaces = Array.from({ length: Number(idle) }, (_, index) => `idle-${index}`);

async function runManager(): Promise<void> {
  const again = defineInterval({ name: "Again", type: "wait", duration: "30s" });
  const controller = new Controller("widget", {
    for: { resource: widgets, scope },
    owns: idle
      ? [
          { resource: resources.events, scope },
          { resource: resources.configMaps, scope },
        ]
      : [],
    watches: filters
      ? [
          defineWatch({ resource: resources.pods, scope: ofNode }, () => []),
          defineWatch({ resource: resources.configMaps, scope: withLabel }, () => []),
        ]
      : [],
    intervals: [again],
    async reconcile({ object, write, requeue }) {
      console.log("reconciled", object.metadata.name);
      if (!writes || object.metadata.name !== "first") return undefined;
      await write.create(widgets, { metadata: { namespace, generateName: "written-" } }, { owner: false });
      return requeue.after(again);
    },
  });
  const leaderElection = { lease: { name: "widget", namespace }, leaseDurationMs: 240_000, renewDeadlineMs: 180_000 };
  await new Manager({
    controllers: idle
      ? [controller, new Controller("idle", { for: resources.configMaps, namespaces: idleNamespaces, reconcile() {} })]
      : [controller],
    metricsBindAddress: metrics,
    healthProbeBindAddress: "0",
    auditEvery,
    cacheSyncTimeoutMs: 3_600_000,
    ...(elects && { leaderElection }),
  }).run({ signal: stopOnSignals() });
}

async function runAdapter(): Promise<void> {
  const { CoreV1Api, CustomObjectsApi, KubeConfig, makeInformer } = await import("@kubernetes/client-node");
  const { register: registry } = await import("prom-client");
  const ours = await import("../../../../src/client-node.ts");
  const kubeConfig = new KubeConfig();
  kubeConfig.loadFromDefault();
  const api = kubeConfig.makeApiClient(CustomObjectsApi);
  const list = () => api.listNamespacedCustomObject({ group, version: "v1", namespace, plural: "widgets" });
  const path = `/apis/${group}/v1/namespaces/${namespace}/widgets`;
  const core = kubeConfig.makeApiClient(CoreV1Api);
  for (const one of idleNamespaces) {
    const listIdle = () => core.listNamespacedConfigMap({ namespace: one });
    await makeInformer(kubeConfig, `/api/v1/namespaces/${one}/configmaps`, listIdle).start();
  }
  if (filters) {
    const listPods = () => core.listPodForAllNamespaces(ofNode);
    const listMaps = () => core.listConfigMapForAllNamespaces(withLabel);
    await makeInformer(kubeConfig, "/api/v1/pods", listPods, undefined, ofNode.fieldSelector).start();
    await makeInformer(kubeConfig, "/api/v1/configmaps", listMaps, withLabel.labelSelector).start();
  }
  const server = createServer((_, response) => void registry.metrics().then((page) => response.end(`${page}\n`)));
  server.listen(Number(metrics.split(":")[1]), "127.0.0.1");
  if (mode === "source") {
    return new ours.InformerController("widget", {
      for: ours.informerSource(kubeConfig, widgets, scope),
      registry,
      auditEvery,
      reconcile: ({ object }) => console.log("reconciled", object.metadata?.name),
    }).run();
  }
  const informer =
    mode === "informer"
      ? ours.makeInformer(kubeConfig, path, list, undefined, { registry, auditEvery })
      : makeInformer(kubeConfig, path, list);
  informer.on("add", ({ metadata }) => console.log("reconciled", metadata?.name));
  informer.on("update", ({ metadata }) => console.log("reconciled", metadata?.name));
  informer.on("error", () => setTimeout(() => void informer.start().catch(console.error), 5_000));
  await informer.start();
}

await (mode === "manager" ? runManager() : runAdapter());
