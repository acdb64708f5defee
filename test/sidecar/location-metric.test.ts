import { expect, it } from "vitest";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { startSidecar } from "./rig.ts";

it.for([
  ["shop-watch-5d8f7c9b46-x7k2p", "127.0.0.1:0", "shop-watch"],
  ["shop-watch-5d8f7c9b46-x7k2p", "0", undefined],
  ["shop-watch-daemon-x7k2p", "127.0.0.1:0", undefined],
] as const)(
  "the pod %s with the status page on %s exports the Deployment %s",
  async ([name, statusBindAddress, expected]) => {
    await using cluster = await EmbeddedCluster.start();
    await using sidecar = await startSidecar(cluster, { ownPod: { namespace: "ops", name }, statusBindAddress });
    const { body } = await sidecar.get("metrics", "/metrics");
    expect(/sidecar_namespace="ops",sidecar_name="(.*?)"/.exec(body)?.[1]).toBe(expected);
  },
);
