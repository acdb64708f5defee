import { describe, expect, it } from "vitest";
import { ChangePrinter } from "../../src/cli/change-printer.ts";
import type { Listing, ListingSettings } from "../../src/cli/listing.ts";
import type { Unread } from "../../src/cluster/sources/index.ts";
import type { Outage } from "../../src/library/kube/index.ts";
import { memoryTerminal } from "./memory-terminal.ts";

/** Each step is the rows of a report, such as `a warning 1m`, what it lacks, and why. */
async function printed(
  steps: readonly (readonly [string[], Unread?, Outage?])[],
  settings: Partial<ListingSettings> = {},
) {
  const terminal = memoryTerminal();
  const printer = new ChangePrinter(terminal, { output: "table", noHeaders: false, ...settings });
  for (const [lines, gap, outage] of steps) {
    const listing: Listing = {
      header: ["NAME", "STATUS", "AGE", "WHY"].slice(0, Math.max(3, lines[0]?.split(" ").length ?? 0)),
      rows: lines
        .map((line) => line.split(" "))
        .map(([name = "", ...rest]) => ({ key: name, name, cells: [name, ...rest] })),
      paint: (cell) => cell,
      unwatchedColumns: ["AGE"],
      gone: "cleared",
      summary: "Nothing found.\n",
      page: () => "",
    };
    await printer.print({ unread: gap ? [gap] : [], outage }, listing);
  }
  return { out: terminal.stdout(), err: terminal.stderr() };
}

const stale = (age: string): Unread => ({ what: "pods", namespace: null, required: true, message: `stale for ${age}` });

describe("the output of --watch", () => {
  const steps: [string[]][] = [[[]], [["a warning 1m"]], [["a warning 2m"]], [["a critical 3m"]], [[]], [[]]];

  it("has one header, and a row for each change other than an age", async () => {
    expect(await printed(steps)).toEqual({
      out: "NAME   STATUS      AGE\na      warning     1m\na      critical    3m\na      cleared     3m\n",
      err: "Nothing found. Watching for changes.\n",
    });
  });

  it("has one line when an outage begins and one when it ends, and only rows that it does not explain", async () => {
    const outage = { server: "https://api", since: "", until: null, error: "refused", message: "it is down" };
    expect(
      await printed([
        [["a ok 1m", "b warning 1m"]],
        [["a unknown 2m", "b warning 2m"], stale("1m"), outage],
        [["a unknown 3m", "b critical 3m"], stale("2m"), { ...outage, message: "it is still down" }],
        [["a ok 4m", "b critical 4m"]],
      ]),
    ).toEqual({
      out: "NAME   STATUS      AGE\na      ok          1m\nb      warning     1m\nb      critical    3m\n",
      err: "warning: it is down\nnote: the API server is available again\n",
    });
  });

  it("prints an unknown row once, although its reason changes", async () => {
    const { out } = await printed(
      [[["a unknown 1m for-1s"]], [["a unknown 1m for-2s"]], [["a ok 1m since-3s"]], [["a ok 1m since-4s"]]],
      { noHeaders: true },
    );
    expect(out.match(/\w+-\ds/g)).toEqual(["for-1s", "since-3s", "since-4s"]);
  });

  it.each<[Partial<ListingSettings>, RegExp]>([
    [{ noHeaders: true }, /^(a .*\n){3}$/],
    [{ output: "name" }, /^(a\n){3}$/],
    [{ output: "json" }, /^(\{\n {2}"unread": \[\]\n\}\n){4}$/],
    [{ output: "yaml" }, /^unread: \[\]\n(---\nunread: \[\]\n){3}$/],
  ])("follows %j", async (settings, out) => {
    expect((await printed(steps, settings)).out).toMatch(out);
  });

  it("clears nothing while the report is incomplete, and reports that once", async () => {
    const incomplete = [[["a warning 1m"]], [[], stale("31s")], [[], stale("32s")]] satisfies [string[], Unread?][];
    expect(await printed(incomplete, { noHeaders: true })).toEqual({
      out: "a   warning     1m\na   unknown     1m\n",
      err: "warning: stale for 31s\n",
    });
    expect(await printed([...incomplete, [[]]], { noHeaders: true })).toEqual({
      out: "a   warning     1m\na   unknown     1m\na   cleared     1m\n",
      err: "warning: stale for 31s\nnote: no longer missing: pods\n",
    });
  });
});
