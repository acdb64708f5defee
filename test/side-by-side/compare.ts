import { type Difference, differencesOf, type Outcome } from "./differences.ts";
import { cutDumps, flagForms, linesOfInputs, namedObjects, waitForms } from "./generated-lines.ts";
import type { Help } from "./help.ts";
import type { Input } from "./inputs.ts";
import { type Line, Lines } from "./lines.ts";
import type { Stage } from "./stage.ts";
import type { Version } from "./version.ts";
import { linesOfDocs, linesOfTests, type Words } from "./written-lines.ts";

export const SOURCES = ["inputs", "rows", "docs", "tests", "names", "cut dumps", "flags", "wait"] as const;
export type Source = (typeof SOURCES)[number];

export interface Comparison {
  readonly differences: readonly Difference[];
  /** Number of lines for which the older version has succeeded or has found a problem. */
  readonly withOutput: number;
}

/** Returns all command lines, by where they come from. */
export function linesBySource(stage: Stage, help: Help, inputs: readonly Input[]): Record<Source, readonly Line[]> {
  const lines = new Lines(stage, help, inputs);
  const unique = (all: readonly Words[]): readonly Line[] => {
    const byText = new Map(all.map((words) => lines.lineOf(words)).map((line) => [line.text, line]));
    return [...byText.values()];
  };
  const asJson = (all: readonly Words[]): readonly Words[] => all.map((words) => lines.forPrograms(words));
  const confined = (all: readonly Words[]): readonly Words[] => all.map((words) => lines.confined(words));
  const bothWays = (all: readonly Words[]): readonly Words[] => [...all, ...asJson(all)];
  return {
    inputs: unique(asJson(linesOfInputs(inputs, help))),
    rows: unique(linesOfInputs(inputs, help).flatMap((words) => lines.asRows(words))),
    docs: unique(bothWays(confined(linesOfDocs(help)))),
    tests: unique(bothWays(confined(linesOfTests(help)))),
    names: unique(asJson(namedObjects(inputs, stage))),
    "cut dumps": unique(asJson(cutDumps(inputs, stage))),
    flags: unique(asJson(confined(flagForms(help)))),
    wait: unique(waitForms()),
  };
}

export async function compare(older: Version, newer: Version, lines: readonly Line[]): Promise<Comparison> {
  const differences: Difference[] = [];
  let withOutput = 0;
  for (const line of lines) {
    const runBoth = (): Promise<[Outcome, Outcome]> => Promise.all([outcomeOf(older, line), outcomeOf(newer, line)]);
    const [before, after] = await runBoth();
    if (before.code === 0 || before.code === 10) withOutput += 1;
    const found = differencesOf(before, after);
    if (found.length === 0) continue;
    // A short timeout may expire on a busy machine, so only a difference that appears twice counts.
    const repeated = differencesOf(...(await runBoth()));
    for (const difference of found)
      if (repeated.includes(difference)) differences.push({ line: line.text, difference });
  }
  return { differences, withOutput };
}

async function outcomeOf(version: Version, line: Line): Promise<Outcome> {
  const { code, stdout, stderr } = await version.run(line);
  const format = [...line.text.matchAll(/(?:-o|--output)[ =]?(json|yaml|name|wide|table)/g)].at(-1)?.[1] ?? "table";
  const hasRows = format === "name" || (/--no-headers(?!=false)/.test(line.text) && ["table", "wide"].includes(format));
  if (hasRows) return { code, stderr, rows: stdout };
  // Dashboards are JSON too, but their layout is not promised.
  if (format !== "json") return { code, stderr };
  try {
    return { code, stderr, json: JSON.parse(stdout) };
  } catch {
    return { code, stderr };
  }
}
