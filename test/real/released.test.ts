// What users have stored with each release in test/released must still open, and give the same results.
import { describe, it } from "vitest";
import { lostResults } from "../released/parts.ts";
import { releases } from "../released/releases.ts";
import { productIn } from "../released/workspace.ts";
import { packedProduct } from "./harness/packed-product.ts";

describe.for(releases())("the packed product, with the files of release $name", { timeout: 900_000 }, (release) => {
  it.concurrent.for(Object.keys(release.expected))("gives the same results for the %s", async (part, { expect }) => {
    expect(await lostResults(productIn(packedProduct().project), release, part)).toEqual([]);
  });
});
