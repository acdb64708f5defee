// Unmodified operators, the default thresholds and no target. Both operators have each fault at the same time.
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type ControllersAnswer, hasProblem } from "../../src/monitor/controllers/index.ts";
import {
  clusterTools,
  Daemon,
  describeReal,
  eventually,
  RealCluster,
  requireTool,
  Sidecar,
} from "../real/harness/index.ts";
import { DelayingProxy } from "../real/harness/proxies.ts";

const WIDGETS = "/apis/example.com/v1/namespaces/default/widgets";
const SECRETS = "/apis/external-secrets.io/v1/namespaces/default/externalsecrets";
const NAMES = ["external-secrets", "widget"];
const WAIT = { timeoutMs: 180_000, everyMs: 1_000 };

const widgetsDefinition = {
  metadata: { name: "widgets.example.com" },
  spec: {
    group: "example.com",
    scope: "Namespaced",
    names: { plural: "widgets", kind: "Widget" },
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        subresources: { status: {} },
        schema: { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } },
      },
    ],
  },
};

async function rowsOf(sidecar: Sidecar): Promise<ControllersAnswer["controllers"]> {
  return (await sidecar.api<ControllersAnswer>("controllers")).controllers.filter(({ name }) => NAMES.includes(name));
}

function until(sidecar: Sidecar, what: string, holds: (row: ControllersAnswer["controllers"][number]) => boolean) {
  return eventually(what, async () => (await rowsOf(sidecar)).filter(holds).length === NAMES.length, WAIT);
}

describeReal("kopf and external-secrets", [...clusterTools, "kubectl", "kopf", "external-secrets"], () => {
  const stack = new AsyncDisposableStack();
  let cluster: RealCluster;
  let proxy: DelayingProxy;
  let sidecar: Sidecar;
  let operators: Daemon[];
  let size = 1;

  const startSidecar = (): Promise<Sidecar> =>
    Sidecar.start({
      kubeconfig: cluster.kubeconfig(),
      args: [`--controllers=${join(cluster.directory, "kopf.yaml")}`],
    });
  const create = async (name: string, widget: object = {}, secret: object = {}): Promise<void> => {
    const metadata = { name };
    await cluster.raw.post(WIDGETS, {
      apiVersion: "example.com/v1",
      kind: "Widget",
      metadata,
      spec: { size, ...widget },
    });
    const data = [{ secretKey: "key", remoteRef: { key: "a" } }];
    const spec = { refreshInterval: "15s", secretStoreRef: { name: "fake" }, data, ...secret };
    await cluster.raw.post(SECRETS, { apiVersion: "external-secrets.io/v1", kind: "ExternalSecret", metadata, spec });
  };
  const change = async (name: string): Promise<void> => {
    size += 1;
    await cluster.raw.patch(`${WIDGETS}/${name}`, { spec: { size } });
    await cluster.raw.patch(`${SECRETS}/${name}`, {
      spec: { data: [{ secretKey: `key${size}`, remoteRef: { key: "a" } }] },
    });
  };
  const widgetRow = async () => (await rowsOf(sidecar)).find(({ name }) => name === "widget");
  const recovered = (): Promise<unknown> =>
    until(
      sidecar,
      "both have answered",
      (row) => !hasProblem(row) && row.waitingObjects.every(({ name }) => name === "excluded"),
    );
  const expectCritical = async (): Promise<void> => {
    const before = Date.now();
    for (const name of ["a", "b"]) await change(name);
    const after = Date.now();
    await until(sidecar, "both are critical", ({ status }) => status === "critical");
    const { at, controllers } = await sidecar.api<ControllersAnswer>("controllers");
    for (const { name, why, waitingObjects } of controllers.filter(hasProblem)) {
      console.log(`${name} after ${Math.round((Date.now() - before) / 1_000)} s: ${why}`);
      const waiting = waitingObjects.find((object) => object.name === "a");
      expect(waiting?.ageSeconds).toBeLessThanOrEqual((Date.parse(at) - before) / 1_000);
      expect(waiting?.ageUpperBoundSeconds).toBeGreaterThanOrEqual((Date.parse(at) - after) / 1_000);
    }
  };

  beforeAll(async () => {
    cluster = stack.use(await RealCluster.start());
    const { directory } = cluster;
    writeFileSync(join(directory, "kopf.yaml"), "- { group: example.com, resource: widgets, like: kopf }");
    const crds = `${requireTool("external-secrets")}.crds.yaml`;
    execFileSync(requireTool("kubectl"), [
      `--kubeconfig=${cluster.kubeconfig()}`,
      "apply",
      "--server-side",
      "-f",
      crds,
    ]);
    await cluster.raw.post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", widgetsDefinition);
    await eventually(
      "widgets are served",
      async () => (await cluster.raw.exchange("GET", WIDGETS)).status === 200,
      WAIT,
    );
    await cluster.raw.post("/apis/external-secrets.io/v1/namespaces/default/secretstores", {
      apiVersion: "external-secrets.io/v1",
      kind: "SecretStore",
      metadata: { name: "fake" },
      spec: { provider: { fake: { data: [{ key: "a", value: "b" }] } } },
    });
    proxy = stack.use(await DelayingProxy.start(cluster, { resource: ["widgets", "externalsecrets"], delayMs: 0 }));
    const env = { KUBECONFIG: cluster.kubeconfig({ server: proxy.server }) };
    const args = {
      kopf: ["run", join(import.meta.dirname, "operators/widgets.py"), "--standalone", "-A"],
      "external-secrets": ["--metrics-addr=127.0.0.1:0"],
    };
    operators = (["kopf", "external-secrets"] as const).map((name) =>
      stack.use(new Daemon({ name, command: requireTool(name), args: args[name], directory, env })),
    );
    stack.defer(() => operators.forEach(({ pid }) => process.kill(pid, "SIGCONT")));
    sidecar = stack.use(await startSidecar());
    await create("excluded", { excluded: true }, { refreshInterval: "0s" });
    await create("broken", { broken: true }, { secretStoreRef: { name: "missing" } });
    for (const name of ["a", "b"]) await create(name);
    await until(sidecar, "both are listed", ({ objects }) => objects.total === 4);
    await recovered();
  }, 400_000);
  afterAll(() => stack.disposeAsync());

  test("a watch that is 40 s late shows in the response time, and causes no finding", async () => {
    proxy.delayMs = 40_000;
    await change("a");
    await until(sidecar, "both have answered late", (row) => {
      expect(hasProblem(row)).toBe(false);
      const slowest = row.response?.percentiles.p99;
      return slowest !== undefined && slowest.lowerBoundSeconds >= 38;
    });
    proxy.delayMs = 0;
    proxy.cut();
    await recovered();
  });

  test("frozen watches are critical until they work again", async () => {
    // kopf opens a new watch after 70 s of silence.
    proxy.delayMs = 3_600_000;
    await expectCritical();
    proxy.delayMs = 0;
    proxy.cut();
    await recovered();
  });

  test("stopped processes are critical, and a sidecar that starts later dates the changes by managedFields", async () => {
    for (const { pid } of operators) process.kill(pid, "SIGSTOP");
    await expectCritical();
    await using late = await startSidecar();
    await until(late, "the later sidecar reports both", hasProblem);
    for (const { waitingObjects } of await rowsOf(late)) {
      expect(waitingObjects.find(({ name }) => name === "a")).toMatchObject({ sinceSource: "metadata.managedFields" });
    }
    for (const { pid } of operators) process.kill(pid, "SIGCONT");
    await recovered();
  });

  test("a handler that triggers itself is a loop with its manager, unlike timers and retries", async () => {
    await create("looping", { loops: true });
    await eventually("the loop is reported", async () => (await widgetRow())?.finding?.check === "write-loop", WAIT);
    expect((await widgetRow())?.loops).toMatchObject([{ name: "looping", reason: "WriteLoop", managers: ["kopf"] }]);
  });
});
