import { execFileSync } from "node:child_process";
import { afterAll, beforeAll, expect, test } from "vitest";
import { defineResource, KubeClient } from "../../../src/library/kube/index.ts";
import { contract } from "../../contract/contract.ts";
import { HttpsTransport } from "../../contract/https-transport.ts";
import type { ContractTarget } from "../../contract/target.ts";
import { recordingEnv } from "../../library/kube/recording-env.ts";
import { clusterTools, describeReal, eventually, pause, RealCluster, requireTool } from "../../real/harness/index.ts";

const TICK_MS = 50;

const widgets = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "widgets.contract.test" },
  spec: {
    group: "contract.test",
    scope: "Namespaced",
    names: { kind: "Widget", plural: "widgets", singular: "widget" },
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        subresources: { status: {} },
        schema: {
          openAPIV3Schema: {
            type: "object",
            properties: {
              spec: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
              status: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
            },
          },
        },
      },
    ],
  },
};

/** Uses a separate cluster, because the contract compacts the history. */
describeReal("the contract", clusterTools, () => {
  let cluster: RealCluster;
  let target: ContractTarget;

  beforeAll(async () => {
    cluster = await RealCluster.start();
    await cluster.raw.post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", widgets);
    await eventually("widgets are served", async () => {
      return (await cluster.raw.exchange("GET", "/apis/contract.test/v1/widgets")).status === 200;
    });
    const { server } = cluster;
    const ca = cluster.authority.ca.cert;
    const version = execFileSync(requireTool("kube-apiserver"), ["--version"], { encoding: "utf8" });
    target = {
      release: /\d+\.\d+/.exec(version)?.[0] ?? version,
      transport: new HttpsTransport({ server, ca, cert: cluster.admin.cert, key: cluster.admin.key }),
      nobody: new HttpsTransport({ server, ca, ...(await cluster.user("contract-nobody", [])) }),
      stranger: new HttpsTransport({ server, ca, token: "nobody-has-this" }),
      widgets: "/apis/contract.test/v1/namespaces/NAMESPACE/widgets",
      tick: () => pause(TICK_MS),
      compact: () => cluster.compactEtcd(),
    };
  });

  afterAll(async () => {
    await Promise.all([target.transport.close(), target.nobody.close(), target.stranger.close()]);
    await cluster.stop();
  });

  contract("kube-apiserver", () => target);

  test("the client applies a custom resource and its status, and logs each warning once", async () => {
    const { env, warnings } = recordingEnv();
    const client = new KubeClient({ transport: target.transport, env });
    const type = defineResource({ group: "contract.test", version: "v1", kind: "Widget", resource: "widgets" });
    const ref = { namespace: "default", name: "applied" };
    const { uid } = (await client.patch(type, ref, { type: "apply", body: { spec: { size: 1 } } })).metadata;
    const body = { metadata: { uid }, status: { phase: "Done" } };
    const applied = await client.patch(type, ref, { type: "apply", body }, { subresource: "status" });
    expect(applied).toMatchObject({ spec: { size: 1 }, ...body });

    for (const value of [1, 2]) await client.patch(type, ref, { type: "merge", body: { a: value, b: value } });
    expect(warnings).toMatchObject(["a", "b"].map((name) => ({ fields: { warning: `unknown field "${name}"` } })));
  });
});
