// Fails unless the file of `npm run bench -- --json FILE` contains figures with all documented fields and no others.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

const FIELDS = {
  name: "string",
  unit: "string",
  ours: "number",
  peer: "string",
  peerValue: "number",
  ratio: "number",
  goal: "number",
  met: "boolean",
};

/** They are null if the peer is not installed, or if the figure has no goal. */
const NULLABLE: ReadonlySet<string> = new Set(["peerValue", "ratio", "goal"]);

const [path] = process.argv.slice(2);
if (path === undefined) throw new Error("usage: node scripts/ci/check-figures.ts FIGURES.json");
const figures = JSON.parse(readFileSync(path, "utf8")) as unknown[];
assert.ok(figures.length > 0, "the report contains no figures");
for (const figure of figures) {
  const types = Object.entries(figure as object).map(([field, value]) => [
    field,
    value === null && NULLABLE.has(field) ? "number" : typeof value,
  ]);
  assert.deepEqual(Object.fromEntries(types), FIELDS);
}
