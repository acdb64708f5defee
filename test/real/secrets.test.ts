import * as k8s from "@kubernetes/client-node";
import { afterAll, beforeAll, expect, test } from "vitest";
import { InformerController, makeInformer, recordWrite, recordWrites } from "../../src/client-node.ts";
import { Controller, defineResource, Manager, type ReconcileContext, resources } from "../../src/index.ts";
import { createLog } from "../../src/library/telemetry/index.ts";
import { startEndpoint } from "../library/telemetry/otlp-endpoint.ts";
import type { OtlpReceiver } from "../library/telemetry/otlp-receiver.ts";
import { clusterTools, describeReal, eventually, RealCluster } from "./harness/index.ts";
import { PLANTED, plantSecrets, type Refusal, REFUSALS } from "./secrets/refusals.ts";

const secrets = defineResource({ group: "", version: "v1", kind: "Secret", resource: "secrets", namespaced: true });
const namespace = "default";
const rateLimiter = { baseDelay: "10m" } as const;
const names = Object.keys(REFUSALS);

const STRATEGIES = {
  merge: k8s.PatchStrategy.MergePatch,
  strategic: k8s.PatchStrategy.StrategicMergePatch,
  json: k8s.PatchStrategy.JsonPatch,
  apply: k8s.PatchStrategy.ServerSideApply,
};

function draftOf({ name = "login", body }: Refusal): k8s.V1Secret {
  const metadata = { name, namespace, ...(body as { metadata?: object }).metadata };
  return { apiVersion: "v1", kind: "Secret", ...body, metadata };
}

function sendWithManager(write: ReconcileContext["write"], refusal: Refusal): Promise<unknown> {
  const { type, name = "login", body } = refusal;
  if (type === "create") return write.create(secrets, draftOf(refusal));
  return write.patch(secrets, { namespace, name }, { type, body } as never);
}

function sendWithClientNode(core: k8s.CoreV1Api, refusal: Refusal): Promise<unknown> {
  const { type, name = "login" } = refusal;
  if (type === "create") return core.createNamespacedSecret({ namespace, body: draftOf(refusal) });
  const body = type === "apply" ? draftOf(refusal) : refusal.body;
  const options = k8s.setHeaderOptions("Content-Type", STRATEGIES[type]);
  return core.patchNamespacedSecret({ namespace, name, body, fieldManager: "shop" }, options);
}

async function expectExplained(lines: string[]): Promise<void> {
  const errorOf = (name: string): string | undefined =>
    lines.map((line) => JSON.parse(line)).find((line) => line.attempt && line.object === `${namespace}/${name}`)?.error;
  await eventually("each reconcile has failed", async () => names.every(errorOf));
  for (const [name, { says }] of Object.entries(REFUSALS)) expect.soft(errorOf(name), name).toContain(says);
}

function expectNoSecret({ spans }: OtlpReceiver, outputs: string[]): void {
  const failed = spans.filter(({ status }) => status.code === 2);
  expect(failed).toHaveLength(2 * names.length);
  for (const { status } of failed) expect(status.message).toMatch(/^\d{3} [A-Za-z]+$/);
  const texts = [...outputs, JSON.stringify(spans)];
  expect(texts.filter((text) => PLANTED.some((value) => text.includes(value)))).toEqual([]);
}

describeReal("a rejected write of a Secret", clusterTools, () => {
  let cluster: RealCluster;
  let admission: Disposable;

  beforeAll(async () => {
    cluster = await RealCluster.start({ controllerManager: false });
    admission = await plantSecrets(cluster, namespace);
    for (const name of names)
      await cluster.raw.post(`/api/v1/namespaces/${namespace}/configmaps`, { metadata: { name } });
  });
  afterAll(async () => {
    admission?.[Symbol.dispose]();
    await cluster?.stop();
  });

  test("leaves no value in the traces, log, Events, routes or page of a Manager", async () => {
    const receiver = await startEndpoint();
    const outputs: string[] = [];
    const lines: string[] = [];
    const controller = new Controller("shop", {
      for: { resource: resources.configMaps, scope: { namespace } },
      rateLimiter,
      async reconcile({ object, write, event }) {
        await sendWithManager(write, REFUSALS[object.metadata.name] as Refusal).catch((error: Error) => {
          event("Warning", "NotSaved", error.message);
          throw new Error(`cannot save: ${error.message}`);
        });
      },
    });
    const manager = new Manager({
      controllers: [controller],
      kubeconfig: cluster.kubeconfig(),
      metricsBindAddress: "0",
      healthProbeBindAddress: "0",
      statusBindAddress: "127.0.0.1:0",
      env: { log: createLog({ level: "debug", format: "json", write: (line) => lines.push(line) }) },
    });
    const stop = new AbortController();
    const running = manager.run({ signal: stop.signal });
    await expectExplained(lines);
    const { status } = await manager.whenListening();
    for (const path of ["/", "/api/v1/queues", "/api/v1/caches", "/api/v1/requeues", "/api/v1/sync-period"]) {
      const response = await fetch(new URL(path, status));
      expect(response.status, path).toBe(200);
      outputs.push(await response.text());
    }
    outputs.push(JSON.stringify(manager.status()));
    stop.abort();
    await running;
    const { items } = await cluster.raw.get(`/api/v1/namespaces/${namespace}/events?fieldSelector=reason=NotSaved`);
    expect(items).toHaveLength(names.length);
    expect(lines.join("")).toContain("API server warning");
    expectNoSecret(receiver, [...outputs, ...lines, JSON.stringify(items)]);
  });

  test.each(["webhook", "policy"])("leaves no value in the log if a %s denies an unrecorded write", async (judge) => {
    const lines: string[] = [];
    const kubeConfig = new k8s.KubeConfig();
    kubeConfig.loadFromFile(cluster.kubeconfig());
    const refusal = REFUSALS[judge] as Refusal;
    const controller = new Controller("shop", {
      for: { resource: resources.configMaps, scope: { namespace, fieldSelector: `metadata.name=${judge}` } },
      rateLimiter,
      async reconcile({ log }) {
        await sendWithClientNode(kubeConfig.makeApiClient(k8s.CoreV1Api), refusal).catch((error) => {
          const status = JSON.parse(error.body);
          log.warn(`Cannot save: ${status.message}`, { error, body: error.body, status });
          throw error;
        });
      },
    });
    const manager = new Manager({
      controllers: [controller],
      kubeconfig: cluster.kubeconfig(),
      metricsBindAddress: "0",
      healthProbeBindAddress: "0",
      env: { log: createLog({ level: "debug", format: "json", write: (line) => lines.push(line) }) },
    });
    const stop = new AbortController();
    const running = manager.run({ signal: stop.signal });
    await eventually("the reconcile has failed", async () => lines.some((line) => JSON.parse(line).attempt));
    stop.abort();
    await running;
    expect(lines.find((line) => line.includes("Cannot save"))).toContain(refusal.says);
    expect(lines.find((line) => JSON.parse(line).attempt)).toContain(refusal.says);
    expect(lines.filter((line) => PLANTED.some((value) => line.includes(value)))).toEqual([]);
  });

  const wrappers = {
    "throws the client's error": (error: Error) => error,
    "throws only the API server's message": (error: k8s.ApiException<string>) =>
      new Error(`cannot save: ${JSON.parse(error.body).message}`),
  };
  const uses = ["recordWrites", "recordWrite"].flatMap((use) => Object.keys(wrappers).map((how) => [use, how]));

  test.each(uses)("leaves no value in the traces or the log of an adapter with %s that %s", async (use, how) => {
    const receiver = await startEndpoint();
    const lines: string[] = [];
    const kubeConfig = new k8s.KubeConfig();
    kubeConfig.loadFromFile(cluster.kubeconfig());
    const core = (use === "recordWrites" ? recordWrites(kubeConfig) : kubeConfig).makeApiClient(k8s.CoreV1Api);
    const list = () => core.listNamespacedConfigMap({ namespace });
    const informer = makeInformer(kubeConfig, `/api/v1/namespaces/${namespace}/configmaps`, list);
    const controller = new InformerController("shop", {
      for: informer,
      rateLimiter,
      env: { log: createLog({ level: "debug", format: "json", write: (line) => lines.push(line) }) },
      async reconcile({ object, log }) {
        const refusal = REFUSALS[object.metadata?.name ?? ""] as Refusal;
        const send = () => sendWithClientNode(core, refusal);
        const write = { verb: "patch", resource: secrets, object: draftOf(refusal) } as const;
        await (use === "recordWrites" ? send() : recordWrite(write, send)).catch((error) => {
          log.warn(`Cannot save: ${error.message}`, { error, body: error.body });
          throw wrappers[how as keyof typeof wrappers](error);
        });
      },
    });
    const stop = new AbortController();
    const running = controller.run({ signal: stop.signal });
    await expectExplained(lines);
    stop.abort();
    await running;
    expectNoSecret(receiver, lines);
  });
});
