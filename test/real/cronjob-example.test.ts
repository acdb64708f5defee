import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { inspect, promisify } from "node:util";
import { loadCluster, type Log, Manager } from "stalewatch";
import { beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { parseAllDocuments } from "yaml";
import { cronJobController } from "../../examples/cronjob/controller.ts";
import { codeBlocks, codeSpans, read, root } from "../docs/markdown.ts";
import {
  clusterTools,
  Daemon,
  describeReal,
  eventually,
  type Json,
  requireTool,
  reserveDefaultPorts,
  sharedCluster,
} from "./harness/index.ts";

/** Creates the objects of a file until the test ends. */
async function create(file: string, defaultNamespace?: string): Promise<void> {
  const { raw } = sharedCluster();
  for (const document of parseAllDocuments(readFileSync(`examples/cronjob/${file}`, "utf8"))) {
    const object = document.toJS() as Json;
    const { name, namespace = defaultNamespace } = object.metadata;
    const api = object["apiVersion"] === "v1" ? "/api/v1" : `/apis/${object["apiVersion"]}`;
    const path = `${api}${namespace ? `/namespaces/${namespace}` : ""}/${object["kind"].toLowerCase()}s`;
    await eventually(`${path} is served`, async () => (await raw.exchange("GET", path)).status === 200);
    await raw.post(`${path}?fieldValidation=Strict`, object);
    onTestFinished(async () => void (await raw.delete(`${path}/${name}`)));
  }
}

/** A missed run starts immediately, so a test does not wait for the next minute. */
async function missRun(path: string): Promise<void> {
  await sharedCluster().raw.patch(`${path}/status`, { status: { lastScheduleTime: "2020-01-01T00:00:00Z" } });
}

describeReal("examples/cronjob", [...clusterTools, "kubectl"], () => {
  beforeAll(async () => {
    const ports = await reserveDefaultPorts();
    return () => ports[Symbol.asyncDispose]();
  });

  test("runs with the commands of its README", async () => {
    const access = sharedCluster();
    const namespace = await access.namespace("cronjob");
    const cwd = join(root, "examples/cronjob");
    const PATH = [dirname(process.execPath), dirname(requireTool("kubectl")), process.env["PATH"]].join(delimiter);
    const env = { PATH, HOME: access.directory, KUBECONFIG: access.kubeconfig({ namespace }) };
    const shell = async (line: string): Promise<string> =>
      (await promisify(execFile)("sh", ["-c", line], { cwd, env })).stdout;
    const readme = read("examples/cronjob/README.md");
    const commands = codeBlocks(readme).flatMap(({ text }) => text.trim().split("\n"));
    const [showJobs = "", showStatus = ""] = codeSpans(readme).filter((code) => code.startsWith("kubectl "));

    onTestFinished(async () => void (await shell("kubectl delete --ignore-not-found -f crd.yaml")));
    for (const line of commands.slice(0, -1)) await shell(line);
    await missRun(`/apis/batch.example.com/v1/namespaces/${namespace}/cronjobs/clock`);
    const args = ["-c", `cd "$0" && exec ${commands.at(-1)}`, cwd];
    await using controller = new Daemon({ name: namespace, command: "sh", args, directory: access.directory, env });
    await controller.whenReady(async () => /^clock-\d+ /m.test(await shell(showJobs)));
    await controller.whenReady(async () => /active:\n[^]* name: clock-\d+\n/.test(await shell(showStatus)));

    await controller.kill("SIGINT");
    expect(controller.exitCode).toBe(0);
    expect(readFileSync(controller.log, "utf8")).not.toMatch(/"level":"(warn|error)"/i);
  });

  test("creates the Job of its sample with only its own role", async () => {
    const access = sharedCluster();
    const namespace = await access.namespace("cronjob");
    await create("crd.yaml");
    await create("rbac.yaml");
    await create("sample.yaml", namespace);
    const path = `/apis/batch.example.com/v1/namespaces/${namespace}/cronjobs/clock`;
    await missRun(path);

    const token = await access.serviceAccountToken("default", "cronjob-example", 600);
    const cluster = await loadCluster({ kubeconfig: access.kubeconfig({ credentials: { token }, namespace }) });
    const warn = vi.fn<Log["warn"]>();
    const stop = new AbortController();
    const running = new Manager({
      controllers: [cronJobController()],
      leaderElection: { lease: { name: "cronjob-example" } },
      cluster,
      env: { log: { debug() {}, info() {}, warn, error: warn } },
      metricsBindAddress: "0",
      healthProbeBindAddress: "0",
    }).run({ signal: stop.signal });
    onTestFinished(async () => {
      stop.abort();
      await running;
      await cluster.close();
    });

    await eventually("a Job is active", async () => (await access.raw.get(path))["status"].active?.length > 0);
    const { metadata, spec, status } = await access.raw.get(path);
    expect(spec).toMatchObject({ concurrencyPolicy: "Allow", successfulJobsHistoryLimit: 3 });
    const job = await access.raw.get(`/apis/batch/v1/namespaces/${namespace}/jobs/${status.active[0].name}`);
    expect(job).toMatchObject(spec.jobTemplate);
    expect(job.metadata).toMatchObject({ ownerReferences: [{ uid: metadata.uid, controller: true }] });
    stop.abort();
    await running;
    expect(inspect(warn.mock.calls, { depth: 4 })).not.toContain("forbidden");
  });
});
