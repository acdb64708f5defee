import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { allProfiles, profiledType, profileFor, type Profile } from "../../../src/cluster/profiles/index.ts";
import { trials } from "../../trials.ts";

const WIDGET = { group: "example.com", version: "v1", kind: "Widget", resource: "widgets", namespaced: true };

/** Reads `Type=Status/Reason@generation`. */
function conditions(...texts: string[]) {
  return texts.map((text) => {
    const [, type, status, reason, generation] = /^(.+?)=(\w+)(?:\/([^@]+))?(?:@(\d))?$/.exec(text)!;
    return { type, status, reason, observedGeneration: generation && Number(generation) };
  });
}

const having = (...texts: string[]) => ({ conditions: conditions(...texts) });
const saying = (text: string, message: string) => ({ conditions: [{ ...conditions(text)[0], message }] });

const at = (type: string, day: number) => ({ type, lastTransitionTime: `2026-01-0${day}T00:00:00Z` });
const saved = (day: number) => ({ ...at("Saved", day), status: "True" });
const unsaved = (day: number) => ({ ...at("Saved", day), status: "False", reason: "UploadFailed" });

function digestOf(
  status: unknown,
  spec = {},
  type = WIDGET,
  profile: Profile | undefined = profileFor(allProfiles(), type),
) {
  return profiledType(type, profile).digestOf({ metadata: { name: "a", uid: "a", generation: 2 }, spec, status }, []);
}

describe("a custom object", () => {
  // Each failing status has a healthy twin.
  // prettier-ignore
  it.each<[string, unknown, unknown]>([
    ["NotFound", having("Ready=False/NotFound"), having("Ready=False/Provisioning")],
    ["Error", having("secrets.example.com/ReadyToSync=False/Error"), having("secrets.example.com/ReadyToSync=True/OK")],
    ["NotDatabaseReady", having("DatabaseReady=False"), having("Ready=True", "DatabaseReady=False")],
    ["NoBackend", having("BackupReady=False/NoBackend"), having("BackupReady=False/NotConfigured")],
    ["Stalled", having("Stalled=True"), having("Stalled=False/RetryFailed")],
    ["NotReady", having("NotReady=True"), having("NotReady=True/Creating")],
    ["ErrorOccurred", having("ErrorOccurred=True"), having("ErrorReportingEnabled=True")],
    ["ApplyFailed", having("FolderUpToDate=False/ApplyFailed"), having("Autoscaled=False/ScalerNotFound")],
    ["ReconcileError", having("Ready=True", "Synced=False/ReconcileError"), having("Ready=True", "Synced=True")],
    ["ProgressDeadlineExceeded", having("Available=True", "Progressing=False/ProgressDeadlineExceeded"), having("Available=True", "Progressing=False/AsExpected")],
    ["SyncFailed", having("Ready=True@2", "Synced=False/SyncFailed@2"), having("Ready=True@2", "Synced=False/SyncFailed@1")],
    ["BackendNotFound", { parents: [having("Accepted=True", "ResolvedRefs=False/BackendNotFound")] }, { history: [having("Ready=False/Failed")] }],
    ["PortInUse", { listeners: [having("Conflicted=True/PortInUse")] }, { listeners: [having("Conflicted=False/NoConflicts", "Programmed=False/Pending")] }],
    ["Failed", { phase: "Failed" }, { phase: "Running", nodes: { first: { phase: "Failed" } } }],
    ["UpdateFailed", { clusterStatus: "UpdateFailed" }, { lastBackupStatus: "Failed" }],
    ["Degraded", { health: { status: "Degraded" } }, { health: { status: "Missing" } }],
    ["red", { phase: "Ready", health: "red" }, { phase: "Ready", health: "yellow" }],
    ["Error", { failureMessage: "no capacity" }, { failureMessage: "", lastError: "no capacity" }],
    ["Error", { error: { message: "no snapshot class" } }, { error: {} }],
    ["SomePodsNotReady", having("Available=Degraded/SomePodsNotReady"), having("Available=True")],
    ["Unhealthy", { healthy: false }, { healthy: true }],
    ["NoGuest", having("Ready=False/NoGuest"), { ...having("Ready=False/NoGuest"), printableStatus: "Stopped" }],
    ["NotReady", having("Ready=False/cannot reach https://db, again"), having("Ready=Unknown/Progressing")],
    ["Denied", { conditions: { Ready: { status: false, reason: "Denied" } } }, { conditions: { Ready: "True" } }],
    ["Failed", "Failed", "Ready"],
    ["ClusterIsNotReady", having("Ready=False/ClusterIsNotReady", "db.io/hibernation=False"), having("Ready=False/ClusterIsNotReady", "db.io/hibernation=True")],
    ["NameTaken", having("Established=False/NameTaken"), having("Established=False/InactiveResource")],
    ["NoPods", having("Ready=False/NoPods"), having("Ready=False/NoTraffic")],
    ["NotBackendAvailable", having("BackendAvailable=False"), having("UpdateAvailable=False")],
    ["NotReady", { phase: "Bound", ...having("Ready=False") }, { phase: "WaitForFirstConsumer", ...having("Ready=False") }],
    ["CheckFailed", having("Installed=False/CheckFailed"), { conditions: [{ phase: "Failed", reason: "CheckFailed" }, { phase: "Succeeded" }] }],
    ["Pending", saying("Synced=False/Pending", "failed to log in"), saying("Synced=False/Pending", "waiting for shop/error-pages")],
    ["SyncSkipped", saying("Synced=False/SyncSkipped", "access denied"), saying("Synced=False/SyncSkipped", "target not found")],
    ["LastBackupFailed", having("Ready=True", "LastBackupSucceeded=False/LastBackupFailed"), having("Ready=True", "MonitorReady=False/MonitorNotFound")],
    ["ComparisonError", { conditions: [{ type: "ComparisonError" }] }, { conditions: [{ type: "OrphanedResourceWarning" }] }],
    ["Failed", { conditions: [at("Succeeded", 1), at("Failed", 2)] }, { conditions: [at("Failed", 1), at("Succeeded", 2)] }],
    ["Denied", { policy: { webhooks: [{ main: having("Configured=False/Denied") }] } }, { policy: { lastAttempt: having("Configured=False/Denied") } }],
    ["Denied", { targetClusters: [having("Configured=False/Denied")] }, { deprecated: { v1beta1: having("Configured=False/Denied") } }],
    ["UploadFailed", { conditions: [...conditions("Ready=True"), saved(1), unsaved(2)] }, { conditions: [...conditions("Ready=True"), unsaved(1), saved(2)] }],
    ["Down", { phase: "Stopped", ...saying("Ready=False/Down", "disk error") }, { phase: "Stopped", ...saying("Ready=False/Down", "stopped by a user") }],
  ])("fails with %s if its status is %j, but not if it is %j", (reason, failing, healthy) => {
    expect(digestOf(failing)).toMatchObject({ fault: { reason } });
    expect(digestOf(healthy)).toMatchObject({ state: "active" });
    expect(digestOf(healthy).fault).toBeUndefined();
  });

  it.each([{ replicas: 0 }, { running: false }, { suspend: true }, { stopped: true }, { shutdown: true }])(
    "isn't expected to be ready with %j",
    (spec) => {
      expect(digestOf(having("Ready=False/NoPods"), spec).fault).toBeUndefined();
    },
  );

  it("fails by the conventions beside a built-in profile, but only by a user's own test", () => {
    const certificate = { ...WIDGET, group: "cert-manager.io", kind: "Certificate", resource: "certificates" };
    const status = having("Ready=False/ConfigError@2");
    expect(digestOf(status, {}, certificate).fault?.reason).toBe("ConfigError");
    const profile = { ...WIDGET, failing: ["status.broken"] };
    expect(digestOf(status, {}, WIDGET, profile).fault).toBeUndefined();
    expect(digestOf({ broken: true }, {}, WIDGET, profile).fault?.reason).toBe("Failing");
  });

  it.each([
    ["failing", having("Ready=False/NoPods")],
    ["failing", having("Ready=True", "Stalled=True")],
    ["failing", { phase: "Failed" }],
    ["active", having("LastBackupSucceeded=False/Failed")],
    ["active", { parents: [having("ResolvedRefs=False/BackendNotFound")] }],
  ])("has a fault, and is %s for the controller checks, with the status %j", (state, status) => {
    expect(digestOf(status)).toMatchObject({ state, fault: expect.anything() });
  });

  it.each([
    { failureReason: "the text", message: "another" },
    { failureReason: "Denied", failureMessage: "the text" },
    { validationErrors: ["the text"], lastErrors: ["another"] },
    { applicationState: { errorMessage: "the text" }, lastState: { error: "another" } },
    { reason: "the text" },
  ])("has the failure's text in %j", (status) => {
    expect(digestOf({ phase: "Failed", ...status }).failure).toBe("the text");
  });

  it("may have a status of any depth or width", () => {
    const failed = having("Configured=False/Denied");
    const deep = Array.from({ length: 50_000 }).reduce((inner) => ({ part: [inner] }), failed);
    expect(digestOf(deep).fault?.reason).toBe("Denied");
    const wide = { parts: [...Array.from({ length: 200_000 }, () => ({})), failed] };
    expect(digestOf(wide).fault?.reason).toBe("Denied");
  });

  it("is unreadable if its status is a list", () => {
    expect([[{ phase: "Failed" }], []].map((status) => digestOf(status).isStatusUnreadable)).toEqual([true, undefined]);
  });

  it("may have any value as a condition's generation", () => {
    const status = { conditions: [{ type: "Ready", status: "False", observedGeneration: { toString: 1 } }] };
    expect(digestOf(status).fault?.reason).toBe("NotReady");
  });

  it("may have a status of any shape", async () => {
    const key = fc.constantFrom(
      "conditions",
      "phase",
      "parents",
      "type",
      "status",
      "reason",
      "lastTransitionTime",
      "error",
    );
    const { value } = fc.letrec((tie) => ({
      value: fc.oneof(
        { maxDepth: 4 },
        fc.constantFrom<unknown>(null, 0, true, "Ready", "False", "Failed", "soon"),
        fc.array(tie("value"), { maxLength: 3 }),
        fc.dictionary(key, tie("value")),
      ),
    }));
    await fc.assert(
      fc.property(value, (status) => /^[\w-]+$/.test(digestOf(status).fault?.reason ?? "None")),
      { numRuns: trials({ quick: 300, full: 5_000 }) },
    );
  });
});
