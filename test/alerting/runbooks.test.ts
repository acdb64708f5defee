import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { alerts, ruleFile } from "../../src/alerting/index.ts";
import { codeBlocks, root, withoutBlocks } from "../docs/markdown.ts";
import { exportedFamilies, foreignFamilies, unknownIn } from "./promql.ts";
import { runbookLines, runbookOf } from "./runbooks.ts";

const HEADINGS = ["Meaning", "Confirm", "Fix", "Silence", "False alarms"];

describe("runbooks", () => {
  it("are exactly the pages that the alerts link to", () => {
    const runbookUrl = "https://example.test/runbooks";
    const links = ruleFile({ runbookUrl })
      .groups.flatMap(({ rules }) => rules)
      .flatMap(({ alert, annotations }) => (alert ? (annotations?.["runbook_url"] ?? alert) : []));
    const pages = readdirSync(join(root, "docs/runbooks")).map((file) => `${runbookUrl}/${file}`);
    expect(links.toSorted()).toEqual(pages.toSorted());
  });

  it("query only known metrics and labels", async () => {
    const families = new Map([...(await exportedFamilies()), ...foreignFamilies]);
    families.set("controller:stale_sync_skips:total", families.get("stale_sync_skips_total") ?? {});
    const queries = runbookLines("promql");
    expect(queries).not.toEqual([]);
    expect(queries.flatMap((query) => unknownIn(query, families))).toEqual([]);
  });
});

describe.each(alerts)("the runbook of $name", ({ name, expr }) => {
  it("has the standard headings", () => {
    expect(runbookOf(name).match(/^#+ .+/gm)).toEqual([`# ${name}`, ...HEADINGS.map((heading) => `## ${heading}`)]);
  });

  it("has commands only in blocks that test/real/runbooks.test.ts runs", () => {
    const page = runbookOf(name);
    expect(codeBlocks(page).filter(({ language }) => language !== "sh" && language !== "promql")).toEqual([]);
    expect(withoutBlocks(page)).not.toMatch(/\b(kubectl|stalewatch|amtool|promtool|curl)\s|```/);
  });

  it("silences this alert by labels that its rule groups by", () => {
    const [, alert, matchers = ""] = /^amtool silence add alertname=(\w+) (.*)/m.exec(runbookOf(name)) ?? [];
    expect(alert).toBe(name);
    const records = ruleFile().groups.flatMap(({ rules }) => rules);
    // The first operand has the labels of the alert: an aggregation, or a recorded series.
    const [first] = / by \(|\w+:\w+:\w+/.exec(expr) ?? [];
    const source = records.find(({ record }) => record !== undefined && record === first)?.expr ?? expr;
    const labels = / by \((.*?)\)/.exec(source ?? "")?.[1]?.split(", ");
    expect(labels).toEqual(expect.arrayContaining(["cluster", ...(matchers.match(/\w+(?==)/g) ?? [])]));
  });

  it("has no fragments in relative links, which stalewatch explain prints as paths", () => {
    expect(runbookOf(name)).not.toMatch(/\]\((?!https:)[^)]*#/);
  });
});
