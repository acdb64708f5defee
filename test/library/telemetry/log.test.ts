import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { describe, expect, it } from "vitest";
import type { Log } from "../../../src/library/base/index.ts";
import { createLog, type LogFormat, type LogLevel } from "../../../src/library/telemetry/index.ts";
import { ManualClock } from "./manual-clock.ts";

function logTo(format: LogFormat, level: LogLevel = "info", color = false): { log: Log; lines: string[] } {
  const lines: string[] = [];
  const log = createLog({ level, format, color, clock: new ManualClock(), write: (line) => void lines.push(line) });
  return { log, lines };
}

describe("createLog", () => {
  it("writes one JSON object per line", () => {
    const { log, lines } = logTo("json");
    log.info("Relisting", { resource: "jobs.batch", objects: 3 });
    expect(lines.map((line) => JSON.parse(line) as unknown)).toEqual([
      { level: "info", time: "2026-01-02T03:04:05.000Z", resource: "jobs.batch", objects: 3, message: "Relisting" },
    ]);
    expect(lines[0]?.endsWith("}\n")).toBe(true);
  });

  it("writes text", () => {
    const { log, lines } = logTo("text");
    log.warn("Relisting", { resource: "jobs.batch", reason: "410 expired", in: ["shop", "web"], where: { page: 2 } });
    expect(lines).toEqual([
      '2026-01-02T03:04:05.000Z WARN  Relisting resource=jobs.batch reason="410 expired" in=shop,web where="{\\"page\\":2}"\n',
    ]);
  });

  it.each([
    ["debug", 4],
    ["info", 3],
    ["warn", 2],
    ["error", 1],
  ] as const)("writes levels from %s on: %i of four", (level, count) => {
    const { log, lines } = logTo("text", level);
    log.debug("a");
    log.info("b");
    log.warn("c");
    log.error("d");
    expect(lines).toHaveLength(count);
  });

  it.each(["json", "text"] as const)("escapes control characters in %s lines", (format) => {
    const { log, lines } = logTo(format);
    log.info("found", { name: 'evil\n2026-01-02T03:04:05.000Z ERROR forged "x"\u001b[2J\u2028\u202e\u009b\u200b' });
    expect(lines).toHaveLength(1);
    // oxlint-disable-next-line no-control-regex -- control characters are what must not be there
    expect(lines[0]).not.toMatch(/[\u0000-\u0009\u000b-\u001f]|[\u007f-\u009f\p{Cf}\p{Zl}]|\n./u);
  });

  it("logs an error as one line, with its stack at level debug", () => {
    const error = new Error("list failed", { cause: new Error("connection\nreset") });
    const at = (level: LogLevel): Record<string, unknown> => {
      const { log, lines } = logTo("json", level);
      log.error("no", { error });
      return JSON.parse(lines[0] ?? "") as Record<string, unknown>;
    };
    expect(at("info")).toMatchObject({ error: "list failed (connection reset)" });
    expect(at("info")).not.toHaveProperty("error_stack");
    expect(`Error: list failed\n${String(at("debug")["error_stack"])}`).toBe(error.stack);
  });

  it("redacts fields named like secrets, and renames fields that every line has", () => {
    const { log, lines } = logTo("json");
    log.info("hello", {
      token: "abc",
      request: { authorization: "Bearer abc" },
      level: "fake",
      time: 1,
      message: "other",
    });
    expect(lines[0]).not.toContain("abc");
    expect(JSON.parse(lines[0] ?? "")).toMatchObject({
      level: "info",
      message: "hello",
      level_: "fake",
      message_: "other",
    });
  });

  it("writes the other fields of a line with a field that JSON cannot express", () => {
    const { log, lines } = logTo("json");
    const own: Record<string, unknown> = { token: "abc" };
    own["own"] = own;
    log.info("hello", { own, size: 1n, token: "abc" });
    expect(JSON.parse(lines[0] ?? "")).toMatchObject({
      message: "hello",
      own: "[object]",
      size: "1",
      token: "[redacted]",
    });
  });

  it("does not end the process if the reader of standard error exits", async () => {
    const script = `
      import { once } from "node:events";
      import { createLog } from "./src/library/telemetry/index.ts";
      const log = createLog({ level: "info", format: "json" });
      await once(process.stdin.resume(), "end");
      for (const message of ["a", "b"]) {
        log.info(message);
        await new Promise(setImmediate);
      }
      console.log("alive");`;
    const child = spawn(process.execPath, ["--input-type=module", "--eval", script]);
    child.stderr.destroy();
    await once(child.stderr, "close");
    child.stdin.end();
    expect(await text(child.stdout)).toBe("alive\n");
  });

  it("colors lines if asked to", () => {
    const plain = logTo("text");
    const colored = logTo("text", "info", true);
    for (const { log } of [plain, colored]) log.error("no", { a: 1 });
    expect(plain.lines[0]).not.toContain("\u001b");
    expect(colored.lines[0]).toContain("\u001b[31mERROR");
  });
});
