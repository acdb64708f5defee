// From the commands of the install guide to a webhook, with the real Prometheus Operator, Prometheus and Alertmanager as pods.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, expect, inject, test } from "vitest";
import { parse } from "yaml";
import { codeBlocks, read } from "../../docs/markdown.ts";
import { CHART, helm, kubectl, objectsOf, run } from "../../real/chart/tools.ts";
import { eventually, type Json, pause } from "../../real/harness/index.ts";
import { crane, REGISTRIES, useNode } from "../../real/harness/node/index.ts";
import { runAsPrinted } from "../../real/node/faults/printed.ts";
import { NodeNamespace, PATIENCE } from "../../real/node/node-namespace.ts";
import { apply } from "../../real/node/operators/manifests.ts";
import { installStack, startWebhook, type Webhook } from "./notification/stack.ts";
import { offerVolume } from "./notification/volume.ts";
import { clusterApi } from "./operators/cluster-api.ts";
import { sealedSecrets } from "./operators/sealed-secrets.ts";

const POLLING = { timeout: 6 * 60_000, interval: 5_000 };
const RELEASED_COMMIT = "4f579440";
const PROMETHEUS = "/api/v1/namespaces/monitoring/pods/prometheus-stack-0:9090/proxy/api/v1";

// On the shared node, the faults of other suites would raise alerts, and chart-lifecycle needs a cluster without Prometheus Operator.
const node = useNode();
let quickChart: string;
let monitoring: NodeNamespace;
let webhook: Webhook;

beforeAll(async () => {
  await crane("copy", `${inject("node").registry}/stalewatch:test`, `${node().registry}/stalewatch:test`);
  quickChart = writeQuickChart();
  monitoring = await installStack(node());
  webhook = await startWebhook(node());
});
afterAll(() => webhook?.[Symbol.asyncDispose]());

/** Returns a copy of the chart whose alerts fire and are sent within seconds. Only the commands of the install guide install the original. */
function writeQuickChart(): string {
  const chart = join(node().directory, "quick-chart");
  cpSync(CHART, chart, { recursive: true });
  for (const [template, durations] of Object.entries({
    _rules: /(?<="for": )"2m"/g,
    _alertmanager: /(?<="group(?:Wait|Interval)": )"\w+"/g,
  })) {
    const file = join(chart, `templates/generated/${template}.tpl`);
    writeFileSync(file, readFileSync(file, "utf8").replaceAll(durations, '"10s"'));
  }
  return chart;
}

function inRelease(...args: readonly string[]): Promise<string> {
  return helm(...args, "-n", "stalewatch", `--kubeconfig=${node().kubeconfig()}`);
}

function upgrade(...args: readonly string[]): Promise<string> {
  return inRelease("upgrade", "stalewatch", quickChart, "--reuse-values", "--wait", ...args);
}

/** Runs in the pod, and so has only the permissions of the sidecar. */
async function doctor(): Promise<string> {
  const command = "kubectl -n stalewatch exec deploy/stalewatch -- /usr/local/bin/node /app/bin/stalewatch.js doctor";
  const { output } = await runAsPrinted(node(), command);
  expect(output).not.toContain("secret-path");
  return output;
}

test("the three commands of the install guide deliver the test alert", async () => {
  const block = codeBlocks(read("docs/install.md")).find(({ text }) => text.includes("helm install"))?.text ?? "";
  const commands = block.trim().split(/(?<!\\)\n/);
  expect(commands).toHaveLength(3);
  for (const command of commands) {
    const filled = command
      .replace("WEBHOOK_URL", webhook.url)
      .replace("ALERTMANAGER", "stack")
      .replace("REPOSITORY", `${REGISTRIES.working}/stalewatch`)
      .replace("=TAG", "=test")
      .replace(CHART, resolve(CHART));
    expect(await runAsPrinted(node(), filled)).toMatchObject({
      code: 0,
      output: expect.not.stringContaining("Left to do"),
    });
  }
  await expect.poll(() => webhook.received(), POLLING).toContain("firing StalewatchTest");
});

test("helm test succeeds, and remarks on the inhibitions of the stack", async () => {
  const output = await inRelease("test", "stalewatch", "--logs");
  expect(output).toMatch(/^ok +scrape .*monitoring\/stack/m);
  expect(output).toMatch(
    /^ok +receiver +Alertmanager monitoring\/stack sends warnings to \S+platform, and critical alerts to \S+on-call$/m,
  );
  expect(output).toMatch(/^note +inhibitions .*\nalertmanager:\n +config:\n +inhibit_rules:/m);
  expect(output).not.toMatch(/^(?:FAIL|skip)/m);
});

/** Returns the alerts of failed Jobs, from an evaluation that begins after this call. */
async function nextJobAlerts(): Promise<Json[]> {
  const now = Date.now();
  const evaluated = async (): Promise<Json[] | false> => {
    const [group] = (await node().raw.get(`${PROMETHEUS}/rules?rule_name[]=StalewatchJobFailed`))["data"].groups;
    return Date.parse(group.lastEvaluation) > now && group.rules[0].alerts;
  };
  return await eventually("Prometheus evaluates the rules", evaluated, { ...PATIENCE, everyMs: 2_000 });
}

/** Returns the pods from which Prometheus has a current sample of a failed Job. */
async function reportingPods(): Promise<string[]> {
  const { result } = (await node().raw.get(`${PROMETHEUS}/query?query=stalewatch_failed_since_timestamp_seconds`))[
    "data"
  ];
  return result.map(({ metric }: Json) => metric.pod);
}

test("with persistence, the failure of a deleted Job is never resolved by a new pod, while the test alert ends", async () => {
  await offerVolume(node(), "state");
  const fifteenMinutesAgo = Math.floor(Date.now() / 1_000) - 15 * 60;
  await upgrade(`--set=persistence.enabled=true,monitoring.testAlert=${fifteenMinutesAgo}`);
  const shop = await NodeNamespace.create(node(), "shop");
  await shop.createJob("export", { script: "exit 1", spec: { backoffLimit: 0, ttlSecondsAfterFinished: 20 } });
  await expect.poll(() => webhook.received(), POLLING).toContain("firing StalewatchJobFailed");
  await expect.poll(() => shop.jobs(), POLLING).toEqual([]);
  const [{ labels, activeAt }] = (await nextJobAlerts()) as [Json];
  const [oldPod = ""] = await reportingPods();

  await kubectl(node(), "-n", "stalewatch", "delete", "pod", oldPod);
  await expect.poll(reportingPods, POLLING).toEqual([expect.not.stringContaining(oldPod)]);
  const alerts = await nextJobAlerts();
  expect(alerts).toMatchObject([{ labels, activeAt, state: "firing" }]);
  // An alert has this field while only `keep_firing_for` delays its end.
  expect(alerts[0]).not.toHaveProperty("keepFiringSince");
  await expect.poll(() => webhook.received(), POLLING).toContain("resolved StalewatchTest");
  expect(webhook.received()).not.toContain("resolved StalewatchJobFailed");
});

async function patch(type: string, spec: object): Promise<void> {
  await monitoring.kubectl("patch", type, "stack", "--type=merge", "-p", JSON.stringify({ spec }));
}

async function setMetricsReader(url: string): Promise<void> {
  const rules = [{ nonResourceURLs: [url], verbs: ["get"] }];
  await kubectl(node(), "patch", "clusterrole", "stalewatch-metrics-reader", "-p", JSON.stringify({ rules }));
}

/** The kubelet takes over a minute to update the files of a running pod. */
async function reload(pod: string): Promise<void> {
  await pause(5_000);
  await monitoring.kubectl("delete", "pod", pod);
}

const RELEASE = { matchLabels: { release: "stack" } };
const OTHER = { matchLabels: { release: "other" } };
const ALERTING = { alertmanagers: [{ namespace: "monitoring", name: "alertmanager-operated", port: "web" }] };
const strategy = (type: string): object => ({ alertmanagerConfigMatcherStrategy: { type } });
const secretName = (name: string): string =>
  `--set-json=monitoring.receiver.webhookConfigs=${JSON.stringify([{ urlSecret: { name, key: "url" } }])}`;

test.for<[link: string, line: RegExp, cause: () => Promise<unknown>, repair: () => Promise<unknown>]>([
  [
    "the selector of monitors",
    /^FAIL +scrape .* release=other \(monitoring.labels/m,
    () => patch("prometheus", { serviceMonitorSelector: OTHER }),
    () => patch("prometheus", { serviceMonitorSelector: RELEASE }),
  ],
  [
    "the permission to scrape",
    /^FAIL +scrape .*403.*metrics-reader/m,
    () => setMetricsReader("/other"),
    () => setMetricsReader("/metrics"),
  ],
  [
    "the selector of rules",
    /^FAIL +rules .* release=other \(monitoring.labels/m,
    () => patch("prometheus", { ruleSelector: OTHER }),
    () => patch("prometheus", { ruleSelector: RELEASE }),
  ],
  [
    "the way to Alertmanager",
    /^FAIL +alerting .*spec.alerting/m,
    () => patch("prometheus", { alerting: null }).then(() => reload("prometheus-stack-0")),
    () => patch("prometheus", { alerting: ALERTING }).then(() => reload("prometheus-stack-0")),
  ],
  [
    "the selector of routes",
    /^FAIL +route .*AlertmanagerConfig .* release=other \(monitoring.labels/m,
    () => patch("alertmanager", { alertmanagerConfigSelector: OTHER }).then(() => reload("alertmanager-stack-0")),
    () =>
      patch("alertmanager", { alertmanagerConfigSelector: { matchLabels: null } }).then(() =>
        reload("alertmanager-stack-0"),
      ),
  ],
  [
    "the namespace matcher",
    /^FAIL +route .*alertmanagerConfigMatcherStrategy/m,
    () => patch("alertmanager", strategy("OnNamespace")).then(() => reload("alertmanager-stack-0")),
    () =>
      patch("alertmanager", strategy("OnNamespaceExceptForAlertmanagerNamespace")).then(() =>
        reload("alertmanager-stack-0"),
      ),
  ],
  [
    "the Secret of the receiver",
    /^FAIL +receiver .*AlertmanagerConfig .*Secrets.*monitoring.receiver/m,
    () => upgrade(secretName("missing")).then(() => reload("alertmanager-stack-0")),
    () => upgrade(secretName("stalewatch-webhook")).then(() => reload("alertmanager-stack-0")),
  ],
  [
    "the receiver",
    /^FAIL +receiver (?!.*Secrets).*monitoring.receiver/m,
    () => monitoring.kubectl("delete", "alertmanagerconfig", "stalewatch").then(() => reload("alertmanager-stack-0")),
    () => upgrade().then(() => reload("alertmanager-stack-0")),
  ],
])("doctor names a broken link: %s", async ([, line, cause, repair]) => {
  try {
    await cause();
    await expect.poll(doctor, POLLING).toMatch(line);
  } finally {
    await repair();
  }
  await expect
    .poll(doctor, POLLING)
    .toSatisfy((output: string) => /^ok +receiver/m.test(output) && !/^(?:FAIL|skip)/m.test(output));
});

const sendTest = () => upgrade(`--set=monitoring.testAlert=${Math.floor(Date.now() / 1_000)}`);
const setUrl = (url) =>
  monitoring.kubectl("patch", "secret", "stalewatch-webhook", "-p", JSON.stringify({ stringData: { url } }));

test("a test alert is sent while the last one fires, and doctor leads to the wrong URL that it goes to", async () => {
  const tests = () => webhook.received().filter((alert) => alert === "firing StalewatchTest").length;
  const before = tests();
  await sendTest();
  await expect.poll(tests, POLLING).toBe(before + 1);
  expect(await doctor()).not.toContain("delivery");

  await setUrl("http://127.0.0.1:9/secret-path");
  // Alertmanager may get the first of these before it has loaded the new URL.
  const noteOrNextTest = async () => {
    const command = /^note +delivery .*webhook.*: (kubectl .*)/m.exec(await doctor())?.[1];
    if (command === undefined) await sendTest();
    return command;
  };
  const command = await eventually("the note", noteOrNextTest, { timeoutMs: POLLING.timeout, everyMs: 45_000 });
  expect((await runAsPrinted(node(), command)).output).toContain("connection refused");
  await setUrl(webhook.url);
});

test("the PodMonitors that doctor prints get two plain operators scraped, one with the guide's token", async () => {
  await using _protected = (await clusterApi.install(node())).workload;
  await using _plain = (await sealedSecrets.install(node())).workload;
  await upgrade(); // The guide asks for this after an operator is installed.
  const printed = (await doctor()).match(/^apiVersion: monitoring.*\n(?:(?:kind|metadata|spec):.*\n| .*\n)+/gm) ?? [];
  const monitors = objectsOf(printed.join("---\n"));
  expect(monitors.map(({ metadata }) => metadata.name)).toEqual([clusterApi.deployment, sealedSecrets.deployment]);

  const token = codeBlocks(read("docs/install.md")).find(({ text }) => text.includes("metrics-token"))?.text ?? "";
  await apply(node(), [...objectsOf(token.replaceAll("NAMESPACE", clusterApi.namespace)), ...monitors]);
  await expect.poll(doctor, POLLING).toMatch(/^ok +operators /m);
});

test("the sidecar is still scraped after an upgrade from 0.10.0, without Prometheus's own token", async () => {
  const released = join(node().directory, "stalewatch-0.10.0.tgz");
  await run("git", "archive", `--output=${released}`, "--prefix=stalewatch/", `${RELEASED_COMMIT}:${CHART}`);
  const image = `--set=image.repository=${REGISTRIES.working}/stalewatch,image.tag=test`;
  await inRelease("uninstall", "stalewatch", "--wait");
  await inRelease("install", "stalewatch", released, image, "--wait");
  await expect.poll(sendsOwnToken, POLLING).toBe(true);
  await untilNextScrape();

  await inRelease("upgrade", "stalewatch", CHART, "--reset-then-reuse-values", "--wait");
  await expect.poll(sendsOwnToken, POLLING).toBe(false);
  await untilNextScrape();
});

async function sidecarTargets(): Promise<Json[]> {
  const { activeTargets } = (await node().raw.get(`${PROMETHEUS}/targets?state=active`))["data"];
  return activeTargets.filter(({ labels }: Json) => labels.namespace === "stalewatch");
}

async function sendsOwnToken(): Promise<boolean | undefined> {
  const config = parse((await node().raw.get(`${PROMETHEUS}/status/config`))["data"].yaml);
  const job = config.scrape_configs?.find(({ job_name }: Json) => job_name.includes("/stalewatch/"));
  return job && job.authorization.credentials_file !== undefined;
}

async function untilNextScrape(): Promise<void> {
  const now = Date.now();
  const health = async (): Promise<string[]> =>
    (await sidecarTargets()).filter(({ lastScrape }) => Date.parse(lastScrape) > now).map((one) => one["health"]);
  await expect.poll(health, POLLING).toEqual(["up"]);
}
