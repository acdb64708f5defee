import { expect, test } from "vitest";
import { inReadingOrder } from "../../scripts/generate/reference-doc.ts";
import { read } from "./markdown.ts";

test.each([
  ["Access Manager Controller ControllerOptions", "Controller Manager Access ControllerOptions"],
  ["findRaces TestCluster", "findRaces TestCluster"],
])("the reference lists the exports %s as %s", (names, expected) => {
  const items = names.split(" ").map((name) => ({ kind: "Class", name }));
  expect(inReadingOrder(items).map(({ name }) => name)).toEqual(expected.split(" "));
});

test("the reference of the library begins with Controller and Manager", () => {
  const headings = read("docs/reference/stalewatch.md").match(/^## .*/gm);
  expect(headings?.slice(0, 2)).toEqual(["## class Controller", "## class Manager"]);
});
