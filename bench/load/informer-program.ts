// A program with one informer, ours or client-node's. Arguments: "stalewatch" or "client-node", a kubeconfig, and "pods" or "custom".
// It prints a `Usage` after its list, and then for each command "COUNT", once that many more updates have arrived.
import { createInterface } from "node:readline";
import * as k8s from "@kubernetes/client-node";
import { CUSTOM } from "./informer-objects.ts";

export interface Usage {
  /** Since the last line, without the garbage collection that this line forces. */
  readonly cpuMs: number;
  /** The whole process's live heap and buffers. */
  readonly liveBytes: number;
  readonly peakResidentBytes: number;
}

const [side, file = "", type] = process.argv.slice(2);
const { makeInformer }: Pick<typeof k8s, "makeInformer"> =
  side === "stalewatch" ? await import("stalewatch/client-node") : k8s;
const kubeConfig = new k8s.KubeConfig();
kubeConfig.loadFromFile(file);
const path = type === "pods" ? "/api/v1/pods" : `/apis/${CUSTOM.group}/${CUSTOM.version}/${CUSTOM.plural}`;
const list = (): Promise<k8s.KubernetesListObject<k8s.KubernetesObject>> =>
  type === "pods"
    ? kubeConfig.makeApiClient(k8s.CoreV1Api).listPodForAllNamespaces()
    : kubeConfig.makeApiClient(k8s.CustomObjectsApi).listClusterCustomObject(CUSTOM);
const informer: k8s.Informer<k8s.KubernetesObject> = makeInformer(kubeConfig, path, list);

let since = process.cpuUsage();
let awaited = 0;
informer.on("update", ({ metadata }) => {
  if (!metadata?.managedFields?.[0]?.fieldsV1) throw new Error("the object is not complete");
  awaited -= 1;
  if (awaited === 0) setImmediate(report);
});
informer.on("error", (error) => console.error(error));
await informer.start();
setImmediate(report);
for await (const line of createInterface({ input: process.stdin })) awaited += Number(line);
process.exit();

function report(): void {
  const { user, system } = process.cpuUsage(since);
  globalThis.gc?.();
  globalThis.gc?.();
  const { heapUsed, external } = process.memoryUsage();
  const peakResidentBytes = process.resourceUsage().maxRSS * 1_024;
  const usage: Usage = { cpuMs: (user + system) / 1_000, liveBytes: heapUsed + external, peakResidentBytes };
  console.log(JSON.stringify(usage));
  since = process.cpuUsage();
}
