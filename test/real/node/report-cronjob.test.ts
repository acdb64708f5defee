import { execFile } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { promisify } from "node:util";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { eventually, type Json, packedProduct } from "../harness/index.ts";
import { useNode } from "../harness/node/index.ts";
import { endOf } from "../jobs.ts";
import { deployedPermissions } from "../stuck-jobs/findings.ts";
import { NodeNamespace } from "./node-namespace.ts";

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

describe("the CronJob that reports without Prometheus", () => {
  const node = useNode();

  test("is valid, and its pod is restricted", async () => {
    const cluster = node();
    const namespace = await cluster.namespace("report");
    await cluster.raw.patch(`/api/v1/namespaces/${namespace}`, {
      metadata: { labels: { "pod-security.kubernetes.io/enforce": "restricted" } },
    });
    await cluster.raw.post(`/api/v1/namespaces/${namespace}/serviceaccounts`, { metadata: { name: "stalewatch" } });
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
    const cluster = node();
    const namespace = "shop";
    const shop = await NodeNamespace.create(cluster, namespace);
    const kubeconfig = cluster.kubeconfig({ credentials: await cluster.user("report", deployedPermissions()) });
    expect(await report(kubeconfig, namespace)).toEqual([]);
    await shop.createJob("export", { script: "exit 1", spec: { backoffLimit: 0 } });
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
