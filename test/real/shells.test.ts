import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { pastedWords } from "../cluster/findings/pasted-words.ts";

it.each(["bash", "zsh", "fish"])("%s reads each value of a printed command as one unchanged argument", async (name) => {
  const { script, expected } = await pastedWords();
  expect(execFileSync(name, ["-c", script], { encoding: "utf8" })).toBe(expected);
});
