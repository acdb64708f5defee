import { describe, expect, it } from "vitest";
import { checkWorkloadAnnotation, workloadOf } from "../../../../src/cluster/objects/index.ts";
import type { Job, ObjectMeta } from "../../../../src/library/kube/index.ts";
import { at, job, meta } from "../../builders.ts";

const UUID = "2cb85f3f-4a24-439a-9d99-8017f5e2fc57";
const HASH = "3fa9c01d".repeat(7);
const SECONDS = at(0) / 1_000;
const HELM = { labels: { "app.kubernetes.io/managed-by": "Helm" } };
const AIRFLOW = { labels: { task_id: "load", run_id: "20260102T0304", try_number: "2" } };

function named(name: string, more: Partial<ObjectMeta> = {}): Job {
  return job({ metadata: meta(name, more) });
}

function ownedBy(kind: string, name: string, apiVersion = "example.com/v1"): Partial<ObjectMeta> {
  return { ownerReferences: [{ apiVersion, kind, name, uid: name, controller: true }] };
}

const CEPH = ownedBy("CephCluster", "ceph");
const annotated = (value: string): Partial<ObjectMeta> => ({ annotations: { "stalewatch.dev/workload": value } });

describe("the workload of a Job", () => {
  // prettier-ignore
  it.each<[string, Partial<ObjectMeta>, string, "proven" | "guessed"]>([
    ["migrate", { labels: { team: "a" } }, "Job/migrate", "proven"],
    ["build-x7k2p", { generateName: "build-", labels: { app: "build" } }, "Job/build-*", "proven"],
    ["run-x7k2p", { generateName: "run-", labels: { task: "payroll", "build-number": "7" } }, "Job/run-*/task=payroll", "proven"],
    [`maintain-${at(0)}`, { labels: { "velero.io/repo-name": "wiki" } }, "Job/maintain-*/repo-name=wiki", "proven"],
    [`sync-48210-${SECONDS}`, {}, "Job/sync-48210-*", "proven"],
    [`sync-1002-${SECONDS}`, {}, "Job/sync-1002-*", "proven"],
    [`apply-on-n2-with-${HASH.slice(0, 26)}-4be71`, { labels: { "plan/agents": HASH } }, "Job/apply-on-n2-with-*", "guessed"],
    [`backup-pvc-${UUID}`, {}, `Job/backup-pvc-${UUID}`, "proven"],
    [`shop-3fa9c01-presync-${SECONDS}`, {}, "Job/shop-*-presync-*", "guessed"],
    [`buildkite-${UUID}`, { labels: { "buildkite.com/job-uuid": UUID } }, "Job/buildkite-*", "guessed"],
    [`sync-${UUID}`, { labels: { message: UUID } }, "Job/sync-*", "guessed"],
    [`sync-${UUID}`, { labels: { "tenant-id": UUID } }, "Job/sync-*", "guessed"],
    ["run-81327848-2b8a-4b18-3cfb-383b62f5e3b5", {}, "Job/run-*", "guessed"],
    ["scan-x7k2p", { generateName: "scan-", labels: { of: "web-7d9c8b6f5d", chart: "scan-1.2", v: "v3" } }, "Job/scan-*/of=web-*", "proven"],
    ["sync-x7k2p", { generateName: "sync-", labels: { tenant: "48210", zone: "1a", build: "42" } }, "Job/sync-*/tenant=48210, zone=1a", "proven"],
    ["migrate-1.4", { labels: { "app.kubernetes.io/version": "1.4" } }, "Job/migrate-*", "guessed"],
    ["migrate-gonezoqy", { labels: { "helm.sh/chart": "shop-1.4.0" } }, "Job/migrate-*", "guessed"],
    ["deploy-9f2c-eu", { labels: { commit: "9f2c" } }, "Job/deploy-*-eu", "guessed"],
    ["sync-42", { labels: { tenant: "42" } }, "Job/sync-42", "proven"],
    ["e2e-48210", {}, "Job/e2e-*", "guessed"],
    ["app-build-7", {}, "Job/app-build-*", "guessed"],
    ["app-17-test", { labels: { "build-id": "17" } }, "Job/app-*-test", "guessed"],
    ["shard-1", { labels: { attempt: "1" } }, "Job/shard-1", "proven"],
    ["shard-101", {}, "Job/shard-*", "guessed"],
    ["drain-10-0-12-145", {}, "Job/drain-10-0-12-145", "proven"],
    ["migrate-v1-2-3", {}, "Job/migrate-*", "guessed"],
    ["report-20260102", {}, "Job/report-*", "guessed"],
    ["backfill-20250102", {}, "Job/backfill-20250102", "proven"],
    ["job-load-mhhsqz30", AIRFLOW, "Job/job-load-*/task_id=load", "guessed"],
    ["job-load-orders", AIRFLOW, "Job/job-load-orders", "proven"],
    ["cron-orders-202612345-3d2dv", {}, "Job/cron-orders-*-3d2dv", "proven"],
    ["cron-orders-202534567", {}, "Job/cron-orders-*", "guessed"],
    ["icy-eel-x7k2p", { generateName: "icy-eel-", labels: { "flow-run-name": "icy-eel", flow: "etl" } }, "Job/*/flow=etl", "guessed"],
    ["nginx-x7k2p", { generateName: "nginx-", labels: { run: "nginx" } }, "Job/nginx-*", "proven"],
    ["migrate-7", HELM, "Job/migrate-*", "proven"],
    ["migrate-zoilw", HELM, "Job/migrate-*", "guessed"],
    ["migrate-users", HELM, "Job/migrate-*", "guessed"],
    ["migrate-orders", HELM, "Job/migrate-orders", "proven"],
    ["by-hand", ownedBy("CronJob", "backup", "batch/v1"), "CronJob/backup", "proven"],
    ["prepare-seoul", CEPH, "CephCluster/ceph/prepare-seoul", "proven"],
    ["prepare-gpu-101", CEPH, "CephCluster/ceph/prepare-gpu-101", "proven"],
    [`prepare-${"3fa9".repeat(8)}`, CEPH, `CephCluster/ceph/prepare-${"3fa9".repeat(8)}`, "proven"],
    ["ceph-x7k2p", { ...CEPH, generateName: "ceph-" }, "CephCluster/ceph", "proven"],
    ["backup-daily-x7k2p-0", ownedBy("Backup", "daily-x7k2p"), "Backup/daily-*/backup-daily-*-0", "guessed"],
    ["md-x7k2p-apply-b4n9q", ownedBy("Machine", "md-x7k2p"), "Machine/md-x7k2p/md-x7k2p-apply-*", "proven"],
    ["prepare-seoul", { ...CEPH, ...annotated("etl") }, "Job/etl", "proven"],
    ["migrate", annotated("not/valid"), "Job/migrate", "proven"],
  ])("%s with %j is %s", (name, more, expected, certainty) => {
    const { key, provenKey } = workloadOf(named(name, more));
    expect([key, key === provenKey ? "proven" : "guessed"]).toEqual([`shop/${expected}`, certainty]);
  });

  it("differs for works whose labels differ only in the part that is cut off", () => {
    const keys = ["a", "b"].map((middle) => {
      const labels = { first: "x".repeat(60), middle, other: "x".repeat(60) };
      return workloadOf(named("run-x7k2p", { generateName: "run-", labels })).key;
    });
    expect(new Set(keys).size).toBe(2);
  });
});

it.each([
  ["etl", undefined],
  ["", expect.stringContaining("shop/migrate")],
  ["<@here>", expect.stringContaining("shop/migrate")],
])("the annotation %j gets the warning %j", (value, expected) => {
  expect(checkWorkloadAnnotation(named("migrate", annotated(value)))).toEqual(expected);
});
