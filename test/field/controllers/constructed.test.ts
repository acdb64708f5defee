// Each folder of constructed/ has a dump after a public report or after the source of a controller, and a healthy twin. The right results
// are model-labelled.
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { ControllersReport } from "../../../src/controllers/index.ts";
import { controllersFlag } from "../../../src/cli/flags/controllers.ts";
import { controllersInFiles } from "../../reports/reports.ts";
import {
  alarmsIn,
  CHANGE,
  CREATION,
  DELETION,
  describeView,
  expectFaults,
  type Fault,
  IN_PROGRESS,
  INFO,
  named,
  OF_OBJECTS,
  PAGE,
  PROCESS,
  REQUEST,
  RUN,
  WARNING,
} from "./expectations.ts";

const folder = join(import.meta.dirname, "constructed");
const at = Date.parse("2026-09-15T12:00:00Z");

const ARGO_CD = /argocd/;
const NO_LEADER = ["no-leader"] as const;
const DEAD = ["no-leader", "not-running"] as const;

/** What is reported without configuration. Severities follow "Critical findings" in docs/reference/controllers.md. */
const FAULTS: Readonly<Record<string, Fault>> = {
  "argocd-dead-comparison-error": {
    controller: ARGO_CD,
    status: PAGE,
    reason: RUN,
    waiting: named("Application", "cart", "search"),
  },
  "argocd-deadlock": {
    controller: ARGO_CD,
    status: PAGE,
    reason: RUN,
    waiting: named("Application", "billing", "cart", "mail", "search"),
  },
  "argocd-sync-not-started": {
    controller: ARGO_CD,
    status: PAGE,
    reason: REQUEST,
    waiting: named("Application", "cart", "search"),
  },
  "capi-machinedeployment-finalizer": {
    controller: /cluster-api/,
    status: PAGE,
    reason: DELETION,
    waiting: named("MachineDeployment", "workers-a", "workers-b"),
  },
  "certs-stuck-issuing": {
    controller: /cert-manager/,
    status: WARNING,
    reason: IN_PROGRESS,
    waiting: named("Certificate", "billing", "cart", "search"),
  },
  "cnpg-scheduled-backup": {
    controller: /cnpg|scheduledbackup/,
    status: OF_OBJECTS,
    reason: RUN,
    waiting: named("ScheduledBackup", "orders"),
  },
  "controller-manager-killed": {
    controller: /^deployment$/,
    status: PAGE,
    reason: PROCESS,
    cause: NO_LEADER,
    waiting: [],
  },
  "crossplane-1x-stopped": {
    controller: /^crossplane$/,
    status: PAGE,
    reason: CREATION,
    waiting: named("Provider", "provider-helm", "provider-sql"),
  },
  "crossplane-managed-backlog": {
    controller: /provider|bucket|s3/,
    status: OF_OBJECTS,
    reason: CREATION,
    waiting: named("Bucket", "exports", "reports", "uploads"),
  },
  "deployment-scaled-no-time": {
    controller: /^deployment$/,
    status: PAGE,
    reason: [...PROCESS, ...CHANGE],
    cause: NO_LEADER,
    waiting: named("Deployment", "cart", "search"),
  },
  "flux-git-hangs": {
    controller: /^source-controller$/,
    status: PAGE,
    reason: REQUEST,
    waiting: named("GitRepository", "fleet", "tenants"),
  },
  "flux-helmchart-stopped": {
    controller: /^source-controller$/,
    status: WARNING,
    reason: CHANGE,
    waiting: named("HelmChart", "apps-cart", "apps-search"),
  },
  "flux-shard-no-leader": {
    controller: /^kustomize-controller$/,
    status: WARNING,
    reason: CHANGE,
    waiting: named("Kustomization", "apps"),
  },
  "garbage-collector-stopped": {
    controller: /garbage/,
    status: OF_OBJECTS,
    reason: DELETION,
    waiting: named("Deployment", "mon-a", "mon-b"),
  },
  "helm-controller-not-running": {
    controller: /^helm-controller$/,
    status: WARNING,
    reason: PROCESS,
    cause: DEAD,
    waiting: [],
  },
  "karpenter-deletion": {
    controller: /karpenter/,
    status: OF_OBJECTS,
    reason: DELETION,
    waiting: named("NodeClaim", "general-d3e4f", "general-g5h6j"),
  },
  "keda-crash-loop": { controller: /keda/, status: WARNING, reason: PROCESS, cause: DEAD, waiting: [] },
  "kopf-freezes": {
    controller: /kopf|database/,
    status: WARNING,
    reason: [...CHANGE, ...CREATION],
    waiting: named("Database", "carts", "users"),
  },
  "kustomization-no-history": {
    controller: /^kustomize-controller$/,
    status: OF_OBJECTS,
    reason: RUN,
    waiting: named("Kustomization", "apps"),
  },
  "kustomize-workers-hang": {
    controller: /^kustomize-controller$/,
    status: PAGE,
    reason: IN_PROGRESS,
    waiting: named("Kustomization", "apps", "infra"),
  },
  "namespace-terminating": {
    controller: /namespace/,
    status: OF_OBJECTS,
    reason: DELETION,
    waiting: named("Namespace", "preview-17", "preview-18"),
  },
  "own-operator-after-failover": {
    controller: /widget/,
    status: WARNING,
    reason: CHANGE,
    waiting: named("Widget", "second", "third"),
  },
  "replicaset-controller-stopped": {
    controller: /replicaset/,
    status: WARNING,
    reason: CHANGE,
    waiting: named("ReplicaSet", "cart-6f8d9", "search-6f8d9"),
  },
  "rollouts-stalled": {
    controller: /rollout/,
    status: WARNING,
    reason: [...CHANGE, ...CREATION],
    waiting: named("Rollout", "ranking", "search"),
  },
  "strimzi-new-kafka": {
    controller: /strimzi|kafka/,
    status: INFO,
    reason: CREATION,
    waiting: named("Kafka", "events"),
  },
  "velero-restore-new": {
    controller: /velero|restore/,
    status: OF_OBJECTS,
    reason: CREATION,
    waiting: named("Restore", "drill-2", "drill-3"),
  },
};

/** What is reported with the `profiles.yaml` of the folder. */
const WITH_PROFILE: Readonly<Record<string, Fault | undefined>> = {
  "crossplane-managed-backlog": { ...(FAULTS["crossplane-managed-backlog"] as Fault), status: WARNING },
  "own-operator-after-failover": FAULTS["own-operator-after-failover"],
  "own-timestamp-wedged": { controller: /cache/, status: OF_OBJECTS, reason: RUN, waiting: named("CacheNode", "eu-1") },
  "rollouts-stalled": FAULTS["rollouts-stalled"],
  "velero-restore-new": { ...(FAULTS["velero-restore-new"] as Fault), status: WARNING },
};

/** The controller works, although its objects look neglected. */
const NO_ALARM = ["argocd-hourly-poll", "argocd-skip-spelling", "eso-sync-window", "helm-change-during-upgrade"];
const NO_PAGE = ["deployment-replicaset-refused", "eso-other-class", "kopf-timers-only", "scheduler-claim-missing"];

/** Faults that no convention shows, and the type of their objects. */
const UNTOLD: Readonly<Record<string, string>> = {
  "endpointslices-stale": "endpointslices.discovery.k8s.io",
  "own-timestamp-wedged": "cachenodes.infra.example.com",
  "workflows-forgotten": "workflows.argoproj.io",
};

async function reportOf(name: string, file: "dump" | "healthy", hasProfile = false): Promise<ControllersReport> {
  const path = join(folder, name, "profiles.yaml");
  const profiles = hasProfile
    ? controllersFlag.parse([path], { flag: "--controllers", warn: expect.unreachable, note: expect.unreachable })
    : [];
  const report = await controllersInFiles({ paths: [join(folder, name, `${file}.yaml.gz`)], at, profiles, limit: 100 });
  // A report that lacks required data has no right to be quiet.
  if (alarmsIn(report).length === 0) expect(report.unread.filter(({ required }) => required)).toEqual([]);
  return report;
}

function pagesIn(report: ControllersReport): readonly string[] {
  return report.controllers.filter(({ status }) => status === "critical").map(describeView);
}

describe("constructed dumps of controllers", () => {
  const names = readdirSync(folder);

  it("each have a right result", () => {
    expect([...Object.keys(FAULTS), ...NO_ALARM, ...NO_PAGE, ...Object.keys(UNTOLD)].toSorted()).toEqual(
      names.toSorted(),
    );
  });

  it.each(Object.entries(FAULTS))("%s is reported", async (name, fault) => {
    expectFaults(await reportOf(name, "dump"), [fault]);
  });

  it.each(Object.entries(WITH_PROFILE))("%s is reported with its profile", async (name, fault) => {
    expectFaults(await reportOf(name, "dump", true), [fault as Fault]);
  });

  it.each(NO_ALARM)("%s raises no alarm", async (name) => {
    expectFaults(await reportOf(name, "dump"), []);
  });

  it.each(NO_PAGE)("%s is not critical", async (name) => {
    expect(pagesIn(await reportOf(name, "dump"))).toEqual([]);
  });

  it("kopf-timers-only is not critical with its profile", async () => {
    expect(pagesIn(await reportOf("kopf-timers-only", "dump", true))).toEqual([]);
  });

  it.each(Object.entries(UNTOLD))("%s is named as unchecked, or is not called ok", async (name, type) => {
    const { controllers, unchecked } = await reportOf(name, "dump");
    const rows = controllers.filter(({ resources }) => resources.includes(type));
    const isNamed = unchecked.some((one) => one.type === type);
    expect(isNamed || rows.length > 0).toBe(true);
    expect(rows.filter(({ status }) => status === "ok").map(describeView)).toEqual([]);
    expect(
      alarmsIn({ controllers })
        .filter((view) => !rows.includes(view))
        .map(describeView),
    ).toEqual([]);
  });

  it.each(names)("%s is quiet when healthy", async (name) => {
    expectFaults(await reportOf(name, "healthy"), []);
  });

  it.each([...Object.keys(WITH_PROFILE), "kopf-timers-only"])(
    "%s is quiet when healthy, with its profile",
    async (name) => {
      expectFaults(await reportOf(name, "healthy", true), []);
    },
  );
});
