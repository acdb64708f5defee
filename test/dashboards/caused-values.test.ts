import { expect, test } from "vitest";
import { dashboards } from "../long/faults/alerts/panels.ts";
import { CAUSED_VALUES } from "../long/delays/one-verdict/caused-values.ts";
import { panelsOf } from "./dashboard-panels.ts";

test.each(dashboards)("a long suite expects a caused value for each panel of $title", (dashboard) => {
  const panels = Object.entries(CAUSED_VALUES[dashboard.title.replace("Stalewatch / ", "")] ?? {});
  const expected = panels.filter(([, values]) => values.length > 0).map(([title]) => title);
  // This table has no numbers. The suite compares its verdicts with those of the other places instead.
  const shown = panelsOf(dashboard)
    .map(({ title }) => title)
    .filter((title) => title !== "Problems, worst first");
  expect(expected.toSorted()).toEqual(shown.toSorted());
});
