// Working controllers that leave two objects without their usual answer.
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import type { ControllersReport } from "../../../../src/controllers/index.ts";
import {
  ControllerManager,
  eventually,
  type Json,
  kubernetesMinor,
  pause,
  type RealCluster,
  Sidecar,
  stalewatch,
} from "../../../real/harness/index.ts";
import { APPS, defineType, runKopf, workload } from "./programs.ts";
import type { Row, Stage } from "./stage.ts";

const THRESHOLD_SECONDS = 8;
const NAMES = ["one", "two"];
const WAIT = { timeoutMs: 120_000, everyMs: 250 };
const LIMITED = "/apis/apps/v1/namespaces/limited/deployments";
const PODS = "/api/v1/namespaces/default/pods";

const OPERATORS = { gauges: "Gauge", backups: "Backup" };
const PROFILES = Object.keys(OPERATORS).map((resource) => ({
  group: `${resource}.example.com`,
  resource,
  like: "kopf",
  workload: `${resource}-operator`,
}));

function pathOf(resource: string): string {
  return `/apis/${resource}.example.com/v1/namespaces/default/${resource}`;
}

async function whenBoth(
  { raw }: RealCluster,
  collection: string,
  what: string,
  holds: (object: Json) => boolean,
): Promise<void> {
  for (const name of NAMES)
    await eventually(`${collection}/${name} ${what}`, async () => holds(await raw.get(`${collection}/${name}`)), WAIT);
}

/** Ends when every Deployment and pod has its answer, because a later answer would be a sign of life of its own. */
async function prepare(cluster: RealCluster): Promise<void> {
  const { raw } = cluster;
  await raw.post("/api/v1/namespaces", { metadata: { name: "limited" } });
  for (const name of NAMES) await raw.post(LIMITED, workload(name, { replicas: 0 }));
  await whenBoth(cluster, LIMITED, "is observed", ({ status }) => status.observedGeneration === 1);
  // No controller for quotas runs here, and the API server enforces only what the status says.
  const quotas = "/api/v1/namespaces/limited/resourcequotas";
  const hard = { "count/replicasets.apps": String(NAMES.length) };
  await raw.post(quotas, { metadata: { name: "replicasets" }, spec: { hard } });
  await raw.patch(`${quotas}/replicasets/status`, { status: { hard, used: hard } });
  for (const { workload: name } of PROFILES) await raw.post(`${APPS}/deployments`, workload(name));
  for (const { workload: name } of PROFILES) {
    const isAvailable = async (): Promise<boolean> =>
      (await raw.get(`${APPS}/deployments/${name}`))["status"].availableReplicas === 1;
    await eventually(`${name} is available`, isAvailable, WAIT);
  }
}

/** Ends when each controller has shown that it works on the objects. The scheduler shows nothing. */
async function provoke(cluster: RealCluster): Promise<void> {
  const { raw, directory } = cluster;
  // As on a fast cluster, the refusal must fall in the second of the change. Otherwise the command takes the age for unknown.
  await pause(1_000 - (Date.now() % 1_000));
  const template = { metadata: { annotations: { round: "2" } } };
  await Promise.all(NAMES.map((name) => raw.patch(`${LIMITED}/${name}`, { spec: { template } })));
  for (const name of NAMES) {
    const resourceClaims = [{ name: "device", resourceClaimName: "missing" }];
    await raw.post(PODS, {
      metadata: { name },
      spec: { containers: [{ name: "main", image: "example.test/main" }], resourceClaims },
    });
    for (const [resource, kind] of Object.entries(OPERATORS))
      await raw.post(pathOf(resource), {
        apiVersion: `${resource}.example.com/v1`,
        kind,
        metadata: { name },
        spec: { size: 1 },
      });
  }
  await whenBoth(cluster, LIMITED, "is refused", ({ status }) =>
    JSON.stringify(status).includes("ReplicaSetCreateError"),
  );
  await whenBoth(cluster, pathOf("gauges"), "is measured", ({ status }) => status?.measure !== undefined);
  await whenBoth(cluster, pathOf("backups"), "has started", ({ metadata }) =>
    existsSync(join(directory, `backup-${metadata.name}.started`)),
  );
}

/** Leaves objects behind that wait, so it comes last in its suite. The stage needs kube-controller-manager and kube-scheduler. */
export function describeFalsePages(stage: Stage): void {
  describe("a working controller is not critical", () => {
    const rows: Record<"sidecar" | "command", Row[]> = { sidecar: [], command: [] };

    beforeAll(async () => {
      const { cluster } = stage;
      const flags = Object.entries({
        controllers: PROFILES,
        thresholds: [{ check: "no-answer", warning: `${THRESHOLD_SECONDS}s` }],
      }).map(([flag, content]) => {
        const path = join(cluster.directory, `false-pages-${flag}.yaml`);
        writeFileSync(path, JSON.stringify(content));
        return `--${flag}=${path}`;
      });
      await using stack = new AsyncDisposableStack();
      for (const [resource, kind] of Object.entries(OPERATORS)) {
        await defineType(cluster, `${resource}.example.com`, kind);
        stack.use(await runKopf(cluster, cluster.server, `${resource}.py`));
      }
      // The stage's kube-controller-manager has no lease, without which nothing shows that it should run.
      stack.use(await ControllerManager.start(cluster, { controllers: ["ttl"], leaderElect: true, leaseSeconds: 60 }));
      const kubeconfig = cluster.kubeconfig();
      const sidecar = stack.use(await Sidecar.start({ kubeconfig, args: flags }));
      await prepare(cluster);
      await eventually("the sidecar is ready", async () => (await sidecar.readyz()).status === 200, WAIT);
      await provoke(cluster);
      for (const end = performance.now() + 2 * THRESHOLD_SECONDS * 1_000; performance.now() < end; await pause(1_000))
        rows.sidecar.push(...(await sidecar.api<ControllersReport>("controllers")).controllers);
      const { stdout, stderr } = await stalewatch(
        "controllers",
        `--kubeconfig=${kubeconfig}`,
        "-A",
        "-o=json",
        ...flags,
      );
      expect(stdout, stderr).not.toBe("");
      rows.command.push(...(JSON.parse(stdout) as ControllersReport).controllers);
      writeFileSync(join(cluster.directory, "backups.may-finish"), "");
      await whenBoth(cluster, pathOf("backups"), "has finished", ({ status }) => status?.back_up === "done");
    }, 600_000);

    const expectNoPage = (controller: string): void => {
      for (const [source, all] of Object.entries(rows)) {
        const own = all.findLast(({ name }) => name === controller);
        expect(own?.status ?? "unknown", `${source} has checked ${controller}`).not.toBe("unknown");
        const page = all.findLast(({ program, status }) => program === own?.program && status === "critical");
        expect.soft(page?.why, `${source} pages for ${controller}`).toBeUndefined();
      }
    };

    test("if a quota refuses the ReplicaSets of two Deployments", () => expectNoPage("deployment"));

    test("if two pods name a ResourceClaim that does not exist", async ({ skip }) => {
      skip(kubernetesMinor() < 34, "ResourceClaims are off by default");
      const { raw } = stage.cluster;
      for (const name of NAMES) expect((await raw.get(`${PODS}/${name}`))["spec"].nodeName).toBeUndefined();
      await raw.post(PODS, {
        metadata: { name: "no-claim" },
        spec: { containers: [{ name: "main", image: "example.test/main" }] },
      });
      await eventually(
        "a pod without a claim is bound",
        async () => (await raw.get(`${PODS}/no-claim`))["spec"].nodeName,
        WAIT,
      );
      expectNoPage("default-scheduler");
    });

    test("if a kopf operator has only timers", () => expectNoPage("gauge"));

    test("if the handlers of a kopf operator take longer than the threshold", () => expectNoPage("backup"));
  });
}
