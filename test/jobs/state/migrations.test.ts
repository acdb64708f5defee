import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { rfc3339 } from "../../../src/cluster/findings/index.ts";
import { defineResource, resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { folderOf } from "../../cluster/sources/files.ts";
import { RELEASES_FOLDER } from "../../released/releases.ts";
import { startSidecar } from "../../sidecar/rig.ts";

const widgets = defineResource({ group: "example.com", version: "v1", kind: "Widget", resource: "widgets" });

it("continues an alert from the ConfigMap of 0.10.0, with its age", async () => {
  const { binaryData } = JSON.parse(readFileSync(join(RELEASES_FOLDER, "0.10.0/state-configmap.json"), "utf8"));
  await using cluster = await EmbeddedCluster.start();
  await cluster.settle({ advance: Date.parse("2027-01-08T15:45:00Z") - cluster.clock.now() });
  const stateConfigMap = { namespace: "default", name: "state" };
  cluster.objects.create(resources.namespaces, { metadata: { name: "shop" } });
  cluster.objects.create(resources.configMaps, { metadata: stateConfigMap, binaryData });
  // The second pod reads what the first one has written.
  for (const pod of ["first", "second"]) {
    await using sidecar = await startSidecar(cluster, { stateConfigMap });
    await cluster.settle({ advance: 5_000 });
    const { body } = await sidecar.get("metrics", "/metrics");
    const [, since] = /^stalewatch_finding_alert_since.*JobFailed.*owner_name="hook".* (\d+)$/m.exec(body) ?? [];
    expect(rfc3339(1_000 * Number(since)), pod).toBe("2027-01-08T15:37:17Z");
  }
});

it("gives a failing object the start that 0.10.0 saved, even if its type is read late", async () => {
  await using cluster = await EmbeddedCluster.start();
  cluster.register({ ...widgets, subresources: ["status"] });
  const sinceMs = cluster.clock.now() - 2 * 3_600_000;
  const conditions = [
    { type: "Ready", status: "False", reason: "Failed", lastTransitionTime: rfc3339(cluster.clock.now()) },
  ];
  const { uid } = cluster.objects.create(widgets, { metadata: { name: "api" }, status: { conditions } }).metadata;
  const stateDir = folderOf({});
  const states = [[`failing/${uid}`, "failing", "", sinceMs]];
  writeFileSync(join(stateDir, "observed-states.json"), JSON.stringify({ version: 1, states }));
  const fault = cluster.faults.failRequests({ match: { resource: "widgets" }, status: 500 });
  await using sidecar = await startSidecar(cluster, { stateDir });
  await cluster.settle({ advance: 120_000 });
  fault.stop();
  await cluster.settle({ advance: 120_000 });
  const { failingObjects } = await sidecar.json("/api/v1/controllers");
  expect(failingObjects).toMatchObject([{ name: "api", state: "warning", since: rfc3339(sinceMs) }]);
});
