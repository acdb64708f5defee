// Each test of a name has real names that must match, and real names that only look alike.
import { describe, expect, it } from "vitest";
import { namedAfter, parseName, spellsGroup, spellsKind } from "../../../src/controllers/process/names.ts";
import { namePatternOf } from "../../../src/cluster/objects/index.ts";
import {
  isErrorType,
  isPauseKey,
  isReconcileKey,
  mentionsError,
  protectsFromDeletion,
  saysDone,
  saysPaused,
} from "../../../src/cluster/profiles/meanings.ts";
import type { Job } from "../../../src/library/kube/index.ts";
import { reportOf, deployment, lease } from "../small-dumps.ts";

const fits = (test: ReturnType<typeof namedAfter>) => (name: string) => test.fits(parseName(name));
const isRandom = (name: string): boolean => namePatternOf({ metadata: { name } } as Job) !== undefined;

describe.each<[string, (name: string) => boolean, string, string]>([
  [
    "a key that pauses",
    isPauseKey,
    "paused suspend skip-reconcile pause-reconciliation reconcile-paused isPaused",
    "pauseImage autoPause pauseDuration paused-replicas suspendAfter skip disable-webhook skipTLSVerify unpaused",
  ],
  [
    "a key that turns reconciles off",
    isReconcileKey,
    "managed reconcile reconciliationLoop",
    "managed-by self-managed managedDisk reconcile-interval auto-reconcile-secrets",
  ],
  ["a pause", saysPaused, "Paused ReconcilePaused Suspended", "NotPaused Unpaused PausedReplicasSet NotSuspended"],
  [
    "an error",
    mentionsError,
    "ReconciliationFailed ArtifactNotFound ReconcileError InvalidSpec",
    "Failover FailoverInProgress Failsafe Mirrored Terror Invalidated",
  ],
  [
    "a condition that is bad",
    isErrorType,
    "ReconcileError FailedCreate Stalled Degraded",
    "FailoverReady FailureDomainsReady NoErrors ErrorPagesConfigured RetryPolicyAccepted",
  ],
  [
    "finished work",
    saysDone,
    "NewReplicaSetAvailable AsExpected ReconcileComplete",
    "Unavailable Incomplete NotReady AlreadyRunning Unexpected Abandoned",
  ],
  [
    "a protecting finalizer",
    protectsFromDeletion,
    "kubernetes.io/pvc-protection kueue.x-k8s.io/resource-in-use",
    "dataprotection.kubeblocks.io/finalizer example.com/plugin-user finalizers.fluxcd.io",
  ],
  [
    "the kind Alertmanager",
    fits(spellsKind("Alertmanager", "alertmanagers")),
    "alertmanager-operator",
    "alertmanager-main alertmanager alert-manager-ui",
  ],
  [
    "the kind Cluster",
    fits(spellsKind("Cluster", "clusters")),
    "cluster-operator",
    "cluster-autoscaler cluster-monitoring-operator vcluster-operator",
  ],
  [
    "the group longhorn.io",
    fits(spellsGroup("longhorn.io", "longhorn.io")),
    "longhorn-manager longhorn",
    "longhorn-ui longhorn-driver-deployer longhorn-csi-plugin",
  ],
  [
    "the field manager PrometheusOperator",
    fits(namedAfter("PrometheusOperator")),
    "prometheus-operator kube-prometheus-operator",
    "prometheus-k8s prometheus-adapter prometheus-operator-admission-webhook",
  ],
  [
    "a random end of the name of a Job",
    isRandom,
    "report-x7k2p sync-3f9a1c7 run-0b6c1f0e-52f1-4c3a-9d57-3e1f6a7b8c9d",
    "backup-mysql shard-2 backfill-20260914 x7k2p import-decaded",
  ],
])("%s", (_, matches, right, alike) => {
  it.each(right.split(" "))("is %s", (name) => expect(matches(name)).toBe(true));
  it.each(alike.split(" "))("is not %s", (name) => expect(matches(name)).toBe(false));
});

it.each([
  ["billing-6f8d9c7b5-x2x4z_0b6c1f0e", true],
  ["billing-6f8d9c7b5-x2x4z-external-controller", true],
  ["billing-api-6f8d9c7b5-x2x4z_0b6c1f0e", false],
  ["billing-worker-1_0b6c1f0e", false],
  ["ip-10-0-12-345_0b6c1f0e", false],
])("the holder %s is a pod of the Deployment billing: %s", async (holder, isPod) => {
  const { controllers } = await reportOf([deployment("billing"), lease("ops/86f835c3.vendor.io", holder, "20m")]);
  expect(controllers.some(({ name }) => name === "billing")).toBe(isPod);
});

it("no name spells the kind Operator", () => {
  expect(spellsKind("Operator", "operators").fits(parseName("spark-operator-controller"))).toBe(false);
});
