import { expect, it } from "vitest";
import type { ControllerFinding } from "../../../src/controllers/report.ts";
import { controllerHeadline } from "../../../src/controllers/page/headline.ts";

const FINDING: ControllerFinding = {
  check: "no-answer",
  reason: "ErrorInLog",
  severity: "warning",
  object: { kind: "Controller", namespace: "", name: "mirrors" },
  owner: { kind: "Program", name: "mirrors" },
  since: null,
  message: "",
  next: [],
  cause: null,
};

it.each<[string, Partial<ControllerFinding>, number, string]>([
  ["mirrors", {}, 1, "mirrors leaves objects waiting"],
  ["mirrors", {}, 0, "mirrors needs attention"],
  ["mirrors", { cause: "forbidden" }, 1, "mirrors lacks a permission"],
  ["sync", { cause: "forbidden" }, 1, "Controller sync of mirrors lacks a permission"],
  ["sync", { reason: "NoLeader", cause: "forbidden" }, 1, "mirrors lacks a permission"],
  ["mirrors", { reason: "NotRunning", cause: "not-running" }, 0, "mirrors is not running"],
  ["mirrors", { reason: "CrashLoop", cause: "not-running" }, 0, "mirrors keeps crashing"],
  ["mirrors", { reason: "CrashLoop", cause: "panic" }, 0, "mirrors panics"],
  ["mirrors", { check: "write-loop" }, 0, "mirrors has objects in a write loop"],
])("the headline of %s with %j and %i waiting objects is: %s", (name, finding, waiting, headline) => {
  expect(controllerHeadline({ name, program: "mirrors", finding: { ...FINDING, ...finding }, waiting })).toBe(headline);
});
