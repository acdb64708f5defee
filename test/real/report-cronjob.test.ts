import { execFile } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { parse } from "yaml";
import {
  clusterTools,
  describeReal,
  eventually,
  type Json,
  Kubelet,
  packedProduct,
  sharedCluster,
} from "./harness/index.ts";
import { createJob, endOf } from "./jobs.ts";
import { deployedPermissions } from "./stuck-jobs/findings.ts";

const cronJob = parse(readFileSync("examples/report-cronjob.yaml", "utf8")) as Json;
const { spec } = cronJob["spec"].jobTemplate.spec.template;

/** Runs the container's command, and returns what it has posted. */
async function report(kubeconfig: string, namespace: string, url?: string): Promise<readonly unknown[]> {
  const posted: unknown[] = [];
  await using webhook = createServer(
    (request, response) => void json(request).then((body) => response.end(void posted.push(body))),
  );
  await once(webhook.listen(0, "127.0.0.1"), "listening");
  const args = (spec.containers[0].command as string[])
    .slice(1)
    .map((arg) => arg.replace("/app/bin/stalewatch.js", packedProduct().bin));
  const env = {
    KUBECONFIG: kubeconfig,
    STALEWATCH_NAMESPACE: namespace,
    WEBHOOK_URL: url ?? `http://127.0.0.1:${(webhook.address() as AddressInfo).port}`,
  };
  await promisify(execFile)(process.execPath, args, { env });
  return posted;
}

describeReal("the CronJob that reports without Prometheus", clusterTools, () => {
  test("is valid, and its pod is restricted", async () => {
    const cluster = sharedCluster();
    const namespace = await cluster.namespace("report");
    await cluster.raw.patch(`/api/v1/namespaces/${namespace}`, {
      metadata: { labels: { "pod-security.kubernetes.io/enforce": "restricted" } },
    });
    const [metadata, query] = [{ name: "report" }, "dryRun=All&fieldValidation=Strict"];
    await expect(
      cluster.raw.post(`/apis/batch/v1/namespaces/${namespace}/cronjobs?${query}`, { ...cronJob, metadata }),
    ).resolves.toBeDefined();
    await expect(
      cluster.raw.post(`/api/v1/namespaces/${namespace}/pods?${query}`, { metadata, spec }),
    ).resolves.toBeDefined();
  });

  test("does not print an invalid address of the webhook", async () => {
    const failure = await report("absent", "default", "chat.example.test/hunter2").catch(String);
    expect(failure).toContain("Error: WEBHOOK_URL is not a URL");
    expect(failure).not.toContain("hunter2");
  });

  test("posts only if a Job has failed, or if it cannot read the cluster", async () => {
    const cluster = sharedCluster();
    const namespace = await cluster.namespace("report");
    const kubeconfig = cluster.kubeconfig({ credentials: await cluster.user("report", deployedPermissions()) });
    expect(await report(kubeconfig, namespace)).toEqual([]);
    await using _kubelet = new Kubelet(cluster, { namespace, plan: () => ["running", "failed"] });
    await createJob(cluster, namespace, "export");
    await eventually("the Job fails", async () =>
      endOf(await cluster.raw.get(`/apis/batch/v1/namespaces/${namespace}/jobs/export`)),
    );
    expect(await report(kubeconfig, namespace)).toEqual([
      { text: expect.stringMatching(/Job\/export .*exited with code 1/) },
    ]);
    const forbidden = cluster.kubeconfig({ credentials: await cluster.user("no-report", []) });
    expect(await report(forbidden, namespace)).toEqual([
      { text: expect.stringMatching(/cannot check the cluster:\n.*forbidden/s) },
    ]);
  });
});
