// What holds a pod back in the simulation of a trial.
import { describe, expect, it } from "vitest";
import {
  APPS,
  conditionsOf,
  containers,
  CORE,
  labels,
  NEW_IMAGE,
  pod,
  PODS,
  start,
  workload,
} from "./simulated-cluster.ts";

const SET = `${APPS}/statefulsets/web`;
const DEPLOYMENT = `${APPS}/deployments/web`;
const SCHEDULING = { schedulingGates: [{ name: "example.com/quota" }] };
const READINESS = { readinessGates: [{ conditionType: "example.com/routed" }] };
const routed = (status) => ({ type: "example.com/routed", status });
const imagesIn = ({ items }) => items.map(({ spec }) => spec.containers[0].image);
const partition = (number) => ({ updateStrategy: { rollingUpdate: { partition: number } } });

describe("a pod", () => {
  it("has no node until its scheduling gates are gone", async () => {
    const { send, get } = await start();
    await send("POST", PODS, pod("a", SCHEDULING));
    const { spec, status } = await get(`${PODS}/a`);
    expect([spec.nodeName, status.phase, status.conditions[0].reason]).toEqual([
      undefined,
      "Pending",
      "SchedulingGated",
    ]);
    await send("PATCH", `${PODS}/a`, { spec: { schedulingGates: null } });
    expect((await get(`${PODS}/a`)).status.phase).toBe("Running");
  });

  it("is ready only while its readiness gate is true, which may be before it starts", async () => {
    const { send, get } = await start();
    await send("POST", PODS, pod("a", READINESS), 0);
    for (const status of ["True", "False", "True"]) {
      const others = (await get(`${PODS}/a`)).status.conditions?.filter(({ type }) => type !== routed("").type) ?? [];
      await send("PATCH", `${PODS}/a/status`, { status: { conditions: [...others, routed(status)] } });
      expect(conditionsOf((await get(`${PODS}/a`)).status)).toContain(`Ready=${status}`);
    }
  });

  it("runs after its init containers, and next to its sidecars", async () => {
    const { send, get } = await start();
    const initContainers = [
      { name: "prepare", image: "a" },
      { name: "proxy", image: "a", restartPolicy: "Always" },
    ];
    await send("POST", PODS, pod("a", { initContainers }));
    expect((await get(`${PODS}/a`)).status).toMatchObject({
      hostIP: "192.0.2.1",
      initContainerStatuses: [{ state: { terminated: { exitCode: 0 } } }, { state: { running: {} } }],
    });
  });
});

describe("a Deployment", () => {
  it.each([SCHEDULING, READINESS])("whose pods have %j is not available", async (gates) => {
    const { send, get } = await start();
    await send(
      "POST",
      `${APPS}/deployments`,
      workload({ template: { metadata: { labels }, spec: { containers, ...gates } } }),
    );
    const { status } = await get(DEPLOYMENT);
    expect([status.replicas, status.readyReplicas, conditionsOf(status)[0]]).toEqual([1, 0, "Available=False"]);
    await send("PATCH", `${PODS}/web-deployment-0`, { spec: { schedulingGates: null, readinessGates: null } });
    expect((await get(DEPLOYMENT)).status.readyReplicas).toBe(1);
  });

  it("has no pods if it starts paused", async () => {
    const { send, get, names } = await start();
    await send("POST", `${APPS}/deployments`, workload({ paused: true }));
    expect(await names(PODS)).toEqual([]);
    expect(conditionsOf((await get(DEPLOYMENT)).status)).toEqual(["Available=False", "Progressing=Unknown"]);
  });

  it("scales with its earlier template while it is paused", async () => {
    const { send, get } = await start();
    await send("POST", `${APPS}/deployments`, workload());
    await send("PATCH", DEPLOYMENT, { spec: { ...NEW_IMAGE.spec, paused: true, replicas: 2 } });
    expect([imagesIn(await get(PODS)), (await get(DEPLOYMENT)).status.updatedReplicas]).toEqual([["a", "a"], 0]);
    await send("PATCH", DEPLOYMENT, { spec: { paused: false } });
    expect([imagesIn(await get(PODS)), (await get(DEPLOYMENT)).status.updatedReplicas]).toEqual([["b", "b"], 2]);
  });
});

describe("a StatefulSet", () => {
  it("gives each pod its index and its name in DNS", async () => {
    const { send, get } = await start();
    await send("POST", `${APPS}/statefulsets`, workload({ serviceName: "shop", ordinals: { start: 3 } }));
    expect(await get(`${PODS}/web-3`)).toMatchObject({
      metadata: { labels: { "apps.kubernetes.io/pod-index": "3" } },
      spec: { hostname: "web-3", subdomain: "shop" },
    });
  });

  it("keeps the earlier template below its partition, also for a new pod", async () => {
    const { send, get } = await start();
    await send("POST", `${APPS}/statefulsets`, workload({ replicas: 3, ...partition(2) }));
    await send("PATCH", SET, NEW_IMAGE);
    await send("DELETE", `${PODS}/web-0`);
    const { status } = await get(SET);
    expect([imagesIn(await get(PODS)), status.currentReplicas, status.updatedReplicas]).toEqual([
      ["a", "a", "b"],
      2,
      1,
    ]);
    expect(status.currentRevision).not.toBe(status.updateRevision);
    await send("PATCH", SET, { spec: partition(0) });
    expect(imagesIn(await get(PODS))).toEqual(["b", "b", "b"]);
    expect((await get(SET)).status.currentRevision).toBe(status.updateRevision);
  });

  it("leaves orphans without an owner, which its successor adopts", async () => {
    const { send, get } = await start();
    await send("POST", `${APPS}/statefulsets`, workload());
    await send("DELETE", SET, { propagationPolicy: "Orphan" });
    const { uid, ownerReferences } = (await get(`${PODS}/web-0`)).metadata;
    expect(ownerReferences).toBeUndefined();
    const { metadata } = await send("POST", `${APPS}/statefulsets`, workload());
    expect((await get(`${PODS}/web-0`)).metadata).toMatchObject({ uid, ownerReferences: [{ uid: metadata.uid }] });
  });
});

it("a claim has the capacity that it asks for", async () => {
  const { send, get } = await start();
  const claims = `${CORE}/persistentvolumeclaims`;
  await send("POST", claims, { metadata: { name: "a" }, spec: { resources: { requests: { storage: "1Gi" } } } });
  expect((await get(`${claims}/a`)).status.capacity).toEqual({ storage: "1Gi" });
  await send("PATCH", `${claims}/a`, { spec: { resources: { requests: { storage: "2Gi" } } } });
  expect((await get(`${claims}/a`)).status.capacity).toEqual({ storage: "2Gi" });
});
