// Both promises of docs/releases.md, for the folders in test/released.
// test/long/packages/released.test.ts tests the programs, and the files of the releases between the oldest and the newest.
import { describe, it } from "vitest";
import { entryPointsWithoutProgram } from "../released/library.ts";
import { lostNames, PARTS_WITHOUT_FILES } from "../released/parts.ts";
import { type Release, releases } from "../released/releases.ts";
import { isTestedInCi, storedParts, testStoredParts } from "../released/stored-parts.ts";
import { productIn } from "../released/workspace.ts";
import { packedProduct } from "./harness/packed-product.ts";

describe("the packed product, for the users of all releases", { timeout: 300_000 }, () => {
  it.concurrent.for(PARTS_WITHOUT_FILES)("keeps the %s", async (part, { expect }) => {
    const promised = new Set(releases().flatMap(({ names }) => names[part] ?? []));
    expect(promised.size).toBeGreaterThan(0);
    const all = { ...(releases().at(-1) as Release), names: { [part]: [...promised] } };
    expect(await lostNames(productIn(packedProduct().project), all, part)).toEqual([]);
  });

  testStoredParts(storedParts.filter(isTestedInCi));

  it.for(releases())("is tested with a program for each entry point of release $name", (release, { expect }) => {
    expect(entryPointsWithoutProgram(release)).toEqual([]);
  });
});
