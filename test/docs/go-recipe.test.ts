import { expect, test } from "vitest";
import { codeBlocks, read } from "./markdown.ts";

const PEER = "tools/real-components/cmd/resync-peer";

test("the Go program of the real tests contains the recipe, and every Go line of the docs", () => {
  expect(read(`${PEER}/cacheversions/cacheversions.go`)).toBe(read("examples/cacheversions.go"));
  const [option, factory, clientMetrics] = codeBlocks(read("docs/targets.md")).filter(
    ({ language }) => language === "go",
  );
  const [call] = /cacheversions\.NewInformer\("orders", scheme/.exec(option?.text ?? "") ?? [];
  expect(read(`${PEER}/main.go`)).toContain(call);
  expect(read(`${PEER}/main.go`)).toContain(clientMetrics?.text.trim());
  const lines = factory?.text.split("\n").map((line) => line.trim());
  expect(
    read(`${PEER}/factory.go`)
      .split("\n")
      .map((line) => line.trim()),
  ).toEqual(expect.arrayContaining(lines!));
});
