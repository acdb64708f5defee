import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const SOURCE = join(import.meta.dirname, "../src");
const DECLARATION = /^(?:export )?(?:abstract )?(?:class|interface|type) (\w+)/gm;

test("each type of monitor/ and race/ has a name that no other file of the source declares", () => {
  const declarations = globSync("**/*.ts", { cwd: SOURCE }).flatMap((file) => {
    const matches = readFileSync(join(SOURCE, file), "utf8").matchAll(DECLARATION);
    return Array.from(matches, ([, name]) => ({ name, file }));
  });
  const repeated = [...Map.groupBy(declarations, ({ name }) => name).values()].filter(
    (same) => same.length > 1 && same.some(({ file }) => /^(?:monitor|race)\//.test(file)),
  );
  expect(declarations.length).toBeGreaterThan(1_000);
  expect(repeated).toEqual([]);
});
