// Our makeInformer with client-node's own KubeConfig and API clients, on a real API server.
import * as k8s from "@kubernetes/client-node";
import { Registry } from "prom-client";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { makeInformer } from "../../src/client-node.ts";
import { noopLog } from "../../src/library/base/index.ts";
import { codeBlocks, read } from "../docs/markdown.ts";
import {
  type ClusterAccess,
  clusterTools,
  describeReal,
  eventually,
  sampleOf,
  sharedCluster,
  TcpProxy,
} from "./harness/index.ts";
import { InstalledPackage, run } from "./installed-package.ts";

type ConfigMaps = k8s.Informer<k8s.V1ConfigMap> & k8s.ObjectCache<k8s.V1ConfigMap>;

function configOf(file: string): k8s.KubeConfig {
  const kubeConfig = new k8s.KubeConfig();
  kubeConfig.loadFromFile(file);
  return kubeConfig;
}

function follow(informer: ConfigMaps): { events: string[]; objects: unknown[]; errors: unknown[] } {
  const seen = { events: [] as string[], objects: [] as unknown[], errors: [] as unknown[] };
  for (const verb of ["add", "update", "delete"] as const)
    informer.on(verb, (object) => seen.events.push(`${verb} ${object.metadata?.name}`));
  informer.on("change", (object) => seen.objects.push(object));
  informer.on("error", (error) => seen.errors.push(error));
  onTestFinished(() => informer.stop());
  return seen;
}

describeReal("makeInformer", clusterTools, () => {
  let access: ClusterAccess;
  beforeAll(() => void (access = sharedCluster()));

  async function setUp(kubeConfig: k8s.KubeConfig, labelSelector = "app=a") {
    const namespace = await access.namespace("informer");
    const path = `/api/v1/namespaces/${namespace}/configmaps`;
    const list = () => kubeConfig.makeApiClient(k8s.CoreV1Api).listNamespacedConfigMap({ namespace, labelSelector });
    const create = (name: string, app = "a") => access.raw.post(path, { metadata: { name, labels: { app } } });
    const registry = new Registry();
    const ours: ConfigMaps = makeInformer(kubeConfig, path, list, labelSelector, { registry, env: { log: noopLog } });
    const theirs = k8s.makeInformer(kubeConfig, path, list, labelSelector);
    return { namespace, path, create, registry, ours, theirs };
  }

  test("gives its handlers the same events and complete objects as client-node's informer", async () => {
    const { path, create, registry, ours, theirs } = await setUp(configOf(access.kubeconfig()));
    const [ourCalls, theirCalls] = [follow(ours), follow(theirs)];
    await create("listed");
    await Promise.all([ours.start(), theirs.start()]);
    await create("watched");
    await create("unselected", "b");
    await access.raw.patch(`${path}/listed`, { data: { text: 'é "fieldsV1":{}' } });
    await access.raw.patch(`${path}/watched`, { metadata: { labels: { app: "b" } } });
    await eventually("both have all events", () => ourCalls.events.length + theirCalls.events.length >= 8);
    expect(ourCalls.events).toEqual(["add listed", "add watched", "update listed", "delete watched"]);
    expect(ourCalls).toStrictEqual(theirCalls);
    expect(JSON.stringify(ours.list())).toBe(JSON.stringify(theirs.list()));
    expect(ours.list()[0]?.metadata?.managedFields?.[0]?.fieldsV1).toHaveProperty("f:data");
    expect(sampleOf(await registry.metrics(), "stalewatch_cache_objects")).toBe(1);
  });

  test("authenticates through addAuthenticator, waits for a missing permission, and resumes a cut connection", async () => {
    await using network = await TcpProxy.start({ server: access.server });
    const kubeConfig = configOf(access.kubeconfig({ server: network.server, user: {} }));
    const { namespace, create, ours } = await setUp(kubeConfig);
    const token = await access.serviceAccountToken(namespace, "reader");
    kubeConfig.addAuthenticator({
      isAuthProvider: () => true,
      applyAuthentication(_, options) {
        Object.assign(options.headers ?? {}, { Authorization: `Bearer ${token}` });
        return Promise.resolve();
      },
    });
    const { events, errors } = follow(ours);
    await create("first");
    await ours.start();
    expect(errors[0]).toBeInstanceOf(k8s.ApiException);
    expect(errors[0]).toMatchObject({ code: 403 });
    await access.raw.post(`/apis/rbac.authorization.k8s.io/v1/namespaces/${namespace}/rolebindings`, {
      metadata: { name: "reader" },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "cluster-admin" },
      subjects: [{ kind: "ServiceAccount", namespace, name: "reader" }],
    });
    await eventually("the list", () => events.length === 1);
    await create("second");
    await eventually("the watch", () => events.length === 2);
    network.cut();
    await create("third");
    await eventually("the next watch", () => events.length === 3);
    expect(events).toEqual(["add first", "add second", "add third"]);
  });

  test("rejects a list function for another type, naming it and the path", async () => {
    const kubeConfig = configOf(access.kubeconfig());
    const list = () => kubeConfig.makeApiClient(k8s.CoreV1Api).listNamespacedService({ namespace: "default" });
    await expect(makeInformer(kubeConfig, "/api/v1/pods", list).start()).rejects.toThrow(
      "watches /api/v1/pods, but its list function (list) returns a ServiceList of v1",
    );
  });

  test("the guide's program prints a pod, and exits by itself after stop", async () => {
    await using installed = await InstalledPackage.copy();
    const namespace = await access.namespace("informer");
    const spec = { containers: [{ name: "main", image: "main" }] };
    await eventually("the pod", () =>
      access.raw.post(`/api/v1/namespaces/${namespace}/pods`, { metadata: { name: "a" }, spec }),
    );
    const { text = "" } = codeBlocks(read("docs/informer.md")).find(({ file }) => file === "pods.mjs") ?? {};
    const setting = `process.env.KUBECONFIG = ${JSON.stringify(access.kubeconfig())};`;
    await installed.write("pods.mjs", `${setting}\n${text.replaceAll("default", namespace)}\nawait informer.stop();`);
    expect(await run(process.execPath, ["pods.mjs"], installed.folder)).toMatchObject({
      stdout: "added a\n",
      stderr: "",
    });
  });
});
