import { expect, it } from "vitest";
import { allChecks } from "../../../src/checks/index.ts";
import { CHECK_IDS } from "../../../src/cluster/findings/index.ts";

it("lists the id of each check, and no other", () => {
  expect(CHECK_IDS).toEqual(allChecks.map(({ id }) => id));
});
