import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { identifier, shell } from "../../../src/cluster/findings/index.ts";
import { jsonWord } from "../../../src/cluster/findings/shell.ts";
import { pastedWords } from "./pasted-words.ts";

describe("a value in a printed command", () => {
  it.each(["export-1", "a", "node-1.example.com", "a".repeat(253)])("is kept if it is a name: %s", (name) => {
    expect(shell`describe pod ${name} -o yaml`).toBe(`describe pod ${name} -o yaml`);
  });

  it.each([
    "--kubeconfig=notes.txt",
    "-a",
    "a-",
    "deployment/db",
    "Export",
    "a b",
    "a\n",
    "a\\'; touch x #",
    "=ls",
    "a".repeat(254),
  ])("is replaced if Kubernetes would not accept it as a name: %j", (name) => {
    expect(shell`describe pod ${name}`).toBe("describe pod INVALID_NAME");
  });

  it.each([
    ["app.kubernetes.io/name=Web_1", "app.kubernetes.io/name=Web_1"],
    ["", "''"],
    ["-l=web", "INVALID_NAME"],
    ["app=$(web)", "INVALID_NAME"],
  ])("may be a label: %j", (value, word) => {
    expect(shell`get pods -l ${identifier(value)}`).toBe(`get pods -l ${word}`);
  });

  it("has no backslash within quotes, where fish would read it", () => {
    expect(shell`-p ${jsonWord(["\\'"])}`).toBe(String.raw`-p '["'\\''\\''\''"]'`);
  });

  it("arrives unchanged as one argument", async () => {
    const { script, expected } = await pastedWords();
    expect(execFileSync("sh", ["-c", script], { encoding: "utf8" })).toBe(expected);
  });
});
