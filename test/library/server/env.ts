import {
  type ControllerSources,
  controllerStatus,
  managerLayout,
  managerStatus,
  pageAssets,
  type Routes,
  type StatusSources,
} from "../../../src/library/status/index.ts";
import { type LogFields, noopLog } from "../../../src/library/base/index.ts";
import type { ControllerStatus } from "../../../src/library/controller/index.ts";
import type { AppEnv } from "../../../src/library/server/index.ts";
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

/** The sources of a process with these controllers, and a part with these routes. */
export function statusOf(
  controllers: ControllerSources,
  { clock }: ReturnType<typeof testEnv> = testEnv(),
  routes: Routes = {},
): StatusSources {
  return {
    parts: [controllerStatus(controllers, clock), managerStatus(() => controllers.controllers()), { routes }],
    page: { layout: managerLayout, assets: pageAssets },
    process: { scope: "", metrics: { unreadMs: 0 } },
    signal: new AbortController().signal,
  };
}

/** A delayed key: a requeue of the interval, or else a retry. */
export function waitingKey(key: string, addedAt: number, dueAt: number, interval?: string): object {
  return { key, addedAt, dueAt, trigger: { interval } };
}

/** The sources of a process without caches. Its controllers have only the fields that the tested route reads. */
export function sourcesOf(...controllers: readonly object[]): ControllerSources {
  return { caches: () => [], delays: () => [], controllers: () => controllers as readonly ControllerStatus[] };
}
