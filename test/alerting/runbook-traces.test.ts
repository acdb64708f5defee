import { expect, test } from "vitest";
import { traceSearches, withTraceSearch } from "../../scripts/generate/runbook-traces.ts";
import { alerts } from "../../src/alerting/index.ts";
import { read } from "../docs/markdown.ts";
import { runbookOf } from "./runbooks.ts";

const table = JSON.parse(read("go/stalewatch/testdata/span-names.json")) as {
  spans: Record<string, string[]>;
  waitReasons: Record<string, string>;
};

test("each runbook that names a controller has a search for traces", () => {
  const names = alerts.map(({ name }) => name).filter((name) => /CONTROLLER|^# \w+Controller/.test(runbookOf(name)));
  expect(names.filter((name) => !runbookOf(name).includes("- TraceQL: `{ span."))).toEqual([]);
});

test.each(Object.entries(traceSearches))("the search of %s is current, and fits a single span", (name, search) => {
  expect(withTraceSearch(runbookOf(name), search)).toBe(runbookOf(name));
  const reason = search.tags["stalewatch.wait.reason"];
  const spans = Object.entries(table.spans).filter(([span]) => table.waitReasons[span] === reason);
  expect(spans.map(([, keys]) => keys)).toContainEqual(expect.arrayContaining(Object.keys(search.tags)));
});
