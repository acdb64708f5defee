import { describe, expect, it } from "vitest";
import { clientErrorsIn, signatureOf } from "../../../../src/cluster/logs/client-errors/client-errors.ts";
import { FAST_FILTER, OBSTACLES, SIGNATURES } from "../../../../src/cluster/logs/client-errors/signatures.ts";

/** An innocent text has so many characters in a row in common with the example. */
const SHARED_LENGTH = 10;
const FORMATS: readonly (readonly [string, (text: string) => string])[] = [
  ["plain text", (text) => text],
  ["klog", (text) => `E0310 11:59:00.000000 1 main.go:1] ${text}`],
  ["JSON", (msg) => json({ msg })],
];

describe.each(SIGNATURES)("the signature $pattern", (row) => {
  it("decides its example", () => {
    expect(signatureOf(row.example)).toBe(row);
  });

  it("does not match its innocent text", () => {
    expect(signatureOf(row.innocent)).not.toBe(row);
  });

  it("has an innocent text that is close to its example", () => {
    const starts = Array.from({ length: row.example.length - SHARED_LENGTH + 1 }, (_, start) => start);
    expect(starts.some((start) => row.innocent.includes(row.example.slice(start, start + SHARED_LENGTH)))).toBe(true);
  });

  it.each(FORMATS)("leaves its innocent text to no other signature of a client, in %s", (_, format) => {
    const errors = errorsIn(format(row.innocent));
    expect(errors.filter(({ activity, trust }) => activity !== "other" && trust !== "claim")).toEqual([]);
  });

  it("passes the fast filter inside JSON and after a prefix", () => {
    expect(JSON.stringify({ level: "info", msg: row.example, n: 1 })).toMatch(FAST_FILTER);
    expect(`I0310 11:59:00.000000 1 main.go:1] ${row.example} `).toMatch(FAST_FILTER);
  });
});

it.each(SIGNATURES.filter(({ except }) => except))("$pattern has an exception", ({ example, except }) => {
  expect(signatureOf(`${example}${except?.example}`)).toBeUndefined();
});

it.each(OBSTACLES)("the obstacle %s is the first for the example of %s", (obstacle, pattern, example) => {
  expect(OBSTACLES.find(([, other]) => other.test(example))).toEqual([obstacle, pattern, example]);
});

const errorsIn = (...lines: readonly string[]) => clientErrorsIn(lines.map((text) => ({ at: 1_000, text })));
const FORBIDDEN = 'User "system:serviceaccount:ops:op" cannot create resource "pods" in API group ""';
const JAVA =
  "WARN Uncaught error during event processing ExecutionScope{resource=ResourceID{name='a', namespace='shop'}}";
const json = (fields: object): string => JSON.stringify({ level: "error", ...fields });

it.each([
  ["kube-rs", "WARN reconciling object{object.ref=Widget.v1.example.com/a.b.shop}: reconcile failed: x", "shop/a.b"],
  ["kube-rs without a namespace", "WARN reconciler for object Widget.v1.example.com/a failed: x", "a"],
  [
    "kube-rs in JSON",
    json({ fields: { message: "reconcile failed: x" }, span: { "object.ref": "Widget.v1.example.com/a.shop" } }),
    "shop/a",
  ],
  [
    "kopf in JSON",
    json({ message: "Handler 'x' failed temporarily", object: { name: "a", namespace: "shop" } }),
    "shop/a",
  ],
  ["Java", JAVA, "shop/a"],
  ["Java without a namespace", JAVA.replace("shop", "null"), "a"],
  ["Java in JSON", json({ message: "no size", mdc: { "resource.name": "a", "resource.namespace": "shop" } }), "shop/a"],
])("%s names the object whose reconcile fails", (_, line, subject) => {
  expect(errorsIn(line)).toMatchObject([{ activity: "reconcile", subjects: [subject] }]);
});

describe("a refusal", () => {
  const exception = `io.fabric8.kubernetes.client.KubernetesClientException: ${FORBIDDEN}`;
  const kopf = { message: "Handler 'x' failed temporarily", object: { name: "a", namespace: "shop" } };
  const frames = '  File "/site/errors.py", line 1, in check\n'.repeat(150);

  it.each([
    ["in the stack trace after a line", [JAVA, "\tat io.ErrorHandler.run(ErrorHandler.java:1)", exception], false],
    ["at the end of a long trace in JSON", [json({ ...kopf, exc_info: `${frames}APIError: ${FORBIDDEN}` })], false],
    ["in any other field", [json({ ...kopf, details: { body: `${frames}${FORBIDDEN}` } })], true],
  ])("%s belongs to the object of that line", (_, lines, isClaim) => {
    const text = expect.stringContaining("cannot create");
    expect(errorsIn(...lines)).toMatchObject([
      { refusal: { verb: "create" }, subjects: ["shop/a"], trust: isClaim ? "claim" : "attempt", text },
    ]);
  });

  it("that comes two seconds later names no object", () => {
    const lines = [JAVA, exception].map((text, index) => ({ at: 2_000 * index, text }));
    expect(clientErrorsIn(lines).at(-1)).toMatchObject({ refusal: { verb: "create" }, subjects: [] });
  });
});

it.each([
  ["error retrieving resource lock ops/widget-reconciler: dial tcp", false],
  ["Reconciler error: error retrieving resource lock ops/widget: dial tcp", true],
])("%s may repeat the text of an object: %s", (line, isClaim) => {
  expect(errorsIn(line)).toMatchObject([{ activity: "lease", trust: isClaim ? "claim" : "attempt" }]);
});

it.each([
  ["during watch: The resourceVersion for the provided watch is too old.: Expired", undefined],
  ["Max retries exceeded with url: /api/v1/query", undefined],
  ["Max retries exceeded with url: /api/v1/namespaces/shop/pods", "request"],
  [json({ level: "warn", msg: "failed", name: "a", reason: FORBIDDEN }), "request"],
  [json({ level: "warn", msg: "failed", name: "a", spec: { note: FORBIDDEN } }), undefined],
])("%s is an error of the activity %s", (line, activity) => {
  expect(signatureOf(line)?.activity).toBe(activity);
});

it.each([
  'E0310 11:59:00.000000 1 main.go:1] "cannot update status" err="Unauthorized"',
  json({ level: "warn", msg: "cannot update status", err: "Unauthorized" }),
])("a 401 in a field of its own passes the fast filter: %s", (line) => {
  expect(errorsIn(line)).toMatchObject([{ activity: "request", obstacle: "unauthorized", trust: "claim" }]);
});

it("an exception does not belong to a line that reports no error", () => {
  const acquired = "I0310 11:59:00.000000 1 leaderelection.go:1] successfully acquired lease ops/widgets";
  expect(errorsIn(acquired, `Error: ${FORBIDDEN}`).at(-1)).toMatchObject({ refusal: { verb: "create" } });
});
