import * as fc from "fast-check";
import { identifier, jsonWord, shell } from "../../../src/cluster/findings/shell.ts";

const SPECIAL = "a0-=/.:@%~^!#$&*?;|<>(){}[]`'\"\\ ,".split("");

/** A script that prints the arguments of printed commands, and its output if the shell leaves them alone. */
export async function pastedWords(): Promise<{ script: string; expected: string }> {
  const texts = await fc.sample(fc.string({ unit: fc.constantFrom(...SPECIAL), minLength: 1 }), {
    seed: 1,
    numRuns: 300,
  });
  const script = texts.map((text) => shell`printf '[%s]' ${text} ${identifier(text)} ${jsonWord([text])}`).join("\n");
  const expected = texts.map((text) => `[${shell`${text}`}][${identifier(text).word}][${JSON.stringify([text])}]`);
  return { script, expected: expected.join("") };
}
