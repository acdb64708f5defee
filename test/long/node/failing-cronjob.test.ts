// What the person on call receives about a CronJob that fails three times and is fixed, with a real kubelet and Alertmanager.
import { createServer } from "node:http";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import { read } from "../../docs/markdown.ts";
import { CHART, helm } from "../../real/chart/tools.ts";
import { Alertmanager, type Json, Prometheus } from "../../real/harness/index.ts";
import { REGISTRIES } from "../../real/harness/node/index.ts";
import { runAsPrinted } from "../../real/node/faults/printed.ts";
import { jobSpecOf, NodeNamespace } from "../../real/node/node-namespace.ts";
import { LoopbackServer } from "../../library/kube/loopback-server.ts";
import { useSharedNode } from "./shared-node.ts";

const POLLING = { timeout: 8 * 60_000, interval: 2_000 };
const ERROR = "PermissionError: cannot write /backup";

const node = useSharedNode();
const stack = new AsyncDisposableStack();
const received: Json[] = [];
let shop: NodeNamespace;

beforeAll(async () => {
  shop = await NodeNamespace.create(node(), "failing-cronjob");
  const values = `image.repository=${REGISTRIES.working}/stalewatch,image.tag=test,mode=namespace,logs.enabled=true`;
  await helm(
    "install",
    "stalewatch",
    CHART,
    "-n",
    shop.name,
    `--set=${values}`,
    "--wait",
    `--kubeconfig=${node().kubeconfig()}`,
  );
  const rules = read("alerts/stalewatch.rules.yaml")
    .replaceAll(" for: 2m", " for: 10s")
    .replaceAll("keep_firing_for: 10m", "keep_firing_for: 20s");
  const config = {
    global: { scrape_interval: "5s", evaluation_interval: "5s" },
    alerting: { alertmanagers: [{ static_configs: [{ targets: [await startAlertmanager()] }] }] },
  };
  stack.use(await Prometheus.start({ targets: [await relayMetrics()], rules: parse(rules) as object, config }));
});
afterAll(() => stack.disposeAsync());

/** Prometheus runs outside the network of the node. Returns the address to scrape. */
async function relayMetrics(): Promise<string> {
  const { clusterIP, ports } = (await node().raw.get(`${shop.core}/services/stalewatch`))["spec"];
  const relay = await LoopbackServer.start((_request, response) => {
    node()
      .runInNetwork("curl", "--silent", `http://${clusterIP}:${ports[0].port}/metrics`)
      .then(
        (page) => response.end(page),
        () => response.destroy(),
      );
  });
  return new URL(stack.use(relay).url).host;
}

/** Uses the shipped routes with shorter waits. Returns the address. */
async function startAlertmanager(): Promise<string> {
  const webhook = createServer((request, response) => {
    void json(request)
      .then((body) => received.push(...(body as Json)["alerts"]))
      .finally(() => response.end());
  });
  await once(stack.use(webhook).listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(webhook.address() as AddressInfo).port}`;
  const config = parse(read("alerts/alertmanager.yaml")) as Json;
  const alertmanager = await Alertmanager.start({
    ...config,
    route: { ...config["route"], group_wait: "5s", group_interval: "5s" },
    receivers: config["receivers"].map(({ name }: Json) => ({ name, webhook_configs: [{ url }] })),
  });
  return new URL(stack.use(alertmanager).url).host;
}

/** The third failure is a warning for 40 seconds, until the fourth ends the Job. */
function templateOf(script: string): object {
  return { spec: jobSpecOf({ script, spec: { backoffLimit: 3, ttlSecondsAfterFinished: 10 } }) };
}

function notifications(): string[] {
  return received.map(({ status, labels }) => `${status} ${labels.alertname}`);
}

test("three failed runs send one notification, whose next step prints the log, and the fix resolves it", async () => {
  await node().raw.post(`${shop.batch}/cronjobs`, {
    metadata: { name: "backup" },
    spec: { schedule: "*/2 * * * *", jobTemplate: templateOf(`echo '${ERROR}'; exit 1`) },
  });
  const countRuns = async (reason: string): Promise<number> =>
    (await shop.events()).filter((event) => event["reason"] === reason).length;

  await expect.poll(notifications, POLLING).not.toEqual([]);
  const alert = received.find(({ labels }) => labels.owner_name === "backup");
  const next = /Next: (.*)/.exec(alert?.["annotations"].description)?.[1] ?? "";
  expect(next).toMatch(/^kubectl -n failing-cronjob exec /);
  expect(await runAsPrinted(node(), next)).toEqual({ code: 0, output: expect.stringContaining(ERROR) });

  await expect.poll(() => countRuns("BackoffLimitExceeded"), POLLING).toBeGreaterThanOrEqual(3);
  expect(notifications()).toEqual(["firing StalewatchJobFailed"]);

  const fix = JSON.stringify({ spec: { jobTemplate: templateOf("true") } });
  await shop.kubectl("patch", "cronjob", "backup", "--type=merge", "-p", fix);
  await expect.poll(notifications, POLLING).toEqual(["firing StalewatchJobFailed", "resolved StalewatchJobFailed"]);
  expect(await countRuns("Completed")).toBeGreaterThan(0);
  expect(JSON.stringify(received)).not.toContain(ERROR);
});
