// The control plane that the runs of a trial share.
import { expect, onTestFinished, test, vi } from "vitest";
import { ControlPlane } from "../../src/race/local/control-plane.ts";
import { UNROUTED_RANGE } from "../../src/race/local/service-range.ts";
import { Api } from "../../src/race/trial/index.ts";
import { Mirror } from "../../src/race/trial/cluster/mirror.ts";
import { simulate } from "../../src/race/trial/simulation/index.ts";
import { systemClock } from "../../src/library/base/index.ts";
import { definitionOf, TASK } from "../race/controllers.ts";
import { describeReal, requireTool } from "./harness/index.ts";

const OPTIONS = { timeout: 600_000 };
const WAIT = { timeout: 60_000, interval: 200 };
const CORE = "/api/v1/namespaces/default";
const TYPES = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const WEBHOOKS = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations";
const ROLES = "/apis/rbac.authorization.k8s.io/v1/clusterroles";
const TASKS = "/apis/example.com/v1/namespaces/default/tasks";
const NOTES = "/apis/example.com/v1/namespaces/default/notes";
const LISTS = [TYPES, WEBHOOKS, ROLES, TASKS, "/api/v1/namespaces", `${CORE}/services`, `${CORE}/configmaps`];
const SERVICE = { type: "NodePort", clusterIP: "192.0.2.9", ports: [{ port: 80, nodePort: 30_009 }] };

function newControlPlane(): ControlPlane {
  return new ControlPlane(
    { etcd: requireTool("etcd"), "kube-apiserver": requireTool("kube-apiserver") },
    UNROUTED_RANGE,
  );
}

async function openRun(plane: ControlPlane): Promise<Api> {
  const { transport } = await plane.openRun([definitionOf("Task")], new AbortController().signal);
  return new Api(transport, systemClock);
}

/** Reads as an informer does, which accepts a cache. */
async function everything(api: Api) {
  const lists = await Promise.all(LISTS.map((path) => api.require("GET", `${path}?resourceVersion=0`)));
  return lists.map(({ items }) =>
    items.map((item) => ({ ...item, metadata: { ...item.metadata, resourceVersion: "" } })),
  );
}

/** Each request fails if an earlier call has left its object, its address or its webhook. */
async function makeMess(api: Api): Promise<void> {
  const metadata = { name: "a", finalizers: ["example.com/a"] };
  await api.require("POST", TYPES, definitionOf("Note"));
  await api.whenServed({ group: "example.com", version: "v1", resource: "notes" });
  await api.require("POST", NOTES, { ...TASK, kind: "Note", metadata });
  await api.require("POST", TASKS, { ...TASK, metadata });
  await api.require("POST", "/api/v1/namespaces", { metadata });
  await api.require("POST", "/api/v1/namespaces/a/secrets", { metadata });
  await api.require("DELETE", "/api/v1/namespaces/a");
  await api.require("POST", `${CORE}/services`, { metadata: { name: "a" }, spec: SERVICE });
  await api.require("POST", `${CORE}/configmaps`, { metadata });
  await api.require("PATCH", CORE, { metadata: { labels: { changed: "yes" } } });
  await api.require("PATCH", `${TYPES}/tasks.example.com`, { spec: { names: { shortNames: ["t"] } } });
  await api.require("DELETE", `${ROLES}/view`);
  const webhook = {
    name: "a.example.com",
    clientConfig: { service: { namespace: "default", name: "missing" } },
    rules: [{ apiGroups: [""], apiVersions: ["v1"], resources: ["configmaps"], operations: ["*"] }],
    sideEffects: "None",
    admissionReviewVersions: ["v1"],
  };
  await api.require("POST", WEBHOOKS, { metadata: { name: "a" }, webhooks: [webhook] });
  const probe = () => api.send("POST", `${CORE}/configmaps?dryRun=All`, { metadata: { name: "b" } });
  await vi.waitFor(async () => expect((await probe()).status).toBe(500), WAIT);
}

describeReal("the control plane of a trial", ["etcd", "kube-apiserver", "kubectl"], () => {
  test("shows a run nothing of an earlier one, without starting again", OPTIONS, async () => {
    await using plane = newControlPlane();
    let api = await openRun(plane);
    const first = await everything(api);
    for (let run = 0; run < 3; run++) {
      await makeMess(api);
      api = await openRun(plane);
      // New servers would have other UIDs.
      expect(await everything(api)).toEqual(first);
      expect((await api.send("GET", NOTES)).status).toBe(404);
    }
  });

  test("starts again if it cannot undo a run", OPTIONS, async () => {
    await using plane = newControlPlane();
    await (await openRun(plane)).require("POST", TASKS, TASK);
    vi.spyOn(globalThis, "fetch").mockResolvedValueOnce(new Response("{}", { status: 503 }));
    onTestFinished(() => void vi.restoreAllMocks());
    expect(await (await openRun(plane)).require("GET", TASKS)).toMatchObject({ items: [] });
  });

  test("accepts the pods, the node and the statuses of the simulation", OPTIONS, async () => {
    await using plane = newControlPlane();
    const api = await openRun(plane);
    const stop = new AbortController();
    using _ = { [Symbol.dispose]: () => stop.abort() };
    const mirror = new Mirror(api, undefined, stop.signal);
    simulate(api, mirror, { managedTypes: new Set(), clock: systemClock, signal: stop.signal });
    await mirror.follow({ group: "apps", version: "v1", resource: "statefulsets" });
    const labels = { app: "web" };
    const containers = [{ name: "main", image: "a", volumeMounts: [{ name: "data", mountPath: "/data" }] }];
    const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    await api.require("POST", "/apis/apps/v1/namespaces/default/statefulsets", {
      metadata: { name: "web" },
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers } },
        volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
      },
    });
    const spec = { restartPolicy: "Never", containers: [{ name: "main", image: "a" }] };
    await mirror.follow({ group: "batch", version: "v1", resource: "jobs" });
    const job = { metadata: { name: "task" }, spec: { template: { spec } } };
    await api.require("POST", "/apis/batch/v1/namespaces/default/jobs", job);
    const podIPs = [{ ip: expect.stringMatching(/^198\.51\.100\./) }];
    const pods = ["Succeeded", "Running"].map((phase) => ({
      spec: { nodeName: "stalewatch-race" },
      status: { phase, podIPs },
    }));
    await vi.waitFor(async () => expect((await api.require("GET", `${CORE}/pods`)).items).toMatchObject(pods), WAIT);
    expect((await api.require("GET", "/api/v1/nodes/stalewatch-race")).spec).toEqual({});
  });
});
