import { readFileSync } from "node:fs";
import { join } from "node:path";
import { main } from "../../src/cli/index.ts";
import { memoryTerminal } from "../cli/memory-terminal.ts";

/** Path of a file in the format of commit d025546. */
export function oldFile(name: string): string {
  return join(import.meta.dirname, "cli-files", name);
}

/** Every check of commit d025546: its number, its name, and its id today. */
export const OLD_CHECKS: readonly (readonly [number: string, name: string, id: string])[] = readFileSync(
  oldFile("check-ids.txt"),
  "utf8",
)
  .trimEnd()
  .split("\n")
  .map((line) => line.split(" ") as [string, string, string]);

export interface Outcome {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export async function stalewatch(
  argv: readonly string[],
  env: Readonly<Record<string, string>> = {},
  stdin = "",
): Promise<Outcome> {
  const terminal = memoryTerminal(env, stdin);
  const code = await main(argv, { terminal });
  return { code, out: terminal.stdout(), err: terminal.stderr() };
}
