import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { advanceAudit, type AuditEvent, type AuditState } from "../../../src/library/cache/audit-states.ts";

const table = new URL("../../../go/stalewatch/testdata/audit-states.json", import.meta.url);
const rows: { name: string; from: AuditState; on: AuditEvent; to: string; wait: string }[] = JSON.parse(
  readFileSync(table, "utf8"),
);

it.each(rows)("$from becomes $to: $name", ({ from, on, to, wait }) => {
  expect(advanceAudit(from, on)).toEqual({ state: to, wait });
});
