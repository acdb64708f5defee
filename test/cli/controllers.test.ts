import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { main } from "../../src/cli/index.ts";
import type { ControllersAnswer, ControllerView } from "../../src/monitor/controllers/index.ts";
import { systemClock } from "../../src/runtime/base/index.ts";
import { resources } from "../../src/runtime/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { folderOf } from "../monitor/sources/files.ts";
import { memoryTerminal } from "./memory-terminal.ts";

/** `FOLDER` in an argument is the folder with `files`. */
async function controllers(argv: readonly string[], files: Readonly<Record<string, string>> = {}) {
  const folder = folderOf(files);
  const terminal = memoryTerminal();
  const code = await main(["controllers", ...argv.map((one) => one.replace("FOLDER", folder))], { terminal });
  return { code, out: terminal.stdout(), err: terminal.stderr().replaceAll(folder, "FOLDER") };
}

describe("stalewatch controllers of a cluster", () => {
  const widgets = { group: "example.com", version: "v1", kind: "Widget", resource: "widgets" };
  let cluster: EmbeddedCluster;
  beforeEach(async () => {
    // Everything was written ten minutes ago.
    const clock = { ...systemClock, now: () => systemClock.now() - 600_000 };
    cluster = await EmbeddedCluster.start({ http: true, clock });
    const spec = { holderIdentity: "a", leaseDurationSeconds: 600, renewTime: new Date().toISOString() };
    const metadata = { name: "kube-controller-manager", namespace: "kube-system" };
    cluster.objects.create(resources.leases, { metadata, spec });
  });
  afterEach(() => cluster[Symbol.asyncDispose]());

  function live(argv: readonly string[] = [], files: Readonly<Record<string, string>> = {}) {
    const flags = ["--kubeconfig=FOLDER/kubeconfig", "--exit-code", ...argv];
    return controllers(flags, { ...files, kubeconfig: cluster.kubeconfig() });
  }

  function deployments(status: object): void {
    for (const name of ["a", "b"])
      cluster.objects.create(resources.deployments, { metadata: { name, namespace: "shop" }, spec: {}, status });
  }

  function withProfile(profile: string) {
    return live(["--controllers=FOLDER/profiles"], { profiles: `- {${profile}}` });
  }

  it.each([[[]], [["-n", "shop"]], [["-n", "other", "-A"]]])("reports a silent controller with %j", async (argv) => {
    deployments({});
    const { code, out, err } = await live(argv);
    expect({ code, err }).toEqual({ code: 10, err: "" });
    expect(out).toMatch(/^deployment +critical +2 +\d+m\S* +No answer since .*, although its lease is renewed$/m);
    expect(out).toMatch(/^ {2}Deployment shop\/a +NeverReconciled +\d+m\S*-10m\S* +metadata\.creationTimestamp$/m);
  });

  it("reports nothing if the controller has answered", async () => {
    deployments({ observedGeneration: 1 });
    const { code, out, err } = await live();
    expect({ code, err }).toEqual({ code: 0, err: "" });
    expect(out).toMatch(/^No controller needs attention: /m);
  });

  it("says that a namespace has no objects", async () => {
    deployments({});
    const { code, out } = await live(["-n", "other"]);
    expect(code).toBe(0);
    expect(out).toMatch(/^No objects of a known controller found in namespace other: /m);
  });

  it("applies --thresholds", async () => {
    deployments({});
    const files = { ages: "- {check: no-answer, warning: 1h, critical: 1h}" };
    const { code, out } = await live(["--thresholds=FOLDER/ages"], files);
    expect(code).toBe(0);
    expect(out).toMatch(/^deployment +pending +2 /m);
  });

  it.each([
    ["deployments", "deployment", "deployments.apps"],
    ["jobs", "job", "jobs.batch, cronjobs.batch"],
    ["cronjobs", "cronjob", "cronjobs.batch"],
  ])("gives no all-clear if it may not list %s", async (resource, controller, unread) => {
    cluster.forbid({ verb: "list", resource });
    const { code, out, err } = await live();
    expect(code).toBe(1);
    expect(err).toMatch(/^warning: cannot [^\n]*\n$/);
    expect(out).toMatch(new RegExp(`^${controller} +unknown `, "m"));
    expect(out).toMatch(/^statefulset +idle /m);
    expect(out).toContain("Cannot determine whether all controllers answer: ");
    expect(out).toContain(`Not read: ${unread}.\n`);
  });

  it("gives no all-clear if it cannot confirm a finding", async () => {
    deployments({});
    cluster.faults.failRequests({ match: { verb: "list", resource: "deployments", namespace: "shop" }, status: 403 });
    const { code, out } = await live();
    expect(code).toBe(1);
    expect(out).toMatch(/^deployment +unknown +2 /m);
  });

  it("reads the objects although it may not list leases", async () => {
    cluster.forbid({ verb: "list", resource: "leases" });
    const { code, err } = await live();
    expect(code).toBe(0);
    expect(err).toMatch(/^note: cannot determine which controllers have a leader: /);
  });

  it("does not take a controller for uninstalled because it may not list leases", async () => {
    deployments({});
    cluster.forbid({ verb: "list", resource: "leases" });
    const { code, err } = await live();
    expect(code).toBe(1);
    expect(err).toMatch(/^warning: cannot determine which controllers have a leader: /);
  });

  it("fails immediately if the API server is unreachable", async () => {
    const kubeconfig = cluster.kubeconfig();
    await cluster[Symbol.asyncDispose]();
    const failed = await controllers(["--kubeconfig=FOLDER/kubeconfig"], { kubeconfig });
    expect(failed).toEqual({ code: 1, out: "", err: expect.stringMatching(/^error: .*\n$/) as string });
  });

  it.each([
    ["group: example.com, resource: widgets, acknowledges: state.seen", '"state.seen" is not a path'],
    ["resource: secrets", "Stalewatch never reads Secrets"],
    ['resource: "*"', "and thus Secrets"],
    ["group: example.com, resource: widgets, schedule: {every: 5 days, last: status.at}", '"5 days" is not a'],
  ])("rejects the profile %s", async (profile, problem) => {
    const { code, out, err } = await withProfile(profile);
    expect({ code, out }).toEqual({ code: 2, out: "" });
    expect(err).toMatch(/^error: FOLDER\/profiles line 1: /);
    expect(err).toContain(problem);
  });

  it("names a type that is not served, and checks the others", async () => {
    deployments({});
    const { code, out, err } = await withProfile("group: example.com, resource: widgets");
    expect(code).toBe(10);
    expect(err).toMatch(/^warning: the API server does not serve widgets\./);
    expect(out).toContain("Not read: widgets.example.com.");
  });

  it.each([
    ["status.seen", /^widget +ok +0$/m],
    ["status.sean", /^widget +info .*its profile is wrong: no Widget has status\.sean$/m],
  ])("checks a type that acknowledges in %s", async (path, row) => {
    cluster.register(widgets);
    cluster.objects.create(widgets, { metadata: { name: "a" }, spec: {}, status: { seen: 1 } });
    expect((await withProfile(`group: example.com, resource: widgets, acknowledges: ${path}`)).out).toMatch(row);
  });

  it.each([
    ["annotation", 50, 3],
    ["annotation", 5_000, 2],
    ["spec", 50, 3],
    ["spec", 200, 2],
  ])("checks the others next to an object whose %s has %i levels", async (where, levels, total) => {
    cluster.register(widgets);
    const deep = `{"a":${"[".repeat(levels)}${"]".repeat(levels)}}`;
    const annotations = { "kopf.zalando.org/last-handled-configuration": `{"spec":${deep}}` };
    const odd = where === "spec" ? { spec: JSON.parse(deep) as object } : {};
    cluster.objects.create(widgets, { metadata: { name: "a", ...(where !== "spec" && { annotations }) }, ...odd });
    for (const name of ["b", "c"]) cluster.objects.create(widgets, { metadata: { name }, spec: {} });
    const profiles = "- {group: example.com, resource: widgets, like: kopf, lease: kube-controller-manager}";
    const { out } = await live(["--controllers=FOLDER/profiles", "-o", "json"], { profiles });
    const answer = JSON.parse(out) as ControllersAnswer;
    const row = answer.controllers.find(({ name }) => name === "widget");
    expect(row).toMatchObject({ objects: { total }, status: "critical" });
    const named = answer.unread.filter(({ message }) => /cannot decode a: .* deeper than 100 levels/.test(message));
    expect(named).toHaveLength(3 - total);
  });

  it("names an object whose interval cannot be parsed", async () => {
    cluster.register(widgets);
    const status = { at: new Date().toISOString(), observedGeneration: 1 };
    cluster.objects.create(widgets, { metadata: { name: "a" }, spec: { every: "often" }, status });
    const { err } = await withProfile(
      "group: example.com, resource: widgets, schedule: {every: spec.every, last: status.at}",
    );
    expect(err).toMatch(/^warning: cannot check the runs of Widget default\/a: spec\.every is not a duration/);
  });
});

describe("stalewatch controllers -f", () => {
  const items = ["a", "b"].map((name) => ({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name, namespace: "shop", uid: name, generation: 1, creationTimestamp: "2026-01-02T03:00:00Z" },
  }));
  const files = { dump: JSON.stringify({ apiVersion: "v1", kind: "List", items }) };

  it.each([
    ["2026-01-02T03:01:00Z", /^deployment +pending +2 +59s /m],
    ["2026-01-02T03:10:00Z", /^ {2}Deployment shop\/a +NeverReconciled +9m59s-10m /m],
  ])("evaluates a dump as of %s", async (at, row) => {
    const { out } = await controllers(["-f", "FOLDER/dump", `--at=${at}`], files);
    expect(out).toMatch(row);
  });

  it("says as of when it evaluates a dump", async () => {
    expect((await controllers(["-f", "FOLDER/dump"], files)).out).toMatch(/\nEvaluated as of \S+ \(.*\)\.\n$/);
  });
});

/** Answers each request with `body`, and collects the paths. */
async function serve(body: object, status = 200): Promise<{ sidecar: string; asked: readonly unknown[] }> {
  const asked: unknown[] = [];
  const server = createServer((request, response) => {
    asked.push(request.url);
    response.writeHead(status).end(JSON.stringify(body));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  return { sidecar: `--sidecar=http://127.0.0.1:${(server.address() as AddressInfo).port}`, asked };
}

describe("stalewatch controllers --sidecar", () => {
  const since = "2026-01-02T10:42:07Z";
  const bounds = { lowerBoundSeconds: 0, upperBoundSeconds: 1.2 };
  const calm: ControllerView = {
    name: "deployment",
    program: "kube-controller-manager",
    status: "ok",
    why: "",
    tested: true,
    resources: ["deployments.apps"],
    objects: { total: 20, failing: 0, paused: 0 },
    waiting: 0,
    waitingObjects: [],
    loops: [],
    lastAnswerAt: since,
    response: { count: 3, usuallySeconds: 0.2, percentiles: { p50: bounds, p90: bounds, p99: bounds } },
    lateness: [],
    finding: null,
  };

  function silent(text: string, more: Partial<ControllerView["finding"]> = {}): ControllerView {
    const object = { kind: "Widget", namespace: "shop", name: text, since };
    const wait = { ...object, reason: "RunOverdue", sinceSource: "watch", ageSeconds: 370 } as const;
    const finding = { check: "no-answer", reason: "RunOverdue", severity: "critical", since, cause: null } as const;
    return {
      ...calm,
      name: text,
      program: `${text}-operator`,
      status: "critical",
      why: `No refresh of ${text}`,
      waiting: 14,
      waitingObjects: [372, null].map((ageUpperBoundSeconds) => ({ ...wait, ageUpperBoundSeconds })),
      loops: [{ ...object, reason: "WriterFight", ageSeconds: 40, writesPerSecond: 4.5, managers: [text, "helm"] }],
      finding: {
        ...finding,
        object,
        owner: object,
        message: text,
        next: [{ text: `Restart ${text}.`, command: `kubectl delete pod ${text}` }],
        ...more,
      },
    };
  }

  function answerOf(...rows: ControllerView[]): ControllersAnswer {
    return { at: since, controllers: rows, notes: [], unread: [] };
  }

  it("prints the table, the details of each finding and a summary", async () => {
    const answer = answerOf(silent("web"), calm);
    const { sidecar } = await serve(answer);
    expect(await controllers([sidecar])).toEqual({
      code: 0,
      err: "",
      out: `\
CONTROLLER   STATUS     WAITING   OLDEST   USUALLY   WHY
web          critical   14        6m10s    0.2s      No refresh of web
deployment   ok         0                  0.2s

web (web-operator):
  WAITING           REASON       AGE           AGE FROM
  Widget shop/web   RunOverdue   6m10s-6m12s   watch
  Widget shop/web   RunOverdue   >=6m10s       watch
  and 12 more: use -o json
  REWRITTEN         REASON        AGE     WRITES/S   MANAGERS
  Widget shop/web   WriterFight   >=40s   4.5        web, helm
  Next: Restart web.
    kubectl delete pod web

1 of 2 controllers needs attention: 1 critical, 1 ok.
`,
    });
    expect(JSON.parse((await controllers([sidecar, "-o", "json"])).out)).toEqual(answer);
  });

  const unread = { what: "pods", namespace: null, message: "cannot list pods" };
  it.each<[string, number, ControllersAnswer]>([
    ["ok", 0, answerOf(calm)],
    ["critical", 10, answerOf(silent("web"))],
    ["silenced", 0, answerOf(silent("web", { silencedUntil: since }))],
    ["unknown", 1, answerOf({ ...calm, status: "unknown" })],
    ["critical next to unknown", 10, answerOf(silent("web"), { ...calm, status: "unknown" })],
    ["an unread type that matters", 1, { ...answerOf(calm), unread: [{ ...unread, required: true }] }],
    ["another unread type", 0, { ...answerOf(calm), unread: [{ ...unread, required: false }] }],
  ])("exits for %s with %i", async (_, code, answer) => {
    expect(await controllers([(await serve(answer)).sidecar, "--exit-code"])).toMatchObject({ code });
  });

  it("asks for the namespaces, and names those that the sidecar does not watch", async () => {
    const { sidecar, asked } = await serve({ ...answerOf(calm), namespaces: ["shop"] });
    expect(await controllers([sidecar, "--exit-code", "-n", "shop"])).toMatchObject({ code: 0, err: "" });
    expect(await controllers([sidecar, "--exit-code", "-n", "shop", "-n", "other"])).toMatchObject({
      code: 1,
      err: "warning: the sidecar does not watch namespace other: omit --sidecar\n",
    });
    expect(asked).toEqual(["/api/v1/controllers?namespace=shop", "/api/v1/controllers?namespace=shop&namespace=other"]);
  });

  it("says that a sidecar may be too old", async () => {
    const { sidecar } = await serve({ code: "NOT_FOUND", message: "unknown path" }, 404);
    const { code, err } = await controllers([sidecar]);
    expect(code).toBe(1);
    expect(err).toMatch(/does not serve \/api\/v1\/controllers: .*upgrade the sidecar\n$/);
  });

  it.each(["table", "json", "yaml"])("escapes what a terminal obeys as %s", async (format) => {
    const name = "web\u001b[2J\u202e\u2028";
    const causedBy = { check: name, kind: "Lease", namespace: name, name };
    const { sidecar } = await serve({ ...answerOf(silent(name, { causedBy })), notes: [name], namespaces: [name] });
    const { out, err } = await controllers([sidecar, `--output=${format}`]);
    expect(out).toContain("[2J");
    expect(`${out}${err}`.replaceAll("\n", "")).not.toMatch(/[\p{Cc}\p{Cf}\p{Zl}]/u);
  });

  it.each([
    [["--at=2026-01-02T03:20:05Z"], "--at requires --filename"],
    [["--sidecar=http://127.0.0.1:1", "--controllers=x"], "--sidecar cannot be used with --controllers"],
    [["--sidecar=http://127.0.0.1:1", "-f", "x"], "--sidecar cannot be used with --filename"],
  ])("rejects %j", async (argv, problem) => {
    expect(await controllers(argv)).toEqual({ code: 2, out: "", err: expect.stringContaining(problem) as string });
  });
});
