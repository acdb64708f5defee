import { describe, expect, it } from "vitest";
import { renderLog } from "../../../src/cli/tables/log.ts";
import { type ContainerLog, shortened } from "../../../src/cluster/findings/index.ts";
import { withText } from "../../../src/cluster/logs/excerpt/tail.ts";

const LOG: ContainerLog = { pod: "a", container: "manager", previous: false };
const TIME = "2026-03-10T12:00:00Z";
const LATER = "2026-03-10T12:00:09Z";
const FAILED = `${TIME}  error  shop/cart  Reconciler error: no such host`;

function json(more: object = {}): string {
  const object = { namespace: "shop", name: "cart" };
  return JSON.stringify({
    level: "error",
    ts: TIME,
    msg: "Reconciler error",
    ...object,
    error: "no such host",
    ...more,
  });
}

function printed(...lines: readonly string[]): readonly string[] {
  const text = renderLog({ object: { namespace: "ops" }, log: { ...LOG, lines } });
  return text
    .split("\n  ")
    .slice(1)
    .map((line) => line.trimEnd());
}

describe("the text of a log", () => {
  it.each([
    [json({ reconcileID: "7" }), FAILED],
    [json({ ts: 1_773_144_000.5, level: 50 }), FAILED],
    [json({ ts: undefined, level: "DEBUG", error: undefined }), "debug  shop/cart  Reconciler error"],
    [json({ namespace: undefined }), `${TIME}  error  Reconciler error: no such host`],
    [json({ namespace: undefined, name: "kopf.objects", object: { namespace: "shop", name: "cart" } }), FAILED],
    [json({ error: "no such\nhost\u001B" }), `${FAILED}\\x1b`],
  ])("has the time, level, object, message and error of %s", (line, text) => {
    expect(printed(line)).toEqual([text]);
  });

  it.each(['{"rows":3}', '{"msg":"unfinished"', "level=error msg=failed"])("keeps %s, also if it repeats", (line) => {
    expect(printed(line, line)).toEqual([line, line]);
  });

  it("folds repeated lines into the last one, but not those about another object", () => {
    expect(printed(json(), "between", json({ ts: LATER }))).toEqual([
      "between",
      `${FAILED.replace(TIME, LATER)} (2 times)`,
    ]);
    expect(printed(json(), json({ name: "till" }))).toEqual([FAILED, FAILED.replace("cart", "till")]);
  });

  it("masks a credential that only decoding reveals", () => {
    const line = json({ error: "password=hunter2" }).replace("password=", String.raw`\u0070assword\u003d`);
    const { lines = [] } = withText(LOG, [line]);
    expect(lines.join("")).toContain("hunter2");
    expect(printed(...lines).join("")).toMatch(/Reconciler error: password=(?!hunter2)/);
  });

  it("keeps an error from the middle of a long line", () => {
    const line = JSON.stringify({ id: "x ".repeat(300), ...JSON.parse(json()), stacktrace: "main.go:1\n".repeat(200) });
    const { lines = [] } = withText(LOG, [line]);
    expect(lines[0]?.length).toBeLessThanOrEqual(1_000);
    expect(printed(...lines)).toEqual([FAILED]);
  });

  it("reads a line that has lost its middle, unless its error was there", () => {
    const numbers = Array.from({ length: 500 }, (_, index) => ({ index }));
    const withError = shortened(json({ numbers }), 1_000);
    const withoutError = withError.replace('"error":"no such host",', "");
    expect(printed(withError, withoutError)).toEqual([FAILED, withoutError]);
  });
});
