// The files and programs of releases that test/real/released.test.ts leaves out.
import { describe } from "vitest";
import { isTestedInCi, storedParts, testStoredParts } from "../../released/stored-parts.ts";

describe("the packed product, for the programs and files of earlier releases", () => {
  testStoredParts(storedParts.filter((stored) => !isTestedInCi(stored)));
});
