import { join } from "node:path";
import { Agent, request } from "undici";
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";
import { isOfKubernetes } from "../../../src/library/kube/index.ts";
import type { CacheView } from "../../../src/library/status/index.ts";
import type { JobsReport } from "../../../src/jobs/index.ts";
import { builtInProfiles } from "../../../src/cluster/profiles/index.ts";
import type { DoctorResult } from "../../../src/cli/doctor/index.ts";
import { tokenIn } from "../../real/chart/stack.ts";
import { CHART, helm, installOperatorCrds, kubectl, MONITORING } from "../../real/chart/tools.ts";
import {
  clusterTools,
  type Daemon,
  describeReal,
  eventually,
  type Json,
  packedProduct,
  Prometheus,
  RealCluster,
  reserveDefaultPorts,
  type Rule,
  stalewatch,
} from "../../real/harness/index.ts";
import { root, run } from "../../real/installed-package.ts";
import { startPod } from "./image-installation/pod.ts";

const ROLE = "/apis/rbac.authorization.k8s.io/v1/clusterroles/stalewatch";
const SCRAPED = "--set=monitoring.enabled=true,prometheus.namespace=default,prometheus.serviceAccount=prometheus";

const CACHED = ["jobs", "cronjobs", "pods", "leases", "workloads"];
const LOOKED_UP = ["events", "nodes"];
/** Their types are needed only if they are installed, and this cluster has none. */
const UNINSTALLED_GROUPS = new Set(builtInProfiles.map(({ group }) => group).filter((group) => !isOfKubernetes(group)));
/** Doctor lists them only if a Prometheus evaluates the rules. The suite `notification` has one. */
const ROUTES = "alertmanagerconfigs";

/** What doctor says in this cluster with all permissions of the chart: it has types without a profile, and no Prometheus Operator. */
const OTHER_TYPES = /\d+ of \d+ other types/;
const NO_PROMETHEUS = /^no Prometheus object exists/;

/** Returns what fails in the running sidecar without this permission. This test observes the other permissions only with doctor. */
function featuresOf(verb: string, resource: string): string[] {
  // The sidecar polls Leases.
  if (resource === "leases") return verb === "list" ? ["cache of leases"] : [];
  // With WatchList, a cache syncs without a list. Its probes need one.
  if (CACHED.includes(resource)) return [`${verb === "watch" ? "cache" : "lag"} of ${resource}`];
  if (LOOKED_UP.includes(resource)) return [`causes from ${resource}`];
  return verb === "create" ? ["scrapes"] : [];
}

let cluster: RealCluster;
let image: string;
let prometheusToken: string;

describeReal("an installation with the image", [...clusterTools, "helm", "kubectl", "prometheus"], () => {
  beforeAll(async () => {
    // Doctor examines the whole cluster, and the tests expect its exact result.
    cluster = await RealCluster.start({ controllerManager: false });
    image = join(cluster.directory, "image");
    await run(join(root, "scripts/image-root.sh"), [image], join(packedProduct().project, "node_modules/stalewatch"));
    await installOperatorCrds(cluster);
    prometheusToken = await cluster.serviceAccountToken("default", "prometheus", 7_200);
    await createWorkloads();
  }, 600_000);
  afterAll(() => cluster?.stop());
  beforeEach(async () => {
    const ports = await reserveDefaultPorts();
    return () => ports[Symbol.asyncDispose]();
  });

  test("becomes ready with the default values", async () => {
    await install();
    await using pod = await start();
    await pod.whenReady(isReady);
    expect(await doctorProblems()).toEqual([
      expect.stringMatching(OTHER_TYPES),
      expect.stringMatching(NO_PROMETHEUS),
      expect.stringMatching(NO_PROMETHEUS),
    ]);
  });

  test.each([
    ["Helm", "https", () => install(SCRAPED)],
    ["Helm in mode namespace", "http", () => install(SCRAPED, "--set=mode=namespace")],
    ["plain manifests", "https", applyManifests],
  ])("is scraped at the first attempt within five minutes with %s", async (name, scheme, deploy) => {
    const from = performance.now();
    await deploy();
    await using pod = await start();
    await pod.whenReady(isReady);
    const job = await scrapeConfig();
    expect(job).toMatchObject({ scheme });
    await using prometheus = await Prometheus.start({ config: { scrape_configs: [job] } });
    const worst = await eventually(
      "the first scrape",
      async () => (await prometheus.query("min_over_time(up[1h])"))[0],
      { timeoutMs: 300_000, everyMs: 500 },
    );
    const seconds = (performance.now() - from) / 1_000;
    console.log(`${name}: first scrape after ${seconds.toFixed(1)} s`);
    expect(worst.value[1]).toBe("1");
    expect(seconds).toBeLessThan(300);
  });

  test("loses one feature per removed verb", async () => {
    await install(SCRAPED);
    const all = ((await cluster.raw.get(ROLE))["rules"] as Rule[]).flatMap(({ apiGroups, resources = [], verbs }) =>
      resources.flatMap((resource) => verbs.map((verb) => ({ apiGroups, resources: [resource], verbs: [verb] }))),
    );
    const usual = await doctorProblems();
    expect(usual).toEqual([OTHER_TYPES, NO_PROMETHEUS, NO_PROMETHEUS].map((pattern) => expect.stringMatching(pattern)));
    const withoutFeature: Rule[] = [];
    for (const removed of all) {
      if (removed.apiGroups?.some((group) => UNINSTALLED_GROUPS.has(group))) continue;
      const [verb, resource] = [removed.verbs.join(), removed.resources.join()];
      if (resource === ROUTES) continue;
      await cluster.raw.patch(ROLE, { rules: all.filter((rule) => rule !== removed) });
      const wanted = featuresOf(verb, resource);
      if (wanted.length === 0) withoutFeature.push(removed);
      const problems = await (wanted.length === 0 ? doctorProblems() : problemsWithBroken(wanted));
      const added = problems.filter((problem) => !usual.includes(problem));
      expect.soft(added.join(), resource).toContain(verb);
      for (const problem of added) expect.soft(problem).toContain(resource);
      console.log(`without ${verb} ${resource}: ${wanted[0] ?? added[0]}`);
    }
    await cluster.raw.patch(ROLE, { rules: all.filter((rule) => !withoutFeature.includes(rule)) });
    await problemsWithBroken([]);
  });
});

async function install(...args: string[]): Promise<void> {
  const where = ["-n", "stalewatch", `--kubeconfig=${cluster.kubeconfig()}`];
  await helm("install", "stalewatch", CHART, "--create-namespace", ...where, ...args);
  onTestFinished(async () => void (await helm("uninstall", "stalewatch", ...where)));
}

/** The commands in docs/deploy.md. */
async function applyManifests(): Promise<void> {
  await kubectl(cluster, "apply", "-f", "deploy/stalewatch.yaml", "-f", "deploy/servicemonitor.yaml");
  onTestFinished(async () => {
    // The label spares the namespace, whose deletion would need a controller.
    await kubectl(cluster, "delete", "-f", "deploy", "-l", "app.kubernetes.io/name=stalewatch");
  });
}

function installed(prefix: string, resource: string): Promise<Json> {
  return cluster.raw.get(`${prefix}/namespaces/stalewatch/${resource}/stalewatch`);
}

async function start(): Promise<Daemon> {
  return startPod(cluster, image, await installed("/apis/apps/v1", "deployments"));
}

async function isReady(): Promise<boolean> {
  const { spec } = await installed("/apis/apps/v1", "deployments");
  const { port, path } = spec.template.spec.containers[0].readinessProbe.httpGet;
  return (await fetch(`http://127.0.0.1:${port}${path}`)).ok;
}

/** Does the work of Prometheus Operator: follows the ServiceMonitor to the Service, and that to the port of the container. */
async function scrapeConfig(): Promise<object> {
  const { selector, endpoints } = (await installed(MONITORING, "servicemonitors"))["spec"];
  const { metadata, spec: service } = await installed("/api/v1", "services");
  const { template } = (await installed("/apis/apps/v1", "deployments"))["spec"];
  expect(metadata.labels).toMatchObject(selector.matchLabels);
  expect(template.metadata.labels).toMatchObject(service.selector);
  const { port, scheme = "http", honorLabels, authorization, tlsConfig, ...untranslated } = endpoints[0];
  expect(untranslated).toEqual({});
  const { targetPort } = service.ports.find(({ name }: Json) => name === port);
  const { containerPort } = template.spec.containers[0].ports.find(({ name }: Json) => name === targetPort);
  const secret =
    authorization && (await cluster.raw.get(`/api/v1/namespaces/stalewatch/secrets/${authorization.credentials.name}`));
  return {
    job_name: metadata.name,
    // The default timeout of Prometheus. That of the harness is too short for the first scrape on a busy machine.
    scrape_interval: "10s",
    scrape_timeout: "10s",
    scheme,
    honor_labels: honorLabels,
    ...(secret && { authorization: { credentials: await tokenIn(cluster, secret) } }),
    tls_config: { insecure_skip_verify: tlsConfig?.insecureSkipVerify },
    static_configs: [{ targets: [`127.0.0.1:${containerPort}`] }],
  };
}

async function api<T>(name: string): Promise<T> {
  return (await (await fetch(`http://127.0.0.1:8083/api/v1/${name}`)).json()) as T;
}

async function brokenFeatures(): Promise<string[]> {
  const { caches } = await api<{ caches: CacheView[] }>("caches");
  const { notes, findings } = await api<JobsReport>("jobs");
  const dispatcher = new Agent({ connect: { rejectUnauthorized: false } });
  const headers = { authorization: `Bearer ${prometheusToken}` };
  const { statusCode, body } = await request("https://127.0.0.1:8444/metrics", { dispatcher, headers });
  await body.dump();
  await dispatcher.close();
  return [
    ...CACHED.flatMap((type) => {
      const cache = caches.find(({ resource }) => resource === type);
      if (!cache?.informer?.synced || cache.informer.lastError !== null) return `cache of ${type}`;
      return cache.lagUpperBoundSeconds === null ? `lag of ${type}` : [];
    }),
    ...LOOKED_UP.filter((type) => notes.join().includes(`list ${type}`)).map((type) => `causes from ${type}`),
    ...(findings.some(({ object }) => object.name === "empty") ? [] : ["findings"]),
    ...(statusCode === 200 ? [] : ["scrapes"]),
  ];
}

/** Starts a pod, and returns the problems of doctor. Exactly these features must be broken before and after doctor runs. */
async function problemsWithBroken(features: readonly string[]): Promise<string[]> {
  await using pod = await start();
  await pod.whenReady(async () => (await api<JobsReport>("jobs")).at !== "");
  await expect.poll(brokenFeatures, { timeout: 40_000, interval: 500 }).toEqual(features);
  const problems = await doctorProblems();
  expect(await brokenFeatures()).toEqual(features);
  return problems;
}

/** Includes the checks that doctor skips for a missing permission, and the Helm values that it suggests. */
async function doctorProblems(): Promise<string[]> {
  const token = await cluster.serviceAccountToken("stalewatch", "stalewatch", 600);
  const kubeconfig = cluster.kubeconfig({ credentials: { token } });
  const { stdout } = await stalewatch("doctor", "--metrics-secure", `--kubeconfig=${kubeconfig}`, "-o", "json");
  const diagnoses = JSON.parse(stdout) as DoctorResult[];
  return diagnoses
    .filter(({ ok, message }) => !ok || message.startsWith("cannot"))
    .map(({ message, values = "" }) => `${message}\n${values}`);
}

/** Creates the resource type of Kueue, a Job without pods, and a Job on a lost node. The checks of the Jobs need events and nodes. */
async function createWorkloads(): Promise<void> {
  await cluster.raw.post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
    metadata: { name: "workloads.kueue.x-k8s.io" },
    spec: {
      group: "kueue.x-k8s.io",
      scope: "Namespaced",
      names: { kind: "Workload", plural: "workloads" },
      versions: [{ name: "v1beta1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
    },
  });
  const jobs = "/apis/batch/v1/namespaces/default/jobs";
  const pods = "/api/v1/namespaces/default/pods";
  const spec = { restartPolicy: "Never", nodeName: "lost", containers: [{ name: "main", image: "main" }] };
  await cluster.raw.post(jobs, { metadata: { name: "empty" }, spec: { template: { spec } } });
  await cluster.raw.patch(`${jobs}/empty/status`, { status: { startTime: "2026-01-01T00:00:00Z" } });
  const job = await cluster.raw.post(jobs, { metadata: { name: "lost" }, spec: { template: { spec } } });
  const ownerReferences = [
    { apiVersion: "batch/v1", kind: "Job", name: "lost", uid: job.metadata.uid, controller: true },
  ];
  await cluster.raw.post(pods, { metadata: { ...job["spec"].template.metadata, name: "lost", ownerReferences }, spec });
  await cluster.raw.patch(`${pods}/lost/status`, { status: { phase: "Unknown" } });
  await cluster.raw.delete(`${pods}/lost`, { gracePeriodSeconds: 1 });
}
