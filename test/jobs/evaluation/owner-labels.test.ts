import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { JobsReport } from "../../../src/jobs/index.ts";
import { ruleFile } from "../../../src/alerting/index.ts";
import { lookupResources } from "../../../src/cluster/objects/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { addJob } from "../rig.ts";
import { firedAlerts, type Labels, type Series } from "../../alerting/evaluate.ts";
import { promtoolMissing } from "../../alerting/promtool.ts";
import { type Rig, startSidecar } from "../../sidecar/rig.ts";

const METRIC = "stalewatch_finding_labels_info";
const ownerLabels = ["team", "app.kubernetes.io/name"];

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
});
afterEach(() => cluster[Symbol.asyncDispose]());

function labelNamespace(labels: Labels): void {
  cluster.objects.patch(lookupResources.namespaces, "default", { metadata: { labels } });
}

/** Returns the owner references of its Jobs. */
function addCronJob(name: string, labels: Labels): object[] {
  const cronJob = { metadata: { name, labels }, spec: { schedule: "@yearly" } };
  const { uid } = cluster.objects.create(resources.cronJobs, cronJob).metadata;
  return [{ apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true }];
}

async function addFailed(name: string, metadata: object = {}, spec: object = {}): Promise<void> {
  await cluster.settle({ advance: 2_000 });
  const at = `${new Date(cluster.clock.now()).toISOString().slice(0, 19)}Z`;
  const conditions = [{ type: "Failed", status: "True", reason: "BackoffLimitExceeded", lastTransitionTime: at }];
  addJob(cluster, name, { metadata, spec, status: { startTime: at, failed: 1, conditions } });
  await cluster.settle({ advance: 2_000 });
}

async function scrape(sidecar: Rig): Promise<Series[]> {
  const { body } = await sidecar.get("metrics", "/metrics");
  return Array.from(body.matchAll(/^(stalewatch_\w+)(?:\{(.*)\})? (\S+)$/gm), ([, metric = "", text = "", value]) => {
    const pairs = Array.from(
      text.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g),
      ([, name = "", its = ""]) => [name, its] as const,
    );
    return { metric, labels: Object.fromEntries(pairs), value: Number(value) };
  });
}

/** Returns the owner, team and app of each series. */
async function exported(sidecar: Rig): Promise<string[]> {
  const names = ["owner_name", "label_team", "label_app_kubernetes_io_name"];
  const series = (await scrape(sidecar)).filter(({ metric }) => metric === METRIC);
  return series.map(({ labels }) => names.map((name) => labels[name] || "-").join(" ")).toSorted();
}

describe("--owner-labels", () => {
  it("takes each label from the object, or else its owner, or else its namespace", async () => {
    labelNamespace({ team: "of-namespace", "app.kubernetes.io/name": "shop" });
    await using sidecar = await startSidecar(cluster, { ownerLabels });
    await addFailed("a-1", { labels: { team: "of-job" }, ownerReferences: addCronJob("a", { team: "of-owner" }) });
    await addFailed("b-1", { labels: { team: "" }, ownerReferences: addCronJob("b", { team: "of-owner" }) });
    await addFailed("c-1", { ownerReferences: addCronJob("c", {}) });
    addJob(cluster, "healthy", { metadata: { labels: { team: "of-job" } } });
    await cluster.settle();
    expect(await exported(sidecar)).toEqual(["a of-job shop", "b of-owner shop", "c of-namespace shop"]);
  });

  it("follows changes of the labels, and ends with the finding", async () => {
    labelNamespace({ team: "one" });
    await using sidecar = await startSidecar(cluster, { ownerLabels });
    await addFailed("a-1", { ownerReferences: addCronJob("a", {}) });
    expect(await exported(sidecar)).toEqual(["a one -"]);
    labelNamespace({ team: "two" });
    await cluster.settle({ advance: 61_000 });
    expect(await exported(sidecar)).toEqual(["a two -"]);
    cluster.objects.patch(resources.cronJobs, "a", { metadata: { labels: { team: "three" } } });
    await cluster.settle();
    expect(await exported(sidecar)).toEqual(["a three -"]);
    cluster.objects.patch(resources.jobs, "a-1", { metadata: { labels: { team: "four" } } });
    await cluster.settle();
    expect(await exported(sidecar)).toEqual(["a four -"]);
    cluster.objects.delete(resources.jobs, "a-1");
    await cluster.settle({ advance: 2_000 });
    expect(await exported(sidecar)).toEqual([]);
  });

  it("keeps the labels of a failed Job that its TTL has removed", async () => {
    await using sidecar = await startSidecar(cluster, { ownerLabels });
    const ownerReferences = addCronJob("a", { "app.kubernetes.io/name": "shop" });
    await addFailed("a-1", { labels: { team: "one" }, ownerReferences }, { ttlSecondsAfterFinished: 1 });
    cluster.objects.delete(resources.jobs, "a-1");
    await cluster.settle({ advance: 2_000 });
    expect(await exported(sidecar)).toEqual(["a one shop"]);
  });

  it("bounds the number of series and the length of values", async () => {
    await using sidecar = await startSidecar(cluster, { ownerLabels, maxSeries: 2 });
    for (const name of ["a", "b", "c"]) await addFailed(name, { labels: { team: "x".repeat(100) } });
    expect(await exported(sidecar)).toEqual([`a ${"x".repeat(63)} -`, `b ${"x".repeat(63)} -`]);
    const dropped = (await scrape(sidecar)).find(({ labels }) => labels["family"] === METRIC);
    expect(dropped?.value).toBeGreaterThan(0);
  });

  it("does without a namespace that it may not read, and does not complain in namespace mode", async () => {
    labelNamespace({ team: "one" });
    cluster.forbid({ resource: "namespaces" });
    await using sidecar = await startSidecar(cluster, { ownerLabels, namespaces: ["default"] });
    await addFailed("a", { labels: { "app.kubernetes.io/name": "shop" } });
    expect(await exported(sidecar)).toEqual(["a - shop"]);
    const report = await sidecar.json<JobsReport>("/api/v1/jobs");
    expect(report.findings).toHaveLength(1);
    expect(JSON.stringify([report, sidecar.lines])).not.toMatch(/list namespaces|Lookup failed/);
  });

  it("has no metric and reads no namespace without the flag", async () => {
    await using sidecar = await startSidecar(cluster);
    await addFailed("a", { labels: { team: "one" } });
    const { body } = await sidecar.get("metrics", "/metrics");
    expect(body).toContain("stalewatch_failed_since_timestamp_seconds{");
    expect(body).not.toContain(METRIC);
    expect(body).not.toContain('resource="namespaces"');
  });

  it.skipIf(promtoolMissing)(
    "gives two teams in one namespace an alert each, through the rules",
    async () => {
      await using sidecar = await startSidecar(cluster, { ownerLabels });
      await addFailed("invoices-1", { ownerReferences: addCronJob("invoices", { team: "payments" }) });
      await addFailed("reindex", { labels: { team: "search", "app.kubernetes.io/name": "indexer" } });
      const series = (await scrape(sidecar)).filter(({ metric }) =>
        /^stalewatch_(?:check|failed|finding)_/.test(metric),
      );
      const common = {
        alertname: "StalewatchJobFailed",
        check: "job-failed",
        namespace: "default",
        severity: "warning",
      };
      const fired = firedAlerts(
        ruleFile({ ownerLabels }),
        series.map((one) => ({ ...one, from: 0 })),
        4,
      ).map(({ labels }) => labels);
      expect(fired).toHaveLength(2);
      expect(fired).toContainEqual({ ...common, owner_kind: "CronJob", owner_name: "invoices", team: "payments" });
      expect(fired).toContainEqual({
        ...common,
        owner_kind: "Job",
        owner_name: "reindex",
        team: "search",
        app_kubernetes_io_name: "indexer",
      });
    },
    60_000,
  );
});
