import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ApiError } from "stalewatch";
import { expect, test } from "vitest";
import { errorCodesOf } from "./error-codes.ts";

const root = join(import.meta.dirname, "../..");
const HTTP_API = "## HTTP API";

/** Returns the codes in the first column of the tables. */
function documentedIn(text: string): string[] {
  const cells = [...text.matchAll(/^\| (`[^|]*`) \|/gm)].map(([, cell = ""]) => cell);
  return cells.flatMap((cell) => [...cell.matchAll(/`([A-Z][A-Z0-9_]*)`/g)].map(([, code = ""]) => code)).toSorted();
}

function codeOf(reason: string): string {
  return new ApiError({ status: 0, reason, message: "" }).code;
}

test("docs/reference/errors.md lists every error code exactly once", () => {
  const raised = errorCodesOf(root, "src", "tsconfig.source.json");
  const [errors = "", statuses = ""] = readFileSync(join(root, "docs/reference/errors.md"), "utf8").split(HTTP_API);
  expect(documentedIn(errors)).toEqual([...raised.codes, ...[...raised.reasons].map(codeOf)].toSorted());
  expect(documentedIn(statuses)).toEqual([...raised.statuses].toSorted());
  // The API server's own reasons are open. Any other entry is a code that the analysis missed.
  expect([...raised.open]).toEqual(["status.reason"]);
});

test("finds codes in literals, subclasses, constants, unions, parameters, options, spreads, tables and return values", () => {
  const { codes, reasons, open } = errorCodesOf(root, "test/docs/fixture", "test/docs/fixture/tsconfig.json");
  expect([...codes].toSorted().join(" ")).toBe("CONSTANT EITHER LITERAL OR PARAMETER PROPERTY SUPER UNION_A UNION_B");
  expect([...reasons].toSorted()).toEqual(["FromTable", "Returned", "Spread", "Written"]);
  expect([...open]).toEqual(["said.reason"]);
});
