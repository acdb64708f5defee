import { Readable } from "node:stream";
import { expect, it } from "vitest";
import { frameworks } from "../../../src/cluster/profiles/index.ts";
import { controllersInFiles } from "../../reports/reports.ts";

const now = Date.parse("2026-01-02T12:00:00Z");
const profiles = [{ ...frameworks.kopf, group: "example.com", resource: "widgets" }];

it.each([
  ["2026-01-02T11:30:00Z", "ok"],
  ["2026-01-02T09:00:00Z", "idle"],
])(
  "a controller whose timer has just written, and whose last reaction was to a change at %s, is %s",
  async (time, status) => {
    const metadata = {
      name: "a",
      uid: "a",
      annotations: { "kopf.zalando.org/last-handled-configuration": '{"spec":{"size":1}}' },
      managedFields: [
        { manager: "user", time, fieldsV1: { "f:spec": {} } },
        { manager: "kopf", time: "2026-01-02T11:59:55Z", fieldsV1: { "f:status": {} } },
      ],
    };
    const widget = { apiVersion: "example.com/v1", kind: "Widget", metadata, spec: { size: 1 } };
    const stdin = Readable.from([Buffer.from(JSON.stringify(widget))]);
    const report = await controllersInFiles({ paths: ["-"], stdin, now, at: now, profiles, limit: 0 });
    expect(report.controllers).toMatchObject([{ status }]);
  },
);
