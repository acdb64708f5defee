import { expect, it } from "vitest";
import { memoryTerminal } from "./memory-terminal.ts";
import type { Context } from "../../src/cli/commands/definition.ts";
import { inspectOptionsOf } from "../../src/cli/inspect.ts";
import { logsTimeoutOf } from "../../src/cli/logs.ts";

type Settings = Parameters<typeof inspectOptionsOf>[0];

it.each([
  [{}, 2_000, 30_000],
  [{ logs: true }, 30_000, 30_000],
  [{ requestTimeoutMs: 5_000 }, 5_000, 5_000],
  [{ logs: true, requestTimeoutMs: 1_000 }, 1_000, 1_000],
])(
  "with %j, the logs of Jobs get %d ms, and those of controllers, which can decide the result, %d ms",
  (flags, ms, decisiveMs) => {
    const settings = { noLogs: false, output: "table", files: [], ...flags } as unknown as Settings;
    const context = { terminal: { ...memoryTerminal(), isOutputTerminal: true } } as unknown as Context;
    expect(logsTimeoutOf(settings)).toBe(ms);
    expect(inspectOptionsOf(settings, undefined, context).logTimeoutMs).toBe(decisiveMs);
  },
);
