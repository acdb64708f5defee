import { expect, it } from "vitest";
import { Controllers, frameworks, profiledType } from "../../../src/monitor/controllers/index.ts";
import { resolveEnv } from "../../../src/runtime/base/index.ts";

const now = Date.parse("2026-01-02T12:00:00Z");
const widgets = { group: "example.com", version: "v1", kind: "Widget", resource: "widgets", namespaced: true };

it.each([
  ["2026-01-02T11:30:00Z", "ok"],
  ["2026-01-02T09:00:00Z", "idle"],
])("a controller whose timer has just written, and whose last answer was to a change at %s, is %s", (time, status) => {
  const type = profiledType(widgets, { ...frameworks.kopf, ...widgets });
  const metadata = {
    name: "a",
    uid: "a",
    annotations: { "kopf.zalando.org/last-handled-configuration": '{"spec":{"size":1}}' },
    managedFields: [
      { manager: "user", time, fieldsV1: { "f:spec": {} } },
      { manager: "kopf", time: "2026-01-02T11:59:55Z", fieldsV1: { "f:status": {} } },
    ],
  };
  const controllers = new Controllers({ startedAt: now, env: resolveEnv() });
  controllers.set(type, type.digestOf({ metadata, spec: { size: 1 } }, []), { at: now, isLive: false });
  const answer = controllers.answer({ now, limit: 0, around: { leases: [], findings: [], processes: [] } });
  expect(answer.controllers).toMatchObject([{ status }]);
});
