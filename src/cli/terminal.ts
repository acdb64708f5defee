import { isatty } from "node:tty";
import { styleText } from "node:util";
import { oneLine } from "../library/base/index.ts";

/** The input and output of a command. Tests pass their own. */
export interface Terminal {
  /** Writes results. */
  out(text: string): void;
  /** Writes errors, warnings, logs and progress. */
  err(text: string): void;
  readonly stdin: AsyncIterable<Uint8Array>;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Width of the help. */
  readonly columns: number;
  /** Width at which long rows wrap. Unset if results go to a pipe or a file, which get whole rows. */
  readonly width?: number | undefined;
  /** Whether results may be colored: on a terminal, unless NO_COLOR is set (https://no-color.org). */
  readonly color: boolean;
  /** Whether a person reads `err`. */
  readonly interactive: boolean;
  /** Whether `stdin` comes from a terminal, and whether `out` goes to one. Default to false. */
  readonly isInputTerminal?: boolean;
  readonly isOutputTerminal?: boolean;
}

export type Style = Parameters<typeof styleText>[0];

const DEFAULT_COLUMNS = 100;

export function systemTerminal(): Terminal {
  const { stdout, stderr, env } = process;
  stopOnClosedPipe(stdout);
  return {
    out: (text) => void stdout.write(text),
    err: (text) => void stderr.write(text),
    // Opening stdin keeps the process alive, so only do it when a command reads it.
    get stdin() {
      return process.stdin as AsyncIterable<Uint8Array>;
    },
    env,
    columns: stdout.columns ?? DEFAULT_COLUMNS,
    width: stdout.isTTY && stdout.columns > 0 ? stdout.columns : undefined,
    color: stdout.isTTY && stdout.hasColors(env),
    interactive: stderr.isTTY,
    isInputTerminal: isatty(0),
    isOutputTerminal: stdout.isTTY,
  };
}

/** Shuts down if the reader of a pipe exits, as in `stalewatch demo | head`. */
function stopOnClosedPipe(stream: NodeJS.WriteStream): void {
  let isStopping = false;
  stream.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") throw error;
    if (!isStopping) process.kill(process.pid, "SIGTERM");
    isStopping = true;
  });
}

export function styled({ color }: Pick<Terminal, "color">, style: Style, text: string): string {
  return color ? styleText(style, text, { validateStream: false }) : text;
}

export function warn(terminal: Pick<Terminal, "err">, message: string): void {
  terminal.err(`warning: ${oneLine(message)}\n`);
}

export function note(terminal: Pick<Terminal, "err">, message: string): void {
  terminal.err(`note: ${oneLine(message)}\n`);
}

/** Shows a line that the next one replaces. Does nothing unless a person reads it. */
export function showProgress({ interactive, err }: Pick<Terminal, "interactive" | "err">, text: string): void {
  if (interactive) err(`\r\u001b[K${oneLine(text)}`);
}
