import { expect, test } from "vitest";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster, LOG_ANNOTATION, OUTCOME_ANNOTATION, simulateJobs } from "../../../src/testing/index.ts";

const spec = { nodeName: "node-1", containers: [{ name: "main", image: "busybox:1" }] };

function addPod(cluster: EmbeddedCluster, state: object = { running: {} }): void {
  const status = { containerStatuses: [{ name: "main", state }] };
  cluster.objects.create(resources.pods, { metadata: { name: "a" }, spec, status });
}

/** Returns the log, or the status and message of the error. */
async function logOf(cluster: EmbeddedCluster, pod: string, query = ""): Promise<string> {
  const path = `/api/v1/namespaces/default/pods/${pod}/log?${query}`;
  const { status, body } = await cluster.transport().exchange({ method: "GET", path, headers: {}, pool: "requests" });
  const text = Buffer.concat(await Array.fromAsync(body)).toString();
  return status === 200 ? text : `${status} ${JSON.parse(text).message}`;
}

test.each([
  ["", "one\ntwo\nthree\n"],
  ["container=main&previous=false&tailLines=2", "two\nthree\n"],
  ["tailLines=0", ""],
  ["tailLines=4", "one\ntwo\nthree\n"],
  ["tailLines=2&timestamps=true", "2026-01-01T00:00:00.000000000Z two\n2026-01-01T00:00:01.500000000Z three\n"],
  ["previous=true", '400 previous terminated container "main" in pod "a" not found'],
])("serves a log with the query %j", async (query, expected) => {
  await using cluster = await EmbeddedCluster.start();
  addPod(cluster);
  cluster.writeLog({ name: "a" }, "main", "one\ntwo\n");
  await cluster.settle({ advance: 1_500 });
  cluster.writeLog({ name: "a" }, "main", "three");
  expect(await logOf(cluster, "a", query)).toBe(expected);
});

test.each([
  ["ContainerCreating", "ContainerCreating"],
  ["ImagePullBackOff", "trying and failing to pull image"],
])("a container in %s has no log", async (reason, why) => {
  await using cluster = await EmbeddedCluster.start();
  addPod(cluster, { waiting: { reason } });
  expect(await logOf(cluster, "a")).toBe(`400 container "main" in pod "a" is waiting to start: ${why}`);
});

test("a log ends with its pod", async () => {
  await using cluster = await EmbeddedCluster.start();
  addPod(cluster);
  cluster.writeLog({ name: "a" }, "main", "one");
  cluster.objects.delete(resources.pods, "a", { gracePeriodSeconds: 0 });
  expect(await logOf(cluster, "a")).toBe('404 pods "a" not found');
  expect(() => cluster.writeLog({ name: "a" }, "main", "two")).toThrow('pods "a" not found');
  addPod(cluster);
  expect(await logOf(cluster, "a")).toBe("");
});

test("a simulated container writes the annotation of its Job when it starts", async () => {
  await using cluster = await EmbeddedCluster.start();
  simulateJobs(cluster);
  const annotations = { [OUTCOME_ANNOTATION]: "runs-on", [LOG_ANNOTATION]: "one\ntwo" };
  const template = { spec: { restartPolicy: "Never", containers: spec.containers } };
  cluster.objects.create(resources.jobs, { metadata: { name: "a", annotations }, spec: { template } });
  await cluster.settle({ advance: 2_000 });
  const [pod] = cluster.objects.list(resources.pods);
  expect(await logOf(cluster, pod?.metadata.name ?? "")).toBe("one\ntwo\n");
});
