import type { Log } from "../../library/base/index.ts";
import type { Flags, FlagTable } from "../flags/definition.ts";
import type { Terminal } from "../terminal.ts";

/** A command of `stalewatch`. Each file in commands/ exports one, and is loaded only to run that command or to print its help. */
export interface Command<S> {
  readonly flags: Flags<S>;
  /** Flags that the file in `--config` may set. Defaults to `flags`. */
  readonly fileFlags?: FlagTable;
  /** A positional argument: "<FILE>" if it is required, otherwise "[FILE]", or "[FILE...]" for several. */
  readonly argument?: readonly [usage: string, help: string];
  /** What follows the command in the first line of its help. Defaults to the argument and "[flags]". */
  readonly usage?: string;
  readonly examples: readonly string[];
  /** Set if standard error is a log. Remarks about the settings then go there. */
  openLog?(settings: S, terminal: Terminal): Log;
  /** Returns the exit code. Main prints the message of an error. */
  run(settings: S, context: Context): Promise<number>;
}

export interface CommandEntry {
  readonly name: string;
  readonly summary: string;
  readonly load: () => Promise<{ readonly command: object }>;
}

export interface Context {
  readonly commands: readonly CommandEntry[];
  readonly terminal: Terminal;
  /** The first of `allArguments`. */
  readonly argument: string | undefined;
  readonly allArguments: readonly string[];
  /** The last of `allArguments`, which followed `--`. Undefined without that word. */
  readonly afterDashes: readonly string[] | undefined;
  /** Stops a command that runs until it is interrupted. Defaults to SIGINT and SIGTERM. */
  readonly signal: AbortSignal | undefined;
}
