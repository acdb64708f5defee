import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const SOURCE = join(import.meta.dirname, "../src");
const DECLARATION = /^(?:export )?(?:abstract )?(?:class|interface|type) (\w+)/gm;
const MAY_REPEAT = /^(?:library|testing|formats|demo|cli(?!\/doctor))\/|^[^/]+$/;

test("each type that the sidecar or the race detector declares has a unique name", () => {
  const declarations = globSync("**/*.ts", { cwd: SOURCE }).flatMap((file) => {
    const matches = readFileSync(join(SOURCE, file), "utf8").matchAll(DECLARATION);
    return Array.from(matches, ([, name]) => ({ name, file }));
  });
  const repeated = [...Map.groupBy(declarations, ({ name }) => name).values()].filter(
    (same) => same.length > 1 && same.some(({ file }) => !MAY_REPEAT.test(file)),
  );
  expect(declarations.length).toBeGreaterThan(1_000);
  expect(repeated).toEqual([]);
});
