// Runs one Job for each Report. Written with @kubernetes/client-node alone.
import { BatchV1Api, CustomObjectsApi, KubeConfig, type KubernetesObject, makeInformer } from "@kubernetes/client-node";
import express from "express";
import { collectDefaultMetrics, register } from "prom-client";

const kubeConfig = new KubeConfig();
kubeConfig.loadFromDefault();
const batch = kubeConfig.makeApiClient(BatchV1Api);
const custom = kubeConfig.makeApiClient(CustomObjectsApi);

const [group, version, plural] = ["example.com", "v1", "reports"];
const listReports = (): Promise<{ items: KubernetesObject[] }> =>
  custom.listClusterCustomObject({ group, version, plural });
const listJobs = (): ReturnType<typeof batch.listJobForAllNamespaces> => batch.listJobForAllNamespaces();
const reports = makeInformer(kubeConfig, `/apis/${group}/${version}/${plural}`, listReports);
const jobs = makeInformer(kubeConfig, "/apis/batch/v1/jobs", listJobs);

async function reconcile(key: string): Promise<void> {
  const [namespace = "", name = ""] = key.split("/");
  const uid = reports.get(name, namespace)?.metadata?.uid;
  if (uid === undefined) return;
  // If the informer is stale, it lacks the Job that the last reconcile has created.
  if (jobs.list(namespace).some(({ metadata }) => metadata?.ownerReferences?.[0]?.uid === uid)) return;
  const ownerReferences = [{ apiVersion: `${group}/${version}`, kind: "Report", name, uid, controller: true }];
  const spec = { template: { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "busybox" }] } } };
  const job = await batch.createNamespacedJob({
    namespace,
    body: { metadata: { generateName: `${name}-`, ownerReferences }, spec },
  });
  console.log(`created Job ${job.metadata?.name}`);
  const body = [{ op: "add", path: "/status", value: { phase: "Started" } }];
  await custom.patchNamespacedCustomObjectStatus({ group, version, plural, namespace, name, body });
}

let queue = Promise.resolve();
function enqueue(namespace: string | undefined, name: string | undefined): void {
  queue = queue.then(() => reconcile(`${namespace}/${name}`)).catch(console.error);
}

for (const informer of [jobs, reports]) {
  informer.on("error", () => setTimeout(() => void informer.start(), 5_000));
  await informer.start();
}
reports.on("change", ({ metadata }) => enqueue(metadata?.namespace, metadata?.name));
jobs.on("change", ({ metadata }) => enqueue(metadata?.namespace, metadata?.ownerReferences?.[0]?.name));
for (const { metadata } of reports.list()) enqueue(metadata?.namespace, metadata?.name);

collectDefaultMetrics();
// Prometheus reaches a pod at its own address. Elsewhere, only this machine may read the metrics.
const host = process.env["KUBERNETES_SERVICE_HOST"] ? undefined : "127.0.0.1";
express()
  .get("/metrics", async (_, response) => response.type(register.contentType).send(await register.metrics()))
  .listen({ port: Number(process.env["PORT"] ?? 8080), host });
process.once("SIGTERM", () => void queue.then(() => process.exit()));
