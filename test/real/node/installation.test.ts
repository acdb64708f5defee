import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { CHART, helm, kubectl } from "../chart/tools.ts";
import { eventually, type Json, samplesOf } from "../harness/index.ts";
import { BUSYBOX, crane, pushStalewatch, REGISTRIES, useNode } from "../harness/node/index.ts";
import { endOf } from "../jobs.ts";
import { jobSpecOf, NodeNamespace, PATIENCE } from "./node-namespace.ts";
import { EXAMPLE, pushExample } from "./operators/example.ts";

const RESTRICTED = { "pod-security.kubernetes.io/enforce": "restricted" };
const PERIOD_SECONDS = 5;
/** The default threshold for a controller that has no ready pod. */
const NO_ANSWER_MS = 120_000;

const node = useNode();
beforeAll(() => pushStalewatch(`${node().registry}/stalewatch:test`), 600_000);

describe("the controller of the tutorial as two pods", { timeout: 300_000 }, () => {
  let deployed: NodeNamespace;

  beforeAll(async () => {
    await pushExample(node());
    // The Jobs of a Backup run the default command of their image.
    await crane("mutate", `${node().registry}/busybox`, "--cmd=sleep,2", `--tag=${node().registry}/busybox:backup`);
    deployed = await NodeNamespace.create(node(), "backup-controller", RESTRICTED);
    await apply("crd.yaml", "minimum: 60", `minimum: ${PERIOD_SECONDS}`);
    await kubectl(node(), "wait", "--for=condition=Established", "crd/backups.example.com");
    await apply("deploy.yaml", "registry.example/backup-controller:v1", `${REGISTRIES.working}/backup-controller:test`);
    await deployed.kubectl("rollout", "status", "deploy/backup-controller", "--timeout=4m");
  }, 600_000);

  async function leader(): Promise<Json | undefined> {
    const lease = await node().raw.get(
      "/apis/coordination.k8s.io/v1/namespaces/backup-controller/leases/backup-controller",
    );
    return (await deployed.pods()).find(({ metadata }) => lease["spec"].holderIdentity?.startsWith(metadata.name));
  }

  test("starts one Job per period, also while its leader is deleted", async () => {
    const photos = await NodeNamespace.create(node(), "photos");
    const started = (count: number): Promise<Json[]> =>
      eventually(
        `${count} Jobs exist`,
        async () => {
          const jobs = await photos.jobs();
          return jobs.length >= count && jobs;
        },
        PATIENCE,
      );
    expect(await deployed.pods()).toHaveLength(2);
    const first = await eventually("a pod leads", leader, PATIENCE);
    await node().raw.post("/apis/example.com/v1/namespaces/photos/backups", {
      apiVersion: "example.com/v1",
      kind: "Backup",
      metadata: { name: "photos" },
      spec: { image: `${BUSYBOX}:backup`, everySeconds: PERIOD_SECONDS },
    });
    await started(2);
    await deployed.kubectl("delete", "pod", first.metadata.name);
    const second = await eventually("another pod leads", leader, PATIENCE);
    expect(second.metadata.name).not.toBe(first.metadata.name);

    const jobs = await started((await photos.jobs()).length + 1);
    const runs = jobs.toSorted((a, b) => a.metadata.creationTimestamp.localeCompare(b.metadata.creationTimestamp));
    for (const [index, run] of runs.slice(1).entries()) {
      const previous = runs[index] as Json;
      expect(endOf(previous)).toBe("Complete");
      const pauseMs = Date.parse(run.metadata.creationTimestamp) - Date.parse(previous["status"].completionTime);
      expect(pauseMs).toBeGreaterThanOrEqual(PERIOD_SECONDS * 1_000);
    }
  });

  // The other tests run while the threshold of this fault passes.
  afterAll(async () => {
    await deployed.kubectl("scale", "deploy/backup-controller", "--replicas=0");
    await deployed.kubectl("wait", "--for=delete", "pod", "--selector=app=backup-controller", "--timeout=2m");
    const broken = [
      { op: "add", path: "/spec/template/spec/containers/0/args", value: ["missing.ts"] },
      { op: "replace", path: "/spec/replicas", value: 2 },
    ];
    await deployed.kubectl("patch", "deploy/backup-controller", "--type=json", `--patch=${JSON.stringify(broken)}`);
  });
});

describe("the chart in a restricted namespace", { timeout: 300_000 }, () => {
  let installed: NodeNamespace;
  let token: string;

  beforeAll(async () => {
    installed = await NodeNamespace.create(node(), "stalewatch", RESTRICTED);
    await kubectl(node(), "create", "serviceaccount", "prometheus");
    token = (await kubectl(node(), "create", "token", "prometheus")).trim();
    const values = {
      image: { repository: `${REGISTRIES.working}/stalewatch`, tag: "test" },
      prometheus: { namespace: "default", serviceAccount: "prometheus" },
      rbac: { extraRules: [{ apiGroups: ["example.com"], resources: ["backups"], verbs: ["list", "watch"] }] },
      config: { thresholds: "/etc/stalewatch/thresholds.yaml" },
      files: { "thresholds.yaml": "- { check: container-config, warning: 1s }" },
    };
    const file = join(node().directory, "values.json");
    writeFileSync(file, JSON.stringify(values));
    await helm(
      "install",
      "stalewatch",
      CHART,
      "-n",
      "stalewatch",
      "-f",
      file,
      "--wait",
      `--kubeconfig=${node().kubeconfig()}`,
    );
  }, 360_000);

  /** Reaches the sidecar through its Service, and so through kube-proxy. */
  async function scrape(bearer?: string): Promise<{ status: string; page: string }> {
    const { clusterIP, ports } = (await node().raw.get(`${installed.core}/services/stalewatch`))["spec"];
    const flags = ["--silent", "--insecure", "--retry", "30", "--retry-delay", "1", "--retry-connrefused"];
    const header = bearer === undefined ? [] : ["--header", `Authorization: Bearer ${bearer}`];
    const url = `https://${clusterIP}:${ports[0].port}/metrics`;
    const output = await node().runInNetwork("curl", ...flags, ...header, "--write-out", "%{http_code}", url);
    return { status: output.slice(-3), page: output.slice(0, -3) };
  }

  function askSidecar(...args: string[]): Promise<string> {
    const command = ["stalewatch", ...args, "--sidecar=http://localhost:8083"];
    return installed.kubectl("exec", "deploy/stalewatch", "--", ...command);
  }

  async function rowOfBackups(): Promise<Json | undefined> {
    const rows: Json[] = JSON.parse(await askSidecar("controllers", "-o", "json")).controllers;
    expect(rows.flatMap(({ name, workload }) => [name, workload?.name])).not.toContain("stalewatch");
    return rows.find(({ resources }) => resources.includes("backups.example.com"));
  }

  const billingAlerts = async (): Promise<string[]> =>
    (await scrape(token)).page.split("\n").filter((line) => /^stalewatch_finding_alert_.*"billing"/.test(line));
  const jobsOfSidecar = (namespace: string): Promise<string> => askSidecar("jobs", "-n", namespace);

  test("is scraped only with the token of Prometheus", async () => {
    expect((await scrape()).status).toBe("401");
    expect((await scrape((await kubectl(node(), "create", "token", "default")).trim())).status).toBe("403");
    const { status, page } = await scrape(token);
    expect(status).toBe("200");
    expect(samplesOf(page, "store_resource_version", { resource: "jobs" })).toHaveLength(1);
  });

  test("reports a Job whose Secret is missing, until the Secret is created", async () => {
    const shop = await NodeNamespace.create(node(), "shop");
    const labels = { namespace: "shop", check: "container-config" };
    const findings = async (): Promise<number[]> => {
      const { status, page } = await scrape(token);
      expect(status).toBe("200");
      return samplesOf(page, "stalewatch_stuck_since_timestamp_seconds", labels);
    };
    const poll = { timeout: PATIENCE.timeoutMs, interval: 500 };
    await shop.createJob("migrate", { main: { envFrom: [{ secretRef: { name: "db" } }] } });
    await expect.poll(findings, poll).toHaveLength(1);
    expect(await jobsOfSidecar("shop")).toMatch(
      /Job\/migrate +warning .*secret "db" not found[^]*Next: Create Secret db/,
    );

    await shop.kubectl("create", "secret", "generic", "db", "--from-literal=PASSWORD=x");
    await expect.poll(findings, poll).toEqual([]);
    await expect.poll(async () => (await shop.jobs()).map(endOf), poll).toEqual(["Complete"]);
    await expect.poll(() => jobsOfSidecar("shop"), poll).toContain("1 of 1 Job healthy");
  });

  test("keeps the alert about a deleted Helm hook through an upgrade, until the hook succeeds", async () => {
    await NodeNamespace.create(node(), "billing");
    const kubeconfig = `--kubeconfig=${node().kubeconfig()}`;
    const chart = join(node().directory, "billing");
    mkdirSync(join(chart, "templates"), { recursive: true });
    writeFileSync(join(chart, "Chart.yaml"), JSON.stringify({ apiVersion: "v2", name: "billing", version: "1.0.0" }));
    const annotations = { "helm.sh/hook": "pre-install", "helm.sh/hook-delete-policy": "hook-failed,hook-succeeded" };
    const spec = jobSpecOf({ script: "exit {{ .Values.code }}", spec: { backoffLimit: 0 } });
    const hook = { apiVersion: "batch/v1", kind: "Job", metadata: { name: "migrate", annotations }, spec };
    writeFileSync(join(chart, "templates/hook.yaml"), JSON.stringify(hook));
    const install = (code: number): Promise<string> =>
      helm("install", `billing-${code}`, chart, "-n", "billing", `--set=code=${code}`, kubeconfig);
    const poll = { timeout: PATIENCE.timeoutMs, interval: 1_000 };

    await expect(install(7)).rejects.toThrow(/pre-install/);
    await expect.poll(() => jobsOfSidecar("billing"), poll).toContain("1 failed (1 deleted)");
    const before = await billingAlerts();
    expect(before.join()).toMatch(/StalewatchJobFailed.*exited with code 7/);
    const [old] = await installed.pods();
    const upgrade = ["--reuse-values", "--set=podAnnotations.upgraded=yes", "--wait", kubeconfig];
    await helm("upgrade", "stalewatch", CHART, "-n", "stalewatch", ...upgrade);
    expect((await installed.pods()).map(({ metadata }) => metadata.uid)).not.toContain(old?.metadata.uid);
    await expect.poll(billingAlerts, poll).toEqual(before);
    await install(0);
    await expect.poll(billingAlerts, poll).toEqual([]);
  });

  test("names the Deployment of a controller in CrashLoopBackOff, and never itself", async () => {
    await expect.poll(rowOfBackups, { timeout: NO_ANSWER_MS + PATIENCE.timeoutMs, interval: 5_000 }).toMatchObject({
      name: "backup-controller",
      workload: { kind: "Deployment", namespace: "backup-controller", name: "backup-controller", isGuess: false },
      evidence: expect.arrayContaining([expect.stringMatching(/workload.*write/)]),
      finding: { message: expect.stringMatching(/Deployment backup-controller\/backup-controller .*ready/) },
    });
  });

  test("has run without a restart and with all permissions that it needs", async () => {
    const [pod] = await installed.pods();
    expect(pod?.["status"].containerStatuses).toMatchObject([{ ready: true, restartCount: 0 }]);
    expect(await installed.kubectl("logs", "deploy/stalewatch")).not.toMatch(/"level":"error"|Cannot save state/i);
  });
});

/** Applies a manifest of the example with one change. */
async function apply(name: string, text: string, replacement: string): Promise<void> {
  const manifests = readFileSync(join(EXAMPLE, name), "utf8");
  expect(manifests).toContain(text);
  writeFileSync(join(node().directory, name), manifests.replace(text, replacement));
  await kubectl(node(), "apply", "-f", join(node().directory, name));
}
