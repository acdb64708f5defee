// Which evidence belongs to a problem, and which is a finding by itself.
import { describe, expect, it } from "vitest";
import { parseQuantity } from "../../../src/library/kube/index.ts";
import { commandsOf, inspected, logOf, operator, pod, running } from "../inspected.ts";
import { binding, clusterRole, grant } from "../roles.ts";
import {
  ago,
  reportOf,
  changed,
  condition,
  deleted,
  deployment,
  event,
  lease,
  maker,
  READY,
  widget,
} from "../small-dumps.ts";

const HEALTHY = [widget("a"), widget("b"), widget("c"), ...operator(), pod()];
const WAITING = [widget("a", changed("20m")), widget("b", changed("20m"))];
const SILENT = [...WAITING, widget("c"), ...operator(), pod()];
const RESTART = "kubectl -n ops rollout restart deployment/widget-operator";

const forbidden = (resource = "services/status", account = "ops:widget-operator"): string =>
  `x is forbidden: User "system:serviceaccount:${account}" cannot update resource "${resource}" in API group "" in the namespace "shop"`;
const webhook = (service: string, error = "connection refused"): string =>
  `failed calling webhook "check.example.com": failed to call webhook: Post "https://${service}.svc:443/x": ${error}`;
const reconcileError = (error: string, name = "c"): string =>
  JSON.stringify({ level: "error", msg: "Reconciler error", namespace: "shop", name, error });
const watchError = (error: string): string =>
  `E0310 11:59:00.000000 1 reflector.go:204] "Failed to watch" err=${JSON.stringify(`failed to list *v1.Widget: ${error}`)}`;
const PANIC = reconcileError("panic: runtime error: index out of range [recovered]");
const THROTTLED = "I0310 11:59:00.000000 1 request.go:1] Waited for 3s due to client-side throttling, request: PUT:/x";
const STOPPED = "ERROR Reflector - watch failed for example.com/v1/widgets, will stop";

const STATUS_401 = '{"kind":"Status","status":"Failure","message":"Unauthorized","reason":"Unauthorized","code":401}';
/** Of client-go, Kopf, kube-rs, fabric8, the official Java client and client-node. */
const REJECTED_TOKENS = [
  reconcileError("the server has asked for the client to provide credentials (get pods a)"),
  "kopf._cogs.clients.errors.APIUnauthorizedError: ('Unauthorized', None)",
  'WARN reconcile failed: Api(ErrorResponse { status: "Failure", message: "Unauthorized", reason: "Unauthorized", code: 401 })',
  "Failure executing: PATCH at: https://10.96.0.1/apis/example.com/v1/widgets/c. Message: Unauthorized.",
  "io.kubernetes.client.openapi.ApiException: Unauthorized",
  `Body: ${JSON.stringify(STATUS_401)}`,
];

const at = (line: string, ...ages: readonly string[]): string => logOf(...ages.map((age) => [age, line] as const));
const repeated = (line: string): string => at(line, "200s", "150s", "100s", "50s", "10s");

const failed = (since: string): object =>
  widget("c", {
    written: since,
    status: { ...READY, conditions: [{ ...condition("Ready", "False", since, "Failed"), message: webhook("a.b") }] },
  });

const restarted = (since: string, from: string, to: string): object =>
  pod({
    ...running(since),
    restartCount: 4,
    lastState: { terminated: { exitCode: 1, startedAt: ago(from), finishedAt: ago(to) } },
  });

function withContainer(container: object): object {
  const workload = structuredClone(deployment("widget-operator")) as { spec: { template: { spec: object } } };
  Object.assign(workload.spec.template.spec, { containers: [{ name: "manager", ...container }] });
  return workload;
}

async function verdict(items: readonly object[], log?: string): Promise<string> {
  const { status, finding } = await inspected(items, log === undefined ? {} : { log });
  return finding ? `${status} ${finding.reason} (${finding.cause})` : status;
}

describe("while nothing waits, a log that repeats", () => {
  it.each([
    [reconcileError(forbidden()), "RequestRefused (forbidden)", "lacks the permission to update services/status"],
    [reconcileError(webhook("hooks.ops")), "RequestRefused (webhook-failed)", "it does not respond"],
    [
      reconcileError(webhook("hooks.ops", "x509: certificate has expired")),
      "RequestRefused (webhook-failed)",
      "expired",
    ],
    ...REJECTED_TOKENS.map((line) => [line, "RequestRefused (unauthorized)", "does not accept its token"]),
    [reconcileError("x is forbidden: cannot set blockOwnerDeletion if"), "RequestRefused (forbidden)", "finalizers"],
    ["Request attempt #5/9 failed: Too many requests, please try again later.", "RequestRefused (throttled)", "429"],
    ["LoginError: Ran out of valid credentials.", "RequestRefused (unauthorized)", "its token"],
    [watchError("quantities must match the regular expression"), "ErrorInLog (watch-failed)", "cannot decode"],
    [watchError("Unauthorized"), "ErrorInLog (watch-failed)", "does not accept its token"],
    [watchError("json: cannot unmarshal string into Go struct"), "ErrorInLog (watch-failed)", "cannot decode"],
    [watchError("dial tcp 10.96.0.1:443: i/o timeout"), "ErrorInLog (watch-failed)", "cannot reach the API server"],
    [PANIC, "ErrorInLog (panic)", "shows a panic"],
    ['2026-03-10T11:59:00Z\tERROR\tObserved a panic\t{"name": "c", "panic": "nil map"}', "ErrorInLog (panic)", "panic"],
    ["thread 'tokio-runtime-worker' panicked at src/main.rs:4:9:", "ErrorInLog (panic)", "panic"],
  ])("%s is %s", async (line, expected, why) => {
    const row = await inspected(HEALTHY, { log: repeated(line) });
    expect(`${row.status} ${row.finding?.reason} (${row.finding?.cause})`).toBe(`warning ${expected}`);
    expect(row.why).toContain(why);
    expect(row.finding?.since).toBe(ago("200s"));
    expect(row.log?.line?.isCause).toBe(true);
  });

  it("a refusal gives its names to the message, but not to that of alerts", async () => {
    const { finding } = await inspected(HEALTHY, { log: repeated(reconcileError(forbidden())) });
    expect(finding?.messageWithoutLog).toBe("Its requests keep failing: its log says that it lacks a permission");
  });

  it.each([
    ["an ordinary error", reconcileError('service "missing" not found')],
    ["a refusal of a tenant's account", reconcileError(forbidden("services/status", "shop:deployer"))],
    ["a refused review for its metrics", reconcileError(forbidden("tokenreviews"))],
    ["the 401 of a registry", reconcileError("failed to pull: GET https://registry.example/v2/: 401 Unauthorized")],
    ["the bare word Unauthorized", reconcileError("Unauthorized")],
    ["the 401 of a service with a reason", 'cannot push the report: {"reason":"Unauthorized","code":401}'],
    ["the 401 of a service with a message", "cannot push the report. Code: 401, Message: Unauthorized"],
    ["the 401 of another watch", "Failed to watch bucket invoices: 401 Unauthorized"],
    [
      "the 401 of a kubelet",
      reconcileError("the server has asked for the client to provide credentials ( pods/log a)"),
    ],
    ["a refusal in a printed object", JSON.stringify({ level: "error", msg: "failed", object: forbidden() })],
    ["a quoted panic", reconcileError('invalid name "Observed a panic"')],
    ["a quoted failure of a watch", 'error syncing shop/c: invalid name "Failed to watch"'],
    ["throttling without a backlog", THROTTLED.replace("PUT:/x", "GET:/apis?timeout=32s")],
  ])("%s is quiet", async (_, line) => {
    expect(await verdict(HEALTHY, repeated(line))).toBe("idle");
  });

  it.each([
    ["a quoted refusal", reconcileError(`invalid name ${JSON.stringify(forbidden())}`)],
    ["a reconcile that imitates a client", reconcileError("Failed to watch")],
    ["a watch of a type that is gone", watchError("the server could not find the requested resource")],
    ["throttling without a backlog", THROTTLED],
  ])("%s raises no finding", async (_, line) => {
    expect((await inspected(HEALTHY, { log: repeated(line) })).finding).toBeNull();
  });

  it.each([
    [["400s", "390s", "370s", "330s", "250s", "90s"], "warning RequestRefused (webhook-failed)"],
    [["90s", "80s", "60s", "20s"], "pending"],
    [["15m", "8m", "1m"], "pending"],
    [["600s", "550s", "500s", "450s", "400s"], "idle"],
  ])("a failed webhook %j ago is: %s", async (ages, expected) => {
    expect(await verdict(HEALTHY, at(reconcileError(webhook("hooks.ops")), ...ages))).toBe(expected);
  });

  it.each([
    [6, "warning ErrorInLog (throttled)"],
    [2, "pending"],
  ])("throttling, with %i suspended objects that it has not reached: %s", async (length, expected) => {
    const shape = { created: "10m", spec: { suspend: true }, status: undefined };
    const suspended = Array.from({ length }, (_, index) => widget(`w${index}`, shape));
    expect(await verdict([...HEALTHY, ...suspended], repeated(THROTTLED))).toBe(expected);
  });

  it.each([
    [STOPPED, "warning ErrorInLog (watch-failed)"],
    [STOPPED.replace("will stop", "will retry"), "idle"],
  ])("has once, ten minutes ago, %s: %s", async (line, expected) => {
    expect(await verdict(HEALTHY, at(line, "10m"))).toBe(expected);
  });

  it.each([
    ["successfully acquired lease ops/widgets", "idle"],
    ["attempting to acquire leader lease ops/widgets", "warning ErrorInLog (lease-failed)"],
  ])("a failing election, and then %s: %s", async (last, expected) => {
    expect(await verdict(HEALTHY, repeated("error retrieving resource lock") + `${ago("5s")} ${last}\n`)).toBe(
      expected,
    );
  });
});

describe("the cause of a wait", () => {
  it.each([
    ["Unauthorized", "may come from the API server or from another service", false],
    [STATUS_401, "the API server does not accept its token", true],
  ])("with the error %s says: %s", async (error, why, offersRestart) => {
    const row = await inspected(SILENT, { log: repeated(reconcileError(error, "a")) });
    expect([row.finding?.cause, commandsOf(row).includes(RESTART)]).toEqual(["unauthorized", offersRestart]);
    expect(row.why).toContain(why);
  });

  it.each([
    ["840h", "frozen-watch", 1],
    ["10m", "webhook-failed", 0],
  ])("with an error of %s ago on another object is %s", async (since, cause, others) => {
    const row = await inspected([...WAITING, failed(since), ...operator(), pod()], { log: "" });
    expect(row.finding?.cause).toBe(cause);
    expect(row.evidence.filter((line) => line.startsWith("Another problem: It cannot reconcile"))).toHaveLength(others);
  });

  it.each([
    ["a", "reconcile-errors"],
    ["c", "frozen-watch"],
  ])("with a failed reconcile of %s is %s", async (name, cause) => {
    const row = await inspected(SILENT, { log: at(reconcileError("timeout", name), "15m", "5m") });
    expect(row.finding?.cause).toBe(cause);
  });

  it.each([
    [12, "throttled"],
    [3, "frozen-watch"],
  ])("of %i objects, with one throttled request, is %s", async (length, cause) => {
    const waiting = Array.from({ length }, (_, index) => widget(`w${index}`, changed("20m")));
    const row = await inspected([...waiting, widget("c"), ...operator(), pod()], { log: at(THROTTLED, "5s") });
    expect(row.finding?.cause).toBe(cause);
  });

  it.each([
    ["20m", "widget-controller", /an Event shows that it has seen the change/],
    ["15m", "widget-controller", /has probably stopped/],
    ["20m", "policy-engine", /has probably stopped/],
  ])("with an Event %s ago from %s", async (age, component, why) => {
    const seen = event({ type: "Normal", source: { component }, lastTimestamp: ago(age) });
    expect((await inspected([...SILENT, seen], { log: "" })).why).toMatch(why);
  });

  it.each([
    [["20m"], /its log shows that it has seen the change/],
    [["21m", "20m"], /has probably stopped/],
  ])("with lines that name the object %j ago", async (ages, why) => {
    expect((await inspected(SILENT, { log: at("Reconciling shop/a", ...ages) })).why).toMatch(why);
  });

  it("is not shown to be seen by the line of a webhook", async () => {
    expect((await inspected(SILENT, { log: at("admission Defaulting shop/a", "20m") })).why).toMatch(
      /probably stopped/,
    );
  });

  it.each([
    ["30m", /--namespace may limit it to namespace ops, and it has reconciled nothing elsewhere/],
    ["100h", /has probably stopped/],
  ])("with its own namespace in --namespace, and a start %s ago", async (started, why) => {
    const limited = withContainer({ args: ["--namespace=ops"] });
    const items = [
      ...WAITING,
      widget("c"),
      limited,
      ...grant("widget-operator", "widgets/status"),
      pod(running(started)),
    ];
    expect((await inspected(items, { log: "" })).why).toMatch(why);
  });

  it.each([
    ["ops", "other-namespace"],
    ["shop", "frozen-watch"],
  ])("with WATCH_NAMESPACE=%s is %s", async (value, cause) => {
    const limited = withContainer({ env: [{ name: "WATCH_NAMESPACE", value }] });
    const items = [...WAITING, widget("c"), limited, ...grant("widget-operator", "widgets/status"), pod()];
    const row = await inspected(items, { log: "" });
    expect(row.finding?.cause).toBe(cause);
    expect(row.why.endsWith("it watches only namespace ops, because of WATCH_NAMESPACE")).toBe(value === "ops");
    expect(commandsOf(row).includes(RESTART)).toBe(value === "shop");
  });

  it.each([
    ["72h", "frozen-watch", "a failing watch or request in its whole log"],
    ["25m", "frozen-watch", "a failing watch or request in the last 25m of its log"],
    ["5m", null, "the start of the wait (only the last 5m of its log was read)"],
  ])("with a log that starts %s ago is %s", async (age, cause, check) => {
    const { finding } = await inspected(SILENT, { log: `${ago(age)} Reconciled\n` });
    expect(finding?.cause).toBe(cause);
    expect(cause ? finding?.ruledOut : finding?.notChecked).toContain(check);
  });

  it.each([
    ["Warning", "shop", "info"],
    ["Normal", "shop", "warning"],
    ["Warning", "web", "warning"],
  ])("of one edit, with a %s Event in the namespace %s, gives the status %s", async (type, namespace, status) => {
    const invalid = widget("a", changed("20m"));
    const source = { component: "widget-controller" };
    const reaction = event({ type, source, message: "replicas must be 1", lastTimestamp: ago("20m") }, namespace);
    expect((await inspected([invalid, widget("c"), ...operator(), pod(), reaction])).status).toBe(status);
  });

  it("is not fixed by a restart before the log was read", async () => {
    const row = await inspected(SILENT);
    expect(row.finding?.cause).toBeNull();
    expect(commandsOf(row)).toEqual([
      "kubectl -n ops logs deployment/widget-operator -c manager --tail=100",
      "kubectl -n shop describe widgets.example.com a",
    ]);
  });
});

describe("a container that has restarted, and runs", () => {
  it("is not the cause of a wait that began days later", async () => {
    const items = [...WAITING, widget("c"), ...operator(), restarted("240h", "720h", "240h")];
    expect((await inspected(items, { log: "" })).finding?.cause).toBe("frozen-watch");
  });

  it.each([
    ["100s", "265s", "145s", "critical CrashLoop (not-running)"],
    ["300s", "465s", "345s", "idle"],
    ["100s", "72h", "145s", "idle"],
  ])("for %s, after a run from %s to %s ago: %s", async (since, from, to, expected) => {
    expect(await verdict([widget("a"), ...operator(), restarted(since, from, to)], "")).toBe(expected);
  });

  it.each([
    ["150s", "warning ErrorInLog (watch-failed)"],
    ["72h", "pending"],
  ])("once, after a run from %s ago, and cannot watch again: %s", async (from, expected) => {
    const terminated = { exitCode: 1, startedAt: ago(from), finishedAt: ago("31s") };
    const again = pod({ ...running("30s"), restartCount: 1, lastState: { terminated } });
    const log = at(watchError("Unauthorized"), "28s", "20s", "5s");
    expect(await verdict([widget("a"), ...operator(), again], log)).toBe(expected);
  });
});

it.each([
  ["", "RBAC says that ServiceAccount ops/widget-operator lacks the permission to update widgets.example.com/status"],
  [
    "patch",
    "its log says that ServiceAccount ops/widget-operator lacks the permission to patch widgets.example.com/status",
  ],
])("takes the verb of a lost permission from the log, if that has one: %j", async (verb, why) => {
  const rules = [{ apiGroups: ["example.com"], resources: ["widgets"], verbs: ["*"] }];
  const cluster = [clusterRole("own", "", { rules }), binding("own", "widget-operator")];
  const namespaced = (cluster as { kind: string }[]).map((one) => ({
    ...one,
    kind: one.kind.slice(7),
    metadata: { name: "x", namespace: "x" },
  }));
  const refused = `User "system:serviceaccount:ops:widget-operator" cannot ${verb} resource "widgets/status" in API group "example.com"`;
  const items = [
    widget("a", { manager: "widget-operator" }),
    deployment("widget-operator"),
    ...cluster,
    ...namespaced,
    pod(),
  ];
  const row = await inspected(items, { log: at(reconcileError(refused), "10s") });
  expect(row.why).toBe(`It cannot write the status of its Widget objects: ${why}`);
});

it.each([
  [[], ["Its log was not checked: its pods are not known (the dump has none)"]],
  [[pod()], []],
])("says so if it finds no pod whose log it could read: %#", async (pods, lines) => {
  const { evidence } = await inspected([widget("a"), ...operator(), ...pods], { log: "" });
  expect(evidence.filter((line) => line.startsWith("Its log"))).toEqual(lines);
});

it("keeps the memory as the cause, whatever the log says", async () => {
  const terminated = { exitCode: 137, reason: "OOMKilled", startedAt: ago("70s"), finishedAt: ago("1m") };
  const crashed = pod({
    state: { waiting: { reason: "CrashLoopBackOff" } },
    restartCount: 7,
    lastState: { terminated },
  });
  const row = await inspected([widget("a"), ...operator("10m"), crashed], {
    log: at("failed to renew lease ops/widgets", "65s"),
  });
  expect(row.finding?.cause).toBe("not-running");
  expect(commandsOf(row)[1]).toContain("--limits=memory=400Mi");
});

it.each([
  ["1288490188800m", 1_288_490_188.8],
  ["1.5Gi", 1.5 * 2 ** 30],
  ["1Ti", 2 ** 40],
  ["129e6", 129e6],
  ["2E", 2e18],
  ["", Number.NaN],
])("reads the quantity %j", (text, value) => {
  expect(parseQuantity(text).toFixed(1)).toBe(value.toFixed(1));
});

describe("a Warning Event on the StatefulSet of an unready object", () => {
  const unready = widget("a", {
    written: "10m",
    changed: "11m",
    status: { ...READY, conditions: [condition("Ready", "False", "10m", "Failed")] },
  });
  const owner = { apiVersion: "example.com/v1", kind: "Widget", name: "a", uid: "Widget-a", controller: true };
  const child = maker("apps/v1", "StatefulSet")("a", {
    metadata: { ownerReferences: [owner] },
    spec: { replicas: 1 },
    status: { observedGeneration: 1 },
  });

  it.each([
    [webhook("widget-webhook.ops"), "10s", "warning RequestRefused (webhook-failed)"],
    [webhook("widget-webhook.ops"), "9m", "idle"],
    [webhook("policy-webhook.ops"), "10s", "idle"],
    [webhook("widget-webhook.policy"), "10s", "idle"],
    [forbidden("pods"), "10s", "warning RequestRefused (forbidden)"],
    [forbidden("pods", "shop:default"), "10s", "idle"],
  ])("%s, last %s ago: %s", async (message, age, expected) => {
    const involvedObject = { apiVersion: "apps/v1", kind: "StatefulSet", namespace: "shop", name: "a" };
    const times = { firstTimestamp: ago("10m"), lastTimestamp: ago(age) };
    const warning = event({ involvedObject, type: "Warning", message, ...times });
    expect(await verdict([unready, widget("b"), child, warning, ...operator(), pod()])).toBe(expected);
  });
});

it("does not take the process of the garbage collector for that of an operator", async () => {
  const collected = widget("a", { manager: "kr8s", ...deleted("1m", "foregroundDeletion") });
  const manager = lease("kube-system/kube-controller-manager", "node-1_x", "2s");
  const { controllers } = await reportOf([collected, widget("b", { manager: "kr8s" }), manager]);
  expect(controllers.find(({ name }) => name === "kr8s")?.evidence[0]).toBe(
    "Workload unknown: no Lease or workload matches",
  );
});
