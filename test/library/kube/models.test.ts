import { V1Job, type V1CustomResourceDefinition, type V1NetworkPolicy } from "@kubernetes/client-node";
import { expect, test, vi } from "vitest";
import { Controller, defineResource, resources } from "stalewatch";
import { toDraft } from "../../../src/library/kube/index.ts";
import { runs } from "../controller/objects.ts";
import { Rig } from "../controller/rig.ts";

const policies = defineResource<V1NetworkPolicy>({
  group: "networking.k8s.io",
  version: "v1",
  kind: "NetworkPolicy",
  resource: "networkpolicies",
});

test.each(["create", "apply"] as const)(
  "%s sends models of client-node as the API server expects them",
  async (verb) => {
    await using rig = await Rig.make();
    const send = vi.spyOn(rig.client, verb === "create" ? "create" : "patch");
    const job = Object.assign(new V1Job(), { kind: undefined, apiVersion: undefined }) as V1Job;
    const spec = { restartPolicy: "Never", containers: [{ name: "main", image: "busybox" }] };
    job.metadata = { name: "a" };
    job.spec = { template: { metadata: { creationTimestamp: new Date(0) }, spec } };
    const from = [{ podSelector: { matchLabels: { app: "shop" } } }];
    const policy: V1NetworkPolicy = { metadata: { name: "a" }, spec: { podSelector: {}, ingress: [{ _from: from }] } };
    rig.createRun("a");
    await rig.run(
      new Controller("runner", {
        for: runs,
        async reconcile({ write }) {
          await write[verb](resources.jobs, job);
          await write[verb](policies, policy).catch(() => {}); // this API server does not serve the type
          await write[verb](resources.configMaps, { metadata: { name: "a" }, data: { _from: "kept" } });
        },
      }),
    );
    expect(rig.status.lastError).toBeUndefined();
    const { objects } = rig.cluster;
    expect(objects.get(resources.fullJobs, "shop/a")).toMatchObject({
      metadata: { ownerReferences: [{ name: "a" }] },
      spec: { template: { metadata: { creationTimestamp: expect.stringMatching(/^1970-01-01T00:00:00/) as string } } },
    });
    expect(JSON.stringify(send.mock.calls[1])).toContain(JSON.stringify([{ from }]));
    expect(objects.get(resources.configMaps, "shop/a")?.data).toEqual({ _from: "kept" });
  },
);

const crd = (openAPIV3Schema: object): V1CustomResourceDefinition => ({
  metadata: { name: "runs.example.com" },
  spec: {
    group: "example.com",
    names: { kind: "Run", plural: "runs" },
    scope: "Namespaced",
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema } }],
  },
});

test("the keywords of a schema are renamed, but not its properties and values", () => {
  const type = defineResource({
    group: "apiextensions.k8s.io",
    version: "v1",
    kind: "CustomResourceDefinition",
    resource: "customresourcedefinitions",
  });
  const model = crd({ properties: { _from: { _default: { _int: 1 }, x_kubernetes_preserve_unknown_fields: true } } });
  expect(toDraft(type, model)).toEqual(
    crd({ properties: { _from: { default: { _int: 1 }, "x-kubernetes-preserve-unknown-fields": true } } }),
  );
});
