// Both promises of docs/releases.md, for each folder in test/released.
import { describe, it } from "vitest";
import { entryPointsWithoutProgram } from "../released/library.ts";
import { lostNames } from "../released/parts.ts";
import { releases } from "../released/releases.ts";
import { productIn } from "../released/workspace.ts";
import { packedProduct } from "./harness/packed-product.ts";

describe.for(releases())("the packed product, for a user of release $name", { timeout: 300_000 }, (release) => {
  it.concurrent.for(Object.keys(release.names))("keeps the %s", async (part, { expect }) => {
    expect(await lostNames(productIn(packedProduct().project), release, part)).toEqual([]);
  });

  it("is tested with a program for each entry point", ({ expect }) => {
    expect(entryPointsWithoutProgram(release)).toEqual([]);
  });
});
