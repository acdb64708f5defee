import { expect, it } from "vitest";
import { VirtualClock } from "../../../src/library/base/index.ts";
import { WatchLog } from "../../../src/library/cache/index.ts";
import { ApiError, defineResource } from "../../../src/library/kube/index.ts";

const types = Array.from({ length: 7 }, (_, index) =>
  defineResource({ group: "example.com", version: "v1", kind: `Kind${index}`, resource: `kind${index}s` }),
);

it.each([
  ["within seconds is one incident", 10_000, 1],
  ["after minutes is a new incident each time", 300_000, 3],
])("an outage that reaches more and more types %s", async (_, pauseMs, incidents) => {
  const clock = new VirtualClock();
  const warnings: string[] = [];
  const log = WatchLog.of({}, { clock, log: { debug() {}, warn: (message) => warnings.push(message) } });
  for (const group of [types.slice(0, 1), types.slice(1, 3), types.slice(3)]) {
    for (const type of group)
      log.failed({}, type, new ApiError({ status: 503, reason: "ServiceUnavailable", message: "down" }));
    await clock.advance(pauseMs);
  }
  expect(warnings).toEqual(Array(incidents).fill("Cannot watch resource types"));
});
