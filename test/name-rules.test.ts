// A name proves little. Each rule that guesses from one has a name that fits, and a similar one that is innocent.
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { isMirroredName } from "../src/checks/starting/corrected-image.ts";
import * as names from "../src/controllers/process/names.ts";
import { cronRunOf } from "../src/jobs/evaluation/single-pods.ts";
import { scheduledMs } from "../src/cluster/objects/cronjob/cronjob-run.ts";
import { isMadeUp } from "../src/library/kube/index.ts";
import { indexOfPod } from "../src/cluster/objects/job/indexes.ts";
import { isGuessedWorkload, namePatternOf } from "../src/cluster/objects/job/workload.ts";
import { mainContainerOf } from "../src/cluster/objects/pod/logs.ts";
import { nextTimeIn, unhandledRequestIn } from "../src/cluster/profiles/conventions.ts";
import * as lastRun from "../src/cluster/profiles/last-run.ts";
import * as meanings from "../src/cluster/profiles/meanings.ts";
import * as scope from "../src/cluster/profiles/namespace-scope.ts";
import { isClusterLabel } from "../src/tune/identity.ts";
import type { CronJob, Job, Pod } from "../src/library/kube/index.ts";

const CREATED = "2026-09-15T11:00:00Z";
const MINUTE = Date.parse(CREATED) / 60_000;
const MONTH = 31 * 24 * 60;

const metadataOf = (name: string, more: object = {}) => ({
  name,
  namespace: "shop",
  uid: name,
  resourceVersion: "1",
  creationTimestamp: CREATED,
  ...more,
});
const job = (name: string, more: object = {}): Job => ({ metadata: metadataOf(name, more), spec: {}, status: {} });
const cronJob = (name: string): CronJob => ({ metadata: metadataOf(name), spec: {}, status: {} });
const pod = (name: string, more: object = {}): Pod => ({ metadata: metadataOf(name, more), spec: {}, status: {} });
const podOf = (name: string): Pod =>
  pod(`${name}-x7k2p`, {
    ownerReferences: [{ apiVersion: "batch/v1", kind: "Job", name, uid: name, controller: true }],
  });
const isSidecar = (name: string): boolean =>
  mainContainerOf({ ...pod("a"), spec: { containers: [{ name }, { name: "main" }] } }) === "main";

const scopeOf = (setting: string) => {
  const container = setting.startsWith("-") ? { args: [`${setting}=web`] } : { env: [{ name: setting, value: "web" }] };
  return scope.namespaceScopeIn({ spec: { containers: [container] } }, "ops");
};
const fits = (test: names.NameTest) => (name: string) => test.fits(names.parseName(name));
const ofHelm = { labels: { "app.kubernetes.io/managed-by": "Helm" } };

type NameRule = readonly [
  rule: (...inputs: never[]) => unknown,
  /** Returns something truthy if the rule takes the name for what it looks for. */
  matches: (name: string) => unknown,
  ...pairs: readonly [Pair, ...Pair[]],
];
type Pair = readonly [fitting: string, innocent: string];

// prettier-ignore
const RULES: readonly NameRule[] = [
  // Jobs and pods
  [cronRunOf, (name) => cronRunOf(podOf(name)).minute,
    [`import-${MINUTE}`, "import-20260915"],
    [`import-${MINUTE - MONTH}`, `import-${MINUTE - MONTH - 1}`],
    [`import-${MINUTE + 60}`, `import-${MINUTE + 61}`],
    [`import-${MINUTE}`, `import${MINUTE}`]],
  [scheduledMs, (name) => scheduledMs(name, cronJob("import")), [`import-${MINUTE}`, `import-eu-${MINUTE}`]],
  [namePatternOf, (name) => namePatternOf(job(name)) && !isGuessedWorkload(job(name)),
    ["import-20260915-1100", "import-20250915-1100"],
    [`import-${MINUTE * 60}`, "import-4915112345"]],
  [namePatternOf, (name) => namePatternOf(job(name, ofHelm)), ["migrate-7", "migrate-orders"]],
  [isGuessedWorkload, (name) => isGuessedWorkload(job(name)),
    ["backup-x7k2p", "backup-mysql"],
    ["a-3fa9c1d", "a-defaced"]],
  [isMadeUp, isMadeUp, ["x7k2", "east"], ["bcdf", "sync"], ["ecbaed", "defacing"]],
  [indexOfPod, (name) => indexOfPod(pod(name)), ["import-3-x7k2p", "import-v3-x7k2p"]],
  [mainContainerOf, isSidecar, ["vault-agent", "reagent"]],
  [isMirroredName, (name) => isMirroredName(name, "sql"), ["library-sql", "mysql"]],

  // Settings
  [isClusterLabel, isClusterLabel, ["k8s_cluster_name", "cluster_ip"], ["kube_cluster", "subcluster"]],
  [scope.namespaceScopeIn, scopeOf,
    ["CLOUD_OPERATOR_WATCH_NAMESPACE", "CLOUD_WATCH_NAMESPACE"],
    ["WATCH_NAMESPACE", "CLOUDWATCH_NAMESPACE"],
    ["WATCH_NAMESPACES", "NO_WATCH_NAMESPACES"],
    ["--watch-namespace", "--watch-namespace-selector"],
    ["--managed-namespaces", "--unmanaged-namespaces"],
    ["--allowed-namespaces", "--disallowed-namespaces"],
    ["--namespace", "--leader-election-namespace"]],
  [scope.namesSelection, scope.namesSelection,
    ["SCOPE_NAMESPACE", "TELESCOPE_NAMESPACE"],
    ["WATCHED_NAMESPACES", "WATCHDOG_NAMESPACE"],
    ["--allow-namespaces", "--swallow-namespace"],
    ["--targetnamespace", "--retargeting-namespace"],
    ["NAMESPACES", "NAMESPACE"]],

  // Programs
  [names.parseName, (name) => names.parseName(name).isOfController,
    ["widget-operator", "widget-cooperator"],
    ["widget-controller", "controller-docs"]],
  [names.parseLeaseName, (name) => names.parseLeaseName(name).stem.join("-") === "widget",
    ["widget-lock", "widget-clock"]],
  [names.distinctWords, (name) => names.distinctWords(name).length === 0, ["manager-3fa9c1d", "manager-facade"]],
  [names.programOfManager, (name) => names.programOfManager(name) === "cert", ["cert-manager-trigger", "certbot"]],
  [names.endsWithWords, (name) => names.endsWithWords(name.split("-"), "manager"), ["alert-manager", "alertmanager"]],
  [names.isNamed, (name) => names.isNamed("widget")(pod(name)), ["widget", "widget-docs"]],
  [names.namedAfter, fits(names.namedAfter("flux")), ["prod-flux-operator", "influx-operator"]],
  [names.hasPart, fits(names.hasPart("capi-machineset")), ["capi-controller-manager", "capi-dashboard"]],
  [names.spellsKind, fits(names.spellsKind("Redis", "redises")),
    ["redis-operator", "redis"],
    ["prod-redis-operator", "redis-backup-operator"]],
  [names.spellsGroup, fits(names.spellsGroup("apps.acme.io", "acme.io")), ["apps-operator", "mobile-apps-operator"]],

  // The fields and conditions of an unknown operator
  [meanings.isPauseKey, meanings.isPauseKey, ["paused", "pauseOnFailure"], ["skip-reconcile", "skip"]],
  [meanings.isReconcileKey, meanings.isReconcileKey, ["managed", "managedDisk"]],
  [meanings.saysPaused, meanings.saysPaused, ["ReconcilePaused", "NotPaused"]],
  [meanings.mentionsError, meanings.mentionsError,
    ["SyncErrors", "NoErrors"],
    ["CompletedWithErrors", "CompletedWithoutErrors"],
    ["NotRetryable", "NotDegraded"],
    ["Failed", "Failover"]],
  [meanings.proseOf, (text) => meanings.mentionsError(meanings.proseOf(text)), ["2 failed", "0 failed"], ["an error occurred", "error-pages is starting"]],
  [meanings.isErrorType, meanings.isErrorType, ["ReconcileError", "ErrorBudgetMet"]],
  [meanings.saysAbsent, meanings.saysAbsent, ["MonitorNotFound", "LookupFailedNotFound"]],
  [meanings.saysOff, meanings.saysOff, ["NotConfigured", "Configured"], ["Stopped", "StoppedWithError"]],
  [meanings.describesHealth, meanings.describesHealth, ["example.com/DatabaseReady", "ready.example.com/Scaled"], ["NodeHealthy", "NodeNotHealthy"]],
  [meanings.isBadIfTrue, meanings.isBadIfTrue, ["NotReady", "NotReadyTolerated"]],
  [meanings.saysDone, meanings.saysDone, ["Ready", "NotReady"], ["Available", "Unavailable"]],
  [meanings.saysWorkerRuns, meanings.saysWorkerRuns, ["Processing=True", "ProcessingAllowed=True"]],
  [meanings.protectsFromDeletion, meanings.protectsFromDeletion,
    ["kubernetes.io/pvc-protection", "dataprotection.example.com/cleanup"]],
  [lastRun.lastRunIn, (key) => lastRun.lastRunIn({ spec: { interval: "1m" }, status: { [key]: CREATED } }),
    ["lastCheckTime", "lastCheckpointTime"],
    ["lastSyncTime", "lastFailedSyncTime"]],
  [nextTimeIn, (key) => nextTimeIn({ status: { [key]: CREATED } }), ["nextRunTime", "nextcloudStartTime"]],
  [unhandledRequestIn, (key) => unhandledRequestIn({ metadata: { annotations: { [key]: CREATED } } }),
    ["reconcile.example.com/requestedAt", "billing.example.com/requestedAt"]],
];

describe.each(RULES.map(([rule, matches, ...pairs]) => ({ rule: rule.name, matches, pairs })))("$rule", (row) => {
  it.each(row.pairs)("matches %s, but not %s", (fitting, innocent) => {
    expect(row.matches(fitting)).toBeTruthy();
    expect(row.matches(innocent)).toBeFalsy();
  });
});

/** The files that read names word by word. */
const OF_WORDS = {
  "controllers/process/names.ts": names,
  "cluster/profiles/last-run.ts": lastRun,
  "cluster/profiles/meanings.ts": meanings,
  "cluster/profiles/namespace-scope.ts": scope,
};

it.each(Object.entries(OF_WORDS))("each function of %s has an innocent name", (_, exported) => {
  const tested = new Set<unknown>(RULES.map(([rule]) => rule));
  expect(Object.entries(exported).flatMap(([name, rule]) => (tested.has(rule) ? [] : name))).toEqual([]);
});

it("no other file reads a name word by word", () => {
  const cwd = join(import.meta.dirname, "../src");
  const readers = globSync("**/*.ts", { cwd }).filter((file) =>
    /(?<!function )\b(?:splitWords|wordSet)\(/.test(readFileSync(join(cwd, file), "utf8")),
  );
  expect(readers.toSorted()).toEqual(Object.keys(OF_WORDS).toSorted());
});
