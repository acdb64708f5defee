// Every command has one of three conclusions, whatever is missing from its input and wherever its output goes.
import type { RequestListener, ServerResponse } from "node:http";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { report as reportTrial } from "../../src/cli/race/report.ts";
import { systemClock } from "../../src/library/base/index.ts";
import { apiVersionOf, type Resource, resources } from "../../src/library/kube/index.ts";
import { SecretValues } from "../../src/race/local/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { addOperator, refusedLine, registerRoles } from "../cluster/logs/operators.ts";
import { fileOf } from "../cluster/sources/files.ts";
import { kubeconfigText } from "../library/kube/temporary-files.ts";
import { fakePrometheus } from "../tune/fake-prometheus.ts";
import { scrapes } from "../tune/scrapes.ts";
import { type MemoryTerminal, memoryTerminal } from "./memory-terminal.ts";
import { type Result, runCommand } from "./run-command.ts";
import { forward, serve } from "./serve.ts";

const { cronJobs, deployments, jobs, leases, pods } = resources;
const HOUR = 3_600_000;
const SECRET = "Zq7x9Lm2Vt4k";
/** The real time, even while a test shifts `Date.now`. */
const trueNow = (): number => Math.round(performance.timeOrigin + performance.now());

let cluster: EmbeddedCluster;
let operatorPod: string;
/** How long before the command the cluster's objects are written. */
let ageMs: number;

/** Everything is healthy: an operator, a finished Job, and a CronJob whose run is active. */
beforeEach(async () => {
  ageMs = HOUR;
  const clock = { ...systemClock, now: () => trueNow() - ageMs };
  cluster = await EmbeddedCluster.start({ http: true, clock, garbageCollector: false });
  registerRoles(cluster);
  operatorPod = addOperator(cluster, "shop").pod;
  const renewTime = new Date(trueNow()).toISOString();
  const lease = { holderIdentity: "a", leaseDurationSeconds: 300, renewTime };
  cluster.objects.create(leases, {
    metadata: { name: "kube-controller-manager", namespace: "kube-system" },
    spec: lease,
  });
  const conditions = [{ type: "Complete", status: "True", lastTransitionTime: time() }];
  cluster.objects.create(jobs, {
    metadata: { name: "seed", namespace: "shop" },
    spec: {},
    status: { succeeded: 1, conditions },
  });
  ageMs = 60_000;
  const spec = { schedule: "@every 24h", jobTemplate: { spec: {} } };
  const { uid } = cluster.objects.create(cronJobs, { metadata: { name: "backup", namespace: "shop" }, spec }).metadata;
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name: "backup", uid, controller: true }];
  const job = addJob("backup-1", { running: { startedAt: time() } }, { ownerReferences });
  cluster.objects.patch(cronJobs, "shop/backup", { status: { lastScheduleTime: time(), active: [job] } });
});
afterEach(() => cluster[Symbol.asyncDispose]());

function time(): string {
  return `${new Date(cluster.clock.now()).toISOString().slice(0, 19)}Z`;
}

function addJob(name: string, state: object, metadata: object = {}, container: object = {}) {
  const hasFailed = "terminated" in state;
  const failure = { type: "Failed", status: "True", reason: "BackoffLimitExceeded", lastTransitionTime: time() };
  const status = { startTime: time(), ...(hasFailed ? { failed: 1, conditions: [failure] } : { active: 1 }) };
  const { uid } = cluster.objects.create(jobs, {
    metadata: { name, namespace: "shop", ...metadata },
    spec: {},
    status,
  }).metadata;
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "Job", name, uid, controller: true }];
  const phase = hasFailed ? "Failed" : "running" in state ? "Running" : "Pending";
  cluster.objects.create(pods, {
    metadata: {
      name: `${name}-x`,
      namespace: "shop",
      labels: { "batch.kubernetes.io/job-name": name },
      ownerReferences,
    },
    spec: { nodeName: "node", containers: [{ name: "main", ...container }] },
    status: { phase, startTime: time(), containerStatuses: [{ name: "main", state }] },
  });
  return { name, uid };
}

function refuse(response: ServerResponse, code: number, reason: string): void {
  const status = { kind: "Status", status: "Failure", code, reason, message: reason };
  response.writeHead(code, { "content-type": "application/json" }).end(JSON.stringify(status));
}

const FAULTS = {
  forbidden: (response: ServerResponse) => refuse(response, 403, "Forbidden"),
  "timed out": (response: ServerResponse) => refuse(response, 504, "Timeout"),
  partial: (response: ServerResponse) =>
    void response.writeHead(200, { "content-type": "application/json" }).end('{"status":"success","items":[{"meta'),
};
type Gap = keyof typeof FAULTS | "absent" | "nothing";

/** Serves `healthy`, except that the requests for one path have the gap. */
function serveWith(gap: Gap, path: RegExp, healthy: RequestListener): Promise<string> {
  return serve((request, response) => {
    const fault = path.test(request.url ?? "") ? FAULTS[gap as keyof typeof FAULTS] : undefined;
    if (fault) fault(response);
    else healthy(request, response);
  });
}

async function inCluster(gap: Gap = "nothing", path: RegExp = /^$/): Promise<string> {
  const server = await serveWith(gap, path, (request, response) => forward(cluster.url, request, response));
  return `--kubeconfig=${fileOf(kubeconfigText({ server, context: { namespace: "shop" } }))}`;
}

function inDump(types: readonly Resource[], more = ""): string[] {
  const items = types.flatMap((type) =>
    cluster.objects.list(type).map((object) => ({ apiVersion: apiVersionOf(type), kind: type.kind, ...object })),
  );
  const text = JSON.stringify({ apiVersion: "v1", kind: "List", items }) + more;
  return [`--filename=${fileOf(text, "dump.json")}`, `--at=${new Date(trueNow()).toISOString()}`];
}

/** Returns the conclusion of each kind of output, as the exit code, the last line and the JSON state it. */
async function outputsOf(run: (flags: readonly string[], terminal: MemoryTerminal) => Promise<Result>, hasJson = true) {
  ageMs = 0;
  const onTerminal = await run([], { ...memoryTerminal(), isOutputTerminal: true });
  const inPipe = await run([], memoryTerminal());
  const asJson = hasJson ? await run(["-o", "json"], memoryTerminal()) : inPipe;
  const json = hasJson && asJson.out !== "" ? JSON.parse(asJson.out) : undefined;
  return { codes: [onTerminal.code, inPipe.code, asJson.code], onTerminal, inPipe, asJson, json };
}

function command(...argv: readonly string[]) {
  return outputsOf((flags, terminal) => runCommand([...argv, ...flags], terminal), argv[0] !== "wait");
}

const CACHE = { target: "kcm", name: "kcm", group: "", version: "v1", resource: "pods", state: "fresh", history: [] };
const LAG = {
  lagLowerBoundSeconds: 0,
  lagUpperBoundSeconds: 1,
  eventsBehind: 0,
  confirmedSecondsAgo: 1,
  unsyncedSeconds: null,
};

async function lagFrom(gap: Gap): Promise<string> {
  const target = { name: "kcm", up: true, leader: null, caches: gap === "absent" ? 0 : 1, controllers: [] };
  const caches = gap === "absent" ? [] : [{ ...CACHE, ...LAG, message: null }];
  const body = { at: time(), caches, delays: [], lateRequeues: [], targets: [target] };
  return `--sidecar=${await serveWith(gap, /targets/, (_, response) => response.end(JSON.stringify(body)))}`;
}

// tune would retry a 504 for 15 seconds, but not Prometheus's own timeout.
const timedOut: RequestListener = (_, response) =>
  response.writeHead(503).end('{"errorType":"timeout","error":"slow"}');

async function tuneFrom(gap: Gap): Promise<string> {
  const history = scrapes(200, () => ({ adds: 30 })).slice(-40);
  const prometheus = fakePrometheus(gap === "absent" ? [] : [["orders", "shop", history]]);
  return `--prometheus=${gap === "timed out" ? await serve(timedOut) : await serveWith(gap, /query/, prometheus)}`;
}

function trial(gap: Gap) {
  const result = {
    ...JSON.parse('{"races":[],"alsoTried":[],"unconfirmed":[],"samples":[],"lastingErrors":[],"notTried":[]}'),
    delaySeconds: 1,
    delayed: ["pods"],
    runs: 3,
    exercised: gap === "absent" ? [] : [{ resource: "pods", created: 1, changed: 0, deleted: 0 }],
    provesNothing: gap === "absent",
    ...(gap in FAULTS && { unfinished: { reason: gap, log: [] } }),
  };
  return outputsOf(async ([, output = "table"], terminal) => {
    const settings = { installPaths: [], typePaths: [], samplePaths: [], accept: [], output };
    const started = { settings, program: ["manager"], variables: {}, terminal, secrets: new SecretValues() };
    const code = await reportTrial(result, { kind: "embedded" }, started);
    return { code, out: terminal.stdout(), err: terminal.stderr() };
  });
}

const withoutPods = async (gap: Gap): Promise<string[]> =>
  gap === "absent" ? inDump([jobs, cronJobs]) : [await inCluster(gap, /\/pods\b/)];

/** Each command, what it says if all is well, and how to run it with a gap. */
const COMMANDS = {
  jobs: [/^No stuck Jobs found/m, async (gap: Gap) => command("jobs", "--exit-code", ...(await withoutPods(gap)))],
  cronjobs: [/^No CronJob needs/m, async (gap: Gap) => command("cronjobs", "--exit-code", ...(await withoutPods(gap)))],
  controllers: [
    /^No controller needs attention/m,
    async (gap: Gap) =>
      gap === "absent"
        ? command("controllers", "--exit-code", ...inDump([deployments], '{"kind":"List","items":[{"meta'))
        : command("controllers", "--exit-code", await inCluster(gap, /\/widgets\b/)),
  ],
  lag: [/^No stale caches found/m, async (gap: Gap) => command("lag", "--exit-code", await lagFrom(gap))],
  wait: [
    /succeeded/,
    async (gap: Gap) =>
      command(
        "wait",
        await inCluster(gap, /\/jobs\b/),
        gap === "absent" ? "job/other" : "job/seed",
        "--",
        "/bin/sh",
        "-c",
        ":",
      ),
  ],
  race: [/^No race found[^]*^The trial covers only this scenario/m, trial],
  tune: [/has kept up/, async (gap: Gap) => command("tune", "orders", await tuneFrom(gap))],
} as const;

describe.each(Object.entries(COMMANDS))("%s", (_, [allClear, run]) => {
  it("is fine if it has read everything", async () => {
    const { codes, onTerminal, inPipe, json } = await run("nothing");
    expect(codes, inPipe.out + inPipe.err).toEqual([0, 0, 0]);
    for (const { out, err } of [onTerminal, inPipe]) expect(out + err).toMatch(allClear);
    expect(json ?? { conclusion: "fine", unknowns: [] }).toMatchObject({ conclusion: "fine", unknowns: [] });
  });

  it.each(["forbidden", "timed out", "partial", "absent"] as const)("is unknown if its input is %s", async (gap) => {
    const { codes, onTerminal, inPipe, asJson, json } = await run(gap);
    expect(codes, inPipe.out + inPipe.err).toEqual([1, 1, 1]);
    for (const { out } of [onTerminal, inPipe]) expect(out).not.toMatch(allClear);
    // A command that could read nothing prints only an error.
    expect(json?.conclusion ?? asJson.err).toMatch(/^unknown$|^error: /m);
  });
});

describe("a user who may read only a part", () => {
  it("gets an all-clear for one namespace by naming it", async () => {
    const flag = await inCluster("forbidden", /^\/(api|apis\/[^/]+)\/v1\/(?!namespaces\/)\w/);
    const { codes, inPipe } = await command("jobs", "--exit-code", flag);
    expect(codes).toEqual([1, 1, 1]);
    expect(inPipe.out).toMatch(/^Cannot determine/m);
    expect(inPipe.err).toContain("add -n shop");
    expect((await command("jobs", "--exit-code", flag, "-n", "shop")).codes).toEqual([0, 0, 0]);
  });

  it("gets an all-clear for one controller by naming it", async () => {
    const flag = await inCluster("forbidden", /\/widgets\b/);
    expect((await command("controllers", "--exit-code", flag)).inPipe.err).toContain("stalewatch controllers NAME");
    expect((await command("controllers", "deployment", "--exit-code", flag)).codes).toEqual([0, 0, 0]);
  });

  it("gets an all-clear without logs by saying so", async () => {
    const flag = await inCluster("forbidden", /\/log\b/);
    const { codes, inPipe } = await command("controllers", "--exit-code", flag);
    expect(codes).toEqual([1, 1, 1]);
    expect(inPipe.err).toContain("--no-logs");
    expect((await command("controllers", "--exit-code", "--no-logs", flag)).codes).toEqual([0, 0, 0]);
  });
});

describe("the text of a log", () => {
  it("decides the result in a pipe too, but is only printed on a terminal", async () => {
    for (ageMs = 600_000; ageMs > 0; ageMs -= 30_000)
      cluster.writeLog({ namespace: "ops", name: operatorPod }, "manager", refusedLine("shop", " marker"));
    const { codes, onTerminal, inPipe, asJson } = await command("controllers", "--exit-code", await inCluster());
    expect(codes).toEqual([10, 10, 10]);
    expect([onTerminal, inPipe, asJson].map(({ out }) => out.includes("marker"))).toEqual([true, false, false]);
  });

  it.each([
    ["FallbackToLogsOnError", [true, false, false]],
    ["File", [true, true, true]],
  ])("may be a termination message with the policy %s", async (terminationMessagePolicy, shown) => {
    const terminated = { exitCode: 1, reason: "Error", finishedAt: time(), message: `mc alias set store ${SECRET}` };
    addJob("upload", { terminated }, {}, { terminationMessagePolicy });
    const { onTerminal, inPipe, asJson } = await command("jobs", await inCluster());
    expect([onTerminal, inPipe, asJson].map(({ out }) => out.includes(SECRET))).toEqual(shown);
    expect((await command("jobs", "--logs", await inCluster())).inPipe.out).toContain(SECRET);
  });
});

describe("a wrong local clock", () => {
  it("doesn't hide a stuck Job if it's behind", async () => {
    ageMs = HOUR / 2;
    addJob("import", { waiting: { reason: "ImagePullBackOff" } });
    vi.spyOn(Date, "now").mockImplementation(() => trueNow() - HOUR);
    expect((await command("jobs", "--exit-code", await inCluster())).codes).toEqual([10, 10, 10]);
  });

  it("doesn't accuse a healthy leader if it's ahead", async () => {
    vi.spyOn(Date, "now").mockImplementation(() => trueNow() + HOUR);
    expect((await command("controllers", "--exit-code", await inCluster())).codes).toEqual([0, 0, 0]);
  });
});

it.each([
  ["is behind", "unknown"],
  ["is current", "problem"],
])("if a change is waiting and the API server's watch cache %s, the conclusion is %s", async (state, conclusion) => {
  ageMs = HOUR;
  cluster.objects.create(deployments, { metadata: { name: "web", namespace: "shop" }, spec: {}, status: {} });
  const { json } = await command("controllers", state === "is current" ? await inCluster() : await inStaleCluster());
  expect(json.conclusion).toBe(conclusion);
});

it("doesn't clear a controller whose status is unknown because another of its types has no convention", async () => {
  const gadgets = { group: "shop.example.com", version: "v1", kind: "Gadget", resource: "gadgets" };
  cluster.register({ ...gadgets, subresources: ["status"] });
  cluster.objects.create(gadgets, { metadata: { name: "first", namespace: "shop" }, spec: {}, status: { size: 1 } });
  const rules = [{ apiGroups: [gadgets.group], resources: ["widgets/status", "gadgets/status"], verbs: ["patch"] }];
  cluster.objects.patch({ group: "rbac.authorization.k8s.io", resource: "clusterroles" }, "shop", { rules });
  const healthy = await command("controllers", "shop", "--exit-code", await inCluster());
  expect(healthy.json).toMatchObject({ conclusion: "fine", unchecked: [{ reason: "no-convention" }] });

  ageMs = HOUR;
  cluster.objects.create(deployments, { metadata: { name: "web", namespace: "shop" }, spec: {}, status: {} });
  const { codes, json } = await command("controllers", "shop", "--exit-code", await inStaleCluster());
  expect(json.controllers).toMatchObject([{ status: "unknown" }]);
  expect(codes).toEqual([1, 1, 1]);
});

/** Serves the cluster through an API server whose watch cache is behind. */
async function inStaleCluster(): Promise<string> {
  const server = await serve((request, response) => {
    if (!request.url?.includes("stalewatch-test") || request.url.includes("resourceVersion"))
      return forward(cluster.url, request, response);
    const message = "Too large resource version: 900, current: 5";
    const status = { kind: "Status", code: 429, reason: "TooManyRequests", message };
    response.writeHead(429, { "content-type": "application/json" }).end(JSON.stringify(status));
  });
  return `--kubeconfig=${fileOf(kubeconfigText({ server }))}`;
}

describe.each(["jobs", "cronjobs"])("%s, for a CronJob whose run at noon is missing", (name) => {
  it.each([
    ["may have been edited since", "2026-01-02T13:00:00Z", "unknown"],
    ["was last edited before", "2026-01-01T13:00:00Z", "problem"],
  ])("if its schedule %s", async (_, editedAt, conclusion) => {
    const managedFields = [{ manager: "helm", time: editedAt, fieldsV1: { "f:spec": { "f:schedule": {} } } }];
    const metadata = { name: "report", namespace: "shop", uid: "1", generation: 2, managedFields };
    const cronJob = {
      apiVersion: "batch/v1",
      kind: "CronJob",
      metadata: { ...metadata, creationTimestamp: "2025-01-01T00:00:00Z" },
      spec: { schedule: "0 0,12 * * *", timeZone: "Etc/UTC", jobTemplate: { spec: {} } },
      status: { lastScheduleTime: "2026-01-02T00:00:00Z", lastSuccessfulTime: "2026-01-02T00:01:00Z" },
    };
    const file = fileOf(`${JSON.stringify(cronJob)}{"apiVersion":"batch/v1","kind":"JobList","items":[]}`, "dump.json");
    expect((await command(name, "-f", file, "--at=2026-01-02T14:00:00Z")).json.conclusion).toBe(conclusion);
  });
});
