// Installs chart 0.2.0 in each mode on a real node, upgrades it, deletes its pod, rolls back and uninstalls.
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import type { ControllersReport } from "../../../src/controllers/index.ts";
import { CHART, helm, run } from "../../real/chart/tools.ts";
import type { Json } from "../../real/harness/index.ts";
import { REGISTRIES } from "../../real/harness/node/index.ts";
import { runAsPrinted } from "../../real/node/faults/printed.ts";
import { container, NodeNamespace, PATIENCE, WORKS } from "../../real/node/node-namespace.ts";
import { whenEstablished } from "../../real/node/operators/manifests.ts";
import { offerVolume } from "./notification/volume.ts";
import { useSharedNode } from "./shared-node.ts";

const RELEASED_COMMIT = "f038f5d";
const IMAGE = `--set=image.repository=${REGISTRIES.working}/stalewatch,image.tag=test`;
const POLLING = { timeout: PATIENCE.timeoutMs, interval: 5_000 };

const node = useSharedNode();
let released: string;

beforeAll(async () => {
  released = join(node().directory, "stalewatch-0.2.0.tgz");
  await run("git", "archive", `--output=${released}`, "--prefix=stalewatch/", `${RELEASED_COMMIT}:${CHART}`);
});

/** Runs Helm for the release in a namespace, which has the name of the release. */
function helmIn({ name }: NodeNamespace): (command: string, ...args: string[]) => Promise<string> {
  return (command, ...args) => helm(command, name, ...args, "-n", name, `--kubeconfig=${node().kubeconfig()}`);
}

function ask(namespace: NodeNamespace, deployment: string, ...args: string[]): Promise<string> {
  const command = ["/usr/local/bin/node", "/app/bin/stalewatch.js", ...args, "--sidecar=http://localhost:8083"];
  return namespace.kubectl("exec", `deploy/${deployment}`, "-c", "stalewatch", "--", ...command);
}

async function replacePods(namespace: NodeNamespace, deployment: string): Promise<void> {
  await namespace.kubectl("delete", "pods", "--all");
  await namespace.kubectl("rollout", "status", `deploy/${deployment}`, "--timeout=2m");
}

test("says what to do about monitoring.enabled without Prometheus Operator", async () => {
  const release = helmIn(await NodeNamespace.create(node(), "stalewatch-early"));
  await expect(release("install", CHART, "--set=monitoring.enabled=true")).rejects.toThrow("needs Prometheus Operator");
});

test.for(["cluster", "namespace"])("mode %s keeps the failure of a deleted Job on its claim", async (mode) => {
  const namespace = await NodeNamespace.create(node(), `stalewatch-${mode}`);
  const release = helmIn(namespace);
  const jobs = (): Promise<string> => ask(namespace, namespace.name, "jobs", "-n", namespace.name);
  await offerVolume(node(), mode);
  await release("install", released, IMAGE, `--set=mode=${mode}`, "--wait");
  // By default, a Role covers only the groups that are served now, and another suite may be about to install Cluster API.
  const groups = mode === "namespace" ? ["--set=rbac.apiGroups={cluster.x-k8s.io}"] : [];
  await release("upgrade", CHART, "--reset-then-reuse-values", "--set=persistence.enabled=true", ...groups, "--wait");
  expect(await release("test", "--logs")).toMatch(/^ok +access .*jobs/m);

  await namespace.createJob("export", { script: "exit 1", spec: { backoffLimit: 0, ttlSecondsAfterFinished: 5 } });
  await expect.poll(() => namespace.jobs(), POLLING).toEqual([]);
  await expect.poll(jobs, POLLING).toMatch(/export.*job-failed/);
  await replacePods(namespace, namespace.name);
  await expect.poll(jobs, POLLING).toMatch(/export.*job-failed/);

  await release("rollback", "1", "--wait");
  await expect.poll(jobs, POLLING).not.toMatch(/export/);
  await release("rollback", "2", "--wait");
  await expect.poll(jobs, POLLING).toMatch(/export.*job-failed/);

  await release("uninstall", "--wait");
  expect(await namespace.kubectl("get", "deployments,services,persistentvolumeclaims", "-o=name")).toBe(
    `persistentvolumeclaim/${namespace.name}\n`,
  );
});

test("rbac.installedTypes covers an operator with the next upgrade", async () => {
  const namespace = await NodeNamespace.create(node(), "stalewatch-types");
  const release = helmIn(namespace);
  const type = "backups.example.com";
  const controllers = async (): Promise<ControllersReport> =>
    JSON.parse(await ask(namespace, namespace.name, "controllers", "-o=json"));
  await namespace.kubectl("apply", "-f", "examples/backup/crd.yaml");
  await whenEstablished(node(), type);
  expect(await release("install", CHART, IMAGE, "--wait")).toContain("set rbac.installedTypes=true");
  await expect
    .poll(async () => (await controllers()).unchecked, POLLING)
    .toContainEqual(expect.objectContaining({ type, reason: "forbidden" }));
  await release("upgrade", CHART, "--reuse-values", "--set=rbac.installedTypes=true", "--wait");
  await expect.poll(async () => (await controllers()).checked, POLLING).toContain(type);
  await release("uninstall");
});

test("mode sidecar leaves a controller that starts, and its notes remove the container", async () => {
  const namespace = await NodeNamespace.create(node(), "stalewatch-sidecar");
  const release = helmIn(namespace);
  const labels = { app: "controller" };
  const template = { metadata: { labels }, spec: { containers: [container("controller", WORKS)] } };
  const path = `/apis/apps/v1/namespaces/${namespace.name}/deployments`;
  const before = await node().raw.post(path, {
    metadata: { name: "controller" },
    spec: { selector: { matchLabels: labels }, template },
  });
  const follow = async (notes: string, key: string): Promise<void> => {
    const command = notes.split("\n").find((line) => line.includes(`{.data.${key}}`)) ?? "false";
    expect(await runAsPrinted(node(), command.replace("CONTROLLER", "controller"))).toMatchObject({ code: 0 });
    await namespace.kubectl("rollout", "status", "deploy/controller", "--timeout=2m");
  };
  const expectReports = (): Promise<void> =>
    expect.poll(() => ask(namespace, "controller", "jobs"), POLLING).toMatch(/Job/);

  await follow(
    await release("install", released, IMAGE, "--set=mode=sidecar,serviceAccount.existing=default"),
    "patch",
  );
  await release("upgrade", CHART, "--reset-then-reuse-values");
  await release("rollback", "1");
  await replacePods(namespace, "controller");
  await expectReports();
  // The pods still have the container of 0.2.0.
  const notes = await release("upgrade", CHART, "--reset-then-reuse-values");
  expect(await release("test", "--logs")).toMatch(/^ok +access .*jobs/m);

  await release("uninstall");
  await replacePods(namespace, "controller");
  await expect
    .poll(() => namespace.kubectl("logs", "deploy/controller", "-c", "stalewatch"), POLLING)
    .toMatch(/forbidden/i);
  const [pod] = await namespace.pods();
  expect(pod?.["status"].containerStatuses).toMatchObject([
    { ready: true, restartCount: 0 },
    { ready: true, restartCount: 0 },
  ]);

  await follow(notes, "removal-patch");
  const after: Json = await node().raw.get(`${path}/controller`);
  expect(after["spec"].template).toEqual(before["spec"].template);
  expect(await namespace.kubectl("get", "configmaps", "-o=name")).toBe("configmap/kube-root-ca.crt\n");
});
