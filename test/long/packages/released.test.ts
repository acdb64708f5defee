// The files and programs of releases that test/real/released.test.ts leaves out.
import { describe } from "vitest";
import { isOldestOrNewest, storedParts, testStoredParts } from "../../released/stored-parts.ts";

describe("the packed product, for the users of the releases between the oldest and the newest", () => {
  testStoredParts(storedParts.filter((stored) => !isOldestOrNewest(stored)));
});
