// Which of several errors in a log is the cause, and what is shown before the threshold.
import { describe, expect, it } from "vitest";
import { commandsOf, inspected, logOf, operator, pod, running } from "../inspected.ts";
import { grant } from "../roles.ts";
import { reconciled, changed, condition, deployment, widget } from "../small-dumps.ts";

const WAITING = [widget("a", changed("20m")), widget("b", changed("20m"))];
const SILENT = [...WAITING, widget("c"), ...operator(), pod()];

const forbidden = (verb: string): string =>
  `User "system:serviceaccount:ops:widget-operator" cannot ${verb} resource "services" in API group "" in the namespace "shop"`;
const line = (fields: object): string => JSON.stringify({ level: "error", msg: "Reconciler error", ...fields });
const failure = (name: string, error: string): string => line({ namespace: "shop", name, error });
const INVALID = 'Service "a" is invalid: spec.ports: Required value';
const REFUSAL = line({ msg: "cannot clean up", error: forbidden("delete") });

async function causeOf(items: readonly object[], ...lines: readonly (readonly [string, string])[]): Promise<unknown> {
  return (await inspected(items, { log: logOf(...lines) })).finding?.cause;
}

describe("the cause of a wait", () => {
  it.each([
    ["a", INVALID, "write-rejected"],
    ["a", "no such size", "reconcile-errors"],
    ["c", INVALID, "forbidden"],
  ])("with an error about %s (%s) and a refusal that names no object is %s", async (name, error, cause) => {
    expect(await causeOf(SILENT, ["19m", failure(name, error)], ["18m", REFUSAL])).toBe(cause);
  });

  it.each([
    ["22m", "frozen-watch"],
    ["30m", "forbidden"],
  ])("with a refusal since 25m, and a reconcile %s ago, is %s", async (since, cause) => {
    const items = [...WAITING, widget("c", reconciled(since)), ...operator(), pod()];
    expect(await causeOf(items, ["25m", REFUSAL], ["15m", REFUSAL])).toBe(cause);
  });

  it.each([
    [["15m"], "frozen-watch"],
    [["15m", "14m"], "panic"],
  ])("with a panic of an HTTP handler at %s is %s", async (ages, cause) => {
    const panics = ages.map((age) => [age, "http: panic serving 10.0.0.7:1: runtime error"] as const);
    expect(await causeOf(SILENT, ...panics)).toBe(cause);
  });

  it("is the connection if requests for any object do not get through, which alone raises nothing", async () => {
    const lost =
      "[ERROR] [c] Request attempt #1/9 failed; will retry: PATCH https://10.0.0.1/api -> ClientConnectorError(110)";
    const log = logOf(...["200s", "150s", "100s", "50s", "10s"].map((age) => [age, lost] as const));
    expect((await inspected(SILENT, { log })).why).toMatch(/because it cannot reach the API server$/);
    expect((await inspected([widget("a"), ...operator(), pod()], { log })).finding).toBeNull();
  });

  it.each([
    ["after", "30m", null, false],
    ["before", "22m", "frozen-watch", true],
  ])("with an unknown error that has begun %s the last reconcile quotes it", async (_, since, cause, restarts) => {
    const ages = Array.from({ length: 25 }, (__, index) => `${25 - index}m`);
    const log = logOf(...ages.map((age) => [age, "ERROR the vault is sealed"] as const));
    const row = await inspected([...WAITING, widget("c", reconciled(since)), ...operator(), pod()], { log });
    expect([row.finding?.cause, row.log?.line?.text]).toEqual([cause, "ERROR the vault is sealed"]);
    expect(JSON.stringify(row.finding?.next).includes("rollout restart")).toBe(restarts);
  });
});

async function whyWith(name: string, value: string, written = "72h"): Promise<string> {
  const workload = structuredClone(deployment("widget-operator")) as { spec: { template: { spec: object } } };
  Object.assign(workload.spec.template.spec, { containers: [{ name: "manager", env: [{ name, value }] }] });
  const items = [...WAITING, widget("c", { written }), workload, ...grant("widget-operator", "widgets/status")];
  return (await inspected([...items, pod(running("1h"))], { log: "" })).why;
}

describe("a setting with namespaces", () => {
  it.each([
    ["OPERATOR_SCOPE_NAMESPACE", "ops", "72h", /probably watches only namespace ops, because of OPERATOR_SCOPE/],
    ["OPERATOR_SCOPE_NAMESPACE", "ops", "30m", /has probably stopped/],
    ["OPERATOR_SCOPE_NAMESPACE", "ops,shop", "72h", /has probably stopped/],
    ["OPERATOR_NAMESPACE", "other", "72h", /OPERATOR_NAMESPACE may limit it to namespace other/],
    ["OPERATOR_NAMESPACE", "ops", "72h", /has probably stopped/],
    ["LEADER_NAMESPACE", "other", "72h", /has probably stopped/],
    ["NAMESPACES", "ops", "72h", /probably watches only namespace ops/],
    ["excludeNamespaces", "other", "72h", /has probably stopped/],
    ["NAMESPACE_PASSWORD", "hunter2", "72h", /has probably stopped/],
    ["CREATE_NAMESPACES", "true", "72h", /has probably stopped/],
  ])("%s=%s, with a write in shop %s ago, gives %s", async (name, value, written, why) => {
    expect(await whyWith(name, value, written)).toMatch(why);
  });
});

it.each([
  ["a", ["What is known so far: it has seen the change, but its log says that the reconcile fails"]],
  ["c", []],
])("before the threshold, an error about %s adds %j", async (name, known) => {
  const items = [widget("a", changed("1m")), widget("c"), ...operator(), pod()];
  const row = await inspected(items, { log: logOf(["50s", failure(name, "no such size")]) });
  expect([row.status, ...row.evidence.filter((one) => one.startsWith("What is known"))]).toEqual(["pending", ...known]);
});

describe("new objects that all fail", () => {
  const AGES = ["15m", "12m", "9m"];
  const failing = AGES.map((created) =>
    widget(`new-${created}`, { created, status: { conditions: [condition("Ready", "False", created, "Failed")] } }),
  );

  it.each([
    ["a refusal for each", forbidden("create"), "72h", "forbidden"],
    ["a failing webhook for each", 'failed calling webhook "check.example.com": EOF', "72h", undefined],
    ["another error for each", "no such size", "72h", undefined],
    ["a refusal for each, but a later success", forbidden("create"), "5m", undefined],
  ])("with %s", async (_, error, created, cause) => {
    const lines = AGES.map((age) => [age, failure(`new-${age}`, error)] as const);
    expect(
      await causeOf(
        [widget("good", { created }), widget("a"), widget("b"), ...failing, ...operator(), pod()],
        ...lines,
      ),
    ).toBe(cause);
  });

  it.each([
    ["have no word for an error", ["no Service yet", "no Service yet", "no Service yet"]],
    ["differ", ["web failed", "cache failed", "database failed"]],
  ])("are a warning with a refusal for each, even if their messages %s", async (_, messages) => {
    const objects = AGES.map((created, index) => {
      const conditions = [{ ...condition("Ready", "False", created, "NoService"), message: messages[index] }];
      return widget(`new-${created}`, { created, status: { conditions } });
    });
    const log = logOf(...AGES.map((age) => [age, failure(`new-${age}`, forbidden("create"))] as const));
    const { finding } = await inspected([widget("good"), ...objects, ...operator(), pod()], { log });
    expect(finding).toMatchObject({ severity: "warning", reason: "RequestRefused", cause: "forbidden" });
  });
});

it.each([
  [4, "30s", "warning", /^No response to 3 changes to Widget shop\/a, counting from its last response at 11:40:00 UTC/],
  [3, "30s", "pending", /This will become a finding/],
  [4, "15s", "pending", /This will become a finding/],
])("generation %i, changed %s ago and 20m after the last reconcile, is %s", async (generation, since, status, why) => {
  const row = await inspected([widget("a", { generation, changed: since, written: "20m" }), ...operator(), pod()]);
  expect(row).toMatchObject({ status, why: expect.stringMatching(why) });
});

it.each([
  ["30s", "pending"],
  ["100s", "warning"],
])(
  "three changes, the last %s ago and days after the last reconcile, are %s and advise no restart",
  async (since, status) => {
    const row = await inspected([widget("a", { generation: 4, changed: since }), ...operator(), pod()], {
      log: logOf(),
    });
    expect(row.status).toBe(status);
    expect(commandsOf(row).join()).not.toContain("restart");
  },
);

it.each([
  [".status.url", "write-rejected"],
  [".spec.url", undefined],
])("while nothing waits, a log that repeats that %s is not in the schema gives %s", async (field, cause) => {
  const error = failure("a", `failed to create typed patch object: ${field}: field not declared in schema`);
  const lines = ["200s", "150s", "100s", "50s", "10s"].map((age) => [age, error] as const);
  expect(await causeOf([widget("a"), ...operator(), pod()], ...lines)).toBe(cause);
});
