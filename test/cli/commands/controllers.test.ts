import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { ControllersReport, ControllerView } from "../../../src/controllers/index.ts";
import { systemClock } from "../../../src/library/base/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { folderOf } from "../../cluster/sources/files.ts";
import { stalewatch } from "../run-command.ts";
import { serve } from "../serve.ts";

/** `FOLDER` in an argument is the folder with `files`. */
async function controllers(argv: readonly string[], files: Readonly<Record<string, string>> = {}) {
  const folder = folderOf(files);
  const { code, out, err } = await stalewatch("controllers", ...argv.map((one) => one.replace("FOLDER", folder)));
  return { code, out, err: err.replaceAll(folder, "FOLDER") };
}

describe("stalewatch controllers of a cluster", () => {
  const widgets = { group: "example.com", version: "v1", kind: "Widget", resource: "widgets" };
  let cluster: EmbeddedCluster;
  let ageMs: number;
  beforeEach(async () => {
    // Everything is written ten minutes before the command runs.
    ageMs = 600_000;
    const clock = { ...systemClock, now: () => systemClock.now() - ageMs };
    cluster = await EmbeddedCluster.start({ http: true, clock });
    const spec = { holderIdentity: "a", leaseDurationSeconds: 600, renewTime: new Date().toISOString() };
    const metadata = { name: "kube-controller-manager", namespace: "kube-system" };
    cluster.objects.create(resources.leases, { metadata, spec });
  });
  afterEach(() => cluster[Symbol.asyncDispose]());

  function live(argv: readonly string[] = [], files: Readonly<Record<string, string>> = {}) {
    ageMs = 0;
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
    expect(out).toMatch(
      /^deployment +critical +2 +\d+m\S* +No response since .*, although its lease is still being renewed$/m,
    );
    expect(out).toMatch(/^ {2}Deployment shop\/a +NeverReconciled +\d+m\S*-10m\S* +metadata\.creationTimestamp$/m);
  });

  it("keeps its finding, and prints one note, if Prometheus is down", async () => {
    deployments({});
    const url = await serve((_, response) => response.writeHead(503).end());
    const { code, out, err } = await live([`--prometheus=${url}`]);
    expect({ code, err }).toEqual({ code: 10, err: expect.stringMatching(/^.*metrics were not read: .*503.*\n$/) });
    expect(out).toMatch(/^deployment +critical /m);
  });

  it("reports nothing if the controller has reconciled", async () => {
    deployments({ observedGeneration: 1 });
    const { code, out, err } = await live();
    expect({ code, err }).toEqual({ code: 0, err: "" });
    expect(out).toMatch(/^No controller needs attention: /m);
  });

  it.each([
    ["deployment", 10, /^Status: +critical$[^]*^Deployment shop\/a +NeverReconciled [^]*^Next:$/m],
    ["StatefulSet", 0, /^Name: +statefulset\nProgram: +kube-controller-manager\nStatus: +idle$/m],
  ])("describes %s", async (name, code, text) => {
    deployments({});
    expect(await live([name])).toEqual({ code, err: "", out: expect.stringMatching(text) as string });
  });

  it.each([
    ["deployment", 1],
    ["statefulset", 0],
  ])("counts forbidden Deployments against %s with exit code %i", async (name, code) => {
    cluster.forbid({ verb: "list", resource: "deployments" });
    const result = await live([name]);
    expect([result.code, `${result.out}${result.err}`.includes("deployments.")]).toEqual([code, code === 1]);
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
    expect(out).toContain("Cannot determine whether all controllers are responding: ");
    expect(out).toContain(`Not read: ${unread}.\n`);
  });

  it("gives no all-clear if it cannot confirm a finding", async () => {
    deployments({});
    cluster.faults.failRequests({ match: { verb: "list", resource: "deployments", namespace: "shop" }, status: 403 });
    const { code, out } = await live();
    expect(code).toBe(1);
    expect(out).toMatch(/^deployment +unknown +2 /m);
  });

  it.each([
    ["--all-namespaces", 1, /^warning: cannot determine which controllers have a leader: .* add --namespace$/m],
    ["--namespace=default", 0, /^note: cannot determine which controllers have a leader: /],
    ["deployment", 0, /^note: cannot determine which controllers have a leader: .*\]\}$/m],
  ])("needs Leases for an all-clear with %s: exit code %i", async (scope, expected, message) => {
    cluster.forbid({ verb: "list", resource: "leases" });
    const { code, err } = await live([scope]);
    expect([code, err]).toEqual([expected, expect.stringMatching(message)]);
  });

  it.each([[[]], [["deployment"]]])("does not take a controller for uninstalled without Leases: %j", async (argv) => {
    deployments({});
    cluster.forbid({ verb: "list", resource: "leases" });
    const { code, err } = await live(argv);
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
    ['resource: "*"', "including Secrets"],
    ["group: example.com, resource: widgets, schedule: {every: 5 moons, last: status.at}", '"5 moons" is not a'],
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
    const report = JSON.parse(out) as ControllersReport;
    const row = report.controllers.find(({ name }) => name === "widget");
    // Ten minutes of silence may be slow handlers.
    expect(row).toMatchObject({ objects: { total }, status: "warning", waiting: total });
    const named = report.unread.filter(({ message }) => /cannot decode a: .* deeper than 100 levels/.test(message));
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

  it("notes that it reads no metrics", async () => {
    const { code, err } = await controllers(["-f", "FOLDER/dump", "--prometheus=http://127.0.0.1:1"], files);
    expect({ code, err }).toEqual({ code: 0, err: "note: metrics are not read with --filename\n" });
  });

  it("describes one controller of a dump", async () => {
    const { out } = await controllers(["deployments", "-f", "FOLDER/dump", "--at=2026-01-02T03:10:00Z"], files);
    expect(out).toMatch(/^Name: +deployment$[^]*^Deployment shop\/b +NeverReconciled /m);
  });

  it("says as of when it evaluates a dump", async () => {
    expect((await controllers(["-f", "FOLDER/dump"], files)).out).toMatch(/\nEvaluated as of \S+ \(.*\)\.\n$/);
  });
});

/** Responds to each request with `body`, and collects the paths. */
async function sidecarWith(body: object, status = 200): Promise<{ sidecar: string; asked: readonly unknown[] }> {
  const asked: unknown[] = [];
  const url = await serve((request, response) => {
    asked.push(request.url);
    response.writeHead(status).end(JSON.stringify(body));
  });
  return { sidecar: `--sidecar=${url}`, asked };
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
    evidence: [],
    aliases: [],
    workload: null,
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

  const withUnchecked = (type: string): ControllersReport => ({
    ...reportOf({ ...calm, status: "unknown" }),
    unchecked: [{ type, reason: "unreadable", message: "its list fails" }],
  });

  function reportOf(...rows: ControllerView[]): ControllersReport {
    return {
      at: since,
      controllers: rows,
      failingObjects: [],
      failingGroups: [],
      checked: ["deployments.apps"],
      unchecked: [],
      notes: [],
      unread: [],
    };
  }

  it("prints the table, the details of each finding and a summary", async () => {
    const report = reportOf(silent("web"), calm);
    const { sidecar } = await sidecarWith(report);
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

1 of 2 controllers needs attention: 1 critical, 1 ok. 1 type checked.
`,
    });
    expect(JSON.parse((await controllers([sidecar, "-o", "json"])).out)).toEqual({
      ...report,
      conclusion: "problem",
      unknowns: [],
    });
  });

  const unread = { what: "pods", namespace: null, message: "cannot list pods" };
  it.each<[string, number, ControllersReport]>([
    ["ok", 0, reportOf(calm)],
    ["critical", 10, reportOf(silent("web"))],
    ["silenced", 0, reportOf(silent("web", { silencedUntil: since }))],
    ["critical next to unknown", 10, reportOf(silent("web"), { ...calm, status: "unknown" })],
    ["unknown because of an unchecked type", 0, withUnchecked(calm.resources[0] ?? "")],
    ["an unread type that matters", 1, { ...reportOf(calm), unread: [{ ...unread, required: true }] }],
    ["another unread type", 0, { ...reportOf(calm), unread: [{ ...unread, required: false }] }],
  ])("exits for %s with %i", async (_, code, report) => {
    expect(await controllers([(await sidecarWith(report)).sidecar, "--exit-code"])).toMatchObject({ code });
  });

  it("asks for the namespaces, and names those that the sidecar does not watch", async () => {
    const { sidecar, asked } = await sidecarWith({ ...reportOf(calm), namespaces: ["shop"] });
    expect(await controllers([sidecar, "--exit-code", "-n", "shop"])).toMatchObject({ code: 0, err: "" });
    expect(await controllers([sidecar, "--exit-code", "-n", "shop", "-n", "other"])).toMatchObject({
      code: 1,
      err: "warning: the sidecar does not watch namespace other: omit --sidecar\n",
    });
    expect(asked).toEqual(["/api/v1/controllers?namespace=shop", "/api/v1/controllers?namespace=shop&namespace=other"]);
  });

  const widget: ControllerView = {
    ...silent("web"),
    resources: ["policies.example.com", "widgets.example.com"],
    waiting: 1,
    waitingObjects: silent("web")
      .waitingObjects.slice(1)
      .map((object) => ({ ...object, detail: "example.com/cleanup" })),
    evidence: ["Lease shop/web is renewed"],
  };
  const mixed: ControllersReport = {
    ...reportOf(widget, calm, { ...calm, name: "statefulset", resources: ["statefulsets.apps"] }),
    checked: ["deployments.apps", "ingresses.example.org", ...widget.resources, "statefulsets.apps"],
    unchecked: [
      { type: "backups.example.org", reason: "no-convention", message: "its status has no generation" },
      { type: "gadgets.example.org", reason: "unreadable", message: "its webhook is down" },
      { type: "restores.example.org", reason: "forbidden", message: "may not list it" },
      { type: "services", reason: "forbidden", message: "may not list it" },
    ],
  };

  it("says which types it has checked, without another exit code", async () => {
    const { sidecar } = await sidecarWith({ ...mixed, controllers: [calm] });
    const covered = "5 types checked, 1 forbidden, 1 built-in and left out, 1 unreadable, 1 without a convention";
    const { code, out } = await controllers([sidecar, "--exit-code"]);
    expect([code, out.split("\n").at(-2)]).toEqual([
      0,
      `No controller needs attention: 1 ok. ${covered} (see -o wide).`,
    ]);
    expect((await controllers([sidecar, "-o", "wide"])).out).toContain(`
5 types checked:
  apps          deployments, statefulsets
  example.com   policies, widgets
  example.org   ingresses

1 type forbidden (stalewatch doctor prints the rules to add):
  example.org   restores

1 type built-in and left out (no action needed: the role leaves them out on purpose, because other types are enough to show whether the control plane is working):
  core   services

1 type unreadable:
  gadgets.example.org   its webhook is down
`);
  });

  it("says which operators an all-clear doesn't cover", async () => {
    const caveat = "Operators without a custom type or a profile aren't listed.";
    const allClear = await sidecarWith({ ...mixed, controllers: [calm] });
    expect((await controllers([allClear.sidecar])).out).toContain(`${caveat}\nNo controller needs attention`);
    const withProblem = await sidecarWith(mixed);
    expect((await controllers([withProblem.sidecar])).out).not.toContain(caveat);
  });

  it("names hundreds of types in short lines, also for a reason of a later release", async () => {
    const unchecked = Array.from({ length: 300 }, (_, at) => ({ type: `t${at}s.example.com`, reason: "forbidden" }));
    const later = { type: "as.example.com", reason: "later", message: "why" };
    const { out } = await controllers([
      (await sidecarWith({ ...mixed, unchecked: [...unchecked, later] })).sidecar,
      "--output=wide",
    ]);
    const lines = out.split("\n").filter((line) => /t\d+s/.test(line));
    expect(lines.join("").match(/t\d+s/g)).toHaveLength(300);
    expect(lines.length).toBeLessThan(30);
    expect(lines.filter(({ length }) => length > 100)).toEqual([]);
    expect(out).toContain("5 types checked, 300 forbidden, 1 later.\n");
  });

  const many = (length: number, status: ControllerView["status"]): ControllerView[] =>
    Array.from({ length }, (_, at) => ({ ...calm, name: `row-${status}-${at}`, status }));

  it.each([
    [7, 7, 15, undefined],
    [7, 8, 8, "and 8 more that are idle: use -o wide"],
    [15, 8, 1, "and 23 more that are ok or idle: use -o wide"],
  ])("shortens a table with %i ok and %i idle controllers to %i rows", async (ok, idle, rows, more) => {
    const { sidecar } = await sidecarWith(reportOf(...many(1, "pending"), ...many(ok, "ok"), ...many(idle, "idle")));
    const { out } = await controllers([sidecar]);
    expect([out.match(/^row-/gm)?.length, /^and .*/m.exec(out)?.[0]]).toEqual([rows, more]);
    for (const flag of ["--output=wide", "--output=name", "--no-headers"])
      expect((await controllers([sidecar, flag])).out.match(/^row-/gm)).toHaveLength(1 + ok + idle);
  });

  it("numbers several steps below one title", async () => {
    const next = [{ text: "Read its log.", command: "kubectl logs web" }, { text: "Restart it." }];
    const { out } = await controllers([(await sidecarWith(reportOf(silent("web", { next })))).sidecar]);
    expect(out).toContain("\n  Next:\n    1. Read its log.\n       kubectl logs web\n    2. Restart it.\n\n");
  });

  it("prints the next steps of a stopped program once", async () => {
    const stopped = { ...silent("web"), waiting: 0, waitingObjects: [], loops: [] };
    const { out } = await controllers([(await sidecarWith(reportOf(stopped, { ...stopped, name: "db" }))).sidecar]);
    expect(out).toContain("\n\nweb, db (web-operator):\n  Next: Restart web.\n    kubectl delete pod web\n\n2 of 2");
  });

  it.each([
    ["NoLeader", ["web-operator"]],
    ["RunOverdue", ["web", "db"]],
  ] as const)("describes a program whose controllers have the reason %s as %j", async (reason, names) => {
    const web = { ...silent("web", { reason }), waiting: 0, waitingObjects: [], loops: [] };
    const { sidecar } = await sidecarWith(reportOf(web, { ...web, name: "db" }, { ...calm, program: web.program }));
    const { out } = await controllers([sidecar, "web-operator"]);
    expect(out).toMatch(/^CONTROLLER .*\nweb .*\ndb .*\ndeployment +ok /);
    expect(out.match(/(?<=^Name: +)\S+/gm)).toEqual(names);
  });

  it("prints a message once for the types that share it", async () => {
    const unchecked = ["as.example.com", "bs.example.com", "nodes"].map(
      (type) => ({ type, reason: "skipped", message: type === "nodes" ? "kubelets" : "cluster-scoped" }) as const,
    );
    expect((await controllers([(await sidecarWith({ ...mixed, unchecked })).sidecar, "--output=wide"])).out).toContain(
      "2 types skipped (cluster-scoped):\n  example.com   as, bs\n\n1 type skipped:\n  nodes   kubelets\n",
    );
  });

  it("describes one controller", async () => {
    expect((await controllers([(await sidecarWith(mixed)).sidecar, "web"])).out).toBe(`\
Name:          web
Program:       web-operator
Status:        critical
Why:           No refresh of web
Check:         no-answer (RunOverdue)
Since:         2026-01-02T10:42:07Z (0s ago)
Types:         policies.example.com, widgets.example.com
Objects:       20 total, 1 waiting, 0 failing, 0 paused
Last answer:   2026-01-02T10:42:07Z (0s ago)
Usually:       responds in 0.2s

Evidence:
  Lease shop/web is renewed

WAITING           REASON       AGE       AGE FROM   DETAIL
Widget shop/web   RunOverdue   >=6m10s   watch      example.com/cleanup
REWRITTEN         REASON        AGE     WRITES/S   MANAGERS
Widget shop/web   WriterFight   >=40s   4.5        web, helm

Next:
  1. Restart web.
     kubectl delete pod web
`);
  });

  it.each([
    ...[
      "web",
      "web-operator",
      "widgets",
      "widgets.example.com",
      "widgets.example",
      "Widget",
      "Policy",
      "example.com",
    ].map((name) => [name, 10, ["web"], widget.resources] as const),
    ["kube-controller-manager", 0, ["deployment", "statefulset"], ["deployments.apps", "statefulsets.apps"]] as const,
    ["Ingress", 0, [], ["ingresses.example.org"]] as const,
    ["Backup", 1, [], ["backups.example.org"]] as const,
  ])("selects by %s, and exits with %i", async (name, code, rows, types) => {
    const result = await controllers([(await sidecarWith(mixed)).sidecar, name, "--exit-code", "--output=json"]);
    const { controllers: selected, checked, unchecked } = JSON.parse(result.out) as ControllersReport;
    const named = [...checked, ...unchecked.map(({ type }) => type)];
    expect([result.code, selected.map((one) => one.name), named]).toEqual([code, rows, types]);
  });

  const inNamespace = (namespace: string, name: string): ControllersReport["controllers"][number] => {
    const workload = { kind: "Deployment", namespace, name, isGuess: false };
    return { ...calm, name, program: name, workload, resources: [] };
  };
  const placed = reportOf(inNamespace("net", "controller"), inNamespace("net", "dns"), inNamespace("dns", "zones"));

  it.each([
    ["net", ["controller", "dns"]],
    ["net/controller", ["controller"]],
    ["controller", ["controller"]],
    ["dns", ["dns"]],
  ])("selects by the namespace in %s, unless that is a name", async (name, rows) => {
    const { out } = await controllers([(await sidecarWith(placed)).sidecar, name, "--output=json"]);
    expect((JSON.parse(out) as ControllersReport).controllers.map((one) => one.name)).toEqual(rows);
  });

  it("shows the namespace of a workload that is only called controller", async () => {
    const { sidecar } = await sidecarWith(placed);
    const table = (await controllers([sidecar])).out.split("\n").slice(1, 4);
    expect(table.map((line) => line.split(" ")[0])).toEqual(["net/controller", "dns", "zones"]);
    expect((await controllers([sidecar, "controller"])).out).toMatch(/^Name: +net\/controller$/m);
  });

  it.each(["-o name", "--no-headers", "--no-headers -o wide", "net/controller -o name"])(
    "gives scripts the bare name with %s",
    async (line) => {
      const { out } = await controllers([(await sidecarWith(placed)).sidecar, ...line.split(" ")]);
      expect(out).toMatch(/^controller\s/);
      expect(out).not.toContain("net/controller");
    },
  );

  it.each([
    ["ingresses.example.org", 0],
    ["backups.example.org", 1],
  ])("with a running program whose only type is %s, exits with %i", async (type, code) => {
    const row = { ...widget, status: "idle", finding: null, resources: [type] } as const;
    const { sidecar } = await sidecarWith({ ...mixed, controllers: [row] });
    expect((await controllers([sidecar, row.name, "--exit-code"])).code).toBe(code);
  });

  it.each([
    ["backups", "Not fully checked: backups.example.org: its status has no generation.\n", 1],
    ["restores", "Not checked: restores.example.org: may not list it.\n", 1],
    ["ingresses", "No ingresses.example.org found that need a controller.\n", 0],
  ])("says why %s have no controller", async (name, out, code) => {
    const result = await controllers([(await sidecarWith(mixed)).sidecar, name, "--exit-code"]);
    expect(result).toMatchObject({ code, out: expect.stringContaining(out) });
  });

  it.each([
    ["web-operater", 1, "no controller, operator or type web-operater found: did you mean web-operator?"],
    ["widgets.example.org", 1, "did you mean widgets.example.com?"],
    ["ample.com", 1, "did you mean policies.example.com or widgets.example.com?"],
    ["xyz", 1, "stalewatch controllers -o wide lists them all"],
    ["dump.yaml", 2, "use -f dump.yaml"],
    ["", 2, "the name is empty"],
  ])("rejects the name %j", async (name, code, problem) => {
    const err = expect.stringContaining(problem) as string;
    expect(await controllers([(await sidecarWith(mixed)).sidecar, name])).toEqual({ code, out: "", err });
  });

  it("escapes what a terminal obeys in the evidence and the types", async () => {
    const text = "a\u001b[2J\u202e";
    const waitingObjects = widget.waitingObjects.map((object) => ({ ...object, detail: text }));
    const { sidecar } = await sidecarWith({
      ...reportOf({ ...widget, resources: [text], evidence: [text], waitingObjects }),
      unchecked: [{ type: text, reason: text, message: text }],
    });
    for (const argument of ["web", "--output=wide"]) {
      const { out } = await controllers([sidecar, argument]);
      expect(out).toContain("[2J");
      expect(out.replaceAll("\n", "")).not.toMatch(/[\p{Cc}\p{Cf}]/u);
    }
  });

  it("says that a sidecar may be too old", async () => {
    const { sidecar } = await sidecarWith({ code: "NOT_FOUND", message: "unknown path" }, 404);
    const { code, err } = await controllers([sidecar]);
    expect(code).toBe(1);
    expect(err).toMatch(/does not serve \/api\/v1\/controllers: .*upgrade the sidecar\n$/);
  });

  it.each(["table", "json", "yaml"])("escapes what a terminal obeys as %s", async (format) => {
    const name = "web\u001b[2J\u202e\u2028";
    const causedBy = { check: name, kind: "Lease", namespace: name, name };
    const { sidecar } = await sidecarWith({
      ...reportOf(silent(name, { causedBy })),
      notes: [name],
      namespaces: [name],
    });
    const { out, err } = await controllers([sidecar, `--output=${format}`]);
    expect(out).toContain("[2J");
    expect(`${out}${err}`.replaceAll("\n", "")).not.toMatch(/[\p{Cc}\p{Cf}\p{Zl}]/u);
  });

  it.each([
    [["--logs", "--watch"], "--logs cannot be used with --watch"],
    [["--at=2026-01-02T03:20:05Z"], "--at requires --filename"],
    [["--sidecar=http://127.0.0.1:1", "--controllers=x"], "--sidecar cannot be used with --controllers"],
    [["--sidecar=http://127.0.0.1:1", "-f", "x"], "--sidecar cannot be used with --filename"],
  ])("rejects %j", async (argv, problem) => {
    expect(await controllers(argv)).toEqual({ code: 2, out: "", err: expect.stringContaining(problem) as string });
  });
});
