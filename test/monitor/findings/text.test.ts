import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { shell } from "../../../src/monitor/findings/index.ts";

describe("a value in a printed command", () => {
  const QUOTED = [
    ["a\\'; touch x #", String.raw`'a'\\''\''; touch x #'`],
    ["=ls", "'=ls'"],
    ['{"a":"$HOME"}', `'{"a":"$HOME"}'`],
    ["", "''"],
  ] as const;

  it.each(QUOTED)("%j has no backslash within quotes, where fish would read it", (value, word) => {
    expect(shell`get ${value}`).toBe(`get ${word}`);
  });

  it("arrives unchanged as one argument", () => {
    const script = QUOTED.map(([value]) => shell`printf '[%s]' ${value}`).join("\n");
    expect(execFileSync("sh", ["-c", script], { encoding: "utf8" })).toBe(
      QUOTED.map(([value]) => `[${value}]`).join(""),
    );
  });

  it.each([
    ["--kubeconfig=notes.txt", "INVALID_NAME"],
    ["kubeconfig=notes.txt", "kubeconfig=notes.txt"],
  ])("%s is printed as %s", (value, word) => {
    expect(shell`describe pod ${value}`).toBe(`describe pod ${word}`);
  });
});
