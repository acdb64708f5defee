import { readFileSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Agent, fetch as fetchWith } from "undici";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { guideSteps } from "../docs/guide.ts";
import { codeBlocks, read } from "../docs/markdown.ts";
import { startProgram } from "./documented-program.ts";
import {
  type ClusterAccess,
  clusterTools,
  type Daemon,
  describeReal,
  eventually,
  type Json,
  lintMetrics,
  requireTool,
  sampleOf,
  samplesOf,
  sharedCluster,
} from "./harness/index.ts";
import { InstalledPackage, run } from "./installed-package.ts";

/** Metrics with fixed names that have a value in every controller. */
const fixedNames = [
  "store_resource_version",
  "stale_sync_skips_total",
  "informer_store_resource_version",
  "workqueue_depth",
  "workqueue_adds_total",
  "workqueue_retries_total",
  "workqueue_queue_duration_seconds_count",
  "workqueue_work_duration_seconds_count",
  "workqueue_unfinished_work_seconds",
  "workqueue_longest_running_processor_seconds",
  "controller_runtime_reconcile_total",
  "controller_runtime_reconcile_errors_total",
  "controller_runtime_reconcile_time_seconds_count",
  "controller_runtime_active_workers",
  "controller_runtime_max_concurrent_reconciles",
  "rest_client_requests_total",
  "rest_client_request_duration_seconds_count",
  "process_cpu_seconds_total",
  "process_resident_memory_bytes",
];

/** Metrics with fixed names that have a value after a requeue and with leader election. */
const otherFixedNames = ["requeues_total", "requeue_interval_seconds", "leader_election_master_status"];

/** A user's own counter, registered with another version of prom-client than the one that the package uses. */
const ownMetric = `
import { Counter, register } from "prom-client";
new Counter({ name: "greetings_total", help: "Total greetings." }).inc(3);
`;

describeReal("controllers in the docs", [...clusterTools, "kubectl", "promtool"], () => {
  let access: ClusterAccess;
  let installed: InstalledPackage;

  beforeAll(async () => {
    access = sharedCluster();
    installed = await InstalledPackage.copy();
    await installed.install("prom-client@15");
  }, 300_000);
  afterAll(() => installed?.[Symbol.asyncDispose]());

  async function jobsIn(namespace: string): Promise<Json[]> {
    const list: unknown = await access.raw.get(`/apis/batch/v1/namespaces/${namespace}/jobs`);
    return (list as { items: Json[] }).items;
  }

  describe("README.md", () => {
    let namespace: string;
    let controller: Daemon;
    let metricsUrl: string;

    beforeAll(async () => {
      namespace = await access.namespace("readme");
      const example = codeBlocks(read("README.md")).find(({ file }) => file === "controller.mts");
      const { program, metrics } = await startProgram({
        folder: installed.folder,
        file: "controller.mts",
        text: ownMetric + example?.text,
        options: "registries: [register]",
        env: { KUBECONFIG: access.kubeconfig() },
      });
      controller = program;
      metricsUrl = `http://${metrics}/metrics`;
      await createConfigMap("hello", { image: "busybox" });
      await createConfigMap("broken", {});
    });
    afterAll(async () => {
      await controller?.[Symbol.asyncDispose]();
    });

    function createConfigMap(name: string, data: Record<string, string>): Promise<Json> {
      const metadata = { name, labels: { run: "once" } };
      const object = { apiVersion: "v1", kind: "ConfigMap", metadata, data };
      return access.raw.post(`/api/v1/namespaces/${namespace}/configmaps`, object);
    }

    test("the controller creates one Job", async () => {
      const jobs = await eventually("the Job", async () => {
        const items = await jobsIn(namespace);
        return items.length > 0 && items;
      });
      expect(jobs).toMatchObject([{ metadata: { ownerReferences: [{ kind: "ConfigMap", name: "hello" }] } }]);
    });

    test("the metrics have the fixed names, and include the user's own registry", async () => {
      const body = await eventually("a failed reconcile", async () => {
        const text = await (await fetch(metricsUrl)).text();
        return sampleOf(text, "controller_runtime_reconcile_errors_total") > 0 && text;
      });
      expect(fixedNames.filter((name) => samplesOf(body, name).length === 0)).toEqual([]);
      expect(samplesOf(body, "greetings_total")).toEqual([3]);
      expect(lintMetrics(body)).toBe("");
    });

    test("an error is one log line with the object, the attempt and the next retry", async () => {
      const line = await eventually("the second attempt", () =>
        logOf(controller).find((fields) => fields["object"] === `${namespace}/broken` && fields["attempt"] === 2),
      );
      expect(line).toMatchObject({
        level: "error",
        controller: "runner",
        error: expect.stringContaining("image: Required value") as string,
        retryIn: expect.stringMatching(/^\d+ms$/) as string,
      });
    });

    test("the process stops on SIGTERM", async () => {
      await controller.kill("SIGTERM");
      expect(controller.exitCode).toBe(0);
    });
  });

  describe("docs/runtime.md", () => {
    const namespace = "backup-controller";
    let folder: string;
    let controller: Daemon;
    let metricsUrl: string;

    beforeAll(async () => {
      folder = join(installed.folder, "guide");
      await mkdir(folder);
      await writeFile(join(folder, "package.json"), '{ "type": "module" }');
      const files = guideSteps().at(-1)?.files ?? new Map<string, string>();
      for (const [name, text] of files) await writeFile(join(folder, name), text);
      await kubectl("apply", "-f", "crd.yaml", "-f", "deploy.yaml");
      await kubectl("wait", "--for=condition=Established", "crd/backups.example.com");
      const token = await kubectl("create", "token", namespace, "-n", namespace);
      const { program, metrics } = await startProgram({
        folder,
        file: "main.ts",
        text: files.get("main.ts") ?? "",
        options: "metricsSecure: true",
        env: { KUBECONFIG: access.kubeconfig({ credentials: { token }, namespace }) },
      });
      controller = program;
      metricsUrl = `https://${metrics}/metrics`;
    });
    afterAll(async () => {
      await controller?.[Symbol.asyncDispose]();
      await kubectl("delete", "--ignore-not-found", "--wait=false", "-f", "deploy.yaml", "-f", "crd.yaml");
    });

    async function kubectl(...args: readonly string[]): Promise<string> {
      const { stdout } = await run(requireTool("kubectl"), [`--kubeconfig=${access.kubeconfig()}`, ...args], folder);
      return stdout.trim();
    }

    test("the service account has all permissions to run a Backup and to delete it", async () => {
      await kubectl("apply", "-n", namespace, "-f", "photos.yaml");
      await eventually("the Job", async () => (await jobsIn(namespace)).length === 1);
      await kubectl("delete", "-n", namespace, "--wait=false", "-f", "photos.yaml");
      expect(await kubectl("get", "backups", "-n", namespace, "-o", "name"), "a finalizer keeps it").not.toBe("");
      await kubectl("delete", "jobs", "--all", "-n", namespace);
      await eventually("the Backup is gone", async () => (await kubectl("get", "backups", "-A", "-o", "name")) === "");
      expect(logOf(controller).filter((fields) => /forbidden/i.test(String(fields["error"])))).toEqual([]);
    });

    test("Prometheus can read the metrics with the role", async () => {
      const binding = `${namespace}-metrics`;
      const role = `--clusterrole=${namespace}-metrics-reader`;
      await kubectl("create", "clusterrolebinding", binding, role, `--serviceaccount=${namespace}:default`);
      const headers = { authorization: `Bearer ${await kubectl("create", "token", "default", "-n", namespace)}` };
      const dispatcher = new Agent({ connect: { rejectUnauthorized: false } }); // the certificate is self-signed
      const page = await eventually("a scrape", async () => {
        const response = await fetchWith(metricsUrl, { dispatcher, headers });
        return response.ok && response.text();
      });
      await dispatcher.close();
      await kubectl("delete", "clusterrolebinding", binding);
      expect([...fixedNames, ...otherFixedNames].filter((name) => samplesOf(page, name).length === 0)).toEqual([]);
    });
  });
});

/** Returns the fields of each log line. */
function logOf({ log }: Daemon): Record<string, unknown>[] {
  const lines = readFileSync(log, "utf8").trimEnd().split("\n");
  return lines.map((line) => JSON.parse(line) as Record<string, unknown>);
}
