import { inspect } from "node:util";
import { ApiException } from "@kubernetes/client-node";
import { describe, expect, test } from "vitest";
import { setConditions } from "../../../src/index.ts";
import { messageOf } from "../../../src/library/base/index.ts";
import { rejectionOf } from "../../../src/library/client-node/rejection.ts";
import { EventRecorder } from "../../../src/library/controller/event-recorder.ts";
import { Rejections } from "../../../src/library/controller/reconcile/rejections.ts";
import { defineResource, resources, spanError, statusError } from "../../../src/library/kube/index.ts";

const secrets = defineResource({ group: "", version: "v1", kind: "Secret", resource: "secrets", namespaced: true });
const VALUE = btoa("made-up-value");
const DENIAL = `admission webhook "a.example.com" denied the request: ${VALUE} is weak`;

function invalidPatch(kind: string): string {
  const object = JSON.stringify({ apiVersion: "v1", data: { a: VALUE, host: "db:5432" }, kind });
  return ` "" is invalid: patch: Invalid value: ${JSON.stringify(object)}: illegal base64 data at input byte 2`;
}

const rejected = (message: string, resource = secrets) =>
  statusError({ code: 422, message }, { verb: "patch", name: "login", resource });
const exception = (message: string) =>
  new ApiException(422, "Unknown API Status Code!", JSON.stringify({ kind: "Status", message, code: 422 }), {});

describe("the error of a write", () => {
  test("names the field of a Secret and the remedy", () => {
    expect(rejected(invalidPatch("Secret")).message).toBe(
      "patch login: patch: Invalid value [redacted] illegal base64 data at input byte 2 (422 Invalid): " +
        "encode data[host] in base64, or use stringData",
    );
  });

  test.each([DENIAL, `.data: expected map, got &{${VALUE}}`, `type: Invalid value: "x .data.${VALUE}"`, VALUE])(
    "redacts %s for a Secret, but not for a ConfigMap",
    (text) => {
      expect(rejected(text).message).not.toContain(VALUE);
      expect(rejected(text, resources.configMaps).message).toContain(text);
    },
  );

  test.each([
    'secrets "login" already exists',
    'secrets "a" is forbidden: User "shop" cannot patch resource "secrets" in API group "" in the namespace "b"',
    'secrets "a" is forbidden: exceeded quota: all, requested: secrets=1, used: secrets=2, limited: secrets=2',
    'secrets "a" is forbidden: unable to create new content in namespace b because it is being terminated',
    'Secret "a" is invalid: [data[tls.crt]: Required value, data[tls.key]: Required value]',
    "resourceVersion should not be set on objects to be created",
    "the namespace of the provided object does not match the namespace sent on the request",
    "metadata.managedFields must be nil",
    'admission webhook "a.example.com" denied the request without explanation',
  ])("keeps %s", (text) => {
    expect(rejected(text).message).toContain(`: ${text} (422`);
  });

  test.each([`unknown field "${VALUE}"`, `data[${VALUE}]: Invalid value`, `conflict with "${VALUE}"`])(
    "redacts a webhook's reason that looks like the API server's own text: %s",
    (reason) => {
      expect(rejected(`admission webhook "a" denied the request: ${reason}`).message).not.toContain(VALUE);
    },
  );

  test.each([secrets, resources.configMaps])(
    "doesn't blame etcd for a copied resourceVersion in $resource",
    (resource) => {
      const remedyOf = (message: string) =>
        statusError({ code: 500, message }, { verb: "create", name: "a", resource }).remedy;
      expect(remedyOf("resourceVersion should not be set on objects to be created")).toContain(
        "remove metadata.resourceVersion",
      );
      expect(remedyOf("etcdserver: request timed out")).toContain("etcd");
    },
  );
});

describe("a denial", () => {
  const POLICY = `"a" is forbidden: ValidatingAdmissionPolicy 'p' with binding 'b' denied request: ${VALUE}`;

  test.each([
    ["an error of client-node", exception(DENIAL)],
    ["its copied body", new Error(exception(DENIAL).body)],
    ["a copied message", new Error(`cannot save: ${DENIAL}`)],
    ["a cause", new Error("cannot save", { cause: new Error(DENIAL) })],
    [
      "the text before an ApiError",
      new Error(`${DENIAL}; ${rejected('admission webhook "b" denied the request: no', resources.configMaps).message}`),
    ],
    ["a policy's copied message", new Error(`secrets ${POLICY}`)],
  ])("that may be about a Secret loses its reason in %s", (_, thrown) => {
    expect(messageOf(thrown)).toMatch(/denied (the )?request \[redacted\]$/);
    expect(messageOf(thrown)).not.toContain(VALUE);
  });

  test.each([
    ["an ApiError", rejected(DENIAL, resources.configMaps)],
    ["its cause", new Error("cannot save", { cause: rejected(DENIAL, resources.configMaps) })],
    ["a Job's Event", `Error creating: ${DENIAL}`],
    ["a policy's copied message", new Error(`configmaps ${POLICY}`)],
  ])("about another type keeps its reason in %s", (_, thrown) => {
    expect(messageOf(thrown)).toContain(VALUE);
  });

  test("keeps its reason after a recorded write of another type, but not after an unrecorded one", () => {
    const rejections = new Rejections();
    expect(inspect(rejections.redact({ status: { message: DENIAL } }))).not.toContain(VALUE);
    const write = { verb: "patch", resource: resources.configMaps, ref: { name: "a" } } as const;
    rejections.add(rejectionOf(write, 403, [{ message: DENIAL }]));
    expect(messageOf(rejections.redact(exception(DENIAL)))).toContain(VALUE);
  });
});

describe("a span", () => {
  const error = rejected(DENIAL, resources.configMaps);

  test.each([
    ["an ApiError", error],
    ["a cause", new Error("cannot save", { cause: error })],
    ["one of several errors", new AggregateError([new Error("first"), error], DENIAL)],
    ["a copied message", new Error(`cannot save: ${error.message}`)],
    ["a string", String(error)],
    ["an error of client-node", exception(DENIAL)],
    ["its copied message", new Error(exception(DENIAL).message)],
    ["its copied body", new Error(exception(DENIAL).body)],
  ])("gets only the status and the reason of %s", (_, thrown) => {
    expect(messageOf(spanError(thrown))).toBe("422 Invalid");
  });

  test.each(["cannot connect with password=s3cret", "cannot load (422 Orders) in time"])(
    "gets only the type of the error %s",
    (text) => {
      expect(messageOf(spanError(new TypeError(text)))).toBe("TypeError");
      expect(messageOf(spanError(text))).toBe("string");
    },
  );
});

describe("the error of another client", () => {
  test("is redacted if it quotes a Secret, but not if it quotes a ConfigMap", () => {
    expect(messageOf(exception(invalidPatch("Secret")))).not.toContain(VALUE);
    expect(messageOf(exception(invalidPatch("Secret")))).toContain("encode data[host] in base64");
    expect(messageOf(exception(invalidPatch("ConfigMap")))).toContain(VALUE);
  });

  test.each([
    ["name", true],
    ["metadata", false],
  ])("with the kind Secret before %s in another object keeps its text: %s", (field, isKept) => {
    const object = JSON.stringify({ kind: "Gateway", spec: { tls: { kind: "Secret", [field]: VALUE } } });
    expect(messageOf(exception(`patch: Invalid value: ${JSON.stringify(object)}`)).includes(VALUE)).toBe(isKept);
  });

  test.each<[string, (message: string) => unknown]>([
    ["a parsed Status", (message) => ({ kind: "Status", message, details: { causes: [{ message: VALUE }] } })],
    ["settled promises", (message) => [{ reason: exception(message) }]],
    ["an AggregateError", (message) => new AggregateError([exception(message)], "cannot save")],
    ["the body of an error", (message) => Object.assign(new Error("HTTP request failed"), { body: { message } })],
  ])("is redacted in %s", (_, wrap) => {
    const rejections = new Rejections();
    rejections.add(rejected(DENIAL));
    expect(inspect(rejections.redact(wrap(DENIAL)), { depth: 9 })).not.toContain(VALUE);
    const own = wrap("database is down");
    expect(rejections.redact(own)).toBe(own);
  });

  test("is redacted in a condition and in an Event", async () => {
    const { message } = exception(invalidPatch("Secret"));
    const written: string[] = [];
    const save = async (_: unknown, body: unknown) => written.push(JSON.stringify(body));
    const object = { metadata: { name: "a" } };
    const context = { object, write: { patchStatus: save }, now: () => 0 };
    await setConditions(context as never, { type: "Ready", status: "False", reason: "NotSaved", message });
    const recorder = new EventRecorder({ client: { create: save } as never, component: "shop" });
    recorder.record({ resource: resources.configMaps, object }, "Warning", "NotSaved", message);
    await recorder.flush();
    expect(written.filter((text) => text.includes("illegal base64") && !text.includes(VALUE))).toHaveLength(2);
  });

  test("is redacted in any form after a recorded write of a Secret, and other errors are not", () => {
    const rejections = new Rejections();
    rejections.add(rejectionOf({ verb: "patch", resource: secrets, ref: { name: "a" } }, 403, [{ message: DENIAL }]));
    const redacted = rejections.redact(new Error(`cannot save: ${DENIAL}`)) as Error;
    expect(redacted.message).toMatch(/^cannot save: patch secrets.v1 a: admission .* the request \[redacted\] \(403/);
    expect(redacted.stack).not.toContain(VALUE);
    expect(rejections.redact(redacted)).toBe(redacted);
    expect(rejections.redact(`${redacted.message}; ${DENIAL}`)).not.toContain(VALUE);
    const own = new Error("cannot save: database is down");
    expect(rejections.redact(own)).toBe(own);
    expect(rejections.quotedBy(own)).toBeUndefined();
  });
});
