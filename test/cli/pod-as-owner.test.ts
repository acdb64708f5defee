// What `stalewatch jobs pod/NAME` says about a pod that owns a Job.
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { JobsReport } from "../../src/jobs/index.ts";
import { resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { startSidecar } from "../sidecar/rig.ts";
import { fileOf, folderOf } from "../cluster/sources/files.ts";
import { dump } from "./sources/sources.ts";
import { stalewatch } from "./run-command.ts";

const spec = { restartPolicy: "Never", containers: [{ name: "main", image: "busybox" }] };
const OWNED = {
  owners: [{ kind: "Pod", namespace: "default", name: "launcher" }],
  jobs: [{ name: "load", state: "failed" }],
  findings: [{ check: "job-failed", object: { name: "load" } }],
};

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start({ http: true });
});
afterEach(() => cluster[Symbol.asyncDispose]());

function addPod(name: string): void {
  cluster.objects.create(resources.pods, { metadata: { name }, spec, status: { phase: "Succeeded" } });
}

function addJob(name: string, pod: string, type: "Failed" | "Complete"): void {
  const uid = cluster.objects.list(resources.pods).find(({ metadata }) => metadata.name === pod)?.metadata.uid;
  const ownerReferences = [{ apiVersion: "v1", kind: "Pod", name: pod, uid: uid ?? "gone", controller: true }];
  const conditions = [{ type, status: "True", lastTransitionTime: new Date(cluster.clock.now()).toISOString() }];
  const job = { metadata: { name, ownerReferences }, spec: { template: { spec } }, status: { conditions } };
  cluster.objects.create(resources.jobs, job);
}

function live(): readonly string[] {
  return ["--kubeconfig", fileOf(cluster.kubeconfig())];
}

async function ask(name: string, source: readonly string[]): Promise<{ code: number; page: string; json: JobsReport }> {
  const page = await stalewatch("jobs", name, "--exit-code", ...source);
  const json = await stalewatch("jobs", name, "-o", "json", ...source);
  return { code: page.code, page: page.out, json: JSON.parse(json.out) as JobsReport };
}

describe.each([
  ["a cluster", live],
  ["a dump", () => ["-f", dump(cluster)]],
])("in %s", (_, source) => {
  it.each(["pod/launcher", "po/launcher"])("%s shows the pod and its failed Job", async (name) => {
    addPod("launcher");
    addJob("load", "launcher", "Failed");
    const { code, page, json } = await ask(name, source());
    expect(json).toMatchObject({ ...OWNED, pods: [{ name: "launcher", phase: "Succeeded" }] });
    expect(page).toMatch(/Phase: +Succeeded\n[^]*Jobs:\n +load +failed[^]*Job load has failed/);
    expect(code).toBe(10);
  });

  it("the failed Job of another pod does not count", async () => {
    addPod("launcher");
    addPod("other");
    addJob("load", "launcher", "Complete");
    addJob("foreign", "other", "Failed");
    const { code, page, json } = await ask("pod/launcher", source());
    expect(json).toMatchObject({ jobs: [{ name: "load" }], findings: [] });
    expect(page).toContain("No problem found.");
    expect(code).toBe(0);
  });
});

it("shows the Jobs of a pod that the dump lacks", async () => {
  addPod("launcher");
  addJob("load", "launcher", "Failed");
  const job = { ...cluster.objects.list(resources.jobs)[0], apiVersion: "batch/v1", kind: "Job" };
  const { code, page, json } = await ask("pod/launcher", ["-f", folderOf({ "job.json": JSON.stringify(job) })]);
  expect(json).toMatchObject({ ...OWNED, pods: [] });
  expect(page).toMatch(/Kind: +Pod\nJobs:\n +load +failed/);
  expect(code).toBe(10);
});

it("shows the Jobs to a user who may not list pods", async () => {
  addPod("launcher");
  addJob("load", "launcher", "Failed");
  cluster.forbid({ resource: "pods" });
  expect(await ask("pod/launcher", live())).toMatchObject({ code: 10, json: OWNED });
});

it("shows the pod to a user who may not list Jobs, and says what it lacks", async () => {
  addPod("launcher");
  cluster.forbid({ resource: "jobs" });
  const { code, page, json } = await ask("pod/launcher", live());
  expect(json).toMatchObject({ pods: [{ name: "launcher" }], unread: [{ what: "jobs.batch", required: false }] });
  expect(page).toMatch(/No problem found\.\n[^]*jobs\.batch/);
  expect(code).toBe(0);
});

it.each(["pod/launcher", "po/launcher"])("a sidecar shows the Jobs of %s", async (name) => {
  addPod("launcher");
  addJob("load", "launcher", "Failed");
  await using sidecar = await startSidecar(cluster);
  const source = [`--sidecar=${sidecar.urls.status}`];
  await expect.poll(() => ask(name, source), { timeout: 10_000 }).toMatchObject({ code: 10, json: OWNED });
});
