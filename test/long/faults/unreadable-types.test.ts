// An object keeps failing while the sidecar gets a new pod, and while its type's conversion webhook is down. The
// threshold is a minute instead of an hour, and the rules run ten times as fast, so a shorter gap would resolve the alert.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { expect, test } from "vitest";
import { scrapeJobs, startMonitoring } from "../../real/alerts/monitoring.ts";
import { freePort } from "../../real/harness/daemon.ts";
import { clusterTools, describeReal, eventually, RealCluster, Sidecar } from "../../real/harness/index.ts";
import { newTab, startBrowser, visit } from "../../real/status-page/browser.ts";

const TYPES = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const WIDGETS = "/apis/example.com/v1/namespaces/default/widget79s";
const SPEED = 10;
const TOOLS = [...clusterTools, "chromium", "prometheus", "prometheus-alertmanager"] as const;

/** The sidecar reads v2, which the API server has to convert from the stored v1. */
function definition(index: number): object {
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  const versions = ["v1", "v2"].map((name) => {
    return { name, served: true, storage: name === "v1", schema, subresources: { status: {} } };
  });
  const names = { kind: `Widget${index}`, plural: `widget${index}s` };
  return {
    metadata: { name: `${names.plural}.example.com` },
    spec: { group: "example.com", scope: "Namespaced", names, versions },
  };
}

describeReal("a failing object among 80 custom types", TOOLS, () => {
  test("keeps its alert through a restart and a broken conversion webhook", { timeout: 1_500_000 }, async () => {
    await using stack = new AsyncDisposableStack();
    const cluster = stack.use(await RealCluster.start({ controllerManager: false }));
    const { raw, directory } = cluster;
    for (let index = 0; index < 80; index++) await raw.post(TYPES, definition(index));
    await raw.post("/api/v1/namespaces/default/configmaps", { metadata: { name: "state" } });
    const widget = { apiVersion: "example.com/v1", kind: "Widget79", metadata: { name: "api" }, spec: {} };
    await eventually("the last type is served", () => raw.post(WIDGETS, widget).catch(() => undefined));
    const setReady = (status: string): Promise<unknown> => {
      const lastTransitionTime = `${new Date().toISOString().slice(0, 19)}Z`;
      const conditions = [
        { type: "Ready", status, reason: status === "True" ? "Synced" : "SyncFailed", lastTransitionTime },
      ];
      return raw.patch(`${WIDGETS}/api/status`, { status: { observedGeneration: 1, conditions } });
    };
    await setReady("True");

    const thresholds = join(directory, "thresholds.yaml");
    writeFileSync(thresholds, JSON.stringify([{ check: "object-failing", warning: "1m" }]));
    const [metrics, status] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
    const args = [
      `--thresholds=${thresholds}`,
      "--state-configmap=state",
      `--metrics-bind-address=${metrics}`,
      `--status-bind-address=${status}`,
    ];
    const start = async (): Promise<Sidecar> =>
      stack.use(await Sidecar.start({ kubeconfig: cluster.kubeconfig(), args }));
    const first = await start();
    const config = {
      global: { scrape_interval: "3s", evaluation_interval: "3s" },
      ...scrapeJobs({ stalewatch: metrics }),
    };
    const { notifications } = stack.use(await startMonitoring({ config, toleratesStalls: true }, SPEED));
    const hasSent = (wanted: string): boolean =>
      notifications
        .flatMap(({ alerts }) => alerts)
        .some((alert) => alert.status === wanted && alert.labels["alertname"] === "StalewatchObjectsFailing");
    await setReady("False");
    await expect.poll(() => hasSent("firing"), { timeout: 300_000 }).toBe(true);

    const browser = await startBrowser();
    stack.defer(() => browser.close());
    const page = await visit(await newTab(browser, {}, /net::ERR_|status of 5/), `http://${status}/`);
    await page.evaluate(`{
      globalThis.seen = new Set();
      const note = () => seen.add(document.getElementById("app").dataset.conclusion);
      new MutationObserver(note).observe(document.body, { subtree: true, attributes: true, childList: true });
    }`);

    await setReady("False");
    await first.stop();
    await start();
    await pause(60_000);
    const clientConfig = { url: `https://127.0.0.1:${await freePort()}/convert` };
    const convertBy = (conversion: object): Promise<unknown> =>
      raw.patch(`${TYPES}/widget79s.example.com`, { spec: { conversion } });
    await convertBy({ strategy: "Webhook", webhook: { conversionReviewVersions: ["v1"], clientConfig } });
    await expect.poll(() => page.innerText("#objects-section"), { timeout: 120_000 }).toContain("last seen at");
    await pause(120_000);
    expect(await page.evaluate("[...seen]")).not.toContain("fine");
    expect(hasSent("resolved")).toBe(false);

    await convertBy({ strategy: "None", webhook: null });
    await eventually("the object is repaired", () => setReady("True").catch(() => undefined));
    const repairedAt = Date.now();
    await expect.poll(() => page.getAttribute("#app", "data-conclusion"), { timeout: 600_000 }).toBe("fine");
    const seenAt = Date.now();
    await expect.poll(() => hasSent("resolved"), { timeout: 300_000 }).toBe(true);
    const minutes = (seenAt - repairedAt + SPEED * (Date.now() - seenAt)) / 60_000;
    console.log(`With the shipped rules, the alert ends ${minutes.toFixed(1)} minutes after the repair.`);
    expect(minutes).toBeLessThan(15);
  });
});
