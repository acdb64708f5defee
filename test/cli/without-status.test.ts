// What the commands say about objects in a dump whose status was cut off.
import { describe, expect, it } from "vitest";
import type { ControllersReport } from "../../src/controllers/index.ts";
import type { JobsReport } from "../../src/jobs/index.ts";
import { memoryTerminal } from "./memory-terminal.ts";
import { runCommand } from "./run-command.ts";

const CREATED = "2026-01-02T03:00:00Z";
const TRACKING = "batch.kubernetes.io/job-tracking";
const spec = { restartPolicy: "Never", containers: [{ name: "main", image: "busybox" }] };

function ask(items: readonly object[], ...argv: string[]) {
  const terminal = memoryTerminal({}, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  return runCommand([...argv, "-f", "-", "--at", "2026-01-02T05:00:00Z"], terminal);
}

function metadata(name: string, more: object): object {
  return { name, namespace: "ml", uid: `uid-of-${name}`, resourceVersion: "1", creationTimestamp: CREATED, ...more };
}

function deleted(...finalizers: string[]): object {
  return { deletionTimestamp: CREATED, finalizers };
}

function job(more: object = {}): object {
  return { apiVersion: "batch/v1", kind: "Job", metadata: metadata("load", more), spec: { template: { spec } } };
}

function pod(more: object = {}): object {
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "Job", name: "load", uid: "uid-of-load", controller: true }];
  return { apiVersion: "v1", kind: "Pod", metadata: metadata("load-x", { ownerReferences, ...more }), spec };
}

const cronJob = {
  apiVersion: "batch/v1",
  kind: "CronJob",
  metadata: metadata("often", {}),
  spec: { schedule: "* * * * *" },
};
const conditions = [{ type: "Complete", status: "True", lastTransitionTime: CREATED }];
const finished = { ...job(), status: { conditions } };
const running = { ...job(), status: { active: 1, startTime: CREATED } };

it.each<[name: string, items: object[], checks: string[], lacksJobs?: boolean]>([
  ["a pod that its Job finalizer keeps", [pod(deleted(TRACKING))], ["tracking-finalizer"], true],
  ["such a pod of a finished Job", [finished, pod(deleted(TRACKING))], ["tracking-finalizer"]],
  ["such a pod of a running Job", [running, pod(deleted(TRACKING))], []],
  ["a pod that is not deleted", [pod({ finalizers: [TRACKING] })], []],
  ["a pod that outlasts its grace period", [pod(deleted())], ["pod-not-terminating"], true],
  ["a pod that may have ended", [pod(deleted("example.com/keep"))], []],
  ["a Job that a finalizer keeps", [job(deleted("example.com/keep"))], ["job-deletion-blocked"]],
  ["a Job that the garbage collector keeps", [job(deleted("orphan"))], ["orphan-finalizer"]],
  ["a Job that is not deleted", [job({ finalizers: ["example.com/keep"] })], []],
  ["a CronJob", [cronJob], []],
])("%s has the findings that its metadata proves, and no all-clear", async (_, items, checks, lacksJobs = false) => {
  const { code, out } = await ask(items, "jobs", "-o", "json", "--exit-code");
  const { findings, unread, healthy } = JSON.parse(out) as JobsReport;
  expect(findings.map(({ check }) => check)).toEqual(checks);
  const messages = unread.filter(({ required }) => required).map(({ message }) => message);
  const ofJobs = lacksJobs ? [expect.stringContaining("there are no Jobs")] : [];
  expect(messages).toEqual([expect.stringContaining("no status"), ...ofJobs]);
  expect([code, healthy]).toEqual([checks.length > 0 ? 10 : 1, 0]);
});

it.each(["load", "pod/load-x", "cronjob/often"])("jobs %s finds the object, and cannot tell", async (name) => {
  const items = [job(), pod(), cronJob];
  expect(await ask(items, "jobs", name)).toMatchObject({ code: 0, out: expect.stringContaining("Cannot determine") });
  expect((await ask(items, "jobs", name, "--exit-code")).code).toBe(1);
});

it.each(["cronjobs", "controllers"])("%s reports on such objects", async (command) => {
  expect((await ask([job(), pod(), cronJob], command)).code).toBe(0);
});

it.each([
  ["before", [job(), finished]],
  ["after", [finished, job()]],
])("a cut copy %s a whole one does not replace it", async (_, items) => {
  const { jobs } = JSON.parse((await ask(items, "jobs", "load", "-o", "json")).out) as JobsReport;
  expect(jobs).toMatchObject([{ pods: { active: 0 } }]);
});

describe("a run of a CronJob", () => {
  const ownerReferences = [
    { apiVersion: "batch/v1", kind: "CronJob", name: "often", uid: "uid-of-often", controller: true },
  ];
  const cut = job({ ownerReferences });
  const lastScheduleTime = "2026-01-02T04:00:00Z";
  const hourly = (spec: object, status: object): object => ({
    ...cronJob,
    spec: { schedule: "0 * * * *", ...spec },
    status: { lastScheduleTime, ...status },
  });
  const listing = (name: string): object =>
    hourly(
      { schedule: "0,30 * * * *", concurrencyPolicy: "Forbid" },
      { active: [{ name, namespace: "ml", uid: `uid-of-${name}` }] },
    );
  const withoutHistory = hourly({ failedJobsHistoryLimit: 0 }, {});

  it.each([
    ["is not gone", [listing("load"), cut], "stale-active-jobs", false],
    [
      "is gone if the dump lacks it",
      [listing("load"), job({ name: "other", uid: "other" })],
      "stale-active-jobs",
      true,
    ],
    ["does not hide that another one is gone", [listing("gone"), cut], "stale-active-jobs", true],
    ["may have succeeded", [withoutHistory, cut], "no-success", false],
    ["has not succeeded if it has another owner", [withoutHistory, job()], "no-success", true],
  ])("%s", async (_, items, check, isFound) => {
    const { code, out } = await ask(items, "jobs", "-o", "json", "--all", "--exit-code");
    const { findings } = JSON.parse(out) as JobsReport;
    expect(findings.some((finding) => finding.check === check)).toBe(isFound);
    expect(code).not.toBe(0);
  });

  it("is not evidence against the CronJob controller", async () => {
    const owner = listing("load");
    const findingOf = async (run: object): Promise<unknown> => {
      const { controllers } = await askControllers([owner, run]);
      return controllers.find(({ name }) => name === "cronjob")?.finding;
    };
    expect(await findingOf(cut)).toBeNull();
    expect(await findingOf({ ...cut, status: { conditions } })).toMatchObject({ check: "no-answer" });
  });
});

async function askControllers(items: readonly object[]): Promise<ControllersReport & { code: number }> {
  const { code, out } = await ask(items, "controllers", "-o", "json", "--exit-code");
  return { ...(JSON.parse(out) as ControllersReport), code };
}

describe.each([
  ["without a profile", "karpenter.sh/v1", "NodeClaim", "karpenter.sh/termination"],
  ["with a profile", "kustomize.toolkit.fluxcd.io/v1", "Kustomization", "finalizers.fluxcd.io"],
])("a custom resource %s", (_, apiVersion, kind, finalizer) => {
  const managedFields = [{ manager: "operator", subresource: "status", time: CREATED, fieldsV1: { "f:status": {} } }];
  const cut = (name: string, more: object = {}): object => ({
    apiVersion,
    kind,
    metadata: metadata(name, { generation: 2, managedFields, ...more }),
    spec: {},
  });
  const whole = (name: string, more: object = {}): object => ({
    ...cut(name, more),
    status: { observedGeneration: 2 },
  });

  it.each([
    ["that a finalizer keeps is reported", [cut("a", deleted(finalizer))]],
    ["does not hide the problem of another one", [whole("a", deleted(finalizer)), cut("b")]],
  ])("%s", async (_title, items) => {
    const { code, failingObjects, unread } = await askControllers(items);
    expect(failingObjects).toMatchObject([{ name: "a", reason: "DeletionWaiting", state: "warning" }]);
    expect([code, unread.some(({ required }) => required)]).toEqual([10, true]);
  });

  it.each([
    ["that is not deleted", cut("a", { finalizers: [finalizer] })],
    ["that was just deleted", cut("a", { ...deleted(finalizer), deletionTimestamp: "2026-01-02T04:20:00Z" })],
  ])("%s waits for no reconcile, and gets no all-clear", async (_title, object) => {
    const { code, controllers } = await askControllers([object, whole("b")]);
    expect(controllers).toMatchObject([{ status: "unknown", waiting: 0 }]);
    expect(code).toBe(1);
  });
});

it("an owner whose workload lacks its status does not seem to own none", async () => {
  const type = { apiVersion: "example.com/v1", kind: "Site" };
  const site = (name: string, creationTimestamp = CREATED): object => ({
    ...type,
    metadata: metadata(name, { generation: 1, creationTimestamp }),
    spec: {},
  });
  const workload = (name: string, status?: object): object => ({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: metadata(name, {
      ownerReferences: [{ ...type, name, uid: `uid-of-${name}`, controller: true }],
      uid: name,
    }),
    spec: { replicas: 0 },
    status,
  });
  const items = [site("a"), site("b"), site("c", "2026-01-02T03:10:00Z"), workload("a", {}), workload("b", {})];
  const waiting = async (...more: object[]): Promise<readonly string[]> => {
    const { controllers } = await askControllers([...items, ...more]);
    return controllers
      .flatMap(({ waitingObjects }) => waitingObjects)
      .flatMap(({ kind, name }) => (kind === "Site" ? name : []));
  };
  expect(await waiting()).toEqual(["c"]);
  expect(await waiting(workload("c"))).toEqual([]);
});

it("a type whose only status was cut is unreadable, and not one without a status", async () => {
  const managedFields = [{ manager: "operator", subresource: "status", fieldsV1: { "f:status": {} } }];
  const type = { apiVersion: "example.com/v1", kind: "Site" };
  const site = (name: string, more: object): object => ({ ...type, metadata: metadata(name, more) });
  const { unchecked } = await askControllers([finished, site("cut", { managedFields }), site("new", {})]);
  expect(unchecked).toMatchObject([{ type: "sites.example.com", reason: "unreadable" }]);
});
