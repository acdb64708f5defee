import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { stalenessOf } from "../../../../src/library/controller/consistency/cache-state.ts";

const table = new URL("../../../../go/stalewatch/testdata/cache-states.json", import.meta.url);
const rows: { name: string; evidence: object; state: string; reason: string }[] = JSON.parse(
  readFileSync(table, "utf8"),
);

it.each(rows)("a cache is $state if $name", ({ evidence, state, reason }) => {
  const inMs = Object.entries(evidence).map(([name, value]) =>
    name.endsWith("Seconds") ? [name.replace("Seconds", "Ms"), value * 1_000] : [name, value],
  );
  expect(stalenessOf(Object.fromEntries(inMs)) ?? { state: "ok", reason: "" }).toEqual({ state, reason });
});
