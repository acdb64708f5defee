// Client-side apply, the default of kubectl and Argo CD, copies each object into an annotation, and so rejects objects that Helm accepts.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { chartExamples, commandExamples } from "./chart/documented-settings.ts";
import { ShopCluster } from "./chart/shop-cluster.ts";
import { fileWith, template, temporaryFolder } from "./chart/templates.ts";
import { CHART, kubectl, objectsOf, valuesOf } from "./chart/tools.ts";
import { clusterTools, describeReal, type Json, stalewatch } from "./harness/index.ts";

const UIDS = ["stalewatch-controllers", "stalewatch-jobs", "stalewatch-sync-period"];

/** The ConfigMap of 0.7.0, with only the UID of each dashboard. */
const SINGLE_CONFIG_MAP = JSON.stringify({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "stalewatch-dashboards", labels: { grafana_dashboard: "1" } },
  data: Object.fromEntries(UIDS.map((uid) => [`${uid}.json`, JSON.stringify({ uid })])),
});

/** Turns on the rules and dashboards, and supplies the values that the text around an example asks for. */
const MONITORED = JSON.stringify({
  monitoring: { enabled: true, tokenSecret: "scraper" },
  prometheus: { namespace: "monitoring" },
});

async function printed(...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await stalewatch(...args);
  expect(code, stderr).toBe(0);
  return stdout;
}

const forms = (examples) => examples.map(({ document, file }) => `${file ? "file" : "line"} in ${document}`);

test("the docs have examples of each form", () => {
  expect(forms(chartExamples())).toEqual(
    expect.arrayContaining([
      "file in docs/reference/chart.md",
      "line in docs/reference/chart.md",
      "line in docs/install.md",
    ]),
  );
  expect(forms(commandExamples())).toEqual(
    expect.arrayContaining(["file in docs/alerts.md", "line in docs/alerts.md"]),
  );
});

const ofCommand = () => printed("dashboards");
const ofChart = () => template("-f", fileWith(MONITORED), "--show-only=templates/dashboards.yaml");

describeReal("client-side apply", [...clusterTools, "helm", "kubectl"], () => {
  let shop: ShopCluster;

  beforeAll(async () => {
    shop = await ShopCluster.start();
  }, 240_000);
  afterAll(() => shop.cluster.stop());

  async function expectAccepted(manifests: string): Promise<void> {
    const accepted = await kubectl(shop.cluster, "apply", "--dry-run=server", "-o", "name", "-f", fileWith(manifests));
    expect(accepted.trim().split("\n")).toHaveLength(objectsOf(manifests).length);
  }

  test.each(chartExamples())("accepts the chart with $title from $document", async ({ file = {}, words = [] }) => {
    const ofSidecar = words.includes("mode=sidecar") ? ["-f", valuesOf("sidecar")] : [];
    const files = ["-f", fileWith(MONITORED), "-f", fileWith(JSON.stringify(file))];
    await expectAccepted(await template(...ofSidecar, ...files, ...words));
  });

  test.each(commandExamples())("accepts what is printed for $title from $document", async ({ file, words }) => {
    const config = `--config=${fileWith(JSON.stringify(file ?? {}))}`;
    const commands = words ? [words] : [["rules"], ["rules", "--alertmanager"], ["dashboards"]];
    for (const command of commands) {
      const asObject = command[0] === "rules" ? ["--operator"] : [];
      await expectAccepted(await printed(...command, ...asObject, config));
    }
  });

  describe("an upgrade from one ConfigMap with all dashboards", () => {
    const DASHBOARDS = ["configmaps", "-n", "shop", "-l", "grafana_dashboard"];

    async function expectEachDashboardOnce(): Promise<void> {
      const { items } = JSON.parse(await kubectl(shop.cluster, "get", ...DASHBOARDS, "-o", "json")) as Json;
      const dashboards: { uid: string }[] = items.flatMap(({ data }) =>
        Object.values(data).map((text) => JSON.parse(text)),
      );
      expect(dashboards.map(({ uid }) => uid).toSorted()).toEqual(UIDS);
      for (const dashboard of dashboards) expect(dashboard).toHaveProperty("panels");
    }

    test.each([
      ["the command", "client", ofCommand],
      ["the command", "server", ofCommand],
      ["the chart", "client", ofChart],
      ["the chart", "server", ofChart],
    ])("leaves each dashboard of %s once after a %s-side apply", async (_, side, manifests) => {
      onTestFinished(async () => void (await kubectl(shop.cluster, "delete", ...DASHBOARDS)));
      const apply = ["apply", "-n", "shop", `--server-side=${side === "server"}`, "-f"];
      await kubectl(shop.cluster, ...apply, fileWith(SINGLE_CONFIG_MAP));
      await kubectl(shop.cluster, ...apply, fileWith(await manifests()));
      await expectEachDashboardOnce();
    });

    test("leaves each dashboard once after helm upgrade", async () => {
      const oldChart = temporaryFolder();
      mkdirSync(join(oldChart, "templates"));
      writeFileSync(join(oldChart, "Chart.yaml"), "{ apiVersion: v2, name: stalewatch, version: 0.7.0 }");
      writeFileSync(join(oldChart, "templates/dashboards.yaml"), SINGLE_CONFIG_MAP);
      await shop.install(oldChart);
      await shop.helm("upgrade", "stalewatch", CHART, "-f", fileWith(MONITORED));
      await expectEachDashboardOnce();
    });
  });
});
