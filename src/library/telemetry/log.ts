// An old Node lacks `styleText`, and a named import would fail before the check of the version.
import * as util from "node:util";
import {
  type Clock,
  type Log,
  type LogFields,
  messageOf,
  oneLine,
  stackOf,
  systemClock,
  terminalJson,
} from "../base/index.ts";

export type LogLevel = "debug" | "info" | "warn" | "error";
export type LogFormat = "json" | "text";

export interface LogOptions {
  level: LogLevel;
  /** "json" writes one object per line, "text" is for people. */
  format: LogFormat;
  /** Receives each line. Defaults to standard error, because standard output is for a command's result. */
  write?: (line: string) => void;
  /** Colors text lines. Defaults to true if standard error is a terminal. */
  color?: boolean;
  clock?: Clock;
}

const levels: readonly LogLevel[] = ["debug", "info", "warn", "error"];

/** A safety net: no caller should log a secret. */
const SECRET_FIELDS = new Set(["authorization", "password", "secret", "token"]);

/** Keys of every line. Fields with the same name get an underscore as suffix. */
const RESERVED_FIELDS = new Set(["time", "level", "message"]);

/** Creates the log of the process. An Error in a field becomes its one-line message; its stack is added at level debug. */
export function createLog(options: LogOptions): Log {
  const { clock = systemClock, write = standardError() } = options;
  const color = options.color ?? (options.write === undefined && process.stderr.isTTY);
  const withStack = options.level === "debug";
  const at = (level: LogLevel): Log[LogLevel] => {
    if (levels.indexOf(level) < levels.indexOf(options.level)) return () => {};
    return (message, fields = {}) => {
      const time = new Date(clock.now()).toISOString();
      const json = jsonOf({ level, time, message, ...plainFields(fields, withStack) });
      write(options.format === "json" ? `${terminalJson(json)}\n` : textLine(json, color));
    };
  };
  return { debug: at("debug"), info: at("info"), warn: at("warn"), error: at("error") };
}

function standardError(): (line: string) => void {
  const { stderr } = process;
  // Without a listener, the process would end when the reader of its log exits.
  if (stderr.listenerCount("error") === 0) stderr.on("error", () => {});
  return (line) => void stderr.write(line);
}

function jsonOf(fields: Record<string, unknown>): string {
  try {
    return JSON.stringify(fields, redact);
  } catch {
    // An object contains itself, for example. The rest of the line is still worth reading.
    const texts = Object.entries(fields).map(([name, value]) => [
      name,
      typeof value === "object" ? "[object]" : String(value as bigint),
    ]);
    return JSON.stringify(Object.fromEntries(texts), redact);
  }
}

function redact(name: string, value: unknown): unknown {
  return SECRET_FIELDS.has(name) ? "[redacted]" : value;
}

function plainFields(fields: LogFields, withStack: boolean): Record<string, unknown> {
  const plain: Record<string, unknown> = {};
  for (const [field, value] of Object.entries(fields)) {
    const name = RESERVED_FIELDS.has(field) ? `${field}_` : field;
    plain[name] = value instanceof Error ? messageOf(value) : value;
    if (withStack && value instanceof Error) plain[`${name}_stack`] = stackOf(value);
  }
  return plain;
}

const styles = { debug: "gray", info: "cyan", warn: "yellow", error: "red" } as const;

/**
 * Converts a JSON line to text: time, level, message, then `name=value` in the given order. Values with spaces or quotes are
 * quoted. Control characters are escaped, so that the name of an object cannot forge a line or move the cursor.
 */
function textLine(json: string, color: boolean): string {
  const { time, level, message, ...fields } = JSON.parse(json) as Record<string, unknown> & {
    level: keyof typeof styles;
  };
  const paint = (style: Parameters<typeof util.styleText>[0], text: string): string =>
    color ? util.styleText(style, text, { validateStream: false }) : text;
  const pairs = Object.entries(fields).map(
    ([name, value]) => `${paint("gray", `${oneLine(name)}=`)}${fieldText(value)}`,
  );
  const stamp = paint("gray", String(time));
  return `${[stamp, paint(styles[level], level.toUpperCase().padEnd(5)), oneLine(String(message)), ...pairs].join(" ")}\n`;
}

function fieldText(value: unknown): string {
  const parts: readonly unknown[] = Array.isArray(value) ? value : [value];
  const isText = parts.every((part) => typeof part === "string");
  const text = oneLine(isText ? parts.join(",") : JSON.stringify(value));
  return /^[^\s"=]+$/.test(text) ? text : `"${text.replaceAll('"', '\\"')}"`;
}
