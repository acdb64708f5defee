// The list of `stalewatch jobs`. thirty-faults.json is the report for 30 faults on a real node, without what the list does not read.
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { jobsListing, renderJobs } from "../../../src/cli/tables/jobs.ts";
import type { Finding } from "../../../src/cluster/findings/index.ts";
import type { JobsReport } from "../../../src/jobs/index.ts";

const REPORT = JSON.parse(readFileSync(`${import.meta.dirname}/thirty-faults.json`, "utf8")) as JobsReport;
const SCREEN_LINES = 24;

function page(report: Partial<JobsReport>, width?: number): string {
  return renderJobs({ ...REPORT, young: {}, youngProblems: [], ...report }, [], { color: false, width });
}

/** The first finding of an object whose name matches. */
function of(name: RegExp): Finding {
  const finding = REPORT.findings.find(({ object }) => name.test(object.name));
  if (!finding) throw new Error(`no finding for ${name}`);
  return finding;
}

/** The rows that a pipe gets, as cells. */
function rowsOf(...findings: Finding[]): string[][] {
  const [table = ""] = page({ findings }).split("\n\n");
  return table
    .split("\n")
    .slice(1)
    .map((line) => line.split(/ {3,}/));
}

function objectsOf(...findings: Finding[]): (string | undefined)[] {
  return rowsOf(...findings).map(([, object]) => object);
}

/** A line may break anywhere. */
function unbroken(text: string): string {
  return text.replaceAll(/\s|\.$/g, "");
}

function timesIn(text: string, part: string): number {
  return unbroken(text).split(unbroken(part)).length - 1;
}

const failed = of(/^train-ranker$/);
const stuck = of(/^release-notes$/);
const java = of(/^java-import$/);
const blocked = of(/^logical-backup$/);
const unschedulable = of(/^logical-backup-\d+$/);
const skipping = of(/^settle$/);
const hanging = of(/^settle-\d+$/);

describe.each([80, 120, 160])("30 faults at %i columns", (width) => {
  const shown = page({}, width);
  const [count = "", table = ""] = shown.split("\n\n");

  it("cut no cause and no line of an excerpt", () => {
    // The CronJob's finding says the same as that of the run that blocks it, and begins with that run's cause.
    const messages = REPORT.findings.filter((one) => one !== hanging).flatMap(({ message }) => message.split(". "));
    const lines = REPORT.findings.flatMap(({ log }) => log?.excerpt ?? []);
    expect(lines.length).toBeGreaterThan(10);
    expect([...messages, ...lines].filter((text) => timesIn(table, text) === 0)).toEqual([]);
  });

  it("fit the terminal", () => {
    expect(table.split("\n").filter((line) => line.length > width)).toEqual([]);
  });

  it("have their number and the worst on the first screen", () => {
    const screen = shown.split("\n").slice(0, SCREEN_LINES).join("\n");
    expect(count).toMatch(/^30 problems, worst first: \d+ failing, \d+ stuck, 2 slow\.$/);
    expect(screen.match(/ warning .* (job-failed|crash-loop)/g)?.length).toBeGreaterThanOrEqual(5);
  });

  it("count the pending problems on that screen too", () => {
    expect(page({ young: { "image-pull": 3 } }, width)).toMatch(/^30 problems, .* And 3 pending ones\.\n/);
  });

  it("end with a step that names the first row, and the summary", () => {
    const [, first] = /^\w+ +(Job\/\S+)/m.exec(table) ?? [];
    expect(shown).toContain(`\n\nNext, for ${first}: `);
    expect(shown).toMatch(/\n\d+ of \d+ Jobs healthy, \d+ failed\.\n$/);
  });

  it("put the line of the log after the reason, and do not repeat it", () => {
    const alone = page({ findings: [java] }, width);
    expect(alone).toMatch(
      /^NAMESPACE .*\nshop .* job-failed\s+Container main exited with code 1\s+From its log: Caused by: \S+ Connection refused\n/,
    );
    expect(timesIn(alone, java.log?.line?.text ?? "")).toBe(1);
  });
});

describe("the order", () => {
  it("is failing, stuck, slow", () => {
    expect(objectsOf(skipping, stuck, failed)).toEqual(["Job/train-ranker", "Job/release-notes", "CronJob/settle"]);
  });

  it("follows the status first", () => {
    expect(objectsOf(failed, { ...skipping, severity: "critical" })[0]).toBe("CronJob/settle");
    expect(objectsOf({ ...failed, severity: "info" }, skipping)[0]).toBe("CronJob/settle");
    expect(objectsOf({ ...failed, silencedUntil: "2030-01-01T00:00:00Z" }, skipping)[0]).toBe("CronJob/settle");
  });

  it("puts an effect after the row of its cause", () => {
    const causedBy = { ...stuck.object, kind: "Lease", check: stuck.check };
    const lease = { ...stuck, object: { ...stuck.object, kind: "Lease" } };
    expect(objectsOf({ ...failed, causedBy }, lease)).toEqual(["Lease/release-notes", "Job/train-ranker"]);
  });
});

describe("a CronJob and the Job that blocks it", () => {
  it("share a row that has the cause first and once, and the worse status", () => {
    const [row = [], ...others] = rowsOf(unschedulable, { ...blocked, severity: "critical" });
    expect(others).toEqual([]);
    expect(row.slice(1, 3)).toEqual([`Job/${unschedulable.object.name}`, "critical"]);
    expect(row[5]).toMatch(/^No node fits .*\. Also CronJob\/logical-backup \(run-blocked\): Job \S+ is still active/);
    expect(timesIn(row[5] ?? "", unschedulable.message)).toBe(1);
  });

  it("share it while the cause is pending", () => {
    const shown = page({ findings: [blocked], young: { unschedulable: 1 }, youngProblems: [unschedulable] });
    expect(shown).toMatch(/ run-blocked +No node fits .* \(unschedulable of Job\/\S+\)\. Job \S+ is still active/);
    expect(timesIn(shown, unschedulable.message)).toBe(1);
  });

  it("share it if the Job only hangs, with the log of the Job", () => {
    expect(objectsOf(skipping, hanging)).toEqual(["CronJob/settle"]);
    expect(page({ findings: [skipping, hanging] }, 80)).toMatch(/ has not started\n +From its log: waiting for lock\n/);
  });

  it("keep their rows if one is silenced, or in another namespace", () => {
    expect(rowsOf(blocked, { ...unschedulable, silencedUntil: "2030-01-01T00:00:00Z" })).toHaveLength(2);
    expect(rowsOf(skipping, { ...hanging, object: { ...hanging.object, namespace: "other" } })).toHaveLength(2);
  });
});

describe("a group", () => {
  const runs = REPORT.findings.filter(({ owner }) => owner.name === "db-backup");
  const run = of(/^db-backup-\d+$/);

  it("names its owner", () => {
    expect(objectsOf(...runs)).toEqual([`${runs.length} Jobs of CronJob/db-backup`]);
  });

  it("names five of several owners", () => {
    const [row = []] = rowsOf(...Array.from("abcdefg", (name) => ({ ...run, owner: { ...run.owner, name } })));
    expect(row[1]).toBe("7 Jobs");
    expect(row[5]).toMatch(/\. Affects CronJob\/a, .*, CronJob\/e and 2 more \(see -o wide\)$/);
  });

  it("does not repeat its cause for a pending run", () => {
    const shown = page({ findings: runs, young: { "image-pull": 1 }, youngProblems: [run] });
    expect(shown).toContain(`: the same as ${runs.length} Jobs of CronJob/db-backup\n`);
    expect(timesIn(shown, run.message)).toBe(1);
  });
});

it.each([
  ["invoices-1", true],
  ["invoices-eu-1", false],
])("a pending Job %s with the exit code of a run of CronJob invoices has the same cause: %s", (name, isSame) => {
  const run = of(/^invoices-\d+$/);
  const youngProblems = [{ ...run, object: { ...run.object, name } }];
  expect(page({ findings: [run], young: { "crash-loop": 1 }, youngProblems }).includes("the same as")).toBe(isSame);
});

describe("long text", () => {
  it("in a name breaks only its own row", () => {
    const long = { ...stuck, object: { ...stuck.object, name: "x".repeat(63) } };
    const lines = page({ findings: [failed, long] }, 80).split("\n");
    expect(lines[1]).toMatch(/^ml +Job\/train-ranker +warning +\S+ +job-failed$/);
    expect(lines.join("\n")).toMatch(/^shop +Job\/x{63}\n +warning +\S+ +image-pull$/m);
    expect(lines.slice(0, lines.indexOf("")).filter((line) => line.length > 80)).toEqual([]);
  });

  it.each([1, 80, 160])("without spaces is whole and escaped at %i columns", (width) => {
    const shown = page({ findings: [{ ...failed, message: `${"ab😀".repeat(100)}\u001b[2J` }] }, width);
    expect(timesIn(shown, `${"ab😀".repeat(100)}\\x1b[2J`)).toBe(1);
    expect(shown.isWellFormed()).toBe(true);
  });
});

describe("scripts", () => {
  it("get the header first, and one line per row", () => {
    expect(page({})).toMatch(/^NAMESPACE +OBJECT +STATUS +AGE +CHECK +WHY\n(\w.*\n){30}\nNext: /);
  });

  it.each([false, true])("get each finding in its order as a row (wide: %s)", (isWide) => {
    const { rows } = jobsListing(REPORT, { namespaces: [], isWide }, { color: false, width: 80 });
    expect(rows.map(({ cells }) => cells[1])).toEqual(
      REPORT.findings.map(({ object }) => `${object.kind}/${object.name}`),
    );
  });
});
