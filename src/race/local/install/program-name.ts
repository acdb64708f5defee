// Compares a command line with the names of a container.
import { basename } from "node:path";
import type { Json } from "../../../library/base/index.ts";
import { textAt, wordsAt } from "./objects.ts";

/** Words that start a program without naming it: interpreters, their tools, and assignments for `env`. */
const LAUNCHER =
  /^(?:env|\w+=.*|node|npm|npx|tsx|bun|deno|python[\d.]*|uv|java|dotnet|ruby|go|cargo|run|(?:ba|da|a)?sh)$/;

/** Whether a name of the container ends in the program's name or subcommand, as `tasks-webhook` does in `webhook`. */
export function fitsProgram(container: Json, program: readonly string[]): boolean {
  const command = wordsAt(container, "command");
  const ownProgram = command.length > 0 ? namingWords([...command, ...wordsAt(container, "args")]).slice(0, 1) : [];
  const names = [textAt(container, "name"), imageName(container), ...ownProgram];
  return namingWords(program).some((word) => names.some((name) => `-${name}`.endsWith(`-${word}`)));
}

/** Whether a name of the container ends in any word, even a flag's value, or is exactly the interpreter. That only breaks a tie. */
export function sharesWord(container: Json, program: readonly string[]): boolean {
  const executable = basename(wordsAt(container, "command")[0] ?? "");
  const names = [textAt(container, "name"), imageName(container), executable];
  const words = program.map((word) => basename(word));
  return words.some((word) =>
    names.some((name) => name === word || (!LAUNCHER.test(word) && name.endsWith(`-${word}`))),
  );
}

/** Returns the words between the launcher and the program's first flag, without their folders. */
function namingWords(command: readonly string[]): readonly string[] {
  const start = command.findIndex((word) => !isFlag(word) && !LAUNCHER.test(word) && !LAUNCHER.test(basename(word)));
  const words = start < 0 ? [] : command.slice(start);
  const end = words.findIndex(isFlag);
  return (end < 0 ? words : words.slice(0, end)).map((word) => basename(word));
}

function isFlag(word: string): boolean {
  return word.startsWith("-");
}

function imageName(container: Json): string {
  return basename(textAt(container, "image")).replace(/[:@].*/, "");
}
