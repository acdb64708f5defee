import { expect, it } from "vitest";
import { savedAlert } from "../../../src/jobs/alerts/workload-alert.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { folderOf } from "../../cluster/sources/files.ts";
import { startSidecar } from "../../sidecar/rig.ts";

const texts = ["workload", "name", "check", "severity", "cause", "coveredBy", "state", "message", "firstMessage"];
const alert = Object.fromEntries(texts.map((name) => [name, ""]));
const job = { kind: "Job", name: "export" };

it.each([
  [{ object: job, owner: job }, true],
  [{ object: job }, false],
  [{ owner: job }, false],
])("a saved alert about %j is restored: %s", (restored, isRestored) => {
  expect(savedAlert.restore({ ...alert, restored }) !== undefined).toBe(isRestored);
});

it("a restored alert lasts while its pods can't be listed, but only for a day if they're forbidden", async () => {
  await using cluster = await EmbeddedCluster.start();
  const { uid } = cluster.objects.create(resources.jobs, {
    metadata: { name: "export" },
    status: { active: 1 },
  }).metadata;
  const ownerReferences = [{ apiVersion: "batch/v1", ...job, uid, controller: true }];
  const labels = { "batch.kubernetes.io/job-name": "export", "job-name": "export", "controller-uid": uid };
  const waiting = { reason: "InvalidImageName", message: "invalid reference format" };
  cluster.objects.create(resources.pods, {
    metadata: { name: "export-x", labels, ownerReferences },
    spec: { nodeName: "node-1", containers: [{ name: "main", image: "A" }] },
    status: { phase: "Pending", containerStatuses: [{ name: "main", image: "A", state: { waiting } }] },
  });
  const stateDir = folderOf({});
  const hasAlert = async (minutes) => {
    await using sidecar = await startSidecar(cluster, { stateDir });
    await cluster.settle({ advance: minutes * 60_000 });
    return /^stalewatch_finding_alert_since.*image-pull/m.test((await sidecar.get("metrics", "/metrics")).body);
  };
  expect(await hasAlert(20)).toBe(true);
  const fault = cluster.faults.failRequests({ match: { resource: "pods" }, status: 500 });
  await cluster.settle({ advance: 25 * 3_600_000 });
  expect(await hasAlert(10)).toBe(true);
  fault.stop();
  cluster.forbid({ resource: "pods" });
  expect(await hasAlert(1)).toBe(false);
});
