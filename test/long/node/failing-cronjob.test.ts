// What the person on call receives about a CronJob that fails and is fixed, with a real kubelet and Alertmanager.
import { createServer } from "node:http";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { afterAll, test } from "vitest";
import { parse } from "yaml";
import { read } from "../../docs/markdown.ts";
import { CHART, helm } from "../../real/chart/tools.ts";
import { Alertmanager, type Json, Prometheus } from "../../real/harness/index.ts";
import { crane } from "../../real/harness/node/images.ts";
import { BUSYBOX, REGISTRIES } from "../../real/harness/node/index.ts";
import { runAsPrinted } from "../../real/node/faults/printed.ts";
import { type JobDraft, jobSpecOf, NodeNamespace } from "../../real/node/node-namespace.ts";
import { LoopbackServer } from "../../library/kube/loopback-server.ts";
import { useSharedNode } from "./shared-node.ts";

const POLLING = { timeout: 8 * 60_000, interval: 2_000 };
const ERROR = "PermissionError: cannot write /backup";

const node = useSharedNode();
const stack = new AsyncDisposableStack();
afterAll(() => stack.disposeAsync());

interface Installation {
  readonly shop: NodeNamespace;
  /** The alerts of all notifications so far. */
  readonly received: readonly Json[];
  readonly notifications: () => string[];
}

/** Installs the chart, Prometheus and Alertmanager for a new namespace. Unless `hasRealWaits`, the rules and routes wait only seconds. */
async function install(namespace: string, hasRealWaits: boolean, ...flags: readonly string[]): Promise<Installation> {
  const shop = await NodeNamespace.create(node(), namespace);
  const values = `image.repository=${REGISTRIES.working}/stalewatch,image.tag=test,mode=namespace,logs.enabled=true`;
  const kubeconfig = `--kubeconfig=${node().kubeconfig()}`;
  await helm("install", "stalewatch", CHART, "-n", shop.name, `--set=${values}`, ...flags, "--wait", kubeconfig);
  const shipped = read("alerts/stalewatch.rules.yaml");
  const rules = hasRealWaits
    ? shipped
    : shipped.replaceAll(" for: 2m", " for: 10s").replaceAll("keep_firing_for: 10m", "keep_firing_for: 20s");
  const received: Json[] = [];
  const alertmanager = await startAlertmanager(
    received,
    hasRealWaits ? {} : { group_wait: "5s", group_interval: "5s" },
  );
  const interval = hasRealWaits ? "30s" : "5s";
  const config = {
    global: { scrape_interval: interval, evaluation_interval: interval },
    alerting: { alertmanagers: [{ static_configs: [{ targets: [alertmanager] }] }] },
  };
  stack.use(await Prometheus.start({ targets: [await relayMetrics(shop)], rules: parse(rules) as object, config }));
  return { shop, received, notifications: () => received.map(({ status, labels }) => `${status} ${labels.alertname}`) };
}

/** Prometheus runs outside the network of the node. Returns the address to scrape. */
async function relayMetrics(shop: NodeNamespace): Promise<string> {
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

/** Uses the shipped routes. Returns the address. */
async function startAlertmanager(received: Json[], waits: object): Promise<string> {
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
    route: { ...config["route"], ...waits },
    receivers: config["receivers"].map(({ name }: Json) => ({ name, webhook_configs: [{ url }] })),
  });
  return new URL(stack.use(alertmanager).url).host;
}

/** The third failure is a warning for 40 seconds, until the fourth ends the Job. */
function templateOf(script: string): object {
  return { spec: jobSpecOf({ script, spec: { backoffLimit: 3, ttlSecondsAfterFinished: 10 } }) };
}

test.concurrent("three failed runs send one notification, whose next step prints the log, and the fix resolves it", async ({
  expect,
}) => {
  const { shop, received, notifications } = await install("failing-cronjob", false);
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

const runsOf = (draft: JobDraft): object => ({ spec: jobSpecOf({ ...draft, spec: { backoffLimit: 4 } }) });

// Each broken run retries for longer than the schedule's interval, so the last ones fail after the first repaired run has succeeded.
test.concurrent("the notification names the new image, and the alert ends within 15 minutes of the first success", async ({
  expect,
}) => {
  const files = JSON.stringify({ "thresholds.yaml": "[{ check: job-failed, warning: 0s }]" });
  const flags = [`--set-json=files=${files}`, "--set=config.thresholds=/etc/stalewatch/thresholds.yaml"];
  const { shop, received, notifications } = await install("repaired-cronjob", true, ...flags);
  const image = `${REGISTRIES.working}/repaired-cronjob:v2`;
  await crane("copy", `${node().registry}/busybox`, `${node().registry}/repaired-cronjob:v2`);
  const deploy = (draft: JobDraft): Promise<unknown> =>
    shop.kubectl(
      "patch",
      "cronjob",
      "export",
      "--type=merge",
      "-p",
      JSON.stringify({ spec: { jobTemplate: runsOf(draft) } }),
    );
  const timesOf = async (reason: string): Promise<number[]> =>
    (await shop.events()).flatMap((event) => (event["reason"] === reason ? Date.parse(event["firstTimestamp"]) : []));
  const polling = { timeout: 20 * 60_000, interval: 10_000 };

  const spec = { schedule: "* * * * *", jobTemplate: runsOf({}) };
  await node().raw.post(`${shop.batch}/cronjobs`, { metadata: { name: "export" }, spec });
  await expect.poll(() => timesOf("Completed"), polling).not.toEqual([]);
  await deploy({ script: "exit 1", main: { image } });
  await expect.poll(async () => (await timesOf("BackoffLimitExceeded")).length, polling).toBeGreaterThanOrEqual(6);
  await expect.poll(notifications, polling).toEqual(["firing StalewatchJobFailed"]);
  expect(received[0]?.["annotations"].summary).toContain(`the image (now ${image}), the command`);

  const repairMs = Date.now();
  await deploy({ main: { image: BUSYBOX } });
  await expect.poll(notifications, polling).toEqual(["firing StalewatchJobFailed", "resolved StalewatchJobFailed"]);
  const successMs = Math.min(...(await timesOf("Completed")).filter((ms) => ms > repairMs));
  expect(Math.max(...(await timesOf("BackoffLimitExceeded")))).toBeGreaterThan(successMs);
  const endedAfterMs = Date.parse(received[1]?.["endsAt"]) - successMs;
  expect(endedAfterMs).toBeLessThan(15 * 60_000);
});
