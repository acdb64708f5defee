import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { ControllersReport } from "../../src/controllers/index.ts";
import { type DoctorResult, examine } from "../../src/cli/doctor/index.ts";
import { genericOwner } from "../../src/cluster/objects/index.ts";
import type { JobsReport } from "../../src/jobs/index.ts";
import { resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { DiscoveryFaults, type GroupFault } from "../library/kube/discovery-faults.ts";
import { FakeTarget } from "./fake-target.ts";
import { type Rig, startSidecar } from "./rig.ts";
import { controllersInCluster } from "../reports/reports.ts";

const MINUTE = 60_000;
const METRICS = "metrics.k8s.io";
const runs = { group: "example.com", version: "v1", kind: "Run", resource: "runs" };
const FAILURES: readonly (readonly ["aggregated" | "per version", GroupFault])[] = [
  ["aggregated", 503],
  ["per version", 401],
  ["per version", 403],
  ["per version", 503],
  ["per version", "silent"],
];

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  cluster.register({ group: METRICS, version: "v1beta1", kind: "PodMetrics", resource: "pods" });
});
afterEach(() => cluster[Symbol.asyncDispose]());

/** No controller reconciles them. */
function addDeployments(): void {
  for (const name of ["a", "b"]) {
    const template = { metadata: { labels: { name } }, spec: { containers: [{ name: "main", image: "web" }] } };
    const spec = { selector: { matchLabels: { name } }, template };
    cluster.objects.create(resources.deployments, { metadata: { namespace: "default", name }, spec });
  }
}

function findingIn({ controllers }: ControllersReport): string | undefined {
  return controllers.find(({ name }) => name === "deployment")?.finding?.check;
}

function controllersOf(sidecar: Rig): Promise<ControllersReport> {
  return sidecar.json<ControllersReport>("/api/v1/controllers");
}

async function checkOnce(faults: DiscoveryFaults): Promise<ControllersReport> {
  const options = { namespaces: [], profiles: [], limit: 5, timeoutMs: 30_000, userAgent: "test" };
  const checking = controllersInCluster({ ...options, cluster: faults.connection, env: { clock: cluster.clock } });
  await cluster.settle({ advance: 6_000 });
  return await checking;
}

async function diagnoses(faults: DiscoveryFaults): Promise<readonly DoctorResult[]> {
  const options = { variables: {}, clock: cluster.clock, signal: new AbortController().signal };
  const found: DoctorResult[] = [];
  const collect = async (): Promise<void> => {
    for await (const one of examine({ ...options, cluster: faults.connection })) found.push(one);
  };
  await Promise.all([collect(), cluster.settle({ advance: 6_000 })]);
  return found;
}

describe("an idle sidecar", () => {
  it("sends two discovery requests a minute for all its parts, whose responses are empty", async () => {
    for (let index = 0; index < 500; index += 1) cluster.register({ ...runs, group: `g${index}.example.com` });
    const faults = new DiscoveryFaults(cluster);
    const target = new FakeTarget(cluster.clock);
    target.store({ group: "absent.example.com", resource: "things", value: "1" });
    await using sidecar = await startSidecar(cluster, {
      cluster: faults.connection,
      namespaces: ["a", "b", "c"],
      discoverOwners: true,
      watchResources: [runs],
      targets: [target.as("operator")],
    });
    await sidecar.get("status", "/");
    await cluster.settle({ advance: 5.5 * MINUTE });
    const unchanged = Array.from({ length: 5 }, () => ["/api 304", "/apis 304"]).flat();
    expect(faults.requests).toEqual(["/api 200", "/apis 200", ...unchanged]);
  });
});

describe.each(FAILURES)("a group that fails (%s, %s)", (form, fault) => {
  function failing(group: string): DiscoveryFaults {
    const faults = new DiscoveryFaults(cluster, form);
    faults.groups.set(group, fault);
    return faults;
  }

  it("is only named if no check needs it", async () => {
    await using sidecar = await startSidecar(cluster, { cluster: failing(METRICS).connection });
    await cluster.settle({ advance: 5 * MINUTE });
    expect((await controllersOf(sidecar)).unread).toMatchObject([{ what: `${METRICS}/v1beta1`, required: false }]);
    expect((await sidecar.json<JobsReport>("/api/v1/jobs")).unread).toEqual([]);
    expect((await sidecar.get("status", "/")).body).toContain("Nothing is stuck");
    expect(sidecar.lines.filter(({ level }) => level !== "info")).toMatchObject([
      { message: "Skipping unavailable API versions" },
    ]);
  });

  it("hides no finding of another group from a command", async () => {
    addDeployments();
    await cluster.settle({ advance: 10 * MINUTE });
    const report = await checkOnce(failing(METRICS));
    expect(findingIn(report)).toBe("no-answer");
    expect(report.unread).toMatchObject([{ what: `${METRICS}/v1beta1`, required: false }]);
  });

  it("is required input of a command if it has a profile", async () => {
    // The command would watch the new namespace for a write loop.
    await cluster.settle({ advance: MINUTE });
    expect((await checkOnce(failing("apps"))).unread).toMatchObject([{ what: "apps/v1", required: true }]);
  });

  it("is required input if it has an owner type that the user named", async () => {
    cluster.register(runs);
    const faults = failing(runs.group);
    const ownerRules = [genericOwner({ ...runs, namespaced: true })];
    await using sidecar = await startSidecar(cluster, { cluster: faults.connection, ownerRules });
    const unread = async (): Promise<unknown> => (await sidecar.json<JobsReport>("/api/v1/jobs")).unread;
    await cluster.settle({ advance: 10_000 });
    expect(await unread()).toMatchObject([{ what: "runs.example.com", required: true }]);
    faults.groups.clear();
    await cluster.settle({ advance: 2 * MINUTE });
    expect(await unread()).toEqual([]);
  });

  it("keeps its findings in a sidecar", async () => {
    addDeployments();
    const faults = new DiscoveryFaults(cluster, form);
    await using sidecar = await startSidecar(cluster, { cluster: faults.connection });
    faults.groups.set("apps", fault);
    await cluster.settle({ advance: 15 * MINUTE });
    const report = await controllersOf(sidecar);
    expect(findingIn(report)).toBe("no-answer");
    expect(report).toMatchObject({ notes: [], unread: [{ what: "apps/v1", required: false }] });
  });

  it.each([
    [METRICS, true],
    ["apps", false],
    ["batch", false],
  ])("is named once by doctor, which continues: %s", async (group, ok) => {
    const found = await diagnoses(failing(group));
    const named = found.filter((one) => !one.ok || one.message.includes(`${group}/`));
    expect(named).toMatchObject([{ check: "api", ok }]);
    expect(found.map(({ message }) => message)).toContain("can list and watch jobs.batch in all namespaces");
  });
});

describe("a group that the API server omits", () => {
  it.each([
    { minutes: 2, finding: "no-answer", watches: 1 },
    { minutes: 3, finding: undefined, watches: 0 },
  ])("has the finding $finding after $minutes discoveries", async ({ minutes, finding, watches }) => {
    addDeployments();
    const faults = new DiscoveryFaults(cluster);
    await using sidecar = await startSidecar(cluster, { cluster: faults.connection });
    await cluster.settle({ advance: 10.5 * MINUTE });
    faults.groups.set("apps", "omitted");
    await cluster.settle({ advance: minutes * MINUTE });
    expect(findingIn(await controllersOf(sidecar))).toBe(finding);
    expect(cluster.openWatches(resources.deployments)).toBe(watches);
  });
});
