import { type LogFields, noopLog } from "../../../src/runtime/base/index.ts";
import type { AppEnv } from "../../../src/runtime/server/index.ts";
import { ManualClock } from "../telemetry/manual-clock.ts";

export interface TestEnv extends AppEnv {
  readonly clock: ManualClock;
  readonly lines: { message: string; fields: LogFields }[];
}

/** Records log lines and has a clock that only tests move. */
export function testEnv(): TestEnv {
  const lines: { message: string; fields: LogFields }[] = [];
  const keep = (message: string, fields: LogFields = {}): void => void lines.push({ message, fields });
  return {
    clock: new ManualClock(),
    log: { ...noopLog, info: keep, warn: keep, error: keep },
    lines,
  };
}
