// Both promises of docs/releases.md, for each folder in test/released.
import { describe, it } from "vitest";
import { entryPointsWithoutProgram } from "../released/library.ts";
import { lostNames, PARTS_WITHOUT_FILES, repeatsPart } from "../released/parts.ts";
import { type Release, releases } from "../released/releases.ts";
import { productIn } from "../released/workspace.ts";
import { packedProduct } from "./harness/packed-product.ts";

const RELEASES = releases();

describe("the packed product, for the users of all releases", { timeout: 900_000 }, () => {
  it.concurrent.for(PARTS_WITHOUT_FILES)("keeps the %s", async (part, { expect }) => {
    const promised = new Set(RELEASES.flatMap(({ names }) => names[part] ?? []));
    expect(promised.size).toBeGreaterThan(0);
    const all = { ...(RELEASES.at(-1) as Release), names: { [part]: [...promised] } };
    expect(await lostNames(productIn(packedProduct().project), all, part)).toEqual([]);
  });
});

describe.for(RELEASES)("the packed product, for a user of release $name", { timeout: 900_000 }, (release) => {
  const parts = Object.keys(release.names)
    .filter((part) => !PARTS_WITHOUT_FILES.includes(part))
    .filter(
      (part) => !RELEASES.slice(RELEASES.indexOf(release) + 1).some((later) => repeatsPart(later, release, part)),
    );

  it.concurrent.for(parts)("keeps the %s", async (part, { expect }) => {
    expect(await lostNames(productIn(packedProduct().project), release, part)).toEqual([]);
  });

  it("is tested with a program for each entry point", ({ expect }) => {
    expect(entryPointsWithoutProgram(release)).toEqual([]);
  });
});
