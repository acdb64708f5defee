import { main } from "../../src/cli/index.ts";
import { type MemoryTerminal, memoryTerminal } from "./memory-terminal.ts";

export interface Result {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** Runs a command line in this process. */
export async function runCommand(
  argv: readonly string[],
  terminal: MemoryTerminal = memoryTerminal(),
  signal?: AbortSignal,
): Promise<Result> {
  const code = await main(argv, { terminal, ...(signal && { signal }) });
  return { code, out: terminal.stdout(), err: terminal.stderr() };
}

export function stalewatch(...argv: readonly string[]): Promise<Result> {
  return runCommand(argv);
}
