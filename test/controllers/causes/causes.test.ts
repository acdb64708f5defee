// Why a controller does not work. test/real/node/installation.test.ts has a CrashLoopBackOff on a real node.
import { describe, expect, it } from "vitest";
import { commandsOf, inspected, logOf, operator, POD, pod, running } from "../inspected.ts";
import {
  ago,
  reportOf,
  changed,
  condition,
  deployment,
  event,
  lease,
  podOf,
  READY,
  verdictOf,
  widget,
} from "../small-dumps.ts";

const HEALTHY = [widget("a"), widget("b"), widget("c")];
const WAITING = [widget("a", changed("20m")), widget("b", changed("20m")), widget("c")];
const SILENT = [...WAITING, ...operator(), pod()];
const RESTART = "kubectl -n ops rollout restart deployment/widget-operator";

function forbidden(verb: string, { account = "ops:widget-operator", scope = 'in the namespace "shop"' } = {}): string {
  return `statefulsets.apps is forbidden: User "system:serviceaccount:${account}" cannot ${verb} resource "statefulsets" in API group "apps" ${scope}`;
}

const CANNOT_LIST = `E0310 11:59:00.000000 1 reflector.go:204] "Failed to watch" err=${JSON.stringify(`failed to list *v1.StatefulSet: ${forbidden("list", { scope: "at the cluster scope" })}`)}`;
const NO_KIND = 'no matches for kind "Gadget" in version "example.com/v1"';
const WEBHOOK =
  'failed calling webhook "check.example.com": failed to call webhook: Post "https://hooks.ops.svc:443/check?timeout=10s": ';

function crashing(terminated: object, backoff = "5m0s"): object {
  const waiting = { reason: "CrashLoopBackOff", message: `back-off ${backoff} restarting failed container=manager` };
  return pod({
    state: { waiting },
    restartCount: 7,
    lastState: { terminated: { startedAt: ago("70s"), finishedAt: ago("1m"), ...terminated } },
  });
}

describe("a process that is down, while nothing waits", () => {
  it("ran out of memory", async () => {
    const row = await inspected([...HEALTHY, ...operator("10m"), crashing({ exitCode: 137, reason: "OOMKilled" })]);
    expect(row).toMatchObject({ status: "critical", finding: { cause: "not-running" } });
    expect(row.why).toMatch(/no ready pod: container manager ran out of memory with a limit of 200Mi/);
    expect(commandsOf(row)).toEqual([
      `kubectl -n ops describe pod ${POD}`,
      "kubectl -n ops set resources deployment/widget-operator -c manager --limits=memory=400Mi",
    ]);
  });

  it("cannot pull its image", async () => {
    const waiting = {
      reason: "ErrImagePull",
      message: 'failed to resolve reference "registry.example/widgets:2": not found',
    };
    const row = await inspected([...HEALTHY, ...operator("10m"), pod({ state: { waiting } })]);
    expect(row.why).toMatch(/: image registry.example\/widgets:2 cannot be pulled: /);
    expect(commandsOf(row).at(-1)).toBe("kubectl -n ops rollout undo deployment/widget-operator");
  });

  it("exits, and its log has the line, which stays out of the message", async () => {
    const log = logOf(["65s", "starting"], ["1m", "panic: assignment to entry in nil map"]);
    const row = await inspected([...HEALTHY, ...operator("10m"), crashing({ exitCode: 2, reason: "Error" })], { log });
    expect(row.finding?.message).toMatch(/exited with code 2, after a panic$/);
    expect(row.why).toBe(`${row.finding?.message}. Its log says: panic: assignment to entry in nil map`);
    expect(row.log?.line).toEqual({ text: "panic: assignment to entry in nil map", isCause: true });
    expect(commandsOf(row)[0]).toBe("kubectl -n ops logs deployment/widget-operator -c manager --previous --tail=100");
  });

  it.each([
    [{ exitCode: 3, reason: "Error" }, true],
    [{ exitCode: 3, reason: "OOMKilled" }, false],
  ])("ends with %j, and its why quotes any error at the end of its log: %s", async (exit, isQuoted) => {
    const line = "Terminating due to java.lang.OutOfMemoryError: Java heap space";
    const log = logOf(["65s", "starting"], ["1m", line]);
    const row = await inspected([...HEALTHY, ...operator("10m"), crashing(exit)], { log });
    expect(row.why.endsWith(`. Its log says: ${line}`)).toBe(isQuoted);
    expect(row.log?.excerpt).toEqual(isQuoted ? ["starting", line] : undefined);
    expect(JSON.stringify(row.finding)).not.toContain("heap");
  });

  it.each([
    ["1m", "type-not-served"],
    ["10m", "not-running"],
  ])("exits, and a type was missing %s ago: %s", async (age, cause) => {
    const log = logOf(
      [age, `E0310 11:59:00.000000 1 main.go:434] "Unable to setup indexes" err=${JSON.stringify(NO_KIND)}`],
      ["1m", "exiting"],
    );
    const row = await inspected([...HEALTHY, ...operator("10m"), crashing({ exitCode: 1, reason: "Error" })], { log });
    expect(row.finding?.cause).toBe(cause);
  });

  it.each([
    ["5m0s", "critical"],
    ["10s", "pending"],
  ])("was ready a minute ago, with a backoff of %s: %s", async (backoff, status) => {
    const row = await inspected([...HEALTHY, ...operator("1m"), crashing({ exitCode: 1 }, backoff)]);
    expect(row.status).toBe(status);
  });
});

describe("a Lease that has expired, of a pod that renews another", () => {
  it.each([
    [podOf("driver"), "warning NoLeader (no-leader)"],
    ["driver-5c7d8e9f4-abcde", "quiet"],
  ])("with the holder %s: %s", async (holder, verdict) => {
    const leases = [lease("ops/attacher-leader", holder, "2h"), lease("ops/provisioner-leader", podOf("driver"), "2s")];
    expect(await verdictOf([deployment("driver"), ...leases])).toBe(verdict);
  });
});

const failing = (name: string, message: string, since = "10m", namespace = "shop"): object =>
  widget(name, {
    metadata: { namespace },
    written: since,
    status: { ...READY, conditions: [{ ...condition("Ready", "False", since, "Failed"), message }] },
  });

describe("a condition that quotes the API server", () => {
  it("gives the missing rule, and the commands that check and grant it", async () => {
    const row = await inspected([failing("a", forbidden("update")), widget("b"), ...operator(), pod()]);
    expect(row).toMatchObject({ status: "warning", finding: { reason: "RequestRefused", cause: "forbidden" } });
    expect(row.why).toBe(
      "It cannot reconcile Widget shop/a: a condition says that ServiceAccount ops/widget-operator lacks the permission to update statefulsets.apps in namespace shop",
    );
    const role = "ops-widget-operator-update-statefulsets.apps";
    expect(row.finding?.next[1]?.text).toContain(
      '{apiGroups: ["apps"], resources: ["statefulsets"], verbs: ["update"]}',
    );
    expect(commandsOf(row).slice(0, 3)).toEqual([
      "kubectl auth can-i update statefulsets.apps --as=system:serviceaccount:ops:widget-operator -n shop",
      `kubectl -n shop create role ${role} --resource=statefulsets.apps --verb=update && kubectl -n shop create rolebinding ${role} --role=${role} --serviceaccount=ops:widget-operator`,
      RESTART,
    ]);
  });

  it("grants it in one namespace even if two need it", async () => {
    const elsewhere = failing("b", forbidden("update", { scope: 'in the namespace "web"' }), "10m", "web");
    const row = await inspected([failing("a", forbidden("update")), elsewhere, ...operator()]);
    expect(commandsOf(row)[1]).toMatch(/^kubectl -n shop create role /);
    expect(row.why).toMatch(/ in namespace shop and elsewhere$/);
  });

  it.each([
    ["is about the account of a tenant", failing("a", forbidden("update", { account: "shop:deployer" }))],
    ["is younger than the threshold", failing("a", forbidden("update"), "1m")],
    ["names a missing type in one object", failing("a", NO_KIND)],
  ])("is not a finding if it %s", async (_, object) => {
    expect((await inspected([object, widget("b"), ...operator()])).finding).toBeNull();
  });

  it("is a finding if most objects name a missing type", async () => {
    const row = await inspected([failing("a", NO_KIND), failing("b", NO_KIND), ...operator()]);
    expect(row.why).toMatch(
      /: a condition says that it needs Gadget.example.com, which the API server does not serve$/,
    );
  });

  it("takes no account for a tenant's if the object has no namespace", async () => {
    const refused = failing("a", forbidden("update", { account: "undefined:operator" })) as { metadata: object };
    const clusterWide = { ...refused, metadata: { ...refused.metadata, namespace: undefined } };
    expect((await reportOf([clusterWide])).controllers[0]?.finding?.cause).toBe("forbidden");
  });

  it("grants nothing to an account that no workload is known to have", async () => {
    const [row] = (await reportOf([failing("a", forbidden("update")), widget("b")])).controllers;
    expect(row?.finding?.cause).toBe("forbidden");
    expect(JSON.stringify(row)).not.toContain("create role");
  });

  it.each([
    ["x509: certificate signed by unknown authority", /does not trust its certificate$/, /webhookconfigurations/],
    [
      'no endpoints available for service "hooks"',
      /it does not respond$/,
      /^kubectl -n ops get endpointslices -l \S+=hooks$/,
    ],
  ])("names the webhook and its Service for %s", async (error, why, command) => {
    const row = await inspected([failing("a", WEBHOOK + error), widget("b"), ...operator()]);
    expect(row.why).toContain("cannot call webhook check.example.com of Service ops/hooks");
    expect(row.why).toMatch(why);
    expect(commandsOf(row)[0]).toMatch(command);
  });
});

describe("a Warning Event that quotes the API server", () => {
  it.each([
    ["a", "1m", "forbidden"],
    ["a", "40m", null],
    ["c", "1m", null],
  ])("about the Widget %s, %s ago: %s", async (name, age, cause) => {
    const involvedObject = { apiVersion: "example.com/v1", kind: "Widget", namespace: "shop", name };
    const warning = event({ involvedObject, type: "Warning", message: forbidden("update"), lastTimestamp: ago(age) });
    expect((await inspected([...SILENT, warning])).finding?.cause).toBe(cause);
  });
});

describe("the log of a controller that is silent", () => {
  it("is that of the leader's container, and not of its proxy", async () => {
    const pods = [pod(running("72h"), "widget-operator-6f8d9c7b5-aaaaa"), pod()];
    const row = await inspected(
      [...WAITING, ...operator(), ...pods, lease("ops/widgets.example.com", podOf("widget-operator"), "2s")],
      { log: "" },
    );
    expect(row.paths).toEqual([
      `/api/v1/namespaces/ops/pods/${POD}/log?container=manager&previous=false&tailLines=300&timestamps=true`,
    ]);
    expect(commandsOf(row)[0]).toBe(`kubectl -n ops logs ${POD} -c manager > widget-operator.log`);
  });

  it.each([
    ["1m", "forbidden"],
    ["10m", "frozen-watch"],
  ])("has a list that was forbidden %s ago: %s", async (age, cause) => {
    const row = await inspected(SILENT, { log: logOf([age, CANNOT_LIST]) });
    expect(row.finding?.cause).toBe(cause);
    expect(row.log?.line !== undefined).toBe(cause === "forbidden");
  });

  it("grants both list and watch", async () => {
    const row = await inspected(SILENT, { log: logOf(["1m", CANNOT_LIST]) });
    expect(commandsOf(row)[1]).toContain("--verb=list --verb=watch");
  });

  it.each([
    [
      "Go",
      'W0310 11:59:00.000000 1 reflector.go:547] failed to list *v1.Widget: Get "https://10.96.0.1:443/apis": dial tcp: i/o timeout',
      "watch-failed",
    ],
    [
      "Go",
      "E0310 11:59:00.000000 1 leaderelection.go:436] error retrieving resource lock ops/widgets: Unauthorized",
      "lease-failed",
    ],
    ["Java", "ERROR Reflector - listSyncAndWatch failed for example.com/v1/widgets, will stop", "watch-failed"],
    [
      "Java",
      "Failure executing: GET at: https://10.96.0.1/apis/example.com/v1/gadgets?resourceVersion=0. Message: Not Found.",
      "type-not-served",
    ],
    [
      "Java",
      "Failure executing: GET at: https://10.96.0.1/apis/example.com/v1/gadgets/a. Message: Not Found.",
      "frozen-watch",
    ],
    ["Rust", "WARN controller: reconcile failed: QueueError(InitialListFailed(HyperError(Connect)))", "watch-failed"],
    [
      "Python",
      "kopf._core.reactor.orchestration [ERROR] Watcher for widgets.v1.example.com@none has failed: TimeoutError",
      "watch-failed",
    ],
    [
      "C#",
      'fail: KubeOps.Operator.Watcher.ResourceWatcher[0] There was an error while watching the resource "V1Widget".',
      "watch-failed",
    ],
    [
      "Go",
      'E0310 11:59:00.000000 1 controller.go:1] "Reconciler error" err="failed to list pods: label is invalid"',
      null,
    ],
    [
      "Go",
      'E0310 11:59:00.000000 1 reflector.go:1] "Failed to watch" err="too old resource version: 1 (9)"',
      "frozen-watch",
    ],
    [
      "Go",
      `E0310 11:59:00.000000 1 controller.go:1] "Reconciler error" err=${JSON.stringify(NO_KIND)}`,
      "frozen-watch",
    ],
    [
      "Go",
      `E0310 11:59:00.000000 1 controller.go:1] "Reconciler error" err="${forbidden("get", { account: "shop:deployer" })}"`,
      null,
    ],
  ])("from %s repeats %s: %s", async (_, line, cause) => {
    const row = await inspected(SILENT, { log: logOf(["50s", line], ["10s", line]) });
    expect(row.finding?.cause).toBe(cause);
  });

  it.each([
    ["Reconciled", "watch-failed"],
    ["Watching resource types again", "frozen-watch"],
  ])("has the one warning of our library, and then %s: %s", async (later, cause) => {
    const log = logOf(
      ["1h", '{"level":"warn","msg":"Cannot watch resource types"}'],
      ["50m", `{"level":"info","msg":"${later}"}`],
    );
    expect((await inspected(SILENT, { log })).finding?.cause).toBe(cause);
  });

  it("names the type that our library misses", async () => {
    const line =
      '{"message":"Cannot watch resource types","count":1,"resources":["gadgets.v1.example.com"],"reason":"not_found"}';
    expect((await inspected(SILENT, { log: logOf(["1h", line]) })).why).toContain("it needs gadgets.example.com");
  });

  it("is masked", async () => {
    const row = await inspected(SILENT, {
      log: logOf(
        ["1m", `${CANNOT_LIST.slice(0, 100)} password=hunter2hunter2`],
        ["5s", "Failed to watch *v1.Widget: password=hunter2hunter2"],
      ),
    });
    expect(row.log?.line?.text).toContain("Failed to watch");
    expect(JSON.stringify(row)).not.toContain("hunter2");
  });

  it.each([403, 500])("leaves the finding as it is if its status is %i", async (log) => {
    const without = await inspected(SILENT);
    const row = await inspected(SILENT, { log });
    expect(row.noLog).toBeDefined();
    expect({ ...row.finding, notChecked: [] }).toEqual({ ...without.finding, notChecked: [] });
  });
});

describe("a frozen watch", () => {
  it("is named with what was ruled out and what was not checked", async () => {
    const row = await inspected(SILENT, { log: "" });
    expect(row.why).toMatch(/: its watch on widgets.example.com has probably stopped, or its workers are stuck$/);
    expect(row.finding).toMatchObject({
      cause: "frozen-watch",
      ruledOut: ["a pod crash", "a failing watch or request in its whole log"],
      notChecked: ["Events (the dump has none)", "its metrics (add --prometheus)"],
    });
    expect(commandsOf(row).slice(0, 2)).toEqual([
      "kubectl -n ops logs deployment/widget-operator -c manager > widget-operator.log",
      RESTART,
    ]);
  });

  it("is not the cause if the process has started after the changes", async () => {
    const row = await inspected([...WAITING, ...operator(), pod(running("15m"))], { log: "" });
    expect(row.finding?.cause).toBeNull();
    expect(commandsOf(row)).not.toContain(RESTART);
  });
});

const sample = (value: number, labels: object = { name: "widget" }) => ({
  labels: { namespace: "ops", pod: POD, ...labels },
  value,
});

describe("the metrics of a controller", () => {
  const CALM = {
    longestSeconds: [sample(0)],
    depth: [sample(0)],
    earlierDepth: [sample(0)],
    reconciles: [sample(5, { controller: "widget", result: "success" })],
    requests: [sample(90, { code: "200" })],
  };
  const FAILING = { ...CALM, reconciles: [sample(5, { controller: "widget", result: "error" })] };

  it("name no cause, and advise no restart, if failing reconciles fit as well as a frozen watch", async () => {
    const { finding, why } = await inspected(SILENT, { log: "", metrics: FAILING });
    expect(finding?.cause).toBeNull();
    expect(why).toMatch(/most of its reconciles fail, but its watch may also have stopped$/);
    expect(finding?.next.map(({ text }) => text)).toEqual(["Read their errors.", "Check the oldest waiting object."]);
  });

  it.each([
    [{}, "frozen-watch", /has probably stopped$/],
    [{ longestSeconds: [sample(900)] }, "hung-worker", /a worker on its widget queue is stuck$/],
    [
      { longestSeconds: [sample(0), sample(900, { name: "widget", pod: "other-6f8d9c7b5-x2x4z" })] },
      "frozen-watch",
      /stopped$/,
    ],
    [{ depth: [sample(40)] }, "deep-queue", /its work queue widget is growing$/],
    [{ requests: [sample(28, { code: "403" })] }, "forbidden", /with 403/],
    [{ requests: [sample(28, { code: "503" })] }, "api-errors", /requests to the API server fail$/],
  ])("with %j give the cause %s", async (metrics, cause, why) => {
    const row = await inspected(SILENT, { log: "", metrics: { ...CALM, ...metrics } });
    expect(row).toMatchObject({ finding: { cause }, why: expect.stringMatching(why) });
  });

  it("explain a reconcile that does not succeed", async () => {
    const conditions = [{ ...condition("Ready", "True"), observedGeneration: 2 }];
    const unfinished = widget("a", {
      ...changed("40m"),
      written: "40m",
      status: { observedGeneration: 1, conditions },
    });
    const row = await inspected([unfinished, widget("b"), ...operator(), pod()], { metrics: FAILING });
    expect(row.finding?.cause).toBe("reconcile-errors");
  });

  it.each([
    [3_000, "idle"],
    [4_000, "warning"],
  ])("show a worker that is busy for %is, while nothing waits: %s", async (seconds, status) => {
    const row = await inspected([...HEALTHY, ...operator(), pod()], {
      metrics: { ...CALM, longestSeconds: [sample(seconds)] },
    });
    expect(row.status).toBe(status);
  });

  it("rule out nothing if they are missing", async () => {
    const row = await inspected(SILENT, { log: "", metrics: { requests: CALM.requests } });
    expect(row.finding?.notChecked?.at(-1)).toMatch(
      /^its metrics \(Prometheus has no workqueue_longest_running_processor_seconds, workqueue_depth, /,
    );
    expect(row.evidence).toContainEqual(expect.stringMatching(/^Not checked: Prometheus has no workqueue_/));
  });
});

describe("a row that waits", () => {
  it("says when it becomes a finding", async () => {
    const row = await inspected([widget("a", changed("1m")), widget("b"), widget("c"), ...operator()]);
    expect(row).toMatchObject({
      finding: null,
      findingAt: "2026-03-10T12:04:01Z",
      why: expect.stringMatching(/will become a finding at 12:04:01 UTC$/),
    });
  });
});
