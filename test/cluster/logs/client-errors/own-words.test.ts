import { describe, expect, it } from "vitest";
import { ownWordsOf } from "../../../../src/cluster/logs/client-errors/own-words.ts";

const json = (fields: object): string => JSON.stringify({ level: "error", msg: "failed", ...fields });
const zap = (fields: string): string => `2026-03-10T11:59:00Z\tERROR\twidget\tfailed\t${fields}`;
const klog = (text: string): string => `E0310 11:59:00.000000 1 main.go:1] ${text}`;

describe("the text of a line", () => {
  it.each([
    ["JSON", json({ error: "no size", note: "x" })],
    ["Rust's tracing", json({ fields: { message: "failed", error: "no size", note: "x" } })],
    ["JSON whose `fields` have no message", json({ error: "no size", fields: { note: "x" } })],
    ["zap", zap('{"error": "no size", "note": "x"}')],
    ["zap with `err`", zap('{"err": "no size"}')],
    ["klog", klog('"failed" err="no size" note="x"')],
    ["klog with `error`", klog('"failed" error="no size"')],
    ["klog with `panic`", klog('"failed" panic="no size"')],
    ["klog without the closing quote", klog('"failed" err="no size')],
  ])("is the message and the error in %s", (_, line) => {
    expect(ownWordsOf(line).text).toBe("failed: no size");
  });

  it.each([
    ["is only the message without an error", klog('"failed" note="x"'), "failed"],
    ["is only the message without values", klog('"failed"'), "failed"],
    ["omits an error that is not a string", zap('{"error": {"code": 1}}'), "failed"],
    ["has no error from within the message", klog('"set err=1" note="x"'), "set err=1"],
    ["has the error without its escapes", klog(String.raw`"failed" err="no \"a\""`), 'failed: no "a"'],
    ["keeps escapes that only Go knows", klog(String.raw`"failed" err="no \x00"`), String.raw`failed: no \x00`],
    ["is whole if it only starts with a quotation", klog('"a" is not a size'), '"a" is not a size'],
    ["is whole if the fields of zap are cut off", zap('{"error": "no'), 'ERROR\twidget\tfailed\t{"error": "no'],
    ["is whole if its JSON is cut off", '{"msg":"failed', '{"msg":"failed'],
  ])("%s", (_, line, text) => {
    expect(ownWordsOf(line).text).toBe(text);
  });

  it("has the error of klog, even if the message has an escaped quote", () => {
    const line = klog(String.raw`"no \"a\"" err="EOF" note="x"`);
    expect(ownWordsOf(line).text).toBe(String.raw`no \"a\": EOF`);
  });
});

describe("the object of a line", () => {
  it.each([
    ["JSON", json({ namespace: "shop", name: "a" })],
    ["JSON with the object in `object`", json({ object: { namespace: "shop", name: "a" } })],
    ["JSON with the object in `mdc`", json({ mdc: { "resource.namespace": "shop", "resource.name": "a" } })],
    ["JSON with the object in `span`", json({ span: { "object.ref": "Widget.v1.example.com/a.shop" } })],
    ["JSON with the object in the message", json({ msg: "Widget.v1.example.com/a.shop failed", span: { id: 1 } })],
    ["zap", zap('{"namespace": "shop", "name": "a"}')],
    ["klog", klog('"failed" namespace="shop" name="a"')],
    ["Kopf", "[ERROR] [shop/a] failed"],
    ["the Java Operator SDK", "failed ResourceID{name='a', namespace='shop'}"],
    ["kube-rs", "failed Widget.v1.example.com/a.shop"],
  ])("is read from %s", (_, line) => {
    expect(ownWordsOf(line).subject).toBe("shop/a");
  });

  it.each([undefined, "", "null", "no namespace", 7])("is cluster-scoped if the namespace is %j", (namespace) => {
    expect(ownWordsOf(json({ namespace, name: "a" })).subject).toBe("a");
  });

  it.each([undefined, 7, "Not a name"])("is unknown if the name is %j", (name) => {
    expect(ownWordsOf(json({ namespace: "shop", name })).subject).toBeUndefined();
  });
});

describe("the values of a line", () => {
  const valuesOf = (fields: object) => ownWordsOf(json(fields)).values.slice(2);

  it("are the lines of its strings", () => {
    const line = json({ body: "one\ntwo", list: ["three"], count: 4, none: null });
    expect(ownWordsOf(line).values).toEqual(["error", "failed", "one", "two", "three"]);
  });

  it("end at the fourth level", () => {
    expect(valuesOf({ a: { b: { c: { d: "fourth", e: { f: "fifth" } } } } })).toEqual(["fourth"]);
  });

  it.each(["spec", "metadata", "data", "object", "Spec"])("omit %s, whose content users choose", (key) => {
    expect(valuesOf({ widget: { [key]: { note: "of a user" }, specific: "own" } })).toEqual(["own"]);
  });

  it.each([
    ["at the level info", json({ level: "info" })],
    ["that is not JSON", klog('"failed" note="x"')],
    ["whose JSON is cut off", '{"msg":"failed'],
  ])("are empty for a line %s", (_, line) => {
    expect(ownWordsOf(line).values).toEqual([]);
  });
});
