import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { main } from "../../src/cli/index.ts";
import { memoryTerminal } from "../cli/memory-terminal.ts";
import { folderOf } from "../cluster/sources/files.ts";
import type { ExpectedFinding } from "./field-case.ts";
import { fieldCases } from "./field-cases.ts";
import { recordingOf } from "./recordings.ts";

interface Header {
  readonly id: string;
  readonly url: string;
  readonly owners?: object;
  readonly thresholds?: object;
  readonly expected: readonly {
    readonly at: string;
    readonly findings: readonly (Omit<ExpectedFinding, "since"> & { readonly since: string })[];
  }[];
}

function headerIn(path: string): Header {
  const [first = ""] = readFileSync(path, "utf8").split("\n", 1);
  return (JSON.parse(first) as { case: Header }).case;
}

/** Returns the findings that `stalewatch replay` prints, with the settings in the first line of the recording. */
async function replayed(path: string, { owners, thresholds }: Header, until: string): Promise<readonly string[]> {
  const files = Object.entries({ owners, thresholds }).filter(([, rules]) => rules !== undefined);
  const folder = folderOf(Object.fromEntries(files.map(([name, rules]) => [name, JSON.stringify(rules)])));
  const rules = files.flatMap(([name]) => [`--${name}`, join(folder, name)]);
  const terminal = memoryTerminal();
  const code = await main(["replay", path, "-o", "json", "--until", until, ...rules], { terminal });
  expect({ code, err: terminal.stderr() }).toEqual({ code: 0, err: "" });
  const { final } = JSON.parse(terminal.stdout()) as {
    final: { check: string; object: { kind: string; name: string }; severity: string }[];
  };
  return final.map(({ check, object, severity }) => `${check} ${object.kind}/${object.name} ${severity}`).sort();
}

describe("stalewatch replay", () => {
  it.each(fieldCases)("prints the expected findings of $id", async (fieldCase) => {
    const { id, url } = fieldCase;
    const path = join(folderOf({ "case.ndjson": recordingOf(fieldCase) }), "case.ndjson");
    const header = headerIn(path);
    expect(header).toMatchObject({ id, url });
    const last = header.expected.at(-1);
    const expected = last?.findings.map(({ check, object, severity }) => `${check} ${object} ${severity}`).sort();
    expect(await replayed(path, header, last?.at ?? "")).toEqual(expected);
  });
});
