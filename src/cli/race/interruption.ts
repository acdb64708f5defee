import { constants } from "node:os";
import type { Context } from "../commands/definition.ts";
import { note } from "../terminal.ts";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP", "SIGQUIT"] as const;

export interface Interruption extends Disposable {
  readonly signal: AbortSignal;
  /** Returns 128 plus the signal's number, as a shell would. */
  exitCode(): number;
}

/**
 * Turns the first signal into an abort, and ignores later ones. The terminal's Ctrl-C doesn't reach the processes that
 * a trial starts, so if a second one ended this process during cleanup, they would be left running.
 */
export function watchSignals({ signal, terminal }: Context): Interruption {
  const controller = new AbortController();
  let received: NodeJS.Signals | undefined;
  const stop = (name: NodeJS.Signals): void => {
    if (received) return;
    received = name;
    note(terminal, "stopping, and removing what the trial created");
    controller.abort();
  };
  // Ctrl-C also kills the `tee` in `2>&1 | tee`. Writing the next note then fails, which mustn't crash this process.
  const stopOnClosedPipe = (): void => stop("SIGPIPE");
  if (!signal) {
    for (const name of SIGNALS) process.on(name, stop);
    process.stderr.on("error", stopOnClosedPipe);
  }
  return {
    signal: signal ?? controller.signal,
    exitCode: () => 128 + constants.signals[received ?? "SIGINT"],
    [Symbol.dispose]() {
      for (const name of SIGNALS) process.off(name, stop);
      process.stderr.off("error", stopOnClosedPipe);
    },
  };
}
